// Runs a script with an installed package, and notes what its user would see. It imports nothing of actorlog: the
// records that survive are read from the segment files.
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { PLACES, write } from './places.mjs'
import { SCRIPTS, START } from './table.mjs'

const RECORD = /record-of-(neighbor|script)/g
/** The folder of a deleted partition ends in `-delete`, and a deleted segment in `.deleted`. */
const SEGMENT = /-\d+\/\d{20}\.log$/

/** Each script in each place, while the neighbor's cluster is stopped and while it runs. */
export const CELLS = Object.keys(PLACES).flatMap((place) =>
  ['stopped', 'running'].flatMap((neighbor) =>
    Object.keys(SCRIPTS).map((script) => {
      return { name: `${place} | ${neighbor} | ${script}`, place, neighbor, script }
    }),
  ),
)

/** `installed` is a folder with actorlog and Jest in its node_modules. */
export function observer(installed) {
  const root = join(installed, 'cell')
  const home = join(root, 'home')
  const env = {
    PATH: `${join(installed, 'node_modules/.bin')}:${process.env.PATH}`,
    HOME: installed,
    ACTORLOG_HOME: home,
    ACTORLOG_PROGRAM_COPY: 'off',
  }
  const folders = new Map()

  function run(folder, line) {
    const options = { cwd: join(root, folder), env, encoding: 'utf8', timeout: 180_000 }
    const result = spawnSync('bash', ['-c', line], {
      ...options,
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    if (result.error !== undefined) throw result.error
    return result
  }

  function inNeighbor(line) {
    const { status, stderr } = run('shop', line)
    if (status !== 0) throw new Error(`${line} exits with ${status}: ${stderr}`)
  }

  /** A place is made once. The data names its project by a full path, so each copy goes back to the same path. */
  function prepare(place) {
    const copy = join(installed, 'places', place)
    rmSync(root, { recursive: true, force: true })
    if (folders.has(place)) {
      cpSync(copy, root, { recursive: true })
    } else {
      mkdirSync(home, { recursive: true })
      folders.set(place, PLACES[place](root))
      inNeighbor(`${START} && echo record-of-neighbor | actorlog produce orders && actorlog stop`)
      rmSync(copy, { recursive: true, force: true })
      cpSync(root, copy, { recursive: true })
    }
    return folders.get(place)
  }

  function stopClusters() {
    const names = ['default', 'kept', 'shop']
    const running = names.filter((name) => existsSync(join(home, 'run', `${name}.json`)))
    for (const name of running) inNeighbor(`actorlog stop --name ${name}`)
    return running
  }

  return function observe({ place, neighbor, script }) {
    const { lines, files = {} } = SCRIPTS[script]
    const folder = prepare(place)
    write(join(root, folder), files)
    if (neighbor === 'running') inNeighbor(START)
    const steps = []
    for (const line of lines) {
      steps.push(run(folder, line))
      if (steps.at(-1).status !== 0) break
    }
    const running = stopClusters()
    const segments = readdirSync(root, { recursive: true }).filter((path) => SEGMENT.test(path))
    const parts = {
      exits: steps.map(({ status }) => status),
      reads: recordsIn(steps.map(({ stdout }) => stdout)),
      keeps: recordsIn(segments.map((path) => readFileSync(join(root, path), 'latin1'))),
      runs: running,
    }
    return {
      outcome: Object.entries(parts)
        .flatMap(([verb, words]) => (words.length === 0 ? [] : `${verb} ${words.join(' ')}`))
        .join(', '),
      fields: steps.filter(({ status }) => status === 0).map(({ stdout }) => fieldsIn(stdout)),
      // A refusal must have its cure itself.
      messages: steps
        .slice(steps.at(-1).status === 2 ? -1 : 0)
        .map(({ stderr }) => stderr)
        .join(''),
    }
  }
}

function recordsIn(texts) {
  return [...new Set([...texts.join('\n').matchAll(RECORD)].map(([, name]) => name))].sort()
}

/** Such as `.brokers[].port:number`, of all lines of JSON. */
function fieldsIn(output) {
  const lines = output.split('\n').filter((line) => /^[[{]/.test(line))
  return [...new Set(lines.flatMap((line) => fieldsOf(JSON.parse(line), '')))].sort().join(' ')
}

function fieldsOf(value, path) {
  if (Array.isArray(value)) return value.flatMap((it) => fieldsOf(it, `${path}[]`))
  if (value === null) return [`${path}:`]
  if (typeof value !== 'object') return [`${path}:${typeof value}`]
  return Object.entries(value).flatMap(([key, it]) => fieldsOf(it, `${path}.${key}`))
}
