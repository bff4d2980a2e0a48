// The decisions about a run, without a cluster.
import t from 'tap'
import { RETRY } from '../entity/settings.ts'
import type { WorkflowContext } from './context.ts'
import { workflow } from './definition.ts'
import { newRunState, thrownOutcome, unwrap, valueOutcome } from './records.ts'
import type { LiveRun } from './replay.ts'
import { Turn, type TurnInput } from './turn.ts'

type Run = (this: WorkflowContext) => unknown

function inputOf(run: Run): TurnInput {
  const options = { version: 1, retry: RETRY, stepTimeoutMs: 1, keepMs: 1 }
  const settings = { ...options, name: 'flow', run, concurrency: 1, partitions: 1 }
  const store = { get: () => undefined, range: () => [] }
  const fixed = { id: 'a', now: 0, partition: 0, nextSequence: () => 0, isAttempting: () => false }
  return { ...fixed, settings, store, state: newRunState(), live: undefined }
}

/** Runs the function to its end. Each step gives `value`. */
async function endOf(run: Run, value: unknown) {
  const input = inputOf(run)
  const { state } = input
  const warnings: string[] = []
  for (let live: LiveRun | undefined; ; ) {
    const turn: Turn = new Turn({ ...input, live })
    const [number] = live?.open.keys() ?? []
    const attempt = { token: 't', startedAt: 0, outcome: valueOutcome(value), pauseMs: null }
    await (number === undefined
      ? turn.start('t', {}, null)
      : turn.attempted({ ...attempt, number }))
    warnings.push(...turn.warnings)
    if (turn.result !== undefined) return { state, warnings, result: turn.result }
    live = turn.live
  }
}

const child = workflow('child', { run(_: string) {} })

/** A run with a store. `send` has one message handled, after a replay. */
function storedRun(run: Run) {
  const input = inputOf(run)
  const stored = new Map<string, { value: string }>()
  const range = (prefix: string) => [...stored].filter(([key]) => key.startsWith(prefix))
  const store = { get: (key: string) => stored.get(key), range }
  const send = async (message: (turn: Turn) => unknown): Promise<Turn> => {
    const turn = new Turn({ ...input, store })
    await message(turn)
    for (const [key, value] of turn.writes) {
      if (value === null) stored.delete(key)
      else stored.set(key, { value })
    }
    return turn
  }
  const start = () => send((turn) => turn.start('t', {}, null))
  const finish = (number: number, outcome = {}) =>
    send((turn) => turn.attempted({ token: 't', number, startedAt: 0, outcome, pauseMs: null }))
  return { state: input.state, send, start, finish }
}

t.test('children whose inputs do not fit the journal are not started', async (t) => {
  const run = storedRun(function () {
    const input = 'x'.repeat(800_000)
    return Promise.all(Array.from({ length: 42 }, () => this.child('part', child, input)))
  })
  t.equal((await run.start()).tells.length, 0)
  t.match(run.state, { status: 'failed', error: /is full/ })
})

t.test('large results fill a journal, and the run can still compensate', async (t) => {
  const { state, warnings, result } = await endOf(async function () {
    try {
      for (;;) await this.step('page', () => {})
    } catch (error) {
      await this.step('clean up', () => {})
      return `${error}`
    }
  }, 'x'.repeat(800_000))
  t.match(unwrap(result), /is full.* 33554432 bytes in all/)
  t.same([state.entries, warnings.length], [44, 1])
})

t.test('a loop that ignores the error fails when the reserve is used', async (t) => {
  const { state } = await endOf(async function () {
    for (;;) await this.step('poll', () => {}).catch(() => {})
  }, 0)
  t.match(state, { status: 'failed', entries: 11_001, error: /^ACTOR_OVERLOADED: .* is full/ })
})

t.test('a signal beyond the limit is refused, unless the run waits for it', async (t) => {
  const turnOf = (): Turn => {
    const signals = Array.from({ length: 1000 }, (_, serial) => ({ name: 'many', at: 0, serial }))
    const input = inputOf(function () {
      return this.receive('awaited')
    })
    return new Turn({ ...input, state: { ...newRunState(), signals, serial: 1000 } })
  }
  const [refusing, taking] = [turnOf(), turnOf()]
  for (const turn of [refusing, taking]) await turn.start('t', {}, null)
  await t.rejects(refusing.signal('many', {}), { code: 'ACTOR_OVERLOADED' })
  await taking.signal('awaited', { value: 1 })
  t.same(taking.result, { value: 1 })
})

function refunding(length: number): Run {
  return function () {
    const steps = Array.from({ length }, () => this.step('part', () => {}))
    return Promise.all(steps).catch(async (error) => [
      await this.step('refund', () => {}),
      error.code,
    ])
  }
}

t.test('parallel calls beyond the limit are refused as one, in a replay too', async (t) => {
  const run = storedRun(refunding(12_000))
  await run.start()
  t.same(run.state.open, [{ type: 'step', name: 'refund' }])
  t.same((await run.finish(2, { value: 'back' })).result, { value: ['back', 'ACTOR_OVERLOADED'] })
})

t.test('parallel results beyond the limit leave the reserve to the compensation', async (t) => {
  const { state, result } = await endOf(refunding(45), 'x'.repeat(850_000))
  t.match([state.entries, unwrap(result)], [46, [String, 'ACTOR_OVERLOADED']])
})

t.test('a receive with a list takes one signal, and none while a step runs', async (t) => {
  const run = storedRun(async function () {
    const got: unknown[] = []
    while (got.length < 3) {
      got.push(await this.receive(['item', 'done']))
      if (got.length === 1) await this.step('handle', () => {})
    }
    return got
  })
  await run.start()
  t.same(
    run.state.open.map(({ name }) => name),
    ['item', 'done'],
  )
  const signals = ['item', 'done', 'item'].map((name, value) => ({ name, value }))
  for (const { name, value } of signals) await run.send((turn) => turn.signal(name, { value }))
  t.same((await run.finish(2)).result, { value: signals })
})

t.test('a parent cancels only a run that it has started and awaits alone', async (t) => {
  const parentOf = (id: string) => ({
    workflow: 'parent',
    id,
    token: id,
    number: 1,
    partitions: 1,
    partition: 0,
  })
  const [a, b] = [parentOf('a'), parentOf('b')]
  for (const [starters, status, left] of [
    [[a], 'cancelled', []],
    [[null, a], 'waiting', []],
    [[a, b], 'waiting', ['b']],
    [[b, a], 'waiting', ['b']],
  ] as const) {
    const run = storedRun(function () {
      return this.receive('go')
    })
    for (const parent of starters) await run.send((turn) => turn.start('t', {}, parent))
    const { tells } = await run.send((turn) => turn.cancel(a))
    t.same(
      tells.map(({ id, message }) => [id, message]),
      [['a', 'childEnded']],
    )
    t.same([run.state.status, run.state.parents.map(({ id }) => id)], [status, left])
  }
})

t.test('a retry starts no child again, and says so if the run needs it', async (t) => {
  for (const isNeeded of [true, false]) {
    const run = storedRun(function () {
      const [part, pay] = [this.child('part', child, ''), this.step('pay', () => {})]
      return isNeeded ? Promise.all([part, pay]) : pay
    })
    await run.start()
    await run.finish(2, thrownOutcome(new Error('down')))
    t.same((await run.send((turn) => turn.retry())).tells, [])
    if (isNeeded)
      t.match(run.state, { status: 'failed', error: /gave up the child 'part'.*new id/ })
    else t.same((await run.finish(2, { value: 'paid' })).result, { value: 'paid' })
  }
})

t.test('a cancellation before the start lets no step begin', async (t) => {
  const run = storedRun(function () {
    return this.step('ship', () => {}, { cancellable: false })
  })
  await run.send((turn) => turn.cancel(null))
  await run.start()
  t.equal(run.state.status, 'cancelled')
})

t.test('a receive takes no signal while it has lost a race', async (t) => {
  type Way = (run: WorkflowContext, loser: Promise<unknown>) => unknown
  const ways: Way[] = [
    (run) => run.receive('done'),
    (run) => Promise.race([run.receive('item'), run.receive('done')]),
    (run, loser) => Promise.race([run.receive('item'), loser]),
    async (_, loser) => await loser,
    (_, loser) => loser,
  ]
  for (const way of ways) {
    const run = storedRun(async function () {
      const loser = this.receive('done')
      await Promise.race([this.receive('item'), loser])
      await this.step('handle', () => {})
      return way(this, loser)
    })
    await run.start()
    for (const name of ['item', 'done'])
      await run.send((turn) => turn.signal(name, { value: name }))
    t.same(
      run.state.signals.map(({ name }) => name),
      ['done'],
    )
    t.same((await run.finish(3)).result, { value: 'done' })
  }
})

t.test('a receive that anything else waits for takes its signal', async (t) => {
  const ways: ((loser: Promise<unknown>) => Promise<unknown>)[] = [
    async (loser) => await loser,
    (loser) => loser.then((value) => value),
    (loser) => Promise.all([loser]).then(([value]) => value),
  ]
  for (const way of ways) {
    const run = storedRun(function () {
      const loser = this.receive('done')
      const waiting = way(loser)
      return Promise.race([this.receive('item'), loser]).then(() => waiting)
    })
    await run.start()
    await run.send((turn) => turn.signal('item', {}))
    t.same((await run.send((turn) => turn.signal('done', { value: 1 }))).result, { value: 1 })
  }
})

t.test('an error keeps what a catch is likely to test', async (t) => {
  const caught = (fields: object) => {
    try {
      unwrap(thrownOutcome(Object.assign(new Error('no'), { name: 'Declined' }, fields)))
    } catch (error) {
      return error as Error & { response?: { status: number }; status?: number; body?: string }
    }
    throw new Error('nothing was thrown')
  }
  t.equal(caught({ response: { status: 402, config: { transform() {} } } }).response?.status, 402)
  const { name, message, status, body } = caught({ status: 402, body: 'x'.repeat(2_000_000) })
  t.strictSame([name, message, status, body], ['Declined', 'no', 402, undefined])
})
