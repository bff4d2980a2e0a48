// The load that is left running: a topic whose retention keeps 20 GB on disk, all replicas together. One side after the
// other fills it, and then takes three loads, each with a consumer that reads the tail:
//
//   steady   a producer at full speed, while retention deletes as much as it writes
//   paced    the same at a fixed rate, for the tail's latency: at full speed that would only restate the throughput
//   replay   a consumer reads everything from the disk, beside a producer at that rate
//
//   node bench/dist/kept.bench.js [--gigabytes 20] [--rate MB_PER_SECOND] [--rounds 1] [--warm-up SECONDS]
//                                 [--against HOST:PORT --pids 4711,4712,4713 [--stop-idle]]
import { statfsSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { Client } from '@actorlog/client'
import { bench, type Figure } from './bench.ts'
import { COMPARISON_OPTIONS, Comparison, type Side } from './comparison.ts'
import { BIG, warmUpRunOf } from './loaded-cluster.ts'
import { LoadedTopic } from './loads.ts'
import { LogFiles } from './log-files.ts'
import { percentile } from './percentile.ts'
import { diskReadBytes } from './processes.ts'
import { type WarmUp, type WarmUpRun, warmUp } from './warm-up.ts'

const { values } = parseArgs({
  options: {
    ...COMPARISON_OPTIONS,
    gigabytes: { type: 'string', default: '20' },
    rate: { type: 'string', default: '25' },
    rounds: { type: 'string', default: '1' },
    'warm-up': { type: 'string', default: '600' },
  },
})

const REPLICAS = 3
const KEPT_BYTES = Number(values.gigabytes) * 1e9
/** What producers write for it. */
const TOPIC_BYTES = KEPT_BYTES / REPLICAS
const PARTITION_BYTES = Math.round(TOPIC_BYTES / BIG.partitions)
const SEGMENTS = 8
const PACED_BYTES_PER_SECOND = Number(values.rate) * 1e6
const CONFIG = {
  'retention.bytes': PARTITION_BYTES,
  // Retention deletes whole segments: with those of 1 GiB the topic would be up to twice as large.
  'segment.bytes': Math.max(2 ** 20, Math.round(PARTITION_BYTES / SEGMENTS)),
  'file.delete.delay.ms': 1_000,
}
const UNITS = {
  fill: 'MB/s',
  steady: 'MB/s',
  pacedTailP50: 'ms',
  pacedTailP99: 'ms',
  onDisk: 'GB',
  replay: 'MB/s',
  replayFromDisk: '%',
  replayTailP50: 'ms',
  replayTailP99: 'ms',
} as const
type Figures = Readonly<Record<keyof typeof UNITS, number>>

let topics = 0

async function keep(side: Side): Promise<Figures> {
  await using client = await Client.connect(side.bootstrapServers)
  const name = `kept-${process.pid}-${topics++}`
  const files = await LogFiles.of(client.admin, name)
  const shape = { partitions: BIG.partitions, replicas: REPLICAS }
  await client.admin.createTopics({ name, ...shape, config: CONFIG })
  try {
    return await measure(side, files, () => LoadedTopic.find(client, name), client)
  } finally {
    await client.admin.deleteTopics([name])
    await files.untilRemoved()
  }
}

async function measure(
  side: Side,
  files: LogFiles,
  find: () => Promise<LoadedTopic>,
  client: Client,
): Promise<Figures> {
  const write = async (bytes: number, bytesPerSecond?: number) => {
    const topic = await find()
    const begun = performance.now()
    const latencies = await topic.stream(BIG, (sentBytes) => sentBytes >= bytes, bytesPerSecond)
    return { latencies, rate: rateOf(latencies.length * BIG.batch.length, begun) }
  }
  const fill = await write(TOPIC_BYTES)
  const steady = await write(TOPIC_BYTES / 2)
  // Each partition rolls a segment, and retention deletes one.
  const paced = await write(TOPIC_BYTES / SEGMENTS, PACED_BYTES_PER_SECOND)
  files.evict()
  await side.cluster.untilIdle()
  const onDisk = files.sizeBytes / 1e9
  const topic = await find()
  const [readBefore, begun] = [diskReadBytes(side.pids), performance.now()]
  let [replay, replayedBytes, isOver] = [0, 0, false]
  const replaying = async (): Promise<void> => {
    try {
      replayedBytes = await topic.replay(client.admin)
      replay = rateOf(replayedBytes, begun)
    } finally {
      isOver = true
    }
  }
  const [tail] = await Promise.all([
    topic.stream(BIG, () => isOver, PACED_BYTES_PER_SECOND),
    replaying(),
  ])
  return {
    fill: fill.rate,
    steady: steady.rate,
    pacedTailP50: percentile(paced.latencies, 0.5),
    pacedTailP99: percentile(paced.latencies, 0.99),
    onDisk,
    replay,
    replayFromDisk: (100 * (diskReadBytes(side.pids) - readBefore)) / replayedBytes,
    replayTailP50: percentile(tail, 0.5),
    replayTailP99: percentile(tail, 0.99),
  }
}

/** In MB/s. */
function rateOf(bytes: number, begun: number): number {
  return bytes / (performance.now() - begun) / 1000
}

await using comparison = await Comparison.start(values)
const { bavail, bsize } = statfsSync(comparison.folder)
if (bavail * bsize < 2 * KEPT_BYTES)
  throw new Error(`${comparison.folder} needs twice --gigabytes of free space`)

const figures: Record<string, Figure> = {}
const warmUps: Record<string, WarmUp> = {}
for (const side of comparison.sides) {
  const load = { ...BIG, records: Math.min(BIG.records, TOPIC_BYTES / 1000) }
  const run = async (): Promise<WarmUpRun> => warmUpRunOf(await side.cluster.produce(load))
  const limits = { level: 4, most: Number(values['warm-up']) }
  const name = `kept${side.suffix}`
  const warm = await comparison.on(side, () => warmUp(name, run, limits))
  warmUps[name] = warm
  let taken: Readonly<Record<string, number>> = {}
  for (const [at, [figure, unit]] of Object.entries(UNITS).entries()) {
    const round = async (): Promise<number> => {
      if (at === 0) taken = await comparison.on(side, () => keep(side))
      return taken[figure] ?? Number.NaN
    }
    figures[`${figure}${side.suffix}`] = { unit, round, isLevel: warm.isLevel }
  }
}
const compared = ['fill', 'steady', 'pacedTailP99', 'replay', 'replayTailP99']
await bench({
  name: 'kept',
  figures,
  ratios: Object.fromEntries(compared.map((name) => [name, [name, `${name}There`] as const])),
  warmUpRounds: 0,
  rounds: Number(values.rounds),
  details: { warmUps },
})
