// Complete runs, from a plan to a verdict, with the real brokers in a simulated world.
import { PLAN_VERSION, type Plan, type PlannedFault } from '@actorlog/chaos/plan'
import t from 'tap'
import { simulate } from './simulate.ts'

// Simulations are slow on a busy machine.
t.setTimeout(180_000)

const params = {
  producers: 2,
  readers: 1,
  rate: 20,
  valuesMax: 3,
  valueBytes: 64,
  acks: -1,
  isIdempotent: true,
  inFlightMax: 5,
}

function planOf(seed: string, faults: readonly PlannedFault[] = []): Plan {
  const network = { delayMsMin: 0.2, delayMsMax: 1, slowRate: 0, segmentBytesMax: 0 }
  return {
    version: PLAN_VERSION,
    name: 'whole run',
    seed,
    cluster: { brokers: 3, properties: {}, racks: [], network },
    topics: [{ name: 'orders', partitions: 3, replicas: 3, config: {} }],
    workloads: [{ id: 'w1', kind: 'queue', params }],
    faults,
    troubleMs: 10_000,
    healing: { mode: 'all', withinMs: 60_000 },
  }
}

t.test('a seed determines its run, which has no findings without faults', async (t) => {
  const [first, second] = [await simulate(planOf('1')), await simulate(planOf('1'))]
  t.equal(first.hash, second.hash)
  t.same(first.findings, [])
  t.ok(first.counts.acknowledged > 100)
  t.equal(first.counts.read, first.counts.acknowledged)
  t.not((await simulate(planOf('2'))).hash, first.hash, 'another seed gives another run')
})

t.test('a broker crash under load violates no guarantee', async (t) => {
  const target = { broker: 1 }
  const fault = { id: 'f1', kind: 'P01', target, params: {}, when: { atMs: 3000 }, forMs: 3000 }
  const verdict = await simulate(planOf('1', [fault]))
  t.same(verdict.findings, [])
  t.match(verdict.fired, [{ fault: 'f1', kind: 'P01' }])
  t.ok((verdict.fired[0]?.count ?? 0) > 0)
  t.equal(verdict.counts.read, verdict.counts.acknowledged)
})

t.test('a run can end at any time', async (t) => {
  const { counts, findings } = await simulate(planOf('1'), { endsAtMs: 2_000 })
  t.equal(counts.virtualMs, 2_000)
  t.same(findings, [])
})

t.test('an error that ends a run is reported with its time and its callers', async (t) => {
  const plan = { ...planOf('1'), workloads: [{ id: 'w1', kind: 'unknown', params: {} }] }
  const { findings, counts } = await simulate(plan, { reportsErrors: true })
  // With source maps Node words a frame differently.
  const sentence = /no workload 'unknown', in simulate\.ts:\d+$/
  t.match(findings, [{ checker: 'run', sentence }])
  t.ok(counts.virtualMs > 0)
  t.equal(findings[0]?.atUs, Math.round(counts.virtualMs * 1000))
  t.match(findings[0]?.stack?.[1], /^(Run\.)?#trouble \(simulate\.[jt]s:\d+\)$/)
  await t.rejects(simulate(plan), /no workload 'unknown'/)
})

t.test('healing does not wait for brokers that are merely busy', async (t) => {
  const plan = {
    ...planOf('1'),
    workloads: [{ id: 'w1', kind: 'queue', params: { ...params, rate: 100 } }],
  }
  const { counts, findings } = await simulate(
    { ...plan, cluster: { ...plan.cluster, messageUs: 3_000 }, troubleMs: 1_000 },
    { endsAtMs: 30_000 },
  )
  t.same(findings, [])
  t.ok(counts.virtualMs < 25_000, `the run ends after ${counts.virtualMs} ms`)
})

t.test('a fault can wait for a rare event, and hit the broker where it occurs', async (t) => {
  // Leaders are elected by the controller.
  const when = { place: 'election.clean', nth: 1 }
  const [params, forMs] = [{ ms: 10, isBehind: true }, 1000]
  const verdict = await simulate(
    planOf('1', [
      { id: 'f1', kind: 'P01', params: {}, target: { broker: 2 }, when: { atMs: 3000 }, forMs },
      { id: 'f2', kind: 'T01', params, target: { there: true }, when, forMs },
      { id: 'f3', kind: 'T01', params, target: { controller: true }, when, forMs },
    ]),
  )
  t.same(verdict.findings, [])
  const [, there, controller] = verdict.fired.map(({ places }) => places[0]?.where)
  t.match(there, /^broker-/)
  t.equal(there, controller)
})

t.test('the active controller can be removed as a voter under load, and added again', async (t) => {
  const plan = planOf('1', [
    {
      id: 'f1',
      kind: 'L23',
      target: { cluster: true },
      params: {},
      when: { atMs: 3000 },
      forMs: 3000,
    },
  ])
  // This makes the log list the voters.
  const properties = { 'controller.quorum.bootstrap.servers': 'localhost:9093' }
  const verdict = await simulate({ ...plan, cluster: { ...plan.cluster, properties } })
  t.same(verdict.findings, [])
  t.equal(verdict.places['quorum.leaderRemoved'], 1)
  t.equal(verdict.places['quorum.votersChanged'], 2)
})
