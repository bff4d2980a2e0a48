// The decisions about a run, without a cluster.

import { EventEmitter } from 'node:events'
import { ActorError } from '@actorlog/runtime/actors'
import { encodeValue } from '@actorlog/stateful-engine/state'
import t from 'tap'
import type { WorkflowContext } from '../context.ts'
import { workflow } from '../definition.ts'
import { type Run, storedRun } from '../fixtures/stored-run.ts'
import { thrownOutcome, unwrap } from '../store/records.ts'

/** Runs the function to its end. Each step gives `value`. */
async function endOf(body: Run, value: unknown) {
  const run = storedRun(body, { isKept: true })
  for (let last = await run.start(); ; last = await run.finish(run.firstOpen(), { value }))
    if (last.result !== undefined) return { ...run, result: last.result }
}

const child = workflow('child', { run(_: string) {} })

t.test('children whose inputs do not fit the journal are not started', async (t) => {
  const run = storedRun(function () {
    const input = 'x'.repeat(800_000)
    return Promise.all(Array.from({ length: 42 }, () => this.child('part', child, input)))
  })
  t.equal((await run.start()).tells.length, 0)
  t.match(run.state, { status: 'failed', error: /is full/ })
})

t.test('large results fill a journal, and the run can still compensate', async (t) => {
  const { state, mistakes, result } = await endOf(async function () {
    try {
      for (;;) await this.step('page', () => {})
    } catch (error) {
      await this.step('clean up', () => {})
      return `${error}`
    }
  }, 'x'.repeat(800_000))
  t.match(unwrap(result), /is full.* 33554432 bytes in all/)
  t.same([state.entries, mistakes.length], [44, 1])
})

t.test('a loop that ignores the error fails when the reserve is used', async (t) => {
  const { state } = await endOf(async function () {
    for (;;) await this.step('poll', () => {}).catch(() => {})
  }, 0)
  t.match(state, { status: 'failed', entries: 11_001, error: /^ACTOR_OVERLOADED: .* is full/ })
})

t.test('a signal beyond the limit is refused, unless the run waits for it', async (t) => {
  const run = storedRun(function () {
    return this.receive('awaited')
  })
  await run.start()
  run.state.signals = Array.from({ length: 1000 }, (_, serial) => ({ name: 'many', at: 0, serial }))
  t.same((await run.signal('awaited', 1)).result, { value: 1 })
  await t.rejects(run.signal('many'), { code: 'ACTOR_OVERLOADED' })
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
  for (const { name, value } of signals) await run.signal(name, value)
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
    for (const parent of starters) await run.send('start', 't', {}, parent)
    const { tells } = await run.send('cancel', a)
    t.same(
      tells.map(({ id, message }) => [id, message]),
      [['a', 'childEnded']],
    )
    t.same([run.state.status, run.state.parents.map(({ id }) => id)], [status, left])
  }
})

t.test('a retry starts no child again, and says so if the run needs it', async (t) => {
  for (const isCaught of [false, true]) {
    const run = storedRun(function () {
      const [part, pay] = [this.child('part', child, ''), this.step('pay', () => {})]
      if (isCaught) part.catch(() => {})
      return isCaught ? pay : Promise.all([part, pay])
    })
    await run.start()
    await run.finish(2, thrownOutcome(new Error('down')))
    const { tells } = await run.send('retry')
    t.same(
      tells.map(({ message }) => message),
      ['retry'],
    )
    const cancelled = thrownOutcome(new ActorError('ACTOR_CANCELLED', 'cancelled'))
    await run.send('childEnded', run.state.token, 1, cancelled)
    if (!isCaught)
      t.match(run.state, { status: 'failed', error: /gave up the child 'part'.*new id/ })
    else t.same((await run.finish(2, { value: 'paid' })).result, { value: 'paid' })
  }
})

t.test('a cancellation before the start lets no step begin', async (t) => {
  const run = storedRun(function () {
    return this.step('ship', () => {}, { cancellable: false })
  })
  await run.send('cancel', null)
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
    for (const name of ['item', 'done']) await run.signal(name, name)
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
    await run.signal('item')
    t.same((await run.signal('done', 1)).result, { value: 1 })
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

t.test('a stored error has no credentials', async (t) => {
  const secret = 'sk_live_0123456789'
  const headers = { Authorization: `Bearer ${secret}`, 'X-Shop': secret }
  const config = { method: 'post', url: `/pay?k=${secret}`, headers, auth: { password: secret } }
  const request = Object.assign(new EventEmitter(), { _header: `Authorization: ${secret}` })
  const response = {
    status: 401,
    data: { code: 'no' },
    headers: { 'set-cookie': [secret] },
    config,
  }
  const cause = new Error(`postgres://ada:${secret}@db/shop, GET /v1?api_key=${secret}&page=2`)
  const fields = { config, request, response, body: `{"client_secret":"${secret}"}`, tokens: 7 }
  const more = {
    rawHeaders: ['Authorization', secret],
    pairs: [['cookie', secret]],
    command: { name: 'auth', args: ['ada', secret] },
    texts: [`https://${secret}@host/x`, `curl -u ada:${secret}`, `x-auth-token: ${secret}`],
    inspected: `{ password: '${secret}' }`,
    botToken: secret,
    token: 'USDT',
    signature: { isValid: false },
  }
  const outcome = thrownOutcome(Object.assign(new Error('refused', { cause }), fields, more))
  t.notOk(encodeValue(outcome).includes(secret))
  t.throws(() => unwrap(outcome), {
    config: { method: 'post', url: '/pay' },
    response: { status: 401, data: { code: 'no' } },
    cause: { message: 'postgres://ada:[redacted]@db/shop, GET /v1?api_key=[redacted]&page=2' },
    tokens: 7,
    token: 'USDT',
    signature: { isValid: false },
  })
})
