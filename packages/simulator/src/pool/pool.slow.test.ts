// A pool survives the loss of threads without losing a seed, gives the same results with any number of workers, and can
// be stopped.
import { spawnSync } from 'node:child_process'
import { PLAN_VERSION, type Plan } from '@actorlog/chaos/plan'
import t from 'tap'
import { simulate } from '../run/simulate.ts'
import { pretendedPlan } from '../testing/pretended-run.ts'
import { type PoolOptions, runInOrder, SimulationPool } from './index.ts'

// Threads start slowly on a busy machine.
t.setTimeout(180_000)

const program = new URL('./fixtures/pretended-thread.ts', import.meta.url)

function plansOf(...seeds: readonly string[]): readonly Plan[] {
  return seeds.map((seed) => pretendedPlan(seed, 1))
}

async function seen(plans: Iterable<Plan>, options: PoolOptions): Promise<readonly string[]> {
  await using pool = new SimulationPool({ program, ...options })
  const found: string[] = []
  for await (const { verdict } of runInOrder(pool, plans)) {
    const [finding] = verdict.findings
    found.push(`${verdict.plan.seed}: ${finding?.checker} ${finding?.sentence}`)
  }
  return found
}

t.test('a run that crashes or hangs is a finding of its seed; others continue', async (t) => {
  const plans = plansOf('1', 'dies', '2', 'throws', 'grows', '3')
  const found = await seen(plans, { workers: 2, megabytesMax: 64 })
  const early = 'run the run did not complete'
  t.match(found, [
    '1: C03 it <is> lost',
    new RegExp(`^dies: ${early}: .*exited with code: 7`),
    '2: C03 it <is> lost',
    new RegExp(`^throws: ${early}: a broker is on fire, in `),
    new RegExp(`^grows: ${early}: .*memory`),
    '3: C03 it <is> lost',
  ])
  t.same(await seen(plansOf('never ends'), { workers: 1, realMsMax: 500 }), [
    `never ends: ${early}: it was still running after 0.5 s`,
  ])
})

t.test('a run that takes the whole process with it is named', async (t) => {
  const stderrOf = (...seeds: string[]): string => {
    const code = `import(${JSON.stringify(new URL('./index.ts', import.meta.url))}).then(async (it) => {
      const pool = new it.SimulationPool({ program: new URL(${JSON.stringify(program)}), workers: 1 })
      for (const plan of ${JSON.stringify(plansOf(...seeds))}) await pool.run(plan)
    })`
    return spawnSync(process.execPath, ['-e', code], { encoding: 'utf8' }).stderr
  }
  t.equal(
    stderrOf('1', 'ends the process', '2'),
    'actorlog: the process ended while it was simulating the seed "ends the process".\n',
  )
  t.equal(stderrOf('1'), '', 'a program that ends without closing its pool')
})

t.test('verdicts are returned in the order of the plans', async (t) => {
  const plans = plansOf(...Array.from({ length: 40 }, (_, at) => String(at % 5)))
  const one = await seen(plans, { workers: 1 })
  t.same(await seen(plans, { workers: 3 }), one)
  t.equal(one.length, 40)
})

t.test('leaving the loop stops pending runs, and requests no more plans', async (t) => {
  await using pool = new SimulationPool({ program, workers: 2 })
  let drawn = 0
  function* endless(): Generator<Plan> {
    for (;;) yield pretendedPlan(drawn++ === 0 ? '1' : 'never ends', 1)
  }
  for await (const { verdict } of runInOrder(pool, endless())) {
    t.equal(verdict.plan.seed, '1')
    break
  }
  t.equal(drawn, 32)
  const [plan] = plansOf('2') as [Plan]
  t.equal((await pool.run(plan)).verdict.plan.seed, '2', 'its workers are free again')
})

t.test('an aborted signal ends a run', async (t) => {
  await using pool = new SimulationPool({ program, workers: 1 })
  const [plan] = plansOf('never ends') as [Plan]
  await t.rejects(pool.run(plan, { signal: AbortSignal.timeout(50) }), { name: 'TimeoutError' })
})

t.test('a worker that cannot start rejects the run', async (t) => {
  await using pool = new SimulationPool({ program: new URL('./nowhere.js', import.meta.url) })
  const [plan] = plansOf('1') as [Plan]
  await t.rejects(pool.run(plan), /nowhere/)
})

t.test('a worker gives the same verdict as this thread', async (t) => {
  const network = { delayMsMin: 0.2, delayMsMax: 1, slowRate: 0, segmentBytesMax: 0 }
  const plan: Plan = {
    version: PLAN_VERSION,
    name: 'in a worker',
    seed: '1',
    cluster: { brokers: 1, properties: {}, racks: [], network },
    topics: [{ name: 'orders', partitions: 1, replicas: 1, config: {} }],
    workloads: [],
    faults: [],
    troubleMs: 1_000,
    healing: { mode: 'all', withinMs: 10_000 },
  }
  await using pool = new SimulationPool({ workers: 1 })
  const here = await simulate(plan)
  const [first, second] = [await pool.run(plan, { keepsTimeline: true }), await pool.run(plan)]
  t.same(first.verdict, here)
  t.same(second.verdict, here)
  t.ok(first.timeline.length > 0)
  t.same(second.timeline, [])
})
