// Runs benchmarks one after another, each as a process of its own, and prints their figures as tables. Those that
// compare with Apache Kafka share one cluster of it, which runs only while they do.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import process from 'node:process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { ApacheKafka } from './apache-kafka.ts'
import type { BenchResult } from './bench.ts'
import { tableOf } from './table.ts'

const SUFFIX = '.bench.js'
const DEFAULT = ['start', 'clients', 'failover', 'load']
const BESIDE_KAFKA = ['load', 'transactions', 'share-group', 'consumer-group']
const KNOWN = readdirSync(new URL('.', import.meta.url))
  .filter((file) => file.endsWith(SUFFIX))
  .map((file) => file.slice(0, -SUFFIX.length))

const { values, positionals } = parseArgs({
  options: { json: { type: 'boolean' } },
  allowPositionals: true,
})

function say(text: string): void {
  process.stderr.write(`${text}\n`)
}

async function run(name: string, words: readonly string[]): Promise<void> {
  say(`running ${name} …`)
  const program = fileURLToPath(new URL(`${name}${SUFFIX}`, import.meta.url))
  const child = spawn(process.execPath, [program, ...words], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  createInterface({ input: child.stdout }).on('line', (line) => {
    const isResult = values.json !== true && line.startsWith('{"bench":')
    process.stdout.write(`${isResult ? tableOf(JSON.parse(line) as BenchResult) : line}\n`)
  })
  const [code] = await once(child, 'close')
  if (code === 0) return
  say(`${name} has failed`)
  process.exitCode = 1
}

async function runBesideKafka(names: readonly string[]): Promise<void> {
  const missing = ApacheKafka.missing()
  say(missing === undefined ? 'starting Apache Kafka …' : `skipped Apache Kafka: ${missing}`)
  await using kafka = missing === undefined ? await ApacheKafka.start() : undefined
  for (const name of names) {
    const words = kafka === undefined ? [] : ['--against', kafka.bootstrapServers]
    if (kafka !== undefined && name === 'load') words.push('--pids', kafka.pids.join())
    await run(name, words)
  }
}

const wanted = positionals.length === 0 ? DEFAULT : positionals
const unknown = wanted.filter((name) => !KNOWN.includes(name))
if (unknown.length > 0) {
  say(`no benchmark is named ${unknown.join(' or ')}; there are ${KNOWN.join(', ')}`)
  process.exitCode = 2
} else {
  for (const name of wanted) if (!BESIDE_KAFKA.includes(name)) await run(name, [])
  const compared = wanted.filter((name) => BESIDE_KAFKA.includes(name))
  if (compared.length > 0) await runBesideKafka(compared)
}
