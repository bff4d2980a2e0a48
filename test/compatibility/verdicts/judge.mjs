// Runs `chaos run` on ten shapes of service.mjs. Each verdict must be that of the shape's twin in virtual time, and must
// fit the planted bug and an own count of what became of the inputs.
//
//   node judge.mjs ROOT POSTGRES_URL [NUMBER...]
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

const [root, server, ...only] = process.argv.slice(2)
const cli = join(root, 'packages/actorlog/bin/actorlog.js')
const simulated = (name) =>
  import(pathToFileURL(join(root, 'packages/self-checks/src/shapes', name)))
const { shapeOfText } = await simulated('shape.ts')
const { judgeShape } = await simulated('judge-shape.ts')
const here = import.meta.dirname
const ROWS = 'select id from invoices'
const QUERIES = { rows: ROWS, outbox: ROWS, total: 'select balance from account' }
const TABLES = `create table invoices (id text); create table processed (id text primary key);
  create table outbox (id text); create table account as select 0::bigint as balance`
const KINDS = ['created', 'paid', 'refunded']

/** As `npm run shapes -- --shape` takes them. Every second one is sound, and every third runs without /proc. */
const SHAPES = [
  'bug=gives-up retries=4',
  'bug=none',
  'bug=marks-first kinds=3 connections=each',
  'output=total connections=pooled work=batched instances=2',
  'input=http output=outbox listens=true bug=dual-write',
  'input=http output=outbox layout=chain',
  'input=http output=outbox layout=chain bug=marks-before-send',
  'output=topic layout=chain work=batched',
  'output=api connections=pooled bug=repeats',
  'input=http output=api retries=4',
]

/** What a user would write: one line, and a file only for what no option says. */
function wordsOf({ input, output, layout, instances, kinds }, folder) {
  const command = (...words) => [process.execPath, join(here, 'service.mjs'), ...words]
  const applications = ['front', 'back'].map((name) => ({
    name,
    command: command(name),
    instances,
  }))
  const file = layout === 'chain' ? { applications } : instances > 1 && { instances }
  if (file) writeFileSync(join(folder, 'service.json'), JSON.stringify(file))
  const check = [
    output === 'total' ? '--total' : '--stored',
    `psql "$DATABASE_URL" -c "${QUERIES[output]}"`,
  ]
  const values = KINDS.map((type) => `{"id":"o-{{n}}","type":"${type}","amount":{{random}}}\n`)
  if (kinds > 1) writeFileSync(join(folder, 'orders.jsonl'), values.join(''))
  return [
    ...(kinds > 1 ? ['--feed', 'orders=orders.jsonl'] : []),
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
  if (output === 'outbox') {
    const [rows, sent] = [rowsOf(psql(url, ROWS)).flat(), new Set(read('done.txt').flat())]
    const waiting = new Set(rowsOf(psql(url, 'select id from outbox')).flat())
    const ids = [...new Set([...inputs.keys(), ...rows])]
    const lost = ids.filter((id) => !sent.has(id) && !waiting.has(id)).length
    return { inputs: inputs.size, lost, doubled: rows.length - new Set(rows).size }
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
  const shape = shapeOfText(SHAPES[number - 1])
  const [folder, url] = [join(here, `run-${number}`), `${server}/run_${number}`]
  mkdirSync(folder)
  psql(`${server}/postgres`, `create database run_${number}`)
  psql(url, TABLES)
  const report = openSync(join(folder, 'report'), 'w')
  const node = number % 3 === 0 ? ['--require', join(here, 'no-proc.cjs')] : []
  const words = [...node, cli, 'chaos', 'run', '-v', '--timeout', '30m', ...wordsOf(shape, folder)]
  // A loss takes the whole of heal.within.
  if (shape.bug !== 'none') words.splice(words.indexOf('-v'), 0, '--within', '20s')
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
  const twin = twins.get(number)
  const isTwin = twin.report?.verdict === { 0: 'passed', 4: 'violated' }[code] && !twin.mistake
  const isTrue =
    isTwin && (shape.bug === 'none' ? code === 0 && !isDamaged : code === 4 && isDamaged)
  const lines = readFileSync(join(folder, 'report'), 'utf8').trimEnd().split('\n')
  const counted = `${inputs} inputs, lost ${lost}, doubled ${doubled}`
  console.log(
    `${isTrue ? 'ok' : 'FAILED'} ${number} ${SHAPES[number - 1]}: ${counted}: ${lines.at(-1)}`,
  )
  console.log(`    in virtual time: ${twin.line}`)
  if (!isTrue || only[0]) console.log(lines.slice(-100).join('\n').replace(/^/gm, '    '))
}

const numbers = only[0] ? only.map(Number) : SHAPES.map((_, at) => at + 1)
const twins = new Map()
for (const seed of numbers)
  twins.set(seed, await judgeShape({ shape: shapeOfText(SHAPES[seed - 1]), seed }))
const worker = async () => {
  while (numbers.length > 0) await judge(numbers.shift())
}
await Promise.all(Array.from({ length: Number(process.env.JOBS ?? 4) }, worker))
