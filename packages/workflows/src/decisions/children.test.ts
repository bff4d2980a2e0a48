// A run waits for the children that nothing awaits. Without a cluster.
import { ActorError, RefusalError, traceHandler } from '@actorlog/runtime/actors'
import t from 'tap'
import type { WorkflowContext } from '../context.ts'
import { workflow } from '../definition.ts'
import { type Run, type StoredRun, storedRun } from '../fixtures/stored-run.ts'
import { type Outcome, thrownOutcome } from '../store/records.ts'
import { describeRun } from '../tools/descriptions.ts'
import type { Changes } from './changes.ts'

const parcel = workflow('parcel', { run() {} })
const down: Outcome = { ...thrownOutcome(new Error('down')), awaitsRetry: true }
const ship = (run: WorkflowContext, name = 'ship') => run.child(name, parcel, undefined)
const shipAsync = async (run: WorkflowContext) => await ship(run)
const ended = (run: StoredRun, number: number, outcome: Outcome = {}) =>
  run.send('childEnded', run.state.token, number, outcome)
const told = ({ tells }: Changes) => tells.map(({ message }) => message)
const shipment: Run = function () {
  for (const name of ['a', 'b']) void ship(this, name)
  return 'done'
}

/** As a partition does, so that a rejection which nothing handles does not end the test. */
const traced = (test: () => Promise<void>): unknown =>
  traceHandler({ report() {} }, { name: 'flow', id: 'a', handler: 'test', input: '' }, test)

t.test('the run completes after its children, and its status names the wait', async (t) => {
  for (const isKept of [true, false]) {
    const run = storedRun(shipment, { isKept })
    t.same(told(await run.start()), ['start', 'start'])
    await ended(run, 1)
    t.match(describeRun('flow', 'a', run.state, undefined), {
      status: 'waiting',
      waitingFor: [{ type: 'child', name: 'b' }],
      warnings: [/function has ended, and the run waits for the child 'b'/],
    })
    t.same([(await ended(run, 2)).result, run.mistakes], [{ value: 'done' }, []])
  }
})

t.test('a child is cancelled after a lost race or a throw, and by an earlier run', async (t) => {
  const beside = (run: WorkflowContext) => {
    void ship(run)
    return run.receive('go')
  }
  const ways: Record<string, (run: WorkflowContext) => unknown> = {
    lost: (run) => Promise.race([ship(run), run.receive('go')]),
    lostInFunction: (run) => Promise.race([shipAsync(run), run.receive('go')]),
    thrown: (run) => beside(run).then(() => Promise.reject(new Error('a bug'))),
    earlier: beside,
  }
  for (const [name, way] of Object.entries(ways)) {
    const run = storedRun(function () {
      return way(this)
    })
    await run.start()
    if (name === 'earlier') delete run.state.hasStrictRules
    t.same(told(await run.signal('go')), ['cancel'], name)
    t.equal(run.state.status, name === 'thrown' ? 'failed' : 'completed', name)
  }
})

t.test(
  "a child's failure that nothing catches fails the run, and is retried with it",
  async (t) => {
    const ways: Record<string, (run: WorkflowContext) => unknown> = {
      bare: ship,
      inFunction: shipAsync,
      inAll: (run) => Promise.all([ship(run)]),
      inHandler: (run) => run.on('ship', () => ship(run)),
      besideHandler: (run) => run.on('ship', () => void ship(run)),
    }
    for (const [name, way] of Object.entries(ways))
      for (const isEarly of [true, false])
        await traced(async () => {
          const body: Run = async function () {
            way(this)
            return await this.receive('go')
          }
          const run = storedRun(body, { keepMs: undefined })
          const child = /Handler/.test(name) ? 3 : 1
          await run.start()
          await run.signal('ship')
          if (isEarly) await ended(run, child, down)
          await run.signal('go', 'done')
          if (!isEarly) await ended(run, child, down)
          t.match(run.state, { status: 'failed', error: 'down', awaitsRetry: true }, name)
          t.same(told(await run.send('retry')), ['retry'], name)
          t.same((await ended(run, child)).result, { value: 'done' }, name)
        })
  },
)

t.test("a child's refusal or cancellation is a warning, unless it is caught", async (t) => {
  for (const error of [new RefusalError('no'), new ActorError('ACTOR_CANCELLED', 'no')]) {
    const run = storedRun(function () {
      void ship(this, 'a')
      ship(this, 'b').catch(() => {})
      void Promise.all([ship(this, 'c')])
    })
    await run.start()
    for (const number of [1, 2, 3]) await ended(run, number, thrownOutcome(error))
    t.match(run.state, {
      status: 'completed',
      warnings: [/never awaited the child 'a'.*: no$/, /never awaited a Promise.all.*: no$/],
    })
  }
})

t.test('a run that waits for its children is cancelled with them', async (t) => {
  const run = storedRun(shipment)
  await run.start()
  t.same(told(await run.send('cancel', null)), ['cancel', 'cancel'])
  t.equal(run.state.status, 'cancelled')
})

t.test('the run continues as new after its children, with the signals', async (t) => {
  const run = storedRun(function (input) {
    if (input === 'again') return this.receive('go')
    void ship(this)
    return this.continueAsNew('again')
  })
  await run.start()
  await run.signal('go', 'kept')
  t.equal(run.state.continuedAt, undefined)
  t.same(told(await ended(run, 1)), [])
  t.same((await run.send('resume')).result, { value: 'kept' })
})

t.test('a retry starts the children that a throw has left out, and names the others', async (t) => {
  let isMended = false
  const run = storedRun(async function () {
    void ship(this, 'cancelled')
    await this.receive('go')
    void ship(this, 'left out')
    if (!isMended) throw new TypeError('a bug')
  })
  await run.start()
  await run.signal('go')
  isMended = true
  t.same(told(await run.send('retry')), ['retry', 'start'])
  await traced(async () => {
    await ended(run, 1, thrownOutcome(new ActorError('ACTOR_CANCELLED', 'no')))
  })
  t.match(run.state.warnings?.join(), /gave up the child 'cancelled'/)
  t.match(run.state, { status: 'waiting', open: [{ name: 'left out' }] })
  t.same(told(await run.send('cancel', null)), ['cancel'])
})
