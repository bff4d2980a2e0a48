// What `withSystem` finds in a workflow's function, and how much a run is replayed. In virtual time.
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { type WorkflowContext, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'
import { ONE, warningsOf } from '../fixtures/workflows.ts'

t.setTimeout(300_000)

function tested(way: (run: WorkflowContext) => unknown, crashBetweenSteps = false): Promise<void> {
  const flow = workflow('flow', {
    ...ONE,
    async run() {
      await way(this)
    },
  })
  return withSystem({ run: [flow], crashBetweenSteps }, async ({ system, advance }) => {
    await system.workflow(flow, 'a').start()
    await advance('90m')
    await system.workflow(flow, 'a').signal('answer')
    await advance('1d')
  })()
}

t.test('Date, Math.random and randomUUID are the same after each crash', async (t) => {
  const [drawn, real, polls] = [new Set<string>(), new Set<string>(), new Set<number>()]
  const draw = () => `${Date.now()} ${Math.random()} ${crypto.randomUUID()} ${randomUUID()}`
  const way = async (run: WorkflowContext): Promise<void> => {
    const values = draw()
    for (const until = Date.now() + 3_600_000; Date.now() < until;) {
      await run.sleep('poll', '20m')
      polls.add(Date.now() - run.now)
      await run.step('use', () => void [drawn.add(values), real.add(draw())])
    }
  }
  await tested(way, true)
  t.same([drawn.size, real.size, [...polls]], [1, 3, [0]])
})

t.test('an async function that has lost a race leaves its signal', async (t) => {
  for (const crashBetweenSteps of [false, true]) {
    let answer: unknown
    const way = async (run: WorkflowContext): Promise<void> => {
      await Promise.race([(async () => await run.receive('answer'))(), run.sleep('limit', '1h')])
      await run.sleep('later', '1h')
      answer = await run.receive(['answer'], { timeout: '1h' })
    }
    await tested(way, crashBetweenSteps)
    t.match(answer, { name: 'answer' })
  }
})

t.test('a signal that is lost fails the test', async (t) => {
  const way = async (run: WorkflowContext): Promise<void> => {
    // No error ends this loser, so nothing shows that the receive is its own.
    const answer = async (): Promise<unknown> => await run.receive('answer').catch(answer)
    await Promise.race([answer(), run.sleep('limit', '1h')])
    await run.sleep('later', '1h')
  }
  const lost = { code: 'ACTOR_SIGNAL_LOST', message: /'answer' is lost/ }
  const warnings = await warningsOf(() => t.rejects(tested(way), lost).then(() => {}))
  t.match(warnings, [lost.message])
  await warningsOf(() => t.rejects(tested(way, true), lost, 'with crashes too').then(() => {}))
})

t.test('the steps of a forEach run before the run completes', async (t) => {
  for (const crashBetweenSteps of [false, true]) {
    const mailed: string[] = []
    const way = async (run: WorkflowContext): Promise<void> => {
      const mail = async (to: string) => await run.step(`mail ${to}`, () => mailed.push(to))
      const hang = async () => await run.step('hang', () => new Promise(() => {}))
      await Promise.race([hang(), run.sleep('limit', '1s')])
      ;['a', 'b'].forEach(mail)
    }
    await tested(way, crashBetweenSteps)
    t.same([...new Set(mailed)], ['a', 'b'])
  }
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

t.test('a step that changes a variable of the function fails the test', async (t) => {
  const ways: ((run: WorkflowContext) => unknown)[] = [
    async (run) => {
      let lost: string | undefined
      await run.step('charge', () => {
        lost = 'ch_1'
      })
      await run.sleep('wait', '1h')
      await run.step('refund', () => `refund ${lost}`)
    },
    async (run) => {
      const lost = { ids: [] as number[] }
      await run.step('charge', async () => lost.ids.push(await 1))
      for (const id of lost.ids) await run.step('refund', () => id)
    },
  ]
  const message = /step 'charge' of flow\/a changes the variable 'lost'.*Return the value/
  for (const way of ways)
    for (const crashBetweenSteps of [false, true])
      await t.rejects(tested(way, crashBetweenSteps), { code: 'ACTOR_NOT_DETERMINISTIC', message })
  const table: string[] = []
  const failingOnce =
    (calls = 0) =>
    () =>
      calls++ > 0 || Promise.reject(new Error('down'))
  const right = async (run: WorkflowContext): Promise<void> => {
    let [token, answers] = ['', 0]
    const shared = table
    run.on('answer', () => void answers++)
    await run.step('insert', () => {
      token ||= 'login'
      shared.push(token)
    })
    await run.step('flaky', failingOnce())
    await run.step('long', () => sleep(7_200_000).then(() => answers), { timeout: '3h' })
  }
  await t.resolves(tested(right))
  t.same(table, ['login'])
})

t.test('a step that fails in forEach is in the status', async (t) => {
  const flow = workflow('flow', {
    ...ONE,
    retry: { attempts: 1 },
    async run(ms: number) {
      const fail = () => Promise.reject(new Error('boom'))
      ;[1].forEach(async () => await this.step('mail', fail))
      await this.sleep('later', ms)
    },
  })
  const text = /async function of its own has failed while nothing awaited it: boom.*Promise\.all/
  for (const crashBetweenSteps of [false, true]) {
    const test = withSystem({ run: [flow], crashBetweenSteps }, async ({ system, advance }) => {
      await system.workflow(flow, 'a').start(3_600_000)
      await advance('2h')
      t.match(await system.workflow(flow, 'a').status(), { status: 'failed', warnings: [text] })
    })
    t.match(await warningsOf(test), [text])
  }
})
