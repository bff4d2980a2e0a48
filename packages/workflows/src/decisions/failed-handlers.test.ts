// A signal whose handler has failed fails the run at its end. Without a cluster.
import { ActorError, RefusalError } from '@actorlog/runtime/actors'
import t from 'tap'
import type { WorkflowContext } from '../context.ts'
import { workflow } from '../definition.ts'
import { storedRun } from '../fixtures/stored-run.ts'

const ledger = workflow('ledger', { run() {} })
const nothing = (): void => {}

interface Bill {
  /** The handler throws it for a price of 7. */
  error: Error | undefined
  book?(run: WorkflowContext, price: number): unknown
  end?(run: WorkflowContext): unknown
  isKept?: boolean
}

async function billOf(code: Bill, prices = [5, 7]) {
  const run = storedRun(
    async function () {
      let total = 0
      this.on('add', async (price) => {
        if (price === 7 && code.error !== undefined) throw code.error
        await code.book?.(this, Number(price))
        total += Number(price)
      })
      await this.receive('close')
      return (await code.end?.(this)) ?? total
    },
    { keepMs: undefined, isKept: code.isKept ?? false },
  )
  await run.start()
  for (const price of prices) {
    await run.signal('add', price)
    const step = run.firstStep()
    if (step !== undefined) await run.finish(step)
  }
  return run
}

t.test('the run goes on, fails at its end, and is whole after a mend', async (t) => {
  for (const isKept of [true, false]) {
    const code: Bill = { error: new TypeError('a bug'), isKept }
    const run = await billOf(code, [7, 5, 7])
    t.equal(run.state.status, 'waiting')
    await run.signal('close')
    await run.send('expire')
    t.match(run.state, { status: 'failed', error: 'a bug', awaitsRetry: true })
    await run.send('retry')
    t.match(run.state, { status: 'failed', error: 'a bug' })
    code.error = undefined
    t.same((await run.send('retry')).result, { value: 19 })
  }
})

t.test('a refusal, a cancellation, an ask and an earlier run fail nothing', async (t) => {
  const refusal = new RefusalError('too much')
  const final = [
    refusal,
    new Error('no', { cause: refusal }),
    new ActorError('ACTOR_CANCELLED', ''),
  ]
  const runs = []
  for (const error of final) runs.push(await billOf({ error }))
  const asked = await billOf({ error: new TypeError('a bug') }, [5])
  await asked.send('request', 'add', { value: 7 }, null)
  const earlier = await billOf({ error: new TypeError('a bug') })
  delete earlier.state.hasStrictRules
  for (const run of [...runs, asked, earlier])
    t.same((await run.signal('close')).result, { value: 5 })
})

t.test('the warning says whether the run will fail, and how to turn a signal down', async (t) => {
  const failing = await billOf({ error: new TypeError('a bug') })
  t.match(failing.state.warnings, [/a bug.*will fail at its end.*RefusalError/])
  const refusing = await billOf({ error: new RefusalError('too much') })
  const earlier = await billOf({ error: new TypeError('a bug') }, [])
  delete earlier.state.hasStrictRules
  await earlier.signal('add', 7)
  for (const { state } of [refusing, earlier])
    t.match(state.warnings, [/^The handler of the signal 'add' has failed: [^.]*$/])
})

t.test('a cancellation ends the run, and neither a refusal nor continueAsNew does', async (t) => {
  const error = new TypeError('a bug')
  const cancelled = await billOf({ error })
  t.notOk('awaitsRetry' in Object((await cancelled.send('cancel', null)).result))
  t.equal(cancelled.state.status, 'cancelled')
  const refusing: Bill = { error, end: () => Promise.reject(new RefusalError('too little')) }
  const refused = await billOf(refusing)
  await refused.signal('close')
  t.match(refused.state, { status: 'failed', error: /too little/, awaitsRetry: true })
  refusing.error = undefined
  await refused.send('retry')
  t.match(refused.state, { status: 'failed', awaitsRetry: false })
  const continued = await billOf({ error, end: (run) => run.continueAsNew() })
  await continued.signal('close')
  t.match(continued.state, { status: 'failed', error: 'a bug' })
})

t.test('the mended handler makes the calls that it has not reached', async (t) => {
  const end: Bill['end'] = (run) => run.condition('idle', () => !run.runningHandlers).then(nothing)
  const books: NonNullable<Bill['book']>[] = [
    (run) => run.step('book', nothing),
    (run, price) => run.workflow(ledger, 'a').signal('book', price),
  ]
  for (const book of books) {
    const code: Bill = { error: new TypeError('a bug'), book, end }
    const run = await billOf(code)
    await run.signal('close')
    code.error = undefined
    const retried = await run.send('retry')
    t.equal(retried.tells.length + [...retried.attempts.values()].filter(Boolean).length, 1)
    const { result } = retried.result ? retried : await run.finish(run.firstStep() ?? 0)
    t.same(result, { value: 12 })
  }
})

t.test('the run warns if its result cannot wait for the mended handler', async (t) => {
  const code: Bill = { error: new TypeError('a bug'), book: (run) => run.step('book', nothing) }
  const run = await billOf(code)
  await run.signal('close')
  code.error = undefined
  await run.send('retry')
  t.match(run.state.warnings?.at(-1), /lacks what its handler 'add' does/)
})

t.test("the run is held if the mended handler would take a later one's step", async (t) => {
  const code: Bill = { error: new TypeError('a bug'), book: (run) => run.step('book', nothing) }
  const run = await billOf(code, [7, 5])
  await run.signal('close')
  code.error = undefined
  await t.rejects(run.send('retry'), /calls the step 'book' once more/)
})
