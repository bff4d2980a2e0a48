// `actorlog/sim` as its users have it in their tests: with tap, with node:test, and as a function.
import { spawnSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import {
  fault,
  faults,
  program,
  scenario,
  sim,
  simTest,
  swarm,
  target,
  workload,
} from 'actorlog/sim'
import t from 'tap'

t.setTimeout(180_000)

const orders = scenario({
  name: 'orders survive their leader',
  topics: [{ name: 'orders', partitions: 2, config: { 'min.insync.replicas': 2 } }],
  workloads: [workload('queue', { rate: 20 })],
  faults: faults().at('1s', fault('kill', target.leaderOf('orders', 0)), { for: '1s' }),
  time: '3s',
})

t.test('orders survive their leader', simTest(orders, { seeds: 2 }))

t.test('a failure is a story, and its seed is tried first the next time', async (t) => {
  const folder = t.testdir()
  const hopeless = { ...orders, name: 'no time', time: '1.5s', heal: { within: '200ms' } } as const
  const seven = { seed: 7, folder, workers: 1 }
  await t.rejects(simTest(hopeless, seven)(), {
    name: 'SimulationError',
    code: 'PROMISE_BROKEN',
    message: /^seed 7 {2}"after healing, .*\n[\s\S]*kill at broker-\d[\s\S]*replay: /,
  })
  t.same(readdirSync(folder), ['no-time-7.html', 'no-time-7.json'])
  const outcome = await sim(hopeless, { seeds: 3, folder, workers: 1, shrinkFor: 0 })
  t.match(outcome, { isOk: false, runs: 1, findings: [{ seed: '7' }], neverFired: [] })
})

t.test('a test without traffic has proved nothing, and fails', async (t) => {
  const idle = scenario({ cluster: { brokers: 1 }, time: '1s' })
  await t.rejects(simTest(idle)(), { code: 'INCONCLUSIVE', message: /no traffic/ })
})

t.test('without a scenario seeds bring everything', async (t) => {
  const some = swarm({ brokers: 1, faults: ['none'], workloads: ['queue'] })
  const outcome = await sim(some, { seeds: 2, time: '1s' })
  t.match(outcome, { isOk: true, runs: 2, findings: [] })
  t.ok(outcome.virtualMs >= 2_000)
})

const shop = program(new URL('./fixtures/shop.ts', import.meta.url), { orders: 40 })

t.test('a shop loses no order', simTest({ ...orders, name: 'a shop', workloads: [shop] }))

t.test('node:test shows the story', async (t) => {
  const file = fileURLToPath(new URL('./fixtures/with-node-test.ts', import.meta.url))
  const { NODE_OPTIONS: _, NODE_TEST_CONTEXT: __, ...env } = process.env
  const words = ['--test', '--test-reporter=tap', file]
  const { stdout } = spawnSync(process.execPath, words, { cwd: t.testdir(), env, encoding: 'utf8' })
  t.match(stdout, /^ *ok 1 - orders survive their leader/m)
  t.match(stdout, /^ *not ok 2 - nobody comes back in no time/m)
  t.match(stdout, /after healing, the cluster recovers/)
  t.match(stdout, /npx actorlog sim --replay \.actorlog/)
})
