// The tables of the performance page. No text here says which side wins, because the next run may turn that round.
import { code, table } from '../markdown.ts'
import { features, schemas } from './feature-tables.ts'
import { StoredRun } from './stored-run.ts'

/** The labels of rows, by the name that the benchmark gives them. */
type Labels = Readonly<Record<string, string>>

const CALLS_AT_A_TIME: readonly string[] = ['1', '50', '500']

const PROCESSOR_LOADS: Labels = {
  lookup: 'Look up each record in a table',
  'by-key': 'Count by key and minute',
  join: 'Join two inputs',
}

const STEPS: Labels = {
  create: 'Create a topic',
  send: 'Send a record',
  'join-and-read': 'Join a group and read',
  'second-member': 'Add a second member',
  close: 'Close a consumer',
  'after-kill': 'Replace a killed consumer',
  'before-topic': 'Subscribe before the topic exists',
  delete: 'Delete a topic',
}

const STEP_SUMS: Labels = {
  sum: 'All steps of all clients',
  'sum without kills': 'The same without killed consumers',
}

const PUBLIC_SUITES: Labels = {
  newrelic: "New Relic's Node agent, kafkajs",
  gocdk: 'Go CDK, Sarama',
  faststream: 'FastStream, aiokafka',
  kombu: 'kombu, librdkafka',
}

const START: Labels = {
  import: "`import 'actorlog'`",
  importKafkajs: "`import 'kafkajs'`, for comparison",
  library: '`Cluster.start({ brokers: 3, threads: true })`',
  disk: '`actorlog start` on a new directory',
  restart: '`actorlog start` with a gigabyte of logs',
  idle: 'Memory, idle',
  idleWithConsole: 'Memory, with the console open',
  loaded: 'Memory, peak under uncompressed raw loads',
}

/** Without the pages of files, such as Node's binary. Results of 0.10.0 lack these figures. */
const START_PRIVATE: Labels = {
  idlePrivate: 'Private memory, idle',
  idleWithConsolePrivate: 'Private memory, with the console open',
  loadedPrivate: 'Private memory, after those loads',
}

const BROKER_LOADS: Labels = {
  connectionsBig: 'Raw produce',
  consume: 'Raw consume',
  javaProduce: "Java's producer",
  javaConsume: "Java's consumer",
}

/** A label, our figure, the other side, and the ratio. */
const CLIENT_ROWS = [
  ['`sendBatch`', 'sendBatch', 'librdkafka', 'sendBatchToLibrdkafka'],
  ['`sendBatch`', 'sendBatch', 'Node clients, sending arrays', 'sendBatchToOthersArrays'],
  ['`send` for each record', 'send', 'Node clients, sending arrays', 'sendToOthersArrays'],
  ['Consume record by record', 'consume', 'Node clients', 'consumeToOthers'],
  ['Consume in batches', 'consumeBatches', 'Node clients', 'consumeBatchesToOthers'],
] as const

const NEW_POOL_LOADS: Labels = {
  start: 'From the start to the first results',
  tiny: 'Then 30,000 tiny jobs',
  'bytes-1MiB': 'Then 300 jobs of 1 MiB',
}

const SAVINA_PLACED: Labels = {
  'ping-pong': 'Ping-pong',
  'thread-ring': 'A ring of 100 actors',
  asks: 'Awaited asks',
}

const SAVINA_LOADS: Labels = {
  'ping-pong': 'Ping-pong',
  'thread-ring': 'A ring of 100 actors',
  counting: 'Counting',
  'fork-join': 'Fork-join, to 60 actors',
  asks: 'Awaited asks',
  spawning: 'Spawn, and one ask',
  skynet: 'Skynet',
}

const SAVINA_THREADS: Labels = { 'one thread': 'One thread', actorlog: 'Two threads' }

const ACTOR_STEPS: Labels = { spawn: 'Spawn', ask: 'One ask', close: 'Its share of `close`' }

const POOL_LOADS: Labels = {
  tiny: '30,000 tiny jobs',
  numbers: 'Numbers, 256 calls outstanding',
  objects: 'Small objects, 256 calls outstanding',
  lone: 'Numbers, one call at a time',
  uneven: 'Uneven jobs that only compute',
  '1000-objects': '1,000 small objects as the argument',
  'text-100kB': 'A text of 100 kB',
  'text-10MB': 'A text of 10 MB',
  'bytes-100kB': '100 kB of bytes',
  'bytes-1MiB': '1 MiB of bytes',
  'echo-1MiB': '1 MiB in both directions',
  'bytes-32MiB': '32 MiB of bytes',
  'transfer-1MiB': '1 MiB, transferred',
}

const POOL_MOMENTS: Labels = {
  started: 'After the first results',
  tiny: 'Peak with 30,000 tiny jobs',
  'bytes-1MiB': 'Peak with 300 further jobs of 1 MiB',
}

const POOL_PRIVATE: Labels = { private: 'Only its private part, after the first results' }

function rowsOf(labels: Labels, cellsOf: (name: string) => readonly string[]): string[][] {
  return Object.entries(labels).map(([name, label]) => [label, ...cellsOf(name)])
}

function testSteps(run: StoredRun): string {
  const sides = ['fast', 'apache-kafka']
  const rows = rowsOf(STEPS, (step) => sides.map((side) => run.range(`${step} ${side}`)))
  const sums = rowsOf(STEP_SUMS, (sum) => sides.map((side) => run.figure(`${sum} ${side}`)))
  const { untimed = [] } = run.result
  const note = untimed.length === 0 ? '' : `\n\nLeft out on both sides: ${untimed.join('; ')}.`
  return table(['Step', 'actorlog', 'Apache Kafka'], [...rows, ...sums]) + note
}

function publicSuites(run: StoredRun): string {
  const columns = ['passed', 'default', 'fast', 'apache']
  const rows = rowsOf(PUBLIC_SUITES, (name) => columns.map((it) => run.figure(`${name} ${it}`)))
  const head = [
    'Project and client',
    'Passing',
    '`--timing default`',
    '`--timing fast`',
    'Apache Kafka',
  ]
  return `${table(head, rows)}\n\nWith \`fast\`, that is ${run.ratioRange('all', 'the rate of Apache Kafka')}.`
}

function start(run: StoredRun): string {
  const rows = rowsOf({ ...START, ...(run.has('idlePrivate') && START_PRIVATE) }, (name) => [
    run.figure(name),
  ])
  return table(['What', 'Figure'], rows)
}

function failover(run: StoredRun): string {
  const killed = { broker: 'A broker', controller: 'The broker with the active controller' }
  const rows = rowsOf(killed, (name) => [
    run.figure(`${name}Gap`),
    run.range(`${name}Gap`),
    run.figure(`${name}Election`),
  ])
  return table(['Killed', 'Gap', 'Range of the gap', 'New leaders after'], rows)
}

function brokers(run: StoredRun): string {
  const rates = rowsOf(BROKER_LOADS, (load) => [
    run.figure(load),
    run.figure(`${load}There`),
    run.ratioWithRange(load),
  ])
  const costs = rowsOf(BROKER_LOADS, (load) => [
    run.figure(`${load}Cpu`),
    run.figure(`${load}CpuThere`),
  ])
  const warmUpOf = (suffix: string): number =>
    Object.keys(BROKER_LOADS)
      .map((load) => run.result.warmUps?.[load + suffix]?.loadedSeconds ?? Number.NaN)
      .reduce((sum, seconds) => sum + seconds)
  return [
    table(['Rate', 'actorlog', 'Apache Kafka', 'Ratio'], rates),
    table(["Brokers' CPU time", 'actorlog', 'Apache Kafka'], costs),
    `Before the first round, actorlog had been under these loads for ${warmUpOf('')} s, and Apache Kafka for ${warmUpOf('There')} s.`,
  ].join('\n\n')
}

function clients(run: StoredRun): string {
  const rows = CLIENT_ROWS.map(([label, ours, other, ratio]) => [
    label,
    run.figure(ours),
    other,
    run.ratioWithRange(ratio),
  ])
  return table(['Load', 'actorlog', 'Against', 'Ratio'], rows)
}

function processors(run: StoredRun): string {
  const rows = rowsOf(PROCESSOR_LOADS, (load) => [
    run.figure(`ours ${load}`),
    run.figure(`theirs ${load}`),
    run.ratioWithRange(load),
  ])
  return table(['Load', 'actorlog', 'Kafka Streams', 'Ratio'], rows)
}

function entities(run: StoredRun): string {
  const rows = CALLS_AT_A_TIME.map((calls) => [
    calls,
    ...['ours', 'Restate'].map((side) => run.figure(`${side}, ${calls} at a time`)),
    ...['ours', 'one partition'].map((side) => run.ratioWithRange(`${side}, ${calls} at a time`)),
  ])
  return table(
    ['Calls at a time', 'actorlog', 'Restate', 'Ratio', 'Ratio with one partition'],
    rows,
  )
}

function workflows(run: StoredRun): string {
  const rows = ['1', '100'].map((open) => [
    open,
    ...['ours', 'DBOS'].map((side) => run.figure(`${side}, ${open} open`)),
    run.ratioWithRange(`${open} open`),
  ])
  return table(['Runs at a time', 'actorlog', 'DBOS', 'Ratio'], rows)
}

function savina(run: StoredRun): string {
  const peers: Labels = { erlang: 'Erlang', nact: 'nact' }
  const rates = Object.entries(SAVINA_THREADS).map(([side, threads]) => {
    const rows = rowsOf(SAVINA_LOADS, (load) => [
      run.figure(`${load} ${side}`),
      ...Object.keys(peers).map((peer) => run.ratioWithRange(`${load} ${side} / ${peer}`)),
    ])
    return table([threads, 'actorlog', 'Against Erlang', 'Against nact'], rows)
  })
  const placed = table(
    ['Two threads, with `near`', 'actorlog', 'Against spread actors', 'Against Erlang'],
    rowsOf(SAVINA_PLACED, (load) => [
      run.figure(`${load} placed`),
      ...['actorlog', 'erlang'].map((other) => run.ratioWithRange(`${load} placed / ${other}`)),
    ]),
  )
  const peaks = Object.keys(SAVINA_THREADS).map((side) => run.figure(`peak ${side}`))
  const sides = { ...SAVINA_THREADS, ...peers }
  const bytes = Object.keys(sides).map((side) => run.figure(`memory ${side}`))
  const memory = table(
    ['Memory', ...Object.values(sides)],
    [
      ['An idle actor with its ref', ...bytes],
      ['The process at the peak of Skynet', ...peaks, '', ''],
    ],
  )
  return [...rates, placed, memory].join('\n\n')
}

function manyActors(run: StoredRun): string {
  const rows = ['0', '2'].flatMap((workers) =>
    rowsOf(ACTOR_STEPS, (step) => [
      workers,
      ...[20_000, 200_000].map((count) =>
        run.figure(`${step}, ${workers} workers, ${count} actors`),
      ),
      run.ratioWithRange(`${step}, ${workers} workers`),
    ]),
  )
  return table(['Time for one actor', 'Workers', 'Among 20,000', 'Among 200,000', 'Growth'], rows)
}

function pools(run: StoredRun, shape = 'pool', loads = POOL_LOADS): string {
  const rows = rowsOf(loads, (load) => [
    run.figure(`${shape}/${load} actorlog`),
    ...['piscina', 'comlink'].map((other) => run.ratioWithRange(`${shape}/${load} / ${other}`)),
  ])
  return table(['Load', 'actorlog', 'Against piscina', 'Against comlink'], rows)
}

function poolMemory(run: StoredRun): string {
  const sides = ['actorlog', 'piscina']
  const moments = { ...POOL_MOMENTS, ...(run.has('private actorlog') && POOL_PRIVATE) }
  const rows = rowsOf(moments, (moment) => sides.map((side) => run.figure(`${moment} ${side}`)))
  return table(['Resident memory', ...sides], rows)
}

function originOf({ result, machine }: StoredRun): string {
  const others = [...result.against, ...(result.packages ?? [])].map((it) =>
    it.includes('@') ? code(it) : it,
  )
  const used = others.length === 0 ? '' : ` It used ${others.join(', ')}.`
  return `${code(result.command)} measured actorlog ${result.version} on ${machine}.${used}`
}

const TABLES: Readonly<Record<string, (run: StoredRun) => string>> = {
  'test-steps': testSteps,
  'public-suites': publicSuites,
  start,
  failover,
  load: brokers,
  clients,
  schemas,
  features,
  'windowed-count': processors,
  'entities-http': entities,
  'entities-slow-syncs': entities,
  workflows,
  'actor-api': pools,
  'new-pool': (run) => pools(run, 'new', NEW_POOL_LOADS),
  savina,
  'many-actors': manyActors,
  'pool-memory': poolMemory,
}

/** One region for each stored entry, by the entry's name. */
export const PERFORMANCE_TABLES: Readonly<Record<string, () => string>> = Object.fromEntries(
  Object.entries(TABLES).map(([entry, tableOf]) => [
    entry,
    () => {
      const run = StoredRun.read(entry)
      return `${tableOf(run)}\n\n${originOf(run)}`
    },
  ]),
)
