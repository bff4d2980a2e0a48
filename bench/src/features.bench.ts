// Schemas, pipes, stored states and durable actors through the installed package, each with a small and a large input,
// and beside a peer or a floor. Each side of each round is a new process, whose programs are in bench/clients/features.
// The figures are operations for a second of its CPU time, without that of the brokers.
//
//   node bench/dist/features.bench.js [--only GROUP_OR_LOAD,…] [--rounds 3] [--beside CHECKOUT]
//
// `--beside` adds the bundle of another built checkout as a side, with the same brokers.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { env, execPath } from 'node:process'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { bench, type Figure } from './bench.ts'
import { InstalledPackage, KAFKAJS } from './installed-package.ts'
import { missingOf } from './quoted/needs.ts'
import { skip } from './skipped.ts'
import { StartedCluster } from './started-cluster.ts'
import { wholeNumber } from './whole-number.ts'

const SIDE = fileURLToPath(new URL('../clients/features/side.mjs', import.meta.url))
const PACKAGES = [
  '@kafkajs/confluent-schema-registry@4.1.0',
  'avsc@5.7.9',
  'protobufjs@8.8.1',
  'ajv@8.21.0',
]
const RUN_MS_MAX = 300_000

interface Load {
  /** The file of its programs, which says what a size counts. */
  readonly group: 'schemas' | 'pipes' | 'states' | 'actors'
  readonly name: string
  readonly sizes: readonly [small: number] | readonly [small: number, large: number]
}

const LOADS: readonly Load[] = [
  ...['encode', 'decode', 'produce', 'consume'].flatMap((verb) =>
    ['avro', 'protobuf', 'json'].map(
      (format): Load => ({ group: 'schemas', name: `${verb}-${format}`, sizes: [4, 200] }),
    ),
  ),
  { group: 'pipes', name: 'consume-lines', sizes: [1_000, 500_000] },
  { group: 'pipes', name: 'produce-lines', sizes: [1_000, 500_000] },
  { group: 'states', name: 'entity-write', sizes: [1, 140] },
  // With the large state, a long run would write gigabytes.
  { group: 'states', name: 'entity-write-long', sizes: [1] },
  { group: 'states', name: 'entity-read', sizes: [1, 140] },
  { group: 'states', name: 'entity-read-long', sizes: [1] },
  { group: 'states', name: 'processor', sizes: [1, 140] },
  { group: 'states', name: 'processor-long', sizes: [1, 140] },
  { group: 'actors', name: 'durable-events', sizes: [2_000, 20_000] },
  { group: 'actors', name: 'durable-spawns', sizes: [300, 3_000] },
  { group: 'actors', name: 'results', sizes: [10, 100_000] },
]

const { values } = parseArgs({
  options: {
    beside: { type: 'string' },
    only: { type: 'string' },
    rounds: { type: 'string', default: '3' },
  },
})
const rounds = wholeNumber('rounds', values.rounds)
const beside = values.beside === undefined ? undefined : resolve(values.beside)
const known = new Set(LOADS.flatMap(({ group, name }) => [group, name]))
const wanted = values.only?.split(',') ?? [...known]
if (!wanted.every((it) => known.has(it))) throw new Error(`--only takes ${[...known].join(', ')}`)

function isWanted({ group, name }: Load): boolean {
  if (!wanted.includes(group) && !wanted.includes(name)) return false
  if (group !== 'pipes' || missingOf(['kcat']).length === 0) return true
  return skip(name, 'it needs kcat') ?? false
}

async function measure({ folder }: InstalledPackage, cluster: StartedCluster): Promise<void> {
  const options = {
    cwd: folder,
    encoding: 'utf8',
    timeout: RUN_MS_MAX,
    env: {
      ...env,
      KAFKA_BROKERS: cluster.bootstrapServers,
      SCHEMA_REGISTRY_URL: cluster.schemaRegistryUrl,
    },
  } as const
  const figures: Record<string, Figure> = {}
  const ratios: Record<string, readonly [string, string]> = {}
  const loads = LOADS.filter(isWanted)
  for (const { group, name, sizes } of loads) {
    for (const size of sizes) {
      const row = `${name} ${size}`
      const figureOf = (side: string, more: NodeJS.ProcessEnv = {}): Figure => {
        const words = [SIDE, group, name, String(size), side]
        const own = { ...options, env: { ...options.env, ...more } }
        return { unit: 'per CPU-s', round: () => Number(execFileSync(execPath, words, own)) }
      }
      figures[`${row} actorlog`] = figureOf('actorlog')
      if (beside !== undefined)
        figures[`${row} beside`] = figureOf('actorlog', { BENCH_CHECKOUT: beside })
      figures[`${row} other`] = figureOf('other')
      ratios[row] = [`${row} actorlog`, `${row} other`]
      ratios[`${row} / beside`] = [`${row} actorlog`, `${row} beside`]
    }
  }
  const details = {
    packages: loads.some(({ group }) => group === 'schemas') ? [KAFKAJS, ...PACKAGES] : [],
  }
  await bench({ name: 'features', figures, ratios, warmUpRounds: 0, rounds, details })
}

const home = mkdtempSync(join(tmpdir(), 'actorlog-features-'))
try {
  const project = new InstalledPackage(join(home, 'project'), PACKAGES)
  const words = ['--schema-registry', '--set', 'group.initial.rebalance.delay.ms=0']
  const cluster = await StartedCluster.start(home, words, project.commandLine)
  try {
    await measure(project, cluster)
  } finally {
    await cluster.stop()
  }
} finally {
  rmSync(home, { recursive: true })
}
