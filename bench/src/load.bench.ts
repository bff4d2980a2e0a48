// How much three brokers take and give, and what a gigabyte costs them in CPU seconds. With another cluster in the
// same run, each load goes to one and then to the other, and the figures that matter are the ratios:
//
//   node bench/dist/load.bench.js --against 127.0.0.1:29092 --pids 4711,4712,4713 [--stop-idle]
//
// With --hooks the other cluster is ours without fault hooks, which shows what they cost while none is armed.
// --beside DIR adds the brokers of another checkout. threads2 and threads4 are consume with more threads.
// big and small keep several requests in flight on one connection to each broker; connectionsBig and connectionsSmall
// give each of those a connection.
// --only big,small picks loads by the beginning of their names. --warm-up is the most seconds for one load on one side,
// and --scale 0.01 shrinks every load, to try the benchmark itself.
import { parseArgs } from 'node:util'
import { bench, type Figure } from './bench.ts'
import { ClientProcess } from './client-processes.ts'
import { COMPARISON_OPTIONS, Comparison, type Side } from './comparison.ts'
import {
  BIG,
  compressed,
  type Load,
  SMALL,
  type Throughput,
  warmUpRunOf,
} from './loaded-cluster.ts'
import { THROUGH_EVERY_MS } from './loads.ts'
import { percentile } from './percentile.ts'
import { throughputFigures } from './throughput-figures.ts'
import { type WarmUp, type WarmUpRun, warmUp } from './warm-up.ts'

const { values } = parseArgs({
  options: {
    ...COMPARISON_OPTIONS,
    beside: { type: 'string' },
    gate: { type: 'boolean' },
    hooks: { type: 'boolean' },
    only: { type: 'string' },
    'warm-up': { type: 'string', default: '600' },
    rounds: { type: 'string', default: '5' },
    scale: { type: 'string', default: '1' },
  },
})

const SCALE = Number(values.scale)
const CONSUME_PASSES = 5
const SINGLE_RECORDS = Math.ceil(500 * SCALE)
const CONNECTIONS = 100
const TIMED_MS = Math.ceil(1_000 * SCALE)
/**
 * Seconds under load for which a rate must be level. A side's first load finds all of its code cold, the later ones a
 * part.
 */
const [FIRST_LEVEL, LATER_LEVEL] = [8, 2]

type Run = (side: Side) => Promise<Throughput>

function scaled(load: Load): Load {
  return { ...load, records: load.records * SCALE }
}

function produce(load: Load): Run {
  return ({ cluster }) => cluster.produce(scaled(load))
}

function isWanted(name: string): boolean {
  return values.only?.split(',').some((word) => name.startsWith(word)) ?? true
}

const consume: Run = ({ cluster }) => cluster.consume(scaled(BIG), CONSUME_PASSES)
const COMPARED: Readonly<Record<string, Run>> = {
  big: produce(BIG),
  small: produce(SMALL),
  connectionsBig: produce({ ...BIG, hasOwnConnections: true }),
  connectionsSmall: produce({ ...SMALL, hasOwnConnections: true }),
  lz4: produce(compressed('lz4')),
  zstd: produce(compressed('zstd')),
  consume,
  single: ({ cluster }) => cluster.produceSingly(CONNECTIONS, TIMED_MS),
}
const OURS_ONLY: Readonly<Record<string, Run>> = {
  partitions60: produce({ ...SMALL, partitions: 60 }),
  partitions600: produce({ ...SMALL, partitions: 600 }),
}

const figures: Record<string, Figure> = {}
const ratios: Record<string, readonly [string, string]> = {
  partitions: ['partitions600', 'partitions60'],
  throughP50: ['throughP50', 'throughP50There'],
  throughP99: ['throughP99', 'throughP99There'],
}
const warmUps: Record<string, WarmUp> = {}
const warmed = new Set<Side>()
const clients: ClientProcess[] = []

await using comparison = await Comparison.start(values)

/** Resolves to whether the rate is level. */
async function warm(name: string, side: Side, run: () => Promise<WarmUpRun>): Promise<boolean> {
  const limits = {
    level: warmed.has(side) ? LATER_LEVEL : FIRST_LEVEL,
    most: Number(values['warm-up']),
  }
  const figure = `${name}${side.suffix}`
  const result = await comparison.on(side, () => warmUp(figure, run, limits))
  warmUps[figure] = result
  warmed.add(side)
  return result.isLevel
}

async function addLoad(name: string, sides: readonly Side[], run: Run): Promise<void> {
  if (!isWanted(name)) return
  for (const side of sides) {
    const isLevel = await warm(name, side, async () => warmUpRunOf(await run(side)))
    const round = (): Promise<Throughput> => comparison.on(side, () => run(side))
    Object.assign(figures, throughputFigures(name, side.suffix, round, isLevel))
  }
  for (const figure of [name, `${name}Cpu`]) {
    ratios[figure] = [figure, `${figure}There`]
    ratios[`${figure}ToBeside`] = [figure, `${figure}Beside`]
  }
}

/** The cluster of `--beside`, if there is one. */
async function startBeside(words: readonly string[] = []): Promise<Side[]> {
  return values.beside === undefined
    ? []
    : [await comparison.startOurs('Beside', words, values.beside)]
}

async function addThreads(count: number): Promise<void> {
  const name = `threads${count}`
  if (!isWanted(name)) return
  const words = [`--threads-per-broker=${count}`]
  await addLoad(
    name,
    [await comparison.startOurs('', words), ...(await startBeside(words))],
    consume,
  )
  ratios[`${name}ToOne`] = [name, 'consume']
}

/** One process of the client serves both sides, so that it is equally warm for them. */
async function addClient(name: 'java' | 'librdkafka'): Promise<void> {
  if (!isWanted(`${name}Produce`) && !isWanted(`${name}Consume`)) return
  const { sides, folder } = comparison
  const ours = sides[0]?.bootstrapServers ?? ''
  const client =
    name === 'java'
      ? await ClientProcess.startJava(ours, folder)
      : ClientProcess.start(name, ours, folder)
  if (client === undefined) return
  clients.push(client)
  await addLoad(`${name}Produce`, sides, ({ cluster, bootstrapServers }) =>
    cluster.produceBy((topic) => client.run('defaults', topic, TIMED_MS, 0, bootstrapServers)),
  )
  await addLoad(`${name}Consume`, sides, ({ cluster, bootstrapServers }) =>
    cluster.consumeBy(scaled({ ...SMALL, records: 1e6 }), (topic, stored) =>
      client.run('records', topic, 0, stored, bootstrapServers),
    ),
  )
}

async function addLatency(side: Side): Promise<void> {
  let latencies: number[] = []
  const round = async (): Promise<number> => {
    latencies = await comparison.on(side, () => side.cluster.latencies(SINGLE_RECORDS))
    return percentile(latencies, 0.5)
  }
  const seconds = (SINGLE_RECORDS * THROUGH_EVERY_MS) / 1000
  const isLevel = await warm('through', side, async () => ({ rate: 1 / (await round()), seconds }))
  figures[`throughP50${side.suffix}`] = { unit: 'ms', isLevel, round }
  figures[`throughP99${side.suffix}`] = {
    unit: 'ms',
    isLevel,
    round: () => percentile(latencies, 0.99),
  }
  figures[`throughMax${side.suffix}`] = {
    unit: 'ms',
    isLevel,
    round: () => percentile(latencies, 1),
  }
}

try {
  await startBeside()
  const sides = [...comparison.sides]
  for (const [name, run] of Object.entries(COMPARED)) await addLoad(name, sides, run)
  for (const [name, run] of Object.entries(OURS_ONLY)) await addLoad(name, sides.slice(0, 1), run)
  await addClient('java')
  await addClient('librdkafka')
  if (isWanted('through')) for (const side of sides) await addLatency(side)
  for (const count of [2, 4]) await addThreads(count)
  const rounds = Number(values.rounds)
  await bench({ name: 'load', figures, ratios, warmUpRounds: 0, rounds, details: { warmUps } })
} finally {
  for (const client of clients) await client.stop()
}
