// Runs the scripts with an installed package, and compares what they do with the stored results of the releases.
//
//   node compare.mjs INSTALLED          the first script, and the cells in which the releases differ
//   node compare.mjs INSTALLED full     all cells
//   node compare.mjs INSTALLED TEXT     the cells that have the text in their name
import { readdirSync, readFileSync } from 'node:fs'
import { DIFFERENCES } from './differences.mjs'
import { CELLS, observer } from './observe.mjs'

const [installed, choice] = process.argv.slice(2)
const folder = new URL('results/', import.meta.url)
const releases = readdirSync(folder).map((file) => ({
  version: file.replace(/\.json$/, ''),
  ...JSON.parse(readFileSync(new URL(file, folder), 'utf8')),
}))

function storedCell({ version, cells }, name) {
  if (name in cells) return cells[name]
  throw new Error(`${version} has no result for "${name}": store it with "run record"`)
}

function isChosen({ name, script }) {
  if (choice !== undefined) return choice === 'full' || name.includes(choice)
  return (
    script === CELLS[0].script ||
    new Set(releases.map((it) => storedCell(it, name).outcome)).size > 1
  )
}

function* outcomeFaults(name, { outcome, messages }, stated) {
  const then = new Map(releases.map((it) => [it.version, storedCell(it, name).outcome]))
  const differing = [...then].filter(([, stored]) => stored !== outcome)
  if (stated === undefined) {
    for (const [version, stored] of differing) yield `no reason is stated; ${version}: ${stored}`
    return
  }
  const wanted = stated.outcome ?? then.get(stated.like)
  if (outcome !== wanted) yield `wanted: ${wanted}, because ${stated.why}`
  else if (differing.length === 0) yield `nothing differs, but a reason is stated: ${stated.why}`
  if (!messages.includes(stated.says ?? '')) yield `no message has ${stated.says}`
}

/** A field may be added, and a `null` may get a value. */
function* fieldFaults(name, { fields }, stated) {
  for (const release of releases) {
    const lists = storedCell(release, name).fields.slice(0, fields.length)
    for (const [line, place] of lists.entries()) {
      const now = fields[line].split(' ')
      const then = release.fieldLists[place].split(' ').filter((it) => it !== stated?.lacks)
      const lost = then.filter((field) => !now.some((it) => it.startsWith(field)))
      if (lost.length > 0) yield `line ${line + 1} lacks ${lost.join(' ')} of ${release.version}`
    }
  }
}

const observe = observer(installed)
for (const cell of CELLS.filter(isChosen)) {
  const seen = observe(cell)
  const stated = DIFFERENCES.find(({ cells }) => cells.test(cell.name))
  const faults = [
    ...outcomeFaults(cell.name, seen, stated),
    ...fieldFaults(cell.name, seen, stated),
  ]
  console.log(`${faults.length > 0 ? 'FAILED' : 'ok'} ${cell.name}: ${seen.outcome}`)
  if (faults.length > 0) console.log([...faults, seen.messages].join('\n').replace(/^/gm, '    '))
}
