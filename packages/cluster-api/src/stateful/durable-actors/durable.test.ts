// Durable actors on a cluster without a port.

import { rejects } from 'node:assert/strict'
import { eventually } from '@actorlog/assert/eventually'
import { actor, entity } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { account, cart, payments } from '../fixtures/shop.ts'

const cluster = await Cluster.start()
const system = await System.start({ workers: 1, cluster })
system.watch(() => {})
t.teardown(async () => {
  await system.close()
  await cluster.close()
})

t.test('the state survives a throw, a dead thread and a new system', async (t) => {
  const ref = await system.spawn(account, 'ada')
  const neighbor = await system.spawn(account, 'bob')
  const balances = await Promise.all([1, 2, 3, 4, 5, 6, 7].map((amount) => ref.ask.pay(amount)))
  t.same(balances, [1, 3, 6, 10, 15, 21, 28])
  await neighbor.ask.pay(1000)
  ref.tell.pay(2)
  await rejects(ref.ask.pay(-100), { code: 'ACTOR_FAILED', message: /overdrawn/ })
  t.equal(await ref.ask.balance(), 30, 'the events of the failed handler are dropped')
  await system.killWorker(1)
  t.same([await ref.ask.pay(1), await neighbor.ask.balance()], [31, 1000])
  await system.stop(ref)
  await using next = await System.start({ workers: 0, cluster })
  t.equal(await (await next.spawn(account, 'ada')).ask.balance(), 31)

  const amounts: number[] = []
  await using consumer = cluster.consumer({
    topics: payments,
    from: 'earliest',
    isolation: 'read_committed',
  })
  for await (const { key, value } of consumer)
    if (key === 'ada' && amounts.push(value.amount) === 9) break
  t.same(amounts, [1, 2, 3, 4, 5, 6, 7, 2, 1], 'any consumer can read the events')
})

t.test('a snapshot stands for the events before it', async (t) => {
  const ref = await system.spawn(account, 'cy')
  for (let i = 0; i < 5; i++) await ref.ask.pay(1)
  await cluster.admin.deleteRecords([0, 1].map((partition) => ({ topic: 'payments', partition })))
  await ref.ask.pay(10)
  await system.stop(ref)
  const again = await system.spawn(account, 'cy')
  t.equal(await again.ask.balance(), 15)
  await cluster.admin.deleteRecords([0, 1].map((partition) => ({ topic: 'payments', partition })))
  await again.ask.pay(1)
  await system.stop(again)
  await rejects(system.spawn(account, 'cy'), {
    message: /events 6 to 6 of account\/cy are missing/,
  })
})

t.test('a second instance fences the first', async (t) => {
  const first = await system.spawn(account, 'dee')
  await first.ask.pay(5)
  await using other = await System.start({ workers: 0, cluster })
  const second = await other.spawn(account, 'dee')
  await rejects(first.ask.pay(100), { code: 'ACTOR_FENCED' })
  await system.terminated(first)
  t.equal(await second.ask.pay(1), 6)
})

t.test('a replaced instance gives no answer that lacks a change of its successor', async (t) => {
  await using older = await System.start({ workers: 0, cluster })
  await using other = await System.start({ workers: 0, cluster })
  older.watch(() => {})
  const counter = actor('counter', {
    journal: 'counters',
    state: () => ({ n: 0 }),
    on: {
      add: (state) => ++state.n,
      get: (state) => state.n,
      refuse() {
        throw new Error('too small')
      },
    },
  })
  for (const message of ['get', 'refuse'] as const) {
    const first = await older.spawn(counter, message)
    await first.ask.add()
    const second = await other.spawn(counter, message)
    t.equal(await second.ask.add(), 2)
    await rejects(first.ask[message](), { code: 'ACTOR_FENCED', outcome: 'not-written' })
    await older.terminated(first)
    t.equal(await second.ask.add(), 3)
  }
})

t.test('a replaced instance tells nobody its old state', async (t) => {
  await using older = await System.start({ workers: 0, cluster })
  await using other = await System.start({ workers: 0, cluster })
  older.watch(() => {})
  const heard: number[] = []
  const ear = await older.spawn(
    actor('ear', { on: { hear: (_, n: number) => heard.push(n) } }),
    'a',
  )
  const teller = actor('teller', {
    journal: 'tellers',
    state: () => ({ n: 0 }),
    on: { add: (state) => ++state.n, report: (state) => void ear.tell.hear(state.n) },
  })
  const first = await older.spawn(teller, 'a')
  await first.ask.add()
  await (await other.spawn(teller, 'a')).ask.add()
  await first.tell.report()
  await older.terminated(first, { signal: AbortSignal.timeout(60_000) })
  t.same(heard, [])
})

t.test('a read that cannot be confirmed fails, but its actor does not', async (t) => {
  await using own = await System.start({ workers: 0, cluster })
  const options = { journal: 'unconfirmed', state: () => ({ n: 0 }), on: { get: () => 0 } }
  const ref = await own.spawn(actor('unconfirmed', options), 'a', { supervise: 'stop' })
  {
    const error = 'TOPIC_AUTHORIZATION_FAILED'
    await using _ = await cluster.chaos.respond('DescribeTransactions', { error })
    await using __ = await cluster.chaos.respond('Produce', { error })
    const failure = await eventually(() => ref.ask.get().catch(String))
    t.match(failure, /unknown whether a newer instance/)
  }
  t.equal(await ref.ask.get(), 0)
})

t.test('the confirmation of a read writes nothing', async (t) => {
  await using own = await System.start({ workers: 0, cluster })
  const options = { journal: 'read', state: () => ({ n: 0 }), on: { get: () => 0 } }
  const ref = await own.spawn(actor('reader', options), 'a')
  const ends = async () => {
    const [snapshots] = await cluster.admin.describeTopics(['read-snapshots'])
    return JSON.stringify(snapshots, (_, value) => (typeof value === 'bigint' ? `${value}` : value))
  }
  const before = await ends()
  const error = 'COORDINATOR_LOAD_IN_PROGRESS'
  await using fault = await cluster.chaos.respond('DescribeTransactions', { error, times: 1 })
  await eventually(async () => (await ref.ask.get()) === 0 && fault.fired > 0)
  t.equal(await ends(), before)
})

t.test('brokers that cannot describe a transaction confirm by the claims', async (t) => {
  await using other = await System.start({ workers: 0, cluster })
  const error = 'UNSUPPORTED_VERSION'
  await using _ = await cluster.chaos.respond('DescribeTransactions', { error })
  const first = await system.spawn(account, 'fay')
  const second = await other.spawn(account, 'fay')
  await second.ask.pay(1)
  await rejects(first.ask.balance(), { code: 'ACTOR_FENCED' })
  t.equal(await second.ask.balance(), 1)
})

t.test('without apply, the whole state is kept, and a refused write changes nothing', async (t) => {
  const ref = await system.spawn(cart, 'c')
  await ref.ask.put('a', 1n)
  await Promise.all([ref.ask.put('b', new Date(2)), ref.ask.put('c', 3), ref.ask.put('c', 4)])
  await rejects(ref.ask.put('huge', new Uint8Array(2 ** 21)), {
    code: 'ACTOR_FAILED',
    message: /journal/,
  })
  await ref.ask.put('d', 5)
  await system.killWorker(1)
  t.strictSame(
    [...(await ref.ask.items())],
    [
      ['a', 1n],
      ['b', new Date(2)],
      ['c', 4],
      ['d', 5],
    ],
  )
})

t.test('what a journal needs is said', async () => {
  await using alone = await System.start({ workers: 0 })
  await rejects(alone.spawn(cart, 'c'), { message: /System\.start\(\{ cluster \}\)/ })
  await cluster.admin.createTopics({ name: 'compact', config: { 'cleanup.policy': 'compact' } })
  await using inline = await System.start({ workers: 0, cluster })
  const compacted = actor('x', { journal: 'compact', state: () => ({}), on: {} })
  await rejects(inline.spawn(compacted, 'x'), { message: /has cleanup.policy=compact/ })
})

t.test('the child of a durable parent gets the tells of its last commits', async (t) => {
  let notes = 0
  const child = actor('child', { on: { note: () => void notes++ } })
  const parent = actor('parent', {
    journal: 'parents',
    state: () => ({ n: 0 }),
    apply: (state) => void state.n++,
    on: {
      work() {
        this.persist({})
        void (this.child(child, 'c') ?? this.spawn(child, 'c')).tell.note()
      },
    },
  })
  await using inline = await System.start({ workers: 0, cluster })
  const ref = await inline.spawn(parent, 'p')
  for (let left = 50; left > 0; left--) void ref.tell.work()
  await inline.stop(ref)
  t.equal(notes, 50)
})

t.test('a shortened close leaves no timer of the patient one', async (t) => {
  let onBegun = (): void => {}
  const begun = new Promise<void>((resolve) => {
    onBegun = resolve
  })
  const busy = entity('busy', {
    partitions: 1,
    state: () => ({}),
    on: { hang: () => new Promise(onBegun) },
  })
  const inline = await System.start({ workers: 0, cluster })
  inline.watch(() => {})
  await inline.run(busy)
  await inline.entity(busy, 'a').tell.hang()
  await begun
  // The actors use the global timers only beside a replaced clock.
  t.capture(performance, 'now', performance.now)
  const made = t.capture(globalThis, 'setTimeout', setTimeout)
  const cleared = t.capture(globalThis, 'clearTimeout', clearTimeout)
  const patient = inline.close({ timeout: Number.POSITIVE_INFINITY })
  const long = () => made.calls.filter(({ args }) => Number(args[1]) > 1e9)
  // That of the close itself, and that of the partitions' stop.
  await eventually(() => long().length >= 2, { intervalMs: 0 })
  await Promise.all([patient, inline.close({ timeout: 0 })])
  const gone = cleared.calls.map(({ args }) => args[0])
  t.same(long().filter((call) => !gone.includes(Reflect.get(call, 'returned'))).length, 0)
})
