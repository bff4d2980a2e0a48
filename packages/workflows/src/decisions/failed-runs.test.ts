// A run that has failed in a step stays, with its signals. Without a cluster.
import { RefusalError } from '@actorlog/runtime/actors'
import t from 'tap'
import { type Run, storedRun } from '../fixtures/stored-run.ts'
import { thrownOutcome } from '../store/records.ts'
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

t.test('the default keep deletes only a run that has come to an answer', async (t) => {
  const wrapped = (cause: unknown) => Promise.reject(new TypeError('no mail', { cause }))
  const refusing = (message: string) => Promise.reject(new RefusalError(message))
  const refused = () => refusing('no such user')
  const bug = () => Promise.reject(new Error('a bug'))
  const reworded = (error: unknown) =>
    Promise.reject(Object.assign(Object(error), { message: 'no mail' }))
  const cases = [
    ['passed on', down, (error: unknown) => Promise.reject(error), false],
    ['wrapped', down, wrapped, false],
    ['refused by the step', thrownOutcome(new RefusalError('no funds')), wrapped, true],
    ['refused by the function', down, refused, true],
    ['quoted by a refusal', down, (error: unknown) => refusing(`no mail: ${error}`), true],
    ['its own error', {}, wrapped, true],
    ['its own error after a catch', down, bug, true],
    ['its own error after a short one', thrownOutcome(new Error('failed')), bug, true],
    ['among several', down, (error: unknown) => Promise.any([Promise.reject(error)]), false],
    ['reworded', down, reworded, false],
    ['quoted', down, (error: unknown) => Promise.reject(new Error(`no mail: ${error}`)), false],
    ['completed', down, nothing, true],
  ] as const
  for (const [name, outcome, onEnd, isDeleted] of cases) {
    const body: Run = function () {
      return this.step('mail', nothing).then(onEnd, onEnd)
    }
    const run = storedRun(body, { keepMs: undefined })
    await run.start()
    await run.finish(1, outcome)
    const changes = await run.send('expire')
    t.same([changes.isDeleted, changes.timers.has(EXPIRY)], [isDeleted, !isDeleted], name)
  }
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

t.test('an error of its own after a loser has failed leaves startOn free', async (t) => {
  const body: Run = async function () {
    await this.receive('event')
    await Promise.race([this.step('slow', nothing), this.receive('limit')])
    await this.receive('end')
    throw new Error('a bug')
  }
  const run = storedRun(body, { startOn: ['event'] })
  for (const name of ['event', 'limit']) await run.signal(name)
  await run.finish(2, down)
  for (const name of ['end', 'event']) await run.signal(name)
  t.equal(run.state.status, 'running')
})
