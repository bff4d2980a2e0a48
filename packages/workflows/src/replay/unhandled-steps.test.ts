// A step's error that nothing handles fails the run. Without a cluster.
import { RefusalError, traceHandler } from '@actorlog/runtime/actors'
import t from 'tap'
import type { WorkflowContext } from '../context.ts'
import { storedRun } from '../fixtures/stored-run.ts'
import { thrownOutcome } from '../store/records.ts'

type Way = (run: WorkflowContext) => unknown

const nothing = (): void => {}
const down = thrownOutcome(new Error('down'))
const mail = async (run: WorkflowContext) => await run.step('mail', nothing)

/** As a partition does, so that a rejection which nothing handles does not end the test. */
const traced = (test: () => Promise<void>): unknown =>
  traceHandler({ report() {} }, { name: 'flow', id: 'a', handler: 'test', input: '' }, test)

async function failedMail(way: Way, isKept: boolean, isEarly: boolean, outcome = down) {
  const run = storedRun(
    async function () {
      way(this)
      await this.receive('go')
      if (isEarly) await this.step('last', nothing)
      return 'done'
    },
    { isKept, keepMs: undefined },
  )
  await run.start()
  await run.signal('mail')
  const step = run.firstStep() ?? 0
  if (isEarly) await run.finish(step, outcome)
  await run.signal('go')
  await (isEarly ? run.finish(run.firstStep() ?? 0) : run.finish(step, outcome))
  return { run, step }
}

t.test('the run fails in that step, and a retry runs it again', async (t) => {
  const ways: Record<string, Way> = {
    bare: (run) => run.step('mail', nothing),
    withThen: (run) => run.step('mail', nothing).then(nothing),
    withFinally: (run) => run.step('mail', nothing).finally(nothing),
    forEach: (run) => [run].forEach(mail),
    all: (run) => Promise.all([run].map(mail)),
    wrapped: (run) => mail(run).catch((cause) => Promise.reject(new Error('no mail', { cause }))),
    handler: (run) => run.on('mail', () => mail(run)),
    besideHandler: (run) => run.on('mail', () => void mail(run)),
  }
  for (const [name, way] of Object.entries(ways))
    for (const isKept of [true, false])
      for (const isEarly of [true, false])
        await traced(async () => {
          const { run, step } = await failedMail(way, isKept, isEarly)
          t.match(run.state, { status: 'failed', error: 'down' }, name)
          await run.send('retry')
          await run.finish(step, down)
          t.same([(await run.send('expire')).isDeleted, run.state.status], [false, 'failed'], name)
          t.ok((await run.send('retry')).attempts.get(step), name)
          t.same((await run.finish(step)).result, { value: 'done' }, name)
        })
})

t.test('a caught error, a refusal and the loser of a race fail no run', async (t) => {
  const ways: Record<string, Way> = {
    caught: (run) => run.step('mail', nothing).catch(nothing),
    caughtOutside: (run) => mail(run).catch(nothing),
    allSettled: (run) => Promise.allSettled([mail(run)]),
    handler: (run) => run.on('mail', () => mail(run).catch(nothing)),
    loser: (run) => Promise.race([run.step('mail', nothing), run.receive('mail')]),
    asyncLoser: (run) => Promise.race([mail(run), run.receive('mail')]),
    caughtLater: async (run) => {
      const mailed = mail(run)
      await run.condition('later', () => run.stepCount > 3)
      await mailed.catch(nothing)
    },
    refused: mail,
  }
  for (const [name, way] of Object.entries(ways))
    for (const isKept of [true, false])
      await traced(async () => {
        const outcome = name === 'refused' ? thrownOutcome(new RefusalError('no such user')) : down
        t.equal((await failedMail(way, isKept, true, outcome)).run.state.status, 'completed', name)
      })
})

t.test('the run does not continue as new before a retry', async (t) => {
  const run = storedRun(function () {
    void this.step('mail', nothing)
    return this.continueAsNew()
  })
  await run.start()
  await run.finish(1, down)
  t.equal(run.state.status, 'failed')
  await run.send('retry')
  await run.finish(1)
  t.match(run.state, { status: 'running', entries: 0 })
})

t.test('a retried handler goes on to its next steps', async (t) => {
  const handler: Way = (run) =>
    run.on('mail', async () => {
      for (const name of ['render', 'mail', 'note']) await run.step(name, nothing)
    })
  for (const isEarly of [true, false]) {
    const { run } = await failedMail(handler, false, isEarly)
    await run.send('retry')
    for (let left = 3; left > 0; left--) await run.finish(run.firstStep() ?? 0)
    t.equal(run.state.status, 'completed')
  }
})

t.test('a function that has waited for its handlers waits again after a retry', async (t) => {
  for (const isEarly of [true, false]) {
    const run = storedRun(async function () {
      const prices: unknown[] = []
      this.on('add', async () => void prices.push(await this.step('price', nothing)))
      await this.receive('close')
      await this.condition('idle', () => this.runningHandlers === 0)
      return prices
    })
    await run.start()
    await run.signal('add')
    if (!isEarly) await run.signal('close')
    await run.finish(run.firstStep() ?? 0, down)
    if (isEarly) await run.signal('close')
    await run.send('retry')
    await run.finish(run.firstStep() ?? 0, down)
    await run.send('retry')
    t.same((await run.finish(run.firstStep() ?? 0, { value: 5 })).result, { value: [5] })
  }
})
