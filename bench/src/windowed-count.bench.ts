// Backlogs, exactly once: a processor beside Kafka Streams, on the same broker, the same topics and one thread each,
// with the state in memory. The loads are a count by key and minute, the same by a new key, a map, a lookup in a table,
// a join, and maps of text that is not ASCII and of JSON. Each side is one process, and repeats each load until
// its rate is level. `backlog.ts` says what is timed.
//
//   node bench/dist/windowed-count.bench.js [--loads by-key,by-new-key,map,lookup,join,not-ascii,json]
//     [--records 1000000] [--rounds 3] [--warm-up 600] [--processes 1] [--against HOST:PORT] [--beside CHECKOUT]
//
// --warm-up is the most seconds for one load on one side. --processes runs that many processes of ours in turn, each
// with its own figures, since V8 may decide differently in each. --beside puts the processors of another built checkout
// in the place of Kafka Streams.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { ApacheKafka } from './apache-kafka.ts'
import { Backlog } from './backlog.ts'
import { bench, type Figure } from './bench.ts'
import { kafkaStreams } from './kafka-streams.ts'
import { atExit, cpuSeconds } from './processes.ts'
import { type Application, LOADS, type Load, loadsIn } from './processor-loads.ts'
import { ProcessorProcess } from './processor-process.ts'
import { skip } from './skipped.ts'
import { StartedCluster } from './started-cluster.ts'
import { type WarmUp, warmUp } from './warm-up.ts'

/** As in `load`: the seconds for which the rate of a side's first load, and of a later one, must be level. */
const FIRST_LEVEL = 8
const LATER_LEVEL = 2

interface Side {
  readonly name: string
  readonly application: Application
}

const { values } = parseArgs({
  options: {
    against: { type: 'string' },
    beside: { type: 'string' },
    gate: { type: 'boolean' },
    loads: { type: 'string', default: LOADS.join() },
    processes: { type: 'string', default: '1' },
    records: { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '3' },
    'warm-up': { type: 'string', default: '600' },
  },
})
const loads = loadsIn(values.loads)
const warmUps: Record<string, WarmUp> = {}
const home = mkdtempSync(join(tmpdir(), 'actorlog-bench-'))
atExit(() => rmSync(home, { recursive: true, force: true, maxRetries: 10 }))

/** Warms the side up. `brokerPid` is undefined for a cluster that was not started here. */
async function figuresOf(
  backlog: Backlog,
  { name, application }: Side,
  load: Load,
  brokerPid: number | undefined,
): Promise<Record<string, Figure>> {
  const brokerCpu = (): number => (brokerPid === undefined ? Number.NaN : cpuSeconds(brokerPid))
  const micros = { own: Number.NaN, broker: Number.NaN }
  const run = async (): Promise<{ rate: number; seconds: number }> => {
    const before = brokerCpu()
    const taken = await backlog.run(application, load)
    micros.own = (1e6 * taken.cpuSeconds) / backlog.records
    micros.broker = (1e6 * (brokerCpu() - before)) / backlog.records
    return { rate: backlog.records / taken.seconds, seconds: taken.seconds }
  }
  const label = `${name} ${load}`
  const level = load === loads[0] ? FIRST_LEVEL : LATER_LEVEL
  warmUps[label] = await warmUp(label, run, { level, most: Number(values['warm-up']) })
  const { isLevel } = warmUps[label]
  return {
    [label]: { unit: 'records/s', isLevel, round: async () => (await run()).rate },
    [`${label}, CPU`]: { unit: 'µs a record', isLevel, round: () => micros.own },
    [`${label}, broker's CPU`]: { unit: 'µs a record', round: () => micros.broker },
  }
}

/** Tells the figures of our further processes from those of the first. */
function suffixOf(at: number): string {
  return at === 0 ? '' : ` (${at + 1})`
}

async function startOtherSide(servers: string): Promise<(Application & Disposable) | undefined> {
  if (values.beside !== undefined)
    return ProcessorProcess.start(servers, { checkout: values.beside })
  const missing = ApacheKafka.missing()
  return missing === undefined ? kafkaStreams(servers, home) : skip('Kafka Streams', missing)
}

async function compare(servers: string, brokerPid: number | undefined): Promise<void> {
  using theirs = await startOtherSide(servers)
  const length = Number(values.processes)
  const ours = await Promise.all(Array.from({ length }, () => ProcessorProcess.start(servers)))
  using _ours = { [Symbol.dispose]: () => ours.forEach((it) => void it[Symbol.dispose]()) }
  await using backlog = await Backlog.write(servers, Number(values.records), loads)
  const sides: Side[] = ours.map((application, at) => ({
    name: `ours${suffixOf(at)}`,
    application,
  }))
  if (theirs !== undefined) sides.push({ name: 'theirs', application: theirs })
  const figures: Record<string, Figure> = {}
  const ratios: Record<string, readonly [string, string]> = {}
  for (const load of loads) {
    for (const side of sides)
      Object.assign(figures, await figuresOf(backlog, side, load, brokerPid))
    for (const suffix of [...ours.keys()].map(suffixOf))
      for (const it of [load, `${load}, CPU`])
        ratios[`${it}${suffix}`] = [`ours${suffix} ${it}`, `theirs ${it}`]
  }
  await bench({
    name: 'windowed-count',
    figures,
    ratios,
    warmUpRounds: 0,
    rounds: Number(values.rounds),
    gates: (results) =>
      loads.flatMap((load) => {
        const [own, other] = [results[`ours ${load}`], results[`theirs ${load}`]]
        if (own === undefined || other === undefined) return []
        const name = `${load}, against ${values.beside ?? 'Kafka Streams'}`
        return [{ name, value: own.median / other.median, atLeast: 1 }]
      }),
    details: { records: backlog.records, warmUps },
  })
}

// Each application looks for its topics before it creates them, of which the broker would warn.
const flags = ['--brokers', '1', '--quiet', '--dir', join(home, 'data')]
const started = values.against === undefined ? await StartedCluster.start(home, flags) : undefined
try {
  await compare(values.against ?? started?.bootstrapServers ?? '', started?.pid)
} finally {
  await started?.stop()
}
