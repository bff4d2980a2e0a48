// A run that has failed without a refusal stays, with its signals. Without a cluster.
import { ActorError, RefusalError } from '@actorlog/runtime/actors'
import t from 'tap'
import { type Run, storedRun } from '../fixtures/stored-run.ts'
import { thrownOutcome, unwrap } from '../store/records.ts'
import { EXPIRY } from './changes.ts'

const nothing = (): void => {}
const down = thrownOutcome(new Error('down'))
const digest: Run = async function () {
  const event = await this.receive('event')
  await this.step('mail', nothing)
  return event
}

async function failedDigest(keepMs?: number) {
  const run = storedRun(digest, { keepMs, startOn: ['event'] })
  await run.signal('event', 'like')
  await run.signal('event', 'comment')
  await run.finish(2, down)
  await run.send('resume')
  await run.signal('event', 'share')
  return run
}

const refusal = new RefusalError('no funds')
const wrapped = (cause: unknown, depth = 1): unknown =>
  depth === 0 ? cause : wrapped(new Error('no mail', { cause }), depth - 1)

async function failedWith(error: unknown, keepMs?: number) {
  const run = storedRun(() => Promise.reject(error), { keepMs })
  await run.start()
  return run
}

t.test(
  'the default keep deletes a failed run only after a refusal or a cancellation',
  async (t) => {
    const cancelled = new ActorError('ACTOR_CANCELLED', 'parcel/1 was cancelled.')
    const bug = new TypeError('a bug')
    const cycle = new Error('a cycle')
    cycle.cause = wrapped(cycle)
    const final = {
      refusal,
      cancelled,
      'a refusal of an outage': new RefusalError('no mail', { cause: bug }),
      'a wrapped refusal': wrapped(refusal),
      'a wrapped cancellation': wrapped(cancelled, 2),
      'a refusal below what is stored': wrapped(refusal, 30),
      'a refusal in an error that is too large': Object.assign(Object(wrapped(refusal, 4)), {
        body: 'x'.repeat(2 ** 21),
      }),
      'only final members': new AggregateError([refusal, wrapped(refusal), cancelled]),
      'a refusal that suppresses one': new SuppressedError(refusal, cancelled),
    }
    const unfinished = {
      bug,
      cycle,
      text: 'no funds',
      nothing: undefined,
      'a quoted refusal': new Error(`${refusal}`),
      'no members': new AggregateError([]),
      'an outage among refusals': new AggregateError([refusal, bug]),
      'a failed disposal after a refusal': new SuppressedError(bug, refusal),
      'a bug that a refusal suppresses': new SuppressedError(refusal, bug),
    }
    for (const [name, error] of Object.entries({ ...final, ...unfinished })) {
      const changes = await (await failedWith(error)).send('expire')
      t.same(
        [changes.isDeleted, changes.timers.has(EXPIRY)],
        [name in final, !(name in final)],
        name,
      )
      t.ok((await (await failedWith(error, 1)).send('expire')).isDeleted, `${name}, with keep`)
    }
  },
)

t.test("a child's failure is as final for each of its ancestors", async (t) => {
  for (const error of [refusal, new TypeError('a bug')]) {
    let outcome = thrownOutcome(error)
    for (let depth = 0; depth < 12; depth++) {
      const run = storedRun(() => unwrap(outcome), { keepMs: undefined })
      const parent = { workflow: 'up', id: 'p', partitions: 1, partition: 0, token: 'p', number: 1 }
      outcome = Object((await run.send('start', 't', {}, parent)).tells[0]?.args[2])
      t.same(
        ['awaitsRetry' in outcome, (await run.send('expire')).isDeleted],
        [error !== refusal, error === refusal],
      )
    }
  }
})

t.test('a run that has failed in an earlier release stays only after a failed step', async (t) => {
  const cases = [
    ['passed on', down, (error: unknown) => error, false],
    ['quoted', down, (error: unknown) => new Error(`no mail: ${error}`), false],
    ['a refusal as its cause', down, () => wrapped(refusal), false],
    ["a refusal as the step's cause", thrownOutcome(wrapped(refusal)), (it: unknown) => it, false],
    ['refused by the function', down, () => refusal, true],
    ['refused by the step', thrownOutcome(refusal), () => new Error('no mail'), true],
    ['its own error', {}, () => new TypeError('a bug'), true],
  ] as const
  for (const [name, outcome, errorOf, isDeleted] of cases) {
    const body: Run = async function () {
      throw errorOf(await this.step('mail', nothing).catch((error) => error))
    }
    const run = storedRun(body, { keepMs: undefined })
    await run.start()
    await run.finish(1, outcome)
    delete run.state.awaitsRetry
    delete run.state.hasStrictRules
    t.equal((await run.send('expire')).isDeleted, isDeleted, name)
  }
})

t.test("an unawaited step's wrapped refusal is a warning, and hides no outage", async (t) => {
  for (const outcome of [{}, down]) {
    const body: Run = function () {
      for (const name of ['card', 'mail']) void this.step(name, nothing)
    }
    const run = storedRun(body, { keepMs: undefined })
    await run.start()
    await run.finish(1, thrownOutcome(wrapped(refusal)))
    await run.finish(2, outcome)
    if (outcome === down) t.match(run.state, { status: 'failed', error: 'down', awaitsRetry: true })
    else t.match(run.state, { status: 'completed', warnings: [/never awaited the step 'card'/] })
  }
})

t.test('an open run of an earlier release stays if it fails now', async (t) => {
  const body: Run = async function () {
    await this.receive('go')
    throw new TypeError('a bug')
  }
  const run = storedRun(body, { keepMs: undefined })
  await run.start()
  delete run.state.hasStrictRules
  await run.signal('go')
  t.equal((await run.send('expire')).isDeleted, false)
})

t.test('no signal erases it, and those that wait are handled after a retry', async (t) => {
  const run = await failedDigest()
  // 0.9.0 has stored neither.
  delete run.state.awaitsRetry
  delete run.state.rules
  await run.send('expire')
  await run.signal('event', 'follow')
  t.same([run.state.status, run.state.signals.length], ['failed', 3])
  t.match(run.mistakes.at(-1), { level: 'warning', text: /'event' waits.*workflow retry flow a/ })
  await run.send('retry')
  for (const value of ['like', 'comment', 'share', 'follow']) {
    t.same((await run.finish(2)).result, { value })
    await run.send('resume')
  }
})

t.test('a signal beyond the limit is refused', async (t) => {
  const run = await failedDigest()
  run.state.signals = Array.from({ length: 1000 }, (_, serial) => ({ name: 'many', at: 0, serial }))
  await t.rejects(run.signal('event'), { code: 'ACTOR_OVERLOADED' })
})

t.test('an explicit keep ends it, and the signals start the next run', async (t) => {
  const run = await failedDigest(1000)
  t.equal(run.state.status, 'failed')
  await run.send('expire')
  t.same((await run.finish(2)).result, { value: 'comment' })
  const alone = storedRun(digest, { keepMs: 1000, startOn: ['event'] })
  await alone.signal('event')
  await alone.finish(2, down)
  t.equal((await alone.send('expire')).isDeleted, true)
})

t.test('a retry takes back all errors since the last call', async (t) => {
  const run = storedRun(async function () {
    const steps = ['a', 'b', 'c'].map((name) => this.step(name, nothing))
    await Promise.allSettled(steps)
    return await Promise.all(steps)
  })
  await run.start()
  await run.finish(1, down)
  await run.finish(2, down)
  await run.finish(3, { value: 'c' })
  await run.send('retry')
  await run.finish(2, { value: 'b' })
  t.same((await run.finish(1, { value: 'a' })).result, { value: ['a', 'b', 'c'] })
})

t.test('a signal replaces a refused run, and waits for the mend of any other', async (t) => {
  for (const thrown of [refusal, new TypeError('a bug')]) {
    let error: Error | undefined = thrown
    const body: Run = async function () {
      const event = await this.receive('event')
      if (error !== undefined) throw error
      return event
    }
    const run = storedRun(body, { startOn: ['event'] })
    await run.signal('event', 'like')
    error = undefined
    const { result } = await run.signal('event', 'share')
    if (thrown === refusal) t.same(result, { value: 'share' })
    else {
      t.same((await run.send('retry')).result, { value: 'like' })
      t.same((await run.send('resume')).result, { value: 'share' })
    }
  }
})
