// The README's figures: a few rows of the performance page, with a weak load beside each strong load.
import { table } from '../markdown.ts'
import { CALLS_AT_A_TIME, PERFORMANCE_TABLES, PROCESSOR_LOADS } from './performance-tables.ts'
import { NOT_LEVEL, StoredRun } from './stored-run.ts'

export function readmeFigures(): string {
  const rows = [...clusterRows(), ...libraryRows()]
  const figures = table(['What', 'actorlog', 'Comparison'], rows)
  const runs = Object.keys(PERFORMANCE_TABLES).map(StoredRun.read)
  const minutes = Math.ceil(runs.reduce((sum, { result }) => sum + result.seconds, 0) / 60)
  const notes = [
    `Measured in ${minutes} minutes: ${[...new Set(runs.map(originOf))].join('; ')}.`,
    'Below 1 ×, actorlog is the slower side.',
  ]
  if (figures.includes(NOT_LEVEL))
    notes.push(
      `${NOT_LEVEL} means that a side's warm-up ran out, so that side may be faster than shown.`,
    )
  return `${figures}\n\n${notes.join('\n')}`
}

/** The version lacks its last part, because `npm run set-version` replaces each whole version in the README. */
function originOf({ result, machine }: StoredRun): string {
  return `actorlog ${result.version.split('.', 2).join('.')} on ${machine}`
}

function clusterRows(): string[][] {
  const start = StoredRun.read('start')
  const steps = StoredRun.read('test-steps')
  const load = StoredRun.read('load')
  const loadRow = (label: string, name: string): string[] => [
    label,
    load.figure(name),
    load.ratio(name, 'Apache Kafka'),
  ]
  return [
    ['Start of three brokers; idle memory', `${start.figure('disk')}; ${start.figure('idle')}`, ''],
    ['Gap in writes when a broker is killed', StoredRun.read('failover').figure('brokerGap'), ''],
    [
      "Six clients' test steps without kills, with `--timing fast`",
      steps.figure('sum without kills fast'),
      `Apache Kafka: ${steps.figure('sum without kills apache-kafka')}`,
    ],
    [
      'Replacing a killed consumer, with `--timing fast`',
      steps.range('after-kill fast'),
      `Apache Kafka: ${steps.range('after-kill apache-kafka')}`,
    ],
    loadRow('Raw produce of 100 bytes, three replicas, page cache', 'connectionsBig'),
    loadRow('Raw consume', 'consume'),
    loadRow("Java's producer", 'javaProduce'),
    loadRow("Java's consumer", 'javaConsume'),
  ]
}

function libraryRows(): string[][] {
  const streams = StoredRun.read('windowed-count')
  const slowSyncs = StoredRun.read('entities-slow-syncs')
  const workflows = StoredRun.read('workflows')
  const pool = StoredRun.read('actor-api')
  const memory = StoredRun.read('pool-memory')
  const callsOf = (calls: string): string => `ours, ${calls} at a time`
  const entityRow = (label: string, run: StoredRun, calls: string): string[] => [
    `${label}, ${calls} at a time`,
    run.figure(callsOf(calls)),
    run.ratio(callsOf(calls), 'Restate'),
  ]
  const poolRow = (label: string, load: string): string[] => [
    label,
    pool.figure(`pool/${load} actorlog`),
    pool.ratio(`pool/${load} / piscina`, 'piscina'),
  ]
  return [
    ...Object.entries(PROCESSOR_LOADS).map(([load, label]) => [
      `Processor: ${label.toLowerCase()}`,
      streams.figure(`ours ${load}`),
      streams.ratio(load, 'Kafka Streams'),
    ]),
    entityRow('Entity calls', StoredRun.read('entities-http'), '50'),
    entityRow('Entity calls with slow syncs', slowSyncs, slowSyncs.worst(CALLS_AT_A_TIME, callsOf)),
    ...['100', '1'].map((open) => [
      `Workflow runs, ${open} at a time`,
      workflows.figure(`ours, ${open} open`),
      workflows.ratio(`${open} open`, 'DBOS'),
    ]),
    poolRow('Tiny jobs in a warm pool', 'tiny'),
    poolRow("A pool's start", 'start'),
    [
      "A started pool's memory on Node 24",
      memory.figure('Node 24 started actorlog'),
      `piscina: ${memory.figure('Node 24 started piscina')}`,
    ],
  ]
}
