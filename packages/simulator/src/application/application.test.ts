// Ordinary kafkajs scripts in virtual time: their bugs are found from the wire, and their corrected twins pass.
import { LONG } from '@actorlog/assert/long-tests'
import { compileScenario, type Scenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { simulate } from '../run/simulate.ts'

t.setTimeout(1_200_000)

function run(scenario: Scenario, script: string, ...args: string[]) {
  const module = new URL(`../hosted/fixtures/${script}.ts`, import.meta.url).href
  const workloads = [...(scenario.workloads ?? []), { kind: 'program', params: { module, args } }]
  const cluster = {
    properties: { 'offsets.topic.num.partitions': 1, ...scenario.cluster?.properties },
  }
  return simulate(compileScenario({ ...scenario, cluster, workloads }))
}

const billing: Scenario = {
  time: '6s',
  topics: [
    { name: 'orders', partitions: 2 },
    { name: 'invoices', partitions: 1 },
  ],
  workloads: [{ kind: 'feed', params: { topic: 'orders', rate: 5 } }],
  faults: [{ at: '4s', kind: 'crash-client', after: 'commit', params: { downMs: 500 } }],
  expect: [{ from: 'orders', to: 'invoices', within: '5s' }],
}

t.test('acks=1 loses a record when its leader is isolated', LONG, async (t) => {
  const scenario: Scenario = {
    time: '14s',
    topics: [{ name: 'orders', partitions: 1 }],
    faults: [{ at: '1s', kind: 'isolate-leader', for: '12s' }],
  }
  const { findings } = await run(scenario, 'sender', '1')
  t.match(findings, [{ checker: 'acknowledged-lost', sentence: /the application's fault/ }])
  t.match(findings[0]?.explanation?.join('\n'), /order-\d+.*became the leader.*set acks=all/s)
  const twin = await run(scenario, 'sender', '-1')
  t.same(twin.findings, [])
  t.match(twin.application, { traffic: { acknowledged: 40 } })
})

t.test('a crash just after a commit finds a script that commits first', async (t) => {
  const { findings, fired } = await run(billing, 'billing', 'commits-first')
  t.equal(fired[0]?.count, 1)
  t.match(findings, [{ checker: 'output-missing', sentence: /1 record of orders never reached/ }])
})

t.test(
  'a crash after processing loses the commit, so the record is processed again',
  LONG,
  async (t) => {
    const scenario: Scenario = {
      ...billing,
      faults: [{ at: '4s', kind: 'crash-client', after: 'processing', params: { downMs: 500 } }],
      expect: [{ from: 'orders', to: 'invoices', delivery: 'exactly-once' }],
    }
    const { findings } = await run(scenario, 'billing')
    t.match(findings, [{ checker: 'output-duplicated', sentence: /^1 record of orders/ }])
    t.match(findings[0]?.explanation?.join('\n'), /killed just before its commit.*fetched again/s)
  },
)

t.test(
  'the next instance does not wait for the session of the one that was killed',
  LONG,
  async (t) => {
    const crash = { kind: 'crash-client', after: 'send', params: { downMs: 100 } } as const
    const faults = [4_000, 5_000].map((at) => ({ ...crash, at }))
    const { fired } = await run({ ...billing, time: '9s', faults }, 'billing')
    t.match(fired, [{ count: 1 }, { count: 1 }])
  },
)

t.test('a rebalance kills no program', LONG, async (t) => {
  const scenario: Scenario = {
    ...billing,
    faults: [{ at: '4s', for: '1s', kind: 'rebalance-storm', params: { gapMs: 2_000 } }],
  }
  const { findings, fired } = await run(scenario, 'billing', 'commits-first')
  t.match(fired, [{ count: 1, places: [{ where: 'group billing' }] }])
  t.same(findings, [])
})

t.test('its twin survives crashes and pauses, in two identical runs', LONG, async (t) => {
  const pause = { at: '0s', kind: 'pause-client', params: { ms: 300 } }
  const scenario = { ...billing, faults: [...(billing.faults as object[]), pause] } as Scenario
  const { findings, fired, application, hash } = await run(scenario, 'billing')
  t.same(findings, [])
  t.same(application?.inconclusive, [])
  t.match(fired, [{ count: 1 }, { count: 1 }])
  t.equal((await run(scenario, 'billing')).hash, hash)
})

t.test('a script meets each error of its sends, and loses nothing', async (t) => {
  const faults = [{ at: '1s', kind: 'request-errors', params: { api: 'Produce' } }] as const
  const { findings, fired } = await run({ ...billing, time: '12s', faults }, 'billing')
  t.same([findings, fired[0]?.count], [[], 8])
})

t.test('offsets that Kafka keeps for its usual time outlast a day', async (t) => {
  const faults = [{ at: '4s', kind: 'expiry', params: { of: 'offsets' } }] as const
  const properties = { 'offsets.retention.check.interval.ms': 200 }
  const repeats = async (minutes: number) => {
    const cluster = { properties: { ...properties, 'offsets.retention.minutes': minutes } }
    const { application } = await run({ ...billing, time: '9s', cluster, faults }, 'billing')
    return (application?.traffic.acknowledged ?? 0) - (application?.fed ?? 0)
  }
  t.equal(await repeats(7 * 24 * 60), 0)
  t.ok((await repeats(60)) > 5, 'it begins anew if they are kept for an hour')
})

t.test('a script that throws is reported as that, with its output', async (t) => {
  const { findings } = await run(billing, 'billing', 'throws')
  t.match(findings, [{ checker: 'application-failed', sentence: /TypeError: no price list/ }])
  t.match(findings[0]?.explanation?.join('\n'), /reading the price list/)
})

t.test('a feed without an application is inconclusive', async (t) => {
  const { findings, application } = await simulate(compileScenario(billing, { timeMs: 500 }))
  t.same(findings, [])
  t.match(application?.inconclusive, [/no traffic/])
})
