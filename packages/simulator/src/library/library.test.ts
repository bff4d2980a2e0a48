// The library's workloads in a simulation, and the seeds that draw them.
import { LONG, searchSize } from '@actorlog/assert/long-tests'
import { compileScenario, parsePlan } from '@actorlog/chaos/scenario'
import t from 'tap'
import { simulate } from '../run/simulate.ts'
import { drawPlan } from '../swarm/index.ts'
import { drawSearchPlan, simCatalogue } from './index.ts'
import { libraryKind, libraryKinds } from './workloads/index.ts'

t.setTimeout(300_000)

const seeds = Array.from({ length: 100 }, (_, at) => String(at + 1))

t.test('a seed runs the library, or keeps the plan of the swarm', async (t) => {
  const plans = seeds.map((seed) => drawSearchPlan(seed, { timeMs: 5_000 }))
  const own = plans.filter(({ workloads }) => workloads.some(({ kind }) => libraryKind(kind)))
  const others = plans.filter((plan) => !own.includes(plan))
  t.same(
    others,
    others.map(({ seed }) => drawPlan(seed, { timeMs: 5_000 })),
  )
  t.ok(others.length > own.length)
  t.same(
    new Set(own.flatMap(({ workloads }) => workloads.map(({ kind }) => kind))),
    new Set(libraryKinds.flatMap(({ name, isOnlyByName }) => (isOnlyByName ? [] : name))),
  )
  t.ok(own.some(({ cluster }) => cluster.features?.['transaction.version'] === 0))
  t.ok(own.some(({ cluster }) => 'producer.id.expiration.ms' in cluster.properties))
  t.same(
    own.map((plan) => parsePlan(JSON.parse(JSON.stringify(plan)), simCatalogue)),
    own,
    'a repro file can hold them',
  )
})

t.test('the first hundred seeds bring late retries to the topics that are trimmed', async (t) => {
  const aims = seeds.flatMap((seed) => {
    const { faults, cluster } = drawSearchPlan(seed)
    const first = faults.find(({ kind }) => kind === 'U10')
    if (first === undefined || !('calls' in first.target)) return []
    t.ok(cluster.brokers >= 3 && first.params['leader'] === 'late-follower', `seed ${seed}`)
    return first.target.calls.topic?.replace(/^.*\W/, '')
  })
  t.ok(aims.filter((topic) => topic === 'inbox').length >= 3)
  t.ok(aims.includes('repartition'))
})

t.test('a search can be limited to workloads and faults', async (t) => {
  for (const seed of seeds.slice(0, 10)) {
    const { workloads, faults } = drawSearchPlan(seed, {
      workloads: ['consumer'],
      faults: ['kill'],
    })
    t.same(new Set([...workloads, ...faults].map(({ kind }) => kind)), new Set(['consumer', 'P01']))
  }
})

t.test('all workloads keep their promises, and the same happens again', async (t) => {
  const { setTimeout: realTimeout } = globalThis
  const properties = {
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'share.coordinator.state.topic.num.partitions': 1,
  }
  const plan = compileScenario(
    {
      cluster: { brokers: searchSize(1, 3), properties },
      workloads: libraryKinds.map(({ name }) => ({ kind: name, params: { rate: 2 } })),
      faults: [{ at: '1s', kind: 'crash-client', params: { downMs: 100 } }],
    },
    { timeMs: searchSize(2_000, 20_000), catalogue: simCatalogue },
  )
  const { findings, counts, library, hash } = await simulate(plan)
  t.same(findings, [])
  t.same(library, { workloads: libraryKinds.length, excused: {} })
  t.ok(counts.acknowledged > 100 && counts.read > 30, 'they have written and read')
  t.equal((await simulate(plan)).hash, hash)
  t.equal(globalThis.setTimeout, realTimeout, 'the real timers are back')
})

t.test('a cluster with the features of Kafka 3 refuses the newer group protocol', async (t) => {
  const plan = compileScenario(
    {
      cluster: { brokers: 1, features: { 'group.version': 0 } },
      workloads: [{ kind: 'consumer', params: { protocol: 'consumer', rate: 1 } }],
      heal: { within: '1s' },
    },
    { timeMs: 1_000, catalogue: simCatalogue },
  )
  const { findings } = await simulate(plan)
  t.match(findings, [
    { checker: 'V01', sentence: /no consumer has received W1-records-0 offset 0/ },
  ])
})

t.test('a processor whose JoinGroup is never answered joins again in time', LONG, async (t) => {
  const plan = compileScenario(
    {
      cluster: { brokers: 1 },
      workloads: [{ kind: 'processor', params: { rate: 1 } }],
      faults: [
        { at: '0s', for: '2s', kind: 'lost-answer', target: { calls: { api: 'JoinGroup' } } },
      ],
    },
    { timeMs: 2_000, catalogue: simCatalogue },
  )
  const { findings, fired } = await simulate(plan)
  t.match(fired, [{ count: 1 }])
  t.same(findings, [])
})

t.test('a recovery that outlasts the transactional id is not repeated for ever', async (t) => {
  const properties = {
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'transactional.id.expiration.ms': 2_000,
    'transaction.remove.expired.transaction.cleanup.interval.ms': 500,
  }
  const plan = compileScenario(
    {
      cluster: { brokers: 1, properties },
      workloads: [{ kind: 'processor', params: { rate: 2 } }],
    },
    { timeMs: 2_000, catalogue: simCatalogue },
  )
  const network = { ...plan.cluster.network, delayMsMin: 100, delayMsMax: 150 }
  const { findings } = await simulate({ ...plan, cluster: { ...plan.cluster, network } })
  t.same(findings, [])
})

t.test('the tells of a durable actor outlast an outage of minutes', async (t) => {
  const properties = { 'transaction.state.log.num.partitions': 1 }
  const workloads = [{ kind: 'durable-actors', params: { rate: 5, outage: 'long' } }]
  const plan = compileScenario(
    { cluster: { brokers: 1, properties }, workloads },
    { seed: '1', timeMs: 8_000, catalogue: simCatalogue },
  )
  const lines: string[] = []
  const { findings } = await simulate(plan, { told: ({ what }) => lines.push(what) })
  t.same(findings, [])
  t.match(lines.join('\n'), /reaches no broker for \d{6} ms.*told waits for its journal/s)
})

t.test("a chain's outgrown state is refused, whatever size the brokers allow", async (t) => {
  const properties = {
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
    'message.max.bytes': 2 ** 31 - 1,
  }
  const params = { rate: 2, chain: 'dead-letters', quota: 'tight', deploys: 'versions' }
  // The third operation of this seed makes a state of 2 MB.
  const plan = compileScenario(
    { cluster: { brokers: 1, properties }, workloads: [{ kind: 'processor', params }] },
    { seed: '16', timeMs: 2_000, catalogue: simCatalogue },
  )
  const lines: string[] = []
  const { findings } = await simulate(plan, { told: ({ what }) => lines.push(what) })
  t.same(findings, [])
  t.match(lines.join('\n'), /chain-first\/outgrows\d fails .*max\.message\.bytes/)
})

t.test('the events of a bank do not depend on the stacks of its errors', LONG, async (t) => {
  const properties = {
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
  }
  const plan = compileScenario(
    { cluster: { brokers: 1, properties }, workloads: [{ kind: 'entities', params: { rate: 3 } }] },
    { timeMs: 1_000, catalogue: simCatalogue },
  )
  const { stackTraceLimit } = Error
  t.teardown(() => {
    Error.stackTraceLimit = stackTraceLimit
  })
  const { hash } = await simulate(plan)
  Error.stackTraceLimit = 1
  t.equal((await simulate(plan)).hash, hash)
})
