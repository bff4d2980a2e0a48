// A count by key and minute, exactly once, of a backlog: a processor beside Kafka Streams, on the same broker, the same
// topic and one thread each, with the state in memory. Each round is a new application, timed from when its group is
// stable until the committed results account for every record, so that no wait for members counts. Kafka Streams sends
// the counts that have changed with each commit; the processor sends each window when it closes. Every window's
// count is checked. CPU time is that of the application's process, which for ours also reads the results.
//
//   node bench/dist/windowed-count.bench.js [--records 2000000] [--rounds 3] [--warm-up 3] [--against HOST:PORT]
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { Cluster, codec, topic } from 'actorlog'
import { processor, System } from 'actorlog/actors'
import { ApacheKafka, classPathOf } from './apache-kafka.ts'
import { bench, type Figure } from './bench.ts'
import { atExit, cpuSeconds } from './processes.ts'
import { StartedCluster } from './started-cluster.ts'

const PARTITIONS = 4
const KEYS = 1000
/** All within Kafka Streams' grace. */
const SPAN_MS = 50 * 60_000
const WINDOW_MS = 60_000
const END_MS = 5 * 60_000
const ROUND_MS_MAX = 600_000
const PADDING = 'x'.repeat(90)
const JAVA = fileURLToPath(new URL('../streams/WindowedCount.java', import.meta.url))
const POM = fileURLToPath(
  new URL('../../test/compatibility/streams-connect/pom.xml', import.meta.url),
)

/** Starts a count, and resolves with how to end it. */
type Start = (name: string, output: string, hasNewKey: boolean) => Promise<() => Promise<unknown>>

/** One of the two that count. */
interface Side {
  readonly start: Start
  /** So far. */
  cpuSeconds(): number
}

const { values } = parseArgs({
  options: {
    against: { type: 'string' },
    gate: { type: 'boolean' },
    records: { type: 'string', default: '2000000' },
    rounds: { type: 'string', default: '3' },
    'warm-up': { type: 'string', default: '3' },
  },
})
const records = Number(values.records)
const prefix = `count-bench-${Date.now()}`
const text = { key: codec.string, value: codec.string }
const input = topic(`${prefix}-input`, { ...text, partitions: PARTITIONS })

const home = mkdtempSync(join(tmpdir(), 'actorlog-bench-'))
atExit(() => rmSync(home, { recursive: true, force: true, maxRetries: 10 }))
const flags = ['--brokers', '1', '--dir', join(home, 'data')]
const started = values.against === undefined ? await StartedCluster.start(home, flags) : undefined
const servers = values.against ?? started?.bootstrapServers ?? ''
const cluster = await Cluster.connect(servers)

/** The count of each window, by the key of its result. Old keys begin with k, and new ones with n. */
const expected = new Map<string, number>()

async function writeInput(): Promise<void> {
  const first = Date.now() - SPAN_MS - END_MS
  function* all() {
    for (let at = 0; at < records; at++) {
      const timestamp = first + Math.floor((at * SPAN_MS) / records)
      const [key, newKey] = [`k${at % KEYS}`, `n${(at * 7) % KEYS}`]
      for (const each of [key, newKey]) {
        const window = `${each}@${timestamp - (timestamp % WINDOW_MS)}`
        expected.set(window, (expected.get(window) ?? 0) + 1)
      }
      yield { key, value: `${newKey} ${PADDING}`, timestamp }
    }
    // They close the last windows, and are not counted.
    for (let partition = 0; partition < PARTITIONS; partition++)
      yield { key: 'end', value: 'end ', partition, timestamp: first + SPAN_MS + END_MS }
  }
  await cluster.admin.createTopics([input])
  await using producer = cluster.producer()
  await producer.sendAll(input, all())
}

const startOurs: Start = async (name, output, hasNewKey) => {
  const system = await System.start({ workers: 0, cluster })
  const count = processor(name, {
    input,
    ...(hasNewKey && {
      keyBy: ({ value }: { value: string }) => value.slice(0, value.indexOf(' ')),
    }),
    window: { size: WINDOW_MS },
    state: () => ({ n: 0 }),
    process: (state) => state.n++,
    closed({ n }, { key, start }) {
      this.send(output, { key: `${key}@${start}`, value: `${n}` })
    },
  })
  await system.run(count)
  return () => system.close()
}

function ownCpuSeconds(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

/** One JVM for all rounds, so that it is warm. It ends with this process. */
async function kafkaStreams(): Promise<Side & { end(): void }> {
  const options = ['-Xmx1G', '-Dorg.slf4j.simpleLogger.defaultLogLevel=error']
  const words = [...options, '-cp', await classPathOf(POM, home), JAVA, servers, home, '1']
  const java = spawn('java', words, { stdio: ['pipe', 'pipe', 'inherit'] })
  const answers = createInterface({ input: java.stdout })[Symbol.asyncIterator]()
  const tell = async (line: string): Promise<void> => {
    java.stdin.write(`${line}\n`)
    if ((await answers.next()).done === true) throw new Error('Kafka Streams has ended')
  }
  const start: Start = async (name, output, hasNewKey) => {
    await tell(`${name} ${input.name} ${output} ${hasNewKey}`)
    return () => tell('')
  }
  return { start, cpuSeconds: () => cpuSeconds(Number(java.pid)), end: () => java.kill() }
}

/** Resolves with the time at which the group has its partitions. */
async function assignedAt(group: string): Promise<number> {
  for (;;) {
    const groups = await cluster.admin.listGroups()
    if (groups.some((it) => it.group === group && it.state === 'Stable')) return performance.now()
    await pause(5)
  }
}

let round = 0

async function timeCount(
  side: Side,
  hasNewKey: boolean,
): Promise<{ seconds: number; cpu: number }> {
  const name = `${prefix}-${round++}`
  const output = topic(`${name}-output`, { ...text, partitions: 1 })
  await cluster.admin.createTopics([output])
  const cpuBefore = side.cpuSeconds()
  const [stop, begun] = await Promise.all([
    side.start(name, output.name, hasNewKey),
    assignedAt(name),
  ])
  const signal = AbortSignal.timeout(ROUND_MS_MAX)
  const options = { topics: output, from: 'earliest', isolation: 'read_committed', signal } as const
  const counts = new Map<string, number>()
  let counted = 0
  const consumer = cluster.consumer(options)
  for await (const batch of consumer.batches()) {
    for (const { key, value } of batch.records) {
      if (key.startsWith('end@')) continue
      counted += Number(value) - (counts.get(key) ?? 0)
      counts.set(key, Number(value))
    }
    if (counted >= records) break
  }
  const seconds = (performance.now() - begun) / 1000
  const cpu = side.cpuSeconds() - cpuBefore
  await Promise.all([stop(), consumer.close()])
  if (counted !== records) throw new Error(`${name} has counted ${counted} of ${records} records`)
  for (const [window, n] of counts) {
    if (!window.startsWith(hasNewKey ? 'n' : 'k') || n !== expected.get(window))
      throw new Error(`${name} has counted ${n} for ${window}, not ${expected.get(window)}`)
  }
  const own = (await cluster.admin.listTopics()).filter((it) => it.name.startsWith(`${name}-`))
  await cluster.admin.deleteTopics(own.map((it) => it.name))
  return { seconds, cpu }
}

const missing = ApacheKafka.missing()
if (missing !== undefined) process.stderr.write(`skipped Kafka Streams: ${missing}\n`)
const theirs = missing === undefined ? await kafkaStreams() : undefined
try {
  await writeInput()
  const figures: Record<string, Figure> = {}
  const kinds = { 'by key': false, 'by a new key': true }
  const sides = { ours: { start: startOurs, cpuSeconds: ownCpuSeconds }, theirs }
  const ratios: Record<string, readonly [string, string]> = {}
  for (const [kind, hasNewKey] of Object.entries(kinds)) {
    for (const [name, side] of Object.entries(sides)) {
      if (side === undefined) continue
      let cpu = Number.NaN
      const round = async (): Promise<number> => {
        const taken = await timeCount(side, hasNewKey)
        cpu = taken.cpu
        return records / taken.seconds
      }
      figures[`${name} ${kind}`] = { unit: 'records/s', round }
      figures[`${name} ${kind}, CPU`] = { unit: 'µs a record', round: () => (cpu / records) * 1e6 }
    }
    for (const it of [kind, `${kind}, CPU`]) ratios[it] = [`ours ${it}`, `theirs ${it}`]
  }
  await bench({
    name: 'windowed-count',
    figures,
    ratios,
    warmUpRounds: Number(values['warm-up']),
    rounds: Number(values.rounds),
    gates: (results) =>
      Object.keys(kinds).flatMap((kind) => {
        const [ours, other] = [results[`ours ${kind}`], results[`theirs ${kind}`]]
        if (ours === undefined || other === undefined) return []
        const name = `a windowed count ${kind}, against Kafka Streams`
        return [{ name, value: ours.median / other.median, atLeast: 1 }]
      }),
    details: { records },
  })
  await cluster.admin.deleteTopics([input.name])
} finally {
  theirs?.end()
  await cluster.close()
  await started?.stop()
}
