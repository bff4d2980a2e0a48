// Draws shapes of service.mjs, runs `chaos run` on each, and holds its verdict against the planted bug and against an own
// count of what became of the inputs. It shares no code with the harness.
//
//   node judge.mjs CLI POSTGRES_URL SEED COUNT [NUMBER...]
import { execFileSync, spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const [cli, server, seed, count, ...only] = process.argv.slice(2)
const here = import.meta.dirname
const QUERIES = { rows: 'select id from invoices', total: 'select balance from account' }
const TABLES = `create table invoices (id text); create table processed (id text primary key);
  create table account as select 0::bigint as balance`

/** Every second shape is sound, and every third runs without /proc. */
function shapeOf(number) {
  const pick = (name, choices) =>
    choices[createHash('sha256').update(`${seed} ${number} ${name}`).digest()[0] % choices.length]
  const output = pick('output', ['topic', 'rows', 'total', 'api'])
  const bugs = [
    ...['early', 'swallows'],
    ...(output === 'topic' ? [] : ['repeats']),
    ...(output in QUERIES ? ['marks-first'] : []),
  ]
  return {
    input: pick('input', ['topic', 'http']),
    output,
    connections: pick('connections', ['lasting', 'pooled', 'each']),
    work: pick('work', ['single', 'batched']),
    layout: pick('layout', ['alone', 'chain']),
    instances: pick('instances', [1, 2]),
    bug: number % 2 === 0 ? 'none' : pick('bug', bugs),
    system: number % 3 === 0 ? 'no-proc' : 'linux',
  }
}

/** What a user would write: one line, and a file only for what no option says. */
function wordsOf({ input, output, layout, instances }, folder) {
  const command = (...words) => [process.execPath, join(here, 'service.mjs'), ...words]
  const applications = ['front', 'back'].map((name) => ({
    name,
    command: command(name),
    instances,
  }))
  const file = layout === 'chain' ? { applications } : instances > 1 && { instances }
  if (file) writeFileSync(join(folder, 'service.json'), JSON.stringify(file))
  const check = [
    output === 'rows' ? '--stored' : '--total',
    `psql "$DATABASE_URL" -c "${QUERIES[output]}"`,
  ]
  return [
    ...(file ? ['service.json'] : []),
    ...(input === 'http' ? ['--http', 'http://127.0.0.1:{{port}}/orders'] : []),
    // The web API promises at-least-once delivery, and its producer is not idempotent.
    ...(input === 'http' ? ['--accept', 'duplicated-by-retry'] : []),
    ...(output in QUERIES ? ['--service', 'DATABASE_URL', ...check] : []),
    ...(output === 'api' ? ['--receiver', 'PAYMENTS_URL'] : []),
    ...(layout === 'chain' ? [] : ['--', ...command()]),
  ]
}

const psql = (url, query) => execFileSync('psql', [url, '-Atqc', query], { encoding: 'utf8' })

/** How many inputs are lost or doubled; of a total, by how much it is too low or too high. */
function outcomeOf({ output }, folder, url) {
  const rowsOf = (text) => text.split('\n').flatMap((line) => (line ? [line.split(' ')] : []))
  const read = (name) =>
    rowsOf(existsSync(join(folder, name)) ? readFileSync(join(folder, name), 'utf8') : '')
  const inputs = new Map(read('inputs.txt'))
  if (output === 'total') {
    const sum = (amounts) => [...amounts.values()].reduce((all, each) => all + Number(each), 0)
    const balance = Number(psql(url, QUERIES.total))
    const most = sum(new Map([...inputs, ...read('tried.txt')]))
    return {
      inputs: inputs.size,
      lost: Math.max(0, sum(inputs) - balance),
      doubled: Math.max(0, balance - most),
    }
  }
  const done = (output === 'rows' ? rowsOf(psql(url, QUERIES.rows)) : read('done.txt')).flat()
  const effects =
    output === 'rows'
      ? done
      : [...new Set(read('calls.txt').map(String))].map((it) => it.split(',')[0])
  const doneIds = new Set(done)
  const lost = [...inputs.keys()].filter((id) => !doneIds.has(id)).length
  return { inputs: inputs.size, lost, doubled: effects.length - new Set(effects).size }
}

const running = new Set()
process.on('SIGTERM', () => {
  for (const child of running) child.kill()
  process.exit(143)
})

async function judge(number) {
  const shape = shapeOf(number)
  const [folder, url] = [join(here, `run-${number}`), `${server}/run_${number}`]
  mkdirSync(folder)
  psql(`${server}/postgres`, `create database run_${number}`)
  psql(url, TABLES)
  const report = openSync(join(folder, 'report'), 'w')
  const node = shape.system === 'no-proc' ? ['--require', join(here, 'no-proc.cjs')] : []
  const words = [...node, cli, 'chaos', 'run', '-v', '--timeout', '30m', ...wordsOf(shape, folder)]
  const env = { ...process.env, SHAPE: JSON.stringify(shape), DATABASE_URL: url }
  const child = spawn(process.execPath, words, {
    cwd: folder,
    env,
    stdio: ['ignore', report, report],
  })
  running.add(child)
  const [code] = await once(child, 'exit')
  running.delete(child)
  const { inputs, lost, doubled } = outcomeOf(shape, folder, url)
  const isDamaged = lost + doubled > 0
  const isTrue = shape.bug === 'none' ? code === 0 && !isDamaged : code === 4 && isDamaged
  const lines = readFileSync(join(folder, 'report'), 'utf8').trimEnd().split('\n')
  const counted = `${inputs} inputs, lost ${lost}, doubled ${doubled}`
  console.log(
    `${isTrue ? 'ok' : 'FAILED'} ${number} ${Object.values(shape).join(' ')}: ${counted}: ${lines.at(-1)}`,
  )
  if (!isTrue) console.log(lines.slice(-30).join('\n').replace(/^/gm, '    '))
}

const numbers = only[0]
  ? only.map(Number)
  : Array.from({ length: Number(count) }, (_, at) => at + 1)
const worker = async () => {
  while (numbers.length > 0) await judge(numbers.shift())
}
await Promise.all(Array.from({ length: Number(process.env.JOBS ?? 4) }, worker))
