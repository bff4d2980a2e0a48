// What `withSystem` finds in a workflow's function, and how much a run is replayed. In virtual time.
import t from 'tap'
import { type WorkflowContext, workflow } from '../actors/index.ts'
import { withSystem } from '../test/index.ts'
import { ONE, warningsOf } from './fixtures/workflows.ts'

t.setTimeout(300_000)

function tested(way: (run: WorkflowContext) => unknown): Promise<void> {
  const flow = workflow('flow', {
    ...ONE,
    async run() {
      await way(this)
    },
  })
  return withSystem({ run: [flow] }, async ({ system, advance }) => {
    await system.workflow(flow, 'a').start()
    await advance('90m')
    await system.workflow(flow, 'a').signal('answer')
    await advance('1d')
  })()
}

t.test('a way that depends on the clock or on Math.random fails the test', async (t) => {
  const ways: ((run: WorkflowContext) => unknown)[] = [
    (run) => run.step(Math.random() < 0.01 ? 'rare' : 'usual', () => {}),
    (run) => new Date().getUTCHours() < 12 && run.step('morning', () => {}),
    async (run) => {
      for (const until = Date.now() + 3_600_000; Date.now() < until; )
        await run.sleep('poll', '20m')
    },
  ]
  for (const way of ways)
    await t.rejects(tested(way), { code: 'ACTOR_NOT_DETERMINISTIC', message: /flow\/a.*this\.now/ })
  const right = async (run: WorkflowContext): Promise<void> => {
    const logged = [Date.now(), Math.random()]
    await run.step('draw', () => [logged, Date.now(), Math.random()])
    for (const until = run.now + 3_600_000; run.now < until; ) await run.sleep('poll', '20m')
    if (run.random() < 0.5) await run.sleep('jitter', 1)
  }
  await t.resolves(tested(right))
})

t.test('a signal that is lost fails the test', async (t) => {
  const way = async (run: WorkflowContext): Promise<void> => {
    await Promise.race([(async () => await run.receive('answer'))(), run.sleep('limit', '1h')])
    await run.sleep('later', '1h')
  }
  const lost = { code: 'ACTOR_SIGNAL_LOST', message: /'answer' is lost/ }
  const warnings = await warningsOf(() => t.rejects(tested(way), lost).then(() => {}))
  t.match(warnings, [lost.message])
})

t.test('polling runs are not replayed in each round, however many there are', async (t) => {
  let passes = 0
  const flow = workflow('flow', {
    ...ONE,
    async run() {
      for (let round = 0; round < 40; round++, passes++) await this.sleep('pause', '10s')
    },
  })
  await withSystem({ run: [flow] }, async ({ system, advance }) => {
    await Promise.all(Array.from({ length: 80 }, (_, id) => system.workflow(flow, `${id}`).start()))
    await advance('8m')
    t.equal((await system.workflowRuns(flow, { status: 'completed' })).total, 80)
  })()
  t.ok(passes <= 80 * (40 + (16 * 15) / 2), 'only the first 16 rounds are')
})
