// Each planted bug of replication, storage, the quorum and groups is found in a scenario that is built to provoke it,
// and that has no findings without it. Harmless changes are not reported in the same scenarios.
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { LONG } from '@actorlog/assert/long-tests'
import type { Plan, Target } from '@actorlog/chaos/plan'
import { compileScenario, type Scenario, type ScenarioFault } from '@actorlog/chaos/scenario'
import type { PooledRun } from '@actorlog/simulator/pool'
import { SimulationPool } from '@actorlog/simulator/pool'
import { wholeCatalogue } from '@actorlog/simulator/swarm'
import t from 'tap'
import { mutants } from './index.ts'

t.setTimeout(1_800_000)

/** A few scenarios only make a race likely, and a change of the code can move it to another seed. */
const SEEDS = ['1', '2', '3', '4', '5']

const LEADER = { leaderOf: ['orders', 0] } as const
/** The first one is elected first. */
const FIRST = { followerOf: ['orders', 0, 0] } as const
const SECOND = { followerOf: ['orders', 0, 1] } as const
const CONTROLLER = { controller: true } as const
const ALL = { all: 'brokers' } as const
const CLIENTS = { clients: 'all' } as const

/** Failures are noticed within two seconds. */
const SHORT_TIMEOUTS = {
  'broker.session.timeout.ms': 1500,
  'broker.heartbeat.interval.ms': 300,
  'replica.lag.time.max.ms': 1000,
  'replica.fetch.wait.max.ms': 250,
  'offsets.topic.num.partitions': 1,
  'group.initial.rebalance.delay.ms': 0,
}
/** W25 and W27 look at samples, which are taken after a number of messages. */
const MANY_SAMPLES = { 'replica.fetch.wait.max.ms': 10 }
const COMBINED = { controllers: 0 }
const ONE_BROKER = { brokers: 1, controllers: 0 }
const ACKS_1 = { acks: 1, isIdempotent: false }
const WATCH = { kind: 'watch', params: { rate: 20 } }

type Links = Extract<Target, { links: unknown }>['links']
type Params = Record<string, number | string | boolean>

/** By default the controller is a node of its own, so that a fault of a broker does not hit the quorum. */
function cluster(properties: Params = {}, shape: Scenario['cluster'] = {}) {
  return { controllers: 1, properties: { ...SHORT_TIMEOUTS, ...properties }, ...shape }
}

const orders = (partitions: number, config: Params = {}) => [{ name: 'orders', partitions, config }]
const queue = (params: Params = {}) => ({ kind: 'queue', params })
const between = (from: Links['from'], to: Links['to']) => ({ links: { from, to } })
const oneWay = (from: Links['from'], to: Links['to']) => ({ links: { from, to, isOneWay: true } })
const transfers = (gapMs: number) => ({
  kind: 'transfer-leader',
  params: { gapMs, isOfGroups: false },
})

/** The follower leaves the ISR, and then catches up. */
const LAG = { at: '200ms', for: '2s', kind: 'partition', target: between(LEADER, FIRST) } as const
const ISOLATE = {
  kind: 'partition',
  target: between(LEADER, { several: [FIRST, SECOND, CONTROLLER] }),
}
/** The followers have the last records, but have not been told that these are committed. */
const KILL_AFTER_ACK: ScenarioFault = {
  on: { operation: 'send', nth: 25 },
  for: '3s',
  kind: 'kill',
  target: LEADER,
}
/** By then the request to add a follower to the ISR has been sent. */
const WHILE_JOINING = { place: 'isr.expand.inFlight', nth: 3 }

function compaction(retentionMs: number): Scenario {
  const properties = { 'log.initial.task.delay.ms': 0, 'log.cleaner.backoff.ms': 500 }
  return {
    time: '2s',
    cluster: cluster(properties, ONE_BROKER),
    topics: orders(1, {
      'cleanup.policy': 'compact',
      'internal.segment.bytes': 1024,
      'min.cleanable.dirty.ratio': 0,
      'delete.retention.ms': retentionMs,
    }),
    workloads: [queue({ rate: 20, valuesMax: 10 })],
  }
}

const scenarios = {
  'a leader is isolated while its clients stay': {
    time: '4s',
    workloads: [queue({ rate: 10, producers: 2 }), WATCH],
    faults: [{ at: '500ms', for: '3s', ...ISOLATE }],
  },
  // Otherwise the old leader would be out of range, which also makes it truncate.
  'a new leader writes more than the isolated one has': {
    time: '5s',
    workloads: [queue({ rate: 10, producers: 2, deliveryMs: 1000 })],
    faults: [
      { at: '500ms', for: '4s', ...ISOLATE },
      { at: '1s', for: '3s', kind: 'partition', target: between(LEADER, CLIENTS) },
    ],
  },
  'a follower reaches the controller, but not its leader': {
    time: '9s',
    workloads: [queue(ACKS_1)],
    faults: [{ ...LAG, for: '9s' }],
  },
  'the leader learns late that a follower has joined': {
    time: '6s',
    workloads: [queue({ rate: 20 })],
    faults: [
      LAG,
      {
        at: '2s',
        for: '4s',
        kind: 'delay',
        target: oneWay(CONTROLLER, LEADER),
        params: { ms: 300 },
      },
    ],
  },
  'a follower loses its log while it joins, and is next to lead': {
    time: '12s',
    // The leader keeps its session and its controller in spite of the delay.
    cluster: cluster({
      'broker.session.timeout.ms': 4000,
      'controller.quorum.fetch.timeout.ms': 10_000,
      'controller.quorum.request.timeout.ms': 5000,
    }),
    workloads: [queue({ rate: 10 })],
    faults: [
      LAG,
      {
        at: '2s',
        for: '10s',
        kind: 'delay',
        target: oneWay(LEADER, CONTROLLER),
        params: { ms: 2000 },
      },
      {
        on: WHILE_JOINING,
        for: '100ms',
        kind: 'power-failure',
        target: FIRST,
        params: { keeps: 'nothing' },
      },
      { on: WHILE_JOINING, for: '10s', kind: 'pause', target: LEADER },
    ],
  },
  // In this scenario and the next, min.insync.replicas keeps the high watermark of the new leader from moving.
  'a follower catches up with a new leader, one batch at a time': {
    time: '6s',
    cluster: cluster({ 'replica.fetch.max.bytes': 100 }),
    topics: orders(1, { 'min.insync.replicas': 2 }),
    workloads: [queue({ rate: 10 })],
    faults: [{ ...LAG, for: '6s', target: between(LEADER, SECOND) }, KILL_AFTER_ACK],
  },
  'a new leader without followers is asked for its offsets': {
    time: '6s',
    topics: orders(1, { 'min.insync.replicas': 2 }),
    workloads: [queue({ rate: 10 }), WATCH],
    faults: [{ at: '200ms', for: '6s', kind: 'kill', target: SECOND }, KILL_AFTER_ACK],
  },
  'the only replica is killed': {
    time: '3s',
    topics: [{ name: 'orders', replicas: 1 }],
    workloads: [queue()],
    faults: [{ at: '500ms', for: '2s', kind: 'kill', target: LEADER }],
  },
  'leaders change before they have written': {
    time: '2s',
    workloads: [queue({ rate: 2 })],
    faults: [{ at: '500ms', for: '1500ms', ...transfers(100) }],
  },
  // The first fetch from a new leader often arrives before that knows of its election.
  'leaders change under load, on uneven links': {
    time: '8s',
    cluster: cluster({}, COMBINED),
    workloads: [queue({ rate: 40, producers: 2, ...ACKS_1 })],
    faults: [
      { at: '200ms', for: '8s', ...transfers(200) },
      {
        at: '200ms',
        for: '8s',
        kind: 'jitter',
        target: between(ALL, ALL),
        params: { shape: 'uniform', msMax: 60 },
      },
    ],
  },
  'leaders change while the fetch of a consumer is on its way': {
    time: '5s',
    workloads: [queue({ rate: 20, usesSessions: true })],
    faults: [
      { at: '200ms', for: '5s', ...transfers(200) },
      {
        at: '200ms',
        for: '5s',
        kind: 'delayed-request',
        target: { calls: { api: 'Fetch' } },
        params: { ms: 700 },
      },
    ],
  },
  'a follower loses power again and again, with batches of many sectors': {
    time: '5s',
    workloads: [queue({ rate: 20, valueBytes: 4096 })],
    faults: [
      {
        every: '500ms',
        for: '100ms',
        kind: 'power-failure',
        target: FIRST,
        params: { keeps: 'torn' },
      },
    ],
  },
  'five batches are written, and all are retried': {
    time: '2s',
    cluster: cluster({}, ONE_BROKER),
    workloads: [queue({ rate: 40, inFlightMax: 5 })],
    faults: [
      { at: '500ms', for: '1s', kind: 'partition', target: oneWay(LEADER, CLIENTS) },
      {
        at: '1200ms',
        for: '1s',
        kind: 'reset',
        target: between(LEADER, CLIENTS),
        params: { rate: 1, isWithin: false },
      },
    ],
  },
  // With a small fetch.max.bytes they are read one after another, so one can change between its read and the response.
  'consumers begin to fetch many partitions': {
    time: '2s',
    cluster: cluster({ ...MANY_SAMPLES, 'fetch.max.bytes': 4096 }, { brokers: 2, messageUs: 1000 }),
    topics: orders(60),
    workloads: Array.from({ length: 4 }, () => queue({ rate: 8, usesSessions: true })),
  },
  'records are rare, and fetches arrive late': {
    time: '6s',
    cluster: cluster(MANY_SAMPLES),
    topics: orders(12),
    workloads: [queue({ rate: 20, usesSessions: true })],
    faults: [
      {
        at: '200ms',
        for: '6s',
        kind: 'delayed-request',
        target: { calls: { api: 'Fetch' } },
        params: { ms: 200 },
      },
    ],
  },
  'the controller is isolated': {
    time: '20s',
    cluster: cluster(MANY_SAMPLES, COMBINED),
    topics: orders(3),
    workloads: [queue()],
    faults: [{ at: '200ms', for: '20s', kind: 'isolate-controller' }],
  },
  // V04 allows 24 s for this election, and counts the sends that fail after that. One takes half a second here.
  'the controller is killed on slow links': {
    time: '38s',
    cluster: { properties: { 'broker.session.timeout.ms': 3000 } },
    workloads: [queue({ rate: 2, inFlightMax: 5, deliveryMs: 4000 })],
    faults: [
      {
        at: '100ms',
        for: '38s',
        kind: 'delay',
        target: between(ALL, ALL),
        params: { ms: 250, jitterMs: 0 },
      },
      { at: '1s', for: '38s', kind: 'kill', target: CONTROLLER },
    ],
  },
  'compaction keeps tombstones': compaction(2_592_000_000),
  'compaction removes tombstones': compaction(0),
  'a coordinator is isolated while its members commit': {
    time: '5s',
    cluster: cluster({}, COMBINED),
    workloads: [{ kind: 'group', params: { commitMs: 100, rate: 20 } }],
    faults: [
      { at: '1s', for: '4s', kind: 'isolate-coordinators', params: { cutMs: 8000, gapMs: 5000 } },
    ],
  },
  // The run ends before the others repeat their JoinGroup, which would complete the rebalance too.
  'a member dies, and its successor waits for it to rejoin': {
    time: '2s',
    heal: { within: '3s' },
    cluster: cluster({}, ONE_BROKER),
    topics: orders(3),
    workloads: [{ kind: 'group', params: { members: 3, sessionMs: 6000, rebalanceMs: 15_000 } }],
    // The first two clients are the run's own, and the third is the producer.
    faults: [
      { at: '1800ms', kind: 'crash-client', target: { client: 4 }, params: { downMs: 100 } },
    ],
  },
  'members come and go, and are slow to revoke': {
    time: '6s',
    cluster: cluster(
      {
        'group.consumer.min.heartbeat.interval.ms': 200,
        'group.consumer.heartbeat.interval.ms': 200,
      },
      ONE_BROKER,
    ),
    topics: orders(6),
    workloads: [{ kind: 'consumer-group', params: { members: 3, revokeMs: 500, churnMs: 1000 } }],
  },
  'answers wait for a slow disk, and the power fails': {
    time: '3s',
    cluster: cluster({}, ONE_BROKER),
    topics: orders(2, { 'flush.ms': 0 }),
    workloads: [queue({ rate: 40 })],
    faults: [
      { at: '200ms', for: '1s', kind: 'sync-stall', params: { ms: 500 } },
      {
        at: '1500ms',
        for: '100ms',
        kind: 'power-failure',
        target: LEADER,
        params: { keeps: 'nothing' },
      },
    ],
  },
  'a sync fails, the broker restarts, and the power fails': {
    time: '6s',
    cluster: cluster({}, ONE_BROKER),
    topics: orders(1, { 'flush.messages': 1 }),
    workloads: [queue({ rate: 40 })],
    faults: [
      {
        at: '500ms',
        for: '5s',
        kind: 'failed-sync',
        target: { disk: LEADER, topic: 'orders' },
        params: { nth: 1, restartMs: 100, powerMs: 4000 },
      },
    ],
  },
  // One topic id in 200 has the bug of C00.
  'a thousand topics are written to': {
    time: '1s',
    cluster: cluster({}, ONE_BROKER),
    topics: Array.from({ length: 1000 }, (_, at) => ({ name: `topic-${at}` })),
    workloads: Array.from({ length: 4 }, () => queue({ rate: 40, readers: 0 })),
  },
} satisfies Record<string, Scenario>

type Name = keyof typeof scenarios

const planted: Record<string, [checker: string, Name]> = {
  A02: ['V01', 'a leader is isolated while its clients stay'],
  A03: ['W05', 'a new leader writes more than the isolated one has'],
  A04: ['W24', 'a follower reaches the controller, but not its leader'],
  A05: ['C44', 'a coordinator is isolated while its members commit'],
  A06: ['C39', 'a follower loses power again and again, with batches of many sectors'],
  A07: ['W27', 'consumers begin to fetch many partitions'],
  A08: ['W07', 'a follower catches up with a new leader, one batch at a time'],
  A09: ['W06', 'a follower loses its log while it joins, and is next to lead'],
  A10: ['W10', 'a leader is isolated while its clients stay'],
  A11: ['C36', 'five batches are written, and all are retried'],
  A12: ['W08', 'the leader learns late that a follower has joined'],
  A13: ['C15', 'a leader is isolated while its clients stay'],
  A14: ['W18', 'the controller is isolated'],
  A15: ['W31', 'the only replica is killed'],
  A16: ['C37', 'compaction keeps tombstones'],
  A17: ['C37', 'compaction removes tombstones'],
  A18: ['W27', 'records are rare, and fetches arrive late'],
  A19: ['W33', 'a leader is isolated while its clients stay'],
  A20: ['W27', 'records are rare, and fetches arrive late'],
  B03: ['W18', 'answers wait for a slow disk, and the power fails'],
  B04: ['W18', 'answers wait for a slow disk, and the power fails'],
  B05: ['W18', 'a sync fails, the broker restarts, and the power fails'],
  C00: ['W10', 'a thousand topics are written to'],
  G01: ['C53', 'members come and go, and are slow to revoke'],
  Q01: ['W04', 'leaders change under load, on uneven links'],
  Q07: ['W25', 'the controller is isolated'],
  Q08: ['V01', 'a member dies, and its successor waits for it to rejoin'],
  Q09: ['V01', 'leaders change before they have written'],
  Q11: ['C33', 'a new leader without followers is asked for its offsets'],
  Q12: ['W12', 'the only replica is killed'],
  Q13: ['C42', 'leaders change while the fetch of a consumer is on its way'],
  Q14: ['V04', 'the controller is killed on slow links'],
}

const harmless: Record<string, Name> = {
  N01: 'the leader learns late that a follower has joined',
  N02: 'a leader is isolated while its clients stay',
  N03: 'leaders change under load, on uneven links',
  N04: 'a follower loses power again and again, with batches of many sectors',
  N05: 'a new leader writes more than the isolated one has',
  N06: 'records are rare, and fetches arrive late',
  N07: 'a follower reaches the controller, but not its leader',
  N08: 'five batches are written, and all are retried',
  N09: 'leaders change while the fetch of a consumer is on its way',
  N10: 'the controller is killed on slow links',
}

const program = new URL('./mutant-thread.ts', import.meta.url)
/** Shared, as a new thread spends most of a run on loading and compiling. An idle one ends with the process. */
const unchanged = new SimulationPool({ workers: 1 })
/** Several bugs are found by the same plan. */
const runsWithout = new Map<string, Promise<PooledRun>>()

function planOf(name: Name, seed: string): Plan {
  const usual: Scenario = { name, cluster: cluster(), topics: orders(1), heal: { within: '10s' } }
  return compileScenario({ ...usual, ...scenarios[name] }, { catalogue: wholeCatalogue, seed })
}

/** The first plan in which the checker finds the bug. Throws if there is none. */
async function planThatFinds(mutant: string, checker: string, name: Name): Promise<Plan> {
  await using pool = new SimulationPool({ workers: 1, program, programInput: mutant })
  const others = new Set<string>()
  for (const seed of SEEDS) {
    const { plan, findings } = (await pool.run(planOf(name, seed))).verdict
    if (findings.some((finding) => finding.checker === checker)) return plan
    for (const finding of findings) others.add(finding.checker)
  }
  throw new Error(`${checker} has not found ${mutant}; other checkers that have: [${[...others]}]`)
}

async function verdictWithout(plan: Plan) {
  const key = `${plan.name}/${plan.seed}`
  const run = runsWithout.get(key) ?? unchanged.run(plan)
  runsWithout.set(key, run)
  return (await run).verdict
}

for (const [mutant, [checker, name]] of Object.entries(planted)) {
  t.test(`${checker} finds ${mutant} when ${name}`, LONG, async (t) => {
    const { findings, fired } = await verdictWithout(await planThatFinds(mutant, checker, name))
    t.same(findings, [], 'nothing is found without it')
    t.same(
      fired.filter(({ count }) => count === 0),
      [],
      'every fault has acted',
    )
  })
}

for (const [mutant, name] of Object.entries(harmless)) {
  t.test(`${mutant} is not reported when ${name}`, LONG, async (t) => {
    await using pool = new SimulationPool({ workers: 1, program, programInput: mutant })
    t.same((await pool.run(planOf(name, '1'))).verdict.findings, [])
  })
}

// No scenario is known to reach this bug: the replica fetcher has its own check for late responses.
t.test('the tests of replication find Q02', LONG, async (t) => {
  const file = new URL('../../../replication/src/partition.test.ts', import.meta.url)
  const hooks = JSON.stringify(new URL('./source-hooks.ts', import.meta.url))
  const edits = JSON.stringify(mutants.find(({ id }) => id === 'Q02')?.edits)
  const plant = `import { plant } from ${hooks}; plant(${edits})`
  const run = (...flags: string[]) =>
    spawnSync(process.execPath, [...flags, fileURLToPath(file)], { encoding: 'utf8', env: {} })
  t.equal(run().status, 0)
  const { stdout } = run('--import', `data:text/javascript,${encodeURIComponent(plant)}`)
  t.match(stdout, /^not ok \d+ - a stale response is ignored/m)
})
