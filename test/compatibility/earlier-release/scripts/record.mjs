// Stores what the scripts do with an installed release.
//
//   node record.mjs INSTALLED [TEXT]     with a text, only the cells that have it in their name
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { CELLS, observer } from './observe.mjs'

const [installed, text] = process.argv.slice(2)
const manifest = join(installed, 'node_modules/actorlog/package.json')
const { version } = JSON.parse(readFileSync(manifest, 'utf8'))
const observe = observer(installed)
const file = new URL(`results/${version}.json`, import.meta.url)
// Many lines print the same fields, so a cell has only their places in `fieldLists`.
const { cells = {}, fieldLists = [] } =
  text === undefined ? {} : JSON.parse(readFileSync(file, 'utf8'))
for (const cell of CELLS.filter(({ name }) => name.includes(text ?? ''))) {
  const { outcome, fields } = observe(cell)
  for (const list of fields) if (!fieldLists.includes(list)) fieldLists.push(list)
  cells[cell.name] = { outcome, fields: fields.map((list) => fieldLists.indexOf(list)) }
  console.log(`ok ${cell.name}: ${outcome}`)
}
writeFileSync(file, `${JSON.stringify({ cells, fieldLists }, null, 2)}\n`)
