// Interceptors around the handlers of each kind of definition.
import { Cluster, codec, topic } from 'actorlog'
import {
  actor,
  entity,
  type InterceptorOptions,
  interceptor,
  processor,
  RefusalError,
  System,
  type SystemOptions,
  service,
  workflow,
} from 'actorlog/actors'
import { withSystem } from 'actorlog/test'
import t, { type Test } from 'tap'
import { door, gate, type greet, noMallory, refusing } from './guarded.ts'

t.setTimeout(600_000)

const noting = (lines: string[], label: string) =>
  interceptor(label, {
    async around({ kind, name, id, message }, next) {
      lines.push(`${label} ${kind} ${name}/${id} ${message}`)
      lines.push(`${label} got ${await next()}`)
    },
  })

async function start(t: Test, options: SystemOptions): Promise<System> {
  const system = await System.start(options)
  t.teardown(() => system.close())
  system.watch(() => {})
  return system
}

t.test(
  "the system's run outside the definition's, also for timers, and not for hooks",
  async (t) => {
    const lines: string[] = []
    let rung = (): void => {}
    const ringing = new Promise<void>((resolve) => {
      rung = resolve
    })
    const bell = actor('bell', {
      interceptors: [noting(lines, 'own')],
      start() {
        this.after(0, 'ring')
      },
      on: { ring: () => rung(), add: (_, a: number, b: number) => a + b },
    })
    const system = await start(t, { workers: 0, interceptors: [noting(lines, 'all')] })
    const ref = await system.spawn(bell, 'b')
    await ringing
    t.equal(await ref.ask.add(1, 2), 3)
    t.strictSame(lines, [
      ...[
        'all actor bell/b ring',
        'own actor bell/b ring',
        'own got undefined',
        'all got undefined',
      ],
      ...['all actor bell/b add', 'own actor bell/b add', 'own got 3', 'all got 3'],
    ])
  },
)

t.test('an interceptor has the typed arguments, the state and the services', async (t) => {
  const Limit = service<number>('limit')
  const limited = interceptor<{ add(amount: number): void }>('limited', {
    around(call, next) {
      const { sum } = call.state as { sum: number }
      if (call.message === 'add' && sum + call.args[0] > call.service(Limit))
        throw new RefusalError('too much')
      return next()
    },
  })
  const till = actor('till', {
    services: [Limit],
    interceptors: [limited],
    state: () => ({ sum: 0 }),
    on: { add: (state, amount: number) => (state.sum += amount) },
  })
  const system = await start(t, { workers: 0, services: [Limit.withValue(10)] })
  const ref = await system.spawn(till, 't')
  t.equal(await ref.ask.add(6), 6)
  await t.rejects(ref.ask.add(6), { name: 'RefusalError', message: 'too much' })
  t.equal(await ref.ask.add(4), 10)
})

t.test("the handler's outcome stands unless an interceptor throws", async (t) => {
  const system = await start(t, { workers: 0 })
  const outcomesWith = async (id: string, around: InterceptorOptions['around']) => {
    const definition = actor(id, {
      interceptors: [interceptor('it', { around })],
      on: { good: async () => 7, bad: () => Promise.reject(new Error('bad')) },
    })
    const ref = await system.spawn(definition, id)
    const asks = [ref.ask.good(), ref.ask.bad()]
    return await Promise.all(asks.map((it) => it.catch((error) => error.cause.message)))
  }
  t.match(await outcomesWith('unawaited', (_, next) => void next()), [7, 'bad'])
  t.match(await outcomesWith('swallows', (_, next) => next().catch(() => 1)), [7, 'bad'])
  const translate = () => Promise.reject(new Error('other'))
  t.match(await outcomesWith('translates', (_, next) => next().catch(translate)), [7, 'other'])
  t.match(await outcomesWith('skips', () => 1), Array(2).fill(/without calling next/))
  t.match(
    await outcomesWith('repeats', (_, next) => next().then(next, next)),
    Array(2).fill(/only once/),
  )
})

t.test('streams, deferred answers, stashed messages and children work within one', async (t) => {
  const seen: string[] = []
  const slow = interceptor('slow', {
    async around({ message }, next) {
      seen.push(message)
      await new Promise(setImmediate)
      await next()
    },
  })
  const child = actor('child', { on: { ping: () => 'pong' } })
  const box = actor('box', {
    state: () => ({ isOpen: false }),
    on: {
      async *items() {
        yield* [1, 2]
      },
      later() {
        return this.defer(Promise.resolve('deferred'))
      },
      take(state) {
        return state.isOpen ? 'taken' : this.stash()
      },
      open(state): Promise<string> {
        state.isOpen = true
        this.unstash()
        return this.spawn(child, 'c').ask.ping()
      },
    },
  })
  const system = await start(t, { workers: 0, interceptors: [slow] })
  const ref = await system.spawn(box, 'b')
  const items = []
  for await (const item of ref.ask.items()) items.push(item)
  t.strictSame(items, [1, 2])
  t.equal(await ref.ask.later(), 'deferred')
  t.strictSame(await Promise.all([ref.ask.take(), ref.ask.open()]), ['taken', 'pong'])
  t.strictSame(seen, ['items', 'later', 'take', 'open', 'ping', 'take'])
})

t.test("a system's interceptor guards actors, pools and entities on worker threads", async (t) => {
  await using cluster = await Cluster.start({ brokers: 1 })
  await using system = await System.start({ workers: 1, cluster, interceptors: [noMallory] })
  system.watch(() => {})
  const refusal = (message: string | RegExp) => ({ name: 'RefusalError', message })
  const front = await system.spawn(door, 'front')
  t.not(await front.ask.thread(), 0)
  await t.rejects(front.ask.enter('mallory'), refusal('actor door/front refuses enter'))
  t.equal(await front.ask.enter('ada'), 1)
  await system.killWorker(1)
  await t.rejects(front.ask.enter('mallory'), refusal(/refuses enter/), 'also on the next thread')

  const pool = await system.pool(door, 'all')
  await t.rejects(pool.ask.enter('mallory'), refusal('actor door/all#0 refuses enter'))
  const jobs = await system.pool<{ greet: typeof greet }>(new URL('guarded.ts', import.meta.url))
  await t.rejects(jobs.ask.greet('mallory'), refusal('actor guarded/1#0 refuses greet'))
  t.equal(await jobs.ask.greet('ada'), 'hello ada')
  await system.run(gate)
  await t.rejects(
    system.entity(gate, 'g').ask.enter('mallory'),
    refusal('entity gate/g refuses enter'),
  )
  t.equal(await system.entity(gate, 'g').ask.enter('ada'), 1)
})

t.test('no actor runs on a thread that lacks the very interceptor', async (t) => {
  const around: InterceptorOptions['around'] = (_, next) => next()
  await t.rejects(System.start({ workers: 1, interceptors: [interceptor('a', { around })] }), {
    code: 'ACTOR_NOT_LOADABLE',
    message: /'a' has no 'module'/,
  })
  const other = refusing('eve')
  const system = await start(t, { workers: 1, interceptors: [other] })
  await t.rejects(system.spawn(door, 'front'), {
    message: /exports another interceptor 'refusing'/,
  })
  const told = await start(t, { workers: 1, interceptors: [other], sameAsExport: [other] })
  t.equal(await (await told.spawn(door, 'front')).ask.enter('ada'), 1)
  const interceptors = [around as never]
  t.throws(() => entity('e', { interceptors, on: {} }), { message: /what interceptor\(\) returns/ })
  await t.rejects(System.start({ interceptors }), { code: 'ACTOR_INVALID_ARGUMENT' })
})

t.test('durable actors, entities, processors and the steps of workflows', async (t) => {
  const lines: string[] = []
  const own = interceptor('own', {
    around({ message, args }, next) {
      if (message === 'forbidden' || Object(args[0]).value === 'forbidden')
        throw new RefusalError('no')
      return next()
    },
  })
  const interceptors = [own]
  const state = () => ({ count: 0 })
  const on = { add: (its: { count: number }) => ++its.count, forbidden: () => 0 }
  const durable = actor('durable', { journal: 'journal', interceptors, state, on })
  const cart = entity('cart', { partitions: 1, interceptors, state, on })
  const input = topic('input', { key: codec.string, value: codec.string, partitions: 1 })
  const counts = processor('counts', {
    input,
    interceptors,
    state,
    process(its) {
      its.count++
      this.after('1s', 'tick')
    },
    on: { tick() {} },
  })
  const flow = workflow('flow', {
    partitions: 1,
    interceptors,
    async run() {
      const paid = await this.step('pay', () => 5)
      return [paid, await this.step('forbidden', () => 0).catch((error) => error.message)]
    },
  })
  const options = {
    run: [cart, counts, flow],
    topics: [input],
    interceptors: [noting(lines, 'all')],
  }
  await withSystem(options, async ({ system, cluster, advance, events }) => {
    for (const ref of [await system.spawn(durable, 'd'), system.entity(cart, 'c')]) {
      await t.rejects(ref.ask.forbidden(), { name: 'RefusalError' })
      t.equal(await ref.ask.add(), 1)
    }
    await cluster.producer().sendAll(
      input,
      ['forbidden', 'fine'].map((value) => ({ key: 'k', value })),
    )
    await advance('5s')
    t.strictSame(await system.processor(counts).get('k'), { count: 1 })
    t.match(events, [{ type: 'deadLetter', name: 'counts', reason: 'refused' }])
    await system.workflow(flow, 'f').start()
    t.strictSame(await system.workflow(flow, 'f').result(), [5, 'no'])
  })()
  t.strictSame(lines, [
    ...['all actor durable/d forbidden', 'all actor durable/d add', 'all got 1'],
    ...['all entity cart/c forbidden', 'all entity cart/c add', 'all got 1'],
    ...['all processor counts/k process', 'all processor counts/k process', 'all got undefined'],
    ...['all processor counts/k tick', 'all got undefined'],
    ...['all workflow flow/f pay', 'all got 5', 'all workflow flow/f forbidden'],
  ])
})
