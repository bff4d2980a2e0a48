// The runner's search and its faults around the application, in virtual time. A live run uses the same code.
import { LONG } from '@actorlog/assert/long-tests'
import { compileScenario, type Scenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { simCatalogue } from '../library/index.ts'
import { simulate } from '../run/simulate.ts'

t.setTimeout(600_000)

function run(scenario: Scenario, script: string, ...args: string[]) {
  const module = new URL(`../hosted/fixtures/${script}`, import.meta.url).href
  const workloads = [...(scenario.workloads ?? []), { kind: 'program', params: { module, args } }]
  const properties = {
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
  }
  return simulate(compileScenario({ ...scenario, cluster: { brokers: 1, properties }, workloads }))
}

const mailer: Scenario = {
  time: '4s',
  heal: { within: '20s' },
  topics: [{ name: 'orders', partitions: 2 }, { name: 'mails' }],
  workloads: [{ kind: 'feed', params: { topic: 'orders', rate: 5 } }],
  expect: [{ from: 'orders', to: 'mails' }],
}
const crash = { kind: 'crash-client', params: { downMs: 300 } }
const missing = [{ checker: 'output-missing' }]

t.test('a send that is held while its commit passes is lost in the crash', async (t) => {
  const scenario: Scenario = { ...mailer, faults: [{ ...crash, at: '1s', after: 'held-send' }] }
  const { findings } = await run(scenario, 'mailer.ts', 'does-not-await')
  t.match(findings, missing)
  t.match(findings[0]?.explanation?.join('\n'), /killed while its sends were held back/)
})

t.test('an exit because a send is held back is the crash, and no failure', async (t) => {
  const scenario: Scenario = { ...mailer, faults: [{ ...crash, at: '1s', after: 'held-send' }] }
  const { findings, fired, application } = await run(scenario, 'mailer.ts', 'exits-at-timeout')
  t.same([findings, application?.inconclusive, fired[0]?.count], [[], [], 1])
  t.match(application?.notes[0], /^note: the application failed: .* while its sends were held back/)
})

t.test("the member of a rebalance has the user data of the application's assignor", async (t) => {
  const faults = [
    { at: '1s', for: '1s', kind: 'rebalance-storm', params: { gapMs: 4_000 } },
  ] as const
  const { findings, application } = await run({ ...mailer, faults }, 'mailer.ts', 'own-assignor')
  t.same([findings, application?.inconclusive], [[], []])
})

t.test('a partition gets its first records while the application is down', async (t) => {
  const scenario: Scenario = { ...mailer, faults: [{ ...crash, at: '2s', after: 'first-commit' }] }
  const { findings } = await run(scenario, 'mailer.ts', 'starts-at-latest')
  t.match(findings, missing)
  t.match(findings[0]?.explanation?.join('\n'), /auto.offset.reset=earliest/)
})

t.test('the search repeats a crash, and accuses no correct script', LONG, async (t) => {
  const scenario: Scenario = {
    ...mailer,
    time: '16s',
    search: true,
    faults: [{ ...crash, at: '9s' }],
  }
  const { findings, fired, application } = await run(scenario, 'mailer.ts')
  t.same([findings, application?.inconclusive], [[], []])
  t.ok(Number(fired[0]?.count) >= 6, `${fired[0]?.count} crashes`)
})

t.test('while one of two instances is paused, the other repeats its work', LONG, async (t) => {
  const scenario: Scenario = {
    ...mailer,
    time: '12s',
    faults: [{ at: '3s', kind: 'pause-client', after: 'send', params: { ms: 8_000 } }],
    expect: [{ from: 'orders', to: 'mails', delivery: 'exactly-once' }],
  }
  const { findings } = await run({ ...scenario, instances: 2 }, 'mailer.ts')
  t.match(findings, [{ checker: 'output-duplicated' }])
})

t.test('added partitions are fed, and found after a new start', LONG, async (t) => {
  const scenario: Scenario = {
    ...mailer,
    time: '14s',
    faults: [{ at: '1s', kind: 'add-partitions' }],
  }
  const { findings } = await run(scenario, 'mailer.ts', 'starts-at-latest')
  t.match(findings, [{ checker: 'output-missing', topic: 'orders' }])
  t.ok(Number(findings[0]?.partition) >= 2)
})

t.test('a deployment sends SIGTERM to each instance of a CommonJS script', async (t) => {
  const scenario: Scenario = {
    time: '5s',
    instances: 2,
    topics: [{ name: 'events' }, { name: 'farewells' }],
    faults: [{ at: '1s', kind: 'deployment' }],
  }
  const { findings, fired, application } = await run(scenario, 'gateway.cts')
  t.same(findings, [])
  t.match(fired, [{ count: 2, places: [{ where: 'instance 1' }, { where: 'instance 2' }] }])
  t.equal(application?.traffic.acknowledged, application?.traffic.sent, 'held sends are released')
})

t.test('aborted records of a feed are in the log, and not part of the input', async (t) => {
  const params = { topic: 'orders', rate: 10, count: 6, every: { aborted: 3 } }
  const { findings, application } = await run(
    { ...mailer, workloads: [{ kind: 'feed', params }] },
    'mailer.ts',
  )
  t.same(findings, [])
  t.notMatch(application?.notes.join(), /SIGTERM/, 'an end by the signal is no crash')
  // Each aborted record is followed by its marker.
  t.match(application, { fed: 6, traffic: { sent: 6, fetched: 10 } })
})

t.test('services are refused, and a fault that needs one names it', async (t) => {
  const services = [{ name: 'db', address: 'localhost:5432', env: 'DB' }]
  t.throws(() => compileScenario({ services }, { catalogue: simCatalogue }), /services.*chaos run/)
  const cut = { at: 0, kind: 'cut-service' }
  t.throws(() => compileScenario({ faults: [cut] }), /services.*cut-service needs one/)
  const faults = [{ ...cut, params: { service: 'bd' } }]
  t.throws(() => compileScenario({ services, faults }), /has no 'bd'/)
})
