// Runs benchmarks one after another, each as a process of its own, and prints their figures as tables. Those that
// compare with Apache Kafka share one cluster of it, which runs only while they do. A name may be followed by
// options, in the same argument: 'kept --gigabytes 2'.
//
// Without a name, it measures every entry that the manual quotes, and stores the results. With --store, the names are
// those of such entries. --plan only says how long the entries take, and what the machine lacks.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import process from 'node:process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { ApacheKafka } from './apache-kafka.ts'
import type { BenchResult } from './bench.ts'
import { COMPARED_SETTINGS } from './comparison.ts'
import { ENTRIES } from './quoted/entries.ts'
import { missingOf } from './quoted/needs.ts'
import { type Planned, planOf } from './quoted/plan.ts'
import { readResult, whyPartial, writeResult } from './quoted/results.ts'
import { tableOf } from './table.ts'

const SUFFIX = '.bench.js'
/** These stop the side that is idle. */
const ALTERNATING = ['load', 'kept']
const BESIDE_KAFKA = [...ALTERNATING, 'transactions', 'share-group']
/** These print tables of their own, unless they get `--json`. */
const OWN_TABLES = ['test-steps']
const KNOWN = readdirSync(new URL('.', import.meta.url))
  .filter((file) => file.endsWith(SUFFIX))
  .map((file) => file.slice(0, -SUFFIX.length))

const { values, positionals } = parseArgs({
  options: { json: { type: 'boolean' }, plan: { type: 'boolean' }, store: { type: 'boolean' } },
  allowPositionals: true,
})

/** A benchmark, and its own options. */
interface Wanted {
  readonly name: string
  readonly options: readonly string[]
  /** The entry under which the result is stored. */
  readonly entry?: Planned
}

/** The entries whose results this run has stored. */
export const stored: string[] = []
let running: ChildProcess | undefined
let isInterrupted = false

/** The benchmark that runs cleans up and ends, no other starts, and Apache Kafka is stopped as after the last. */
function interrupt(): void {
  isInterrupted = true
  process.exitCode = 130
  running?.kill('SIGTERM')
}

function say(text: string): void {
  process.stderr.write(`${text}\n`)
}

async function run(wanted: Wanted, words: readonly string[]): Promise<void> {
  if (isInterrupted) return
  const { name, options, entry } = wanted
  say(`running ${entry?.name ?? name} …`)
  const program = fileURLToPath(new URL(`${name}${SUFFIX}`, import.meta.url))
  const needsJson = values.json === true || entry !== undefined
  const format = OWN_TABLES.includes(name) && needsJson ? ['--json'] : []
  const begun = performance.now()
  const child = spawn(process.execPath, [program, ...words, ...format, ...options], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  running = child
  const results: BenchResult[] = []
  const printsJson = values.json === true || options.includes('--json')
  createInterface({ input: child.stdout }).on('line', (line) => {
    const result: BenchResult | undefined = line.startsWith('{"bench":')
      ? JSON.parse(line)
      : undefined
    if (result !== undefined) results.push(result)
    process.stdout.write(`${result === undefined || printsJson ? line : tableOf(result)}\n`)
  })
  const [code] = await once(child, 'close')
  if (isInterrupted) return
  if (code !== 0) fail(`${entry?.name ?? name} has failed`)
  else if (entry !== undefined) {
    const seconds = Math.round((performance.now() - begun) / 1000)
    store(entry, results, { command: [name, ...options].join(' '), seconds })
  }
}

function fail(text: string): void {
  say(text)
  process.exitCode = 1
}

function store(
  { name, missing }: Planned,
  results: readonly BenchResult[],
  how: { readonly command: string; readonly seconds: number },
): void {
  const [result] = results
  if (result === undefined || results.length > 1) {
    fail(`${name} is not stored: it has printed ${results.length} results instead of one`)
    return
  }
  const why =
    missing.length > 0 ? `it needs ${missing.join(', ')}` : whyPartial(result, readResult(name))
  if (why !== undefined) {
    fail(`${name} is not stored: ${why}`)
    return
  }
  writeResult(name, { ...how, against: ENTRIES[name]?.against ?? [], ...result })
  stored.push(name)
  say(`stored bench/results/${name}.json after ${how.seconds} s`)
}

async function runBesideKafka(benchmarks: readonly Wanted[]): Promise<void> {
  const missing = ApacheKafka.missing()
  say(missing === undefined ? 'starting Apache Kafka …' : `skipped Apache Kafka: ${missing}`)
  await using kafka =
    missing === undefined ? await ApacheKafka.start({ settings: COMPARED_SETTINGS }) : undefined
  for (const each of benchmarks) {
    const words = kafka === undefined ? [] : ['--against', kafka.bootstrapServers]
    if (kafka !== undefined && ALTERNATING.includes(each.name))
      words.push('--pids', kafka.pids.join(), '--stop-idle')
    await run(each, words)
  }
}

async function runAll(wanted: readonly Wanted[]): Promise<void> {
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, interrupt)
  for (const each of wanted) if (!BESIDE_KAFKA.includes(each.name)) await run(each, [])
  const compared = wanted.filter(({ name }) => BESIDE_KAFKA.includes(name))
  if (compared.length > 0 && !isInterrupted) await runBesideKafka(compared)
}

/** Further options of an entry follow its own options, and so override them. */
async function runEntries(asked: readonly Wanted[]): Promise<void> {
  const wanted = asked.flatMap(({ name, options }) => {
    const quoted = ENTRIES[name]
    if (quoted === undefined) return []
    const entry = { name, seconds: readResult(name)?.seconds, missing: missingOf(quoted.needs) }
    return { ...parse([quoted.command, ...options].join(' ')), entry }
  })
  say(planOf(wanted.map(({ entry }) => entry)))
  if (values.plan === true) return
  await runAll(wanted)
  const left = asked.map(({ name }) => name).filter((name) => !stored.includes(name))
  say(`stored ${stored.length} of ${asked.length} results`)
  if (left.length > 0) say(`to measure the others: npm run bench -- --store ${left.join(' ')}`)
}

function parse(text: string): Wanted {
  const [name = '', ...options] = text.trim().split(/\s+/)
  return { name, options }
}

const namesEntries = positionals.length === 0 || values.store === true || values.plan === true
const known = namesEntries ? Object.keys(ENTRIES) : KNOWN
const asked = (positionals.length === 0 ? known : positionals).map(parse)
const unknown = asked.map(({ name }) => name).filter((name) => !known.includes(name))
if (unknown.length > 0) {
  const kind = namesEntries ? 'stored entry' : 'benchmark'
  say(`no ${kind} is named ${unknown.join(' or ')}; there are ${known.join(', ')}`)
  process.exitCode = 2
} else await (namesEntries ? runEntries(asked) : runAll(asked))
