// How much three brokers take and give, and what a gigabyte costs them in CPU seconds. With another cluster in the
// same run, each load goes to one and then to the other, and the figures that matter are the ratios:
//
//   node bench/dist/load.bench.js --against 127.0.0.1:29092 --pids 4711,4712,4713
//
// With --hooks the other cluster is ours without fault hooks, which shows what they cost while none is armed.
// --only big,small picks loads.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { bench, type Figure } from './bench.ts'
import { BIG, compressed, LoadedCluster, SMALL, type Throughput } from './loaded-cluster.ts'
import { StartedCluster } from './started-cluster.ts'
import { throughputFigures } from './throughput-figures.ts'

const { values } = parseArgs({
  options: {
    against: { type: 'string' },
    pids: { type: 'string' },
    gate: { type: 'boolean' },
    hooks: { type: 'boolean' },
    only: { type: 'string' },
    'warm-up': { type: 'string', default: '3' },
    rounds: { type: 'string', default: '5' },
  },
})

const [LZ4, ZSTD] = [compressed('lz4'), compressed('zstd')]
const CONSUME_PASSES = 5
const SINGLE_RECORDS = 500

type Run = (cluster: LoadedCluster) => Promise<Throughput>
const COMPARED: Readonly<Record<string, Run>> = {
  big: (cluster) => cluster.produce(BIG),
  small: (cluster) => cluster.produce(SMALL),
  lz4: (cluster) => cluster.produce(LZ4),
  zstd: (cluster) => cluster.produce(ZSTD),
  consume: (cluster) => cluster.consume(BIG, CONSUME_PASSES),
}
const OURS_ONLY: Readonly<Record<string, Run>> = {
  partitions60: (cluster) => cluster.produce({ ...SMALL, partitions: 60 }),
  partitions600: (cluster) => cluster.produce({ ...SMALL, partitions: 600 }),
}

const figures: Record<string, Figure> = {}
const ratios: Record<string, readonly [string, string]> = {
  partitions: ['partitions600', 'partitions60'],
  throughP50: ['throughP50', 'throughP50There'],
  throughP99: ['throughP99', 'throughP99There'],
}

function isWanted(name: string): boolean {
  return values.only?.split(',').some((word) => name.startsWith(word)) ?? true
}

function addLatency(side: string, cluster: LoadedCluster): void {
  let latencies: number[] = []
  const percentile = (share: number): number =>
    latencies[Math.floor(latencies.length * share)] ?? Number.NaN
  const round = async (): Promise<number> => {
    latencies = await cluster.latencies(SINGLE_RECORDS)
    return percentile(0.5)
  }
  figures[`throughP50${side}`] = { unit: 'ms', round }
  figures[`throughP99${side}`] = { unit: 'ms', round: () => percentile(0.99) }
  figures[`throughMax${side}`] = { unit: 'ms', round: () => latencies.at(-1) ?? Number.NaN }
}

const home = mkdtempSync(join(tmpdir(), 'actorlog-load-'))
const cluster = await StartedCluster.start(home, [])
if (values.hooks === true) process.env['ACTORLOG_FAULT_HOOKS'] = 'off'
const bare = values.hooks === true ? await StartedCluster.start(join(home, 'bare'), []) : undefined
try {
  const against = bare?.bootstrapServers ?? values.against
  const pids = bare ? [bare.pid] : (values.pids?.split(',').map(Number) ?? [])
  await using ours = await LoadedCluster.connect(cluster.bootstrapServers, [cluster.pid])
  await using theirs =
    against === undefined ? undefined : await LoadedCluster.connect(against, pids)
  for (const [name, run] of Object.entries({ ...COMPARED, ...OURS_ONLY })) {
    if (!isWanted(name)) continue
    Object.assign(
      figures,
      throughputFigures(name, '', () => run(ours)),
    )
    if (theirs === undefined || name in OURS_ONLY) continue
    Object.assign(
      figures,
      throughputFigures(name, 'There', () => run(theirs)),
    )
    ratios[name] = [name, `${name}There`]
    ratios[`${name}Cpu`] = [`${name}Cpu`, `${name}CpuThere`]
  }
  if (isWanted('through')) {
    addLatency('', ours)
    if (theirs !== undefined) addLatency('There', theirs)
  }
  const [warmUpRounds, rounds] = [Number(values['warm-up']), Number(values.rounds)]
  await bench({ name: 'load', figures, ratios, warmUpRounds, rounds })
} finally {
  await bare?.stop()
  await cluster.stop()
  rmSync(home, { recursive: true })
}
