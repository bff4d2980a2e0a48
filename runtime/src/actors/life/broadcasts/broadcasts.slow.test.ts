// Broadcasts: who gets a message, in which order, and what a slow subscriber costs.
import { eventually } from '@actorlog/assert/eventually'
import { LONG } from '@actorlog/assert/long-tests'
import t from 'tap'
import { gate, room, news as untyped } from '../../fixtures/keyed.ts'
import { startWatched } from '../../fixtures/watched-system.ts'
import { actor, type Broadcast, broadcast, type PlainSystem, transfer } from '../../index.ts'

const news = untyped as Broadcast<{ hear(value: unknown): void }>
const range = (length: number) => Array.from({ length }, (_, at) => at)

async function subscriber(system: PlainSystem, id: string, options = {}, key = 'a') {
  const ref = await system.spawn(room, id, options)
  await ref.ask.join(key)
  return ref
}

for (const workers of [0, 2]) {
  t.test(`with ${workers} workers, each subscriber of a key gets its own copy`, async (t) => {
    await using it = await startWatched({ workers })
    const { system } = it
    const refs = await Promise.all(
      [0, 1, 1, 2].map((worker, at) => subscriber(system, `${at}`, { worker })),
    )
    const other = await subscriber(system, 'other', {}, 'b')
    const values = () => [
      { inner: [1] },
      { inner: [1], at: new Date(0) },
      { inner: new Uint8Array(100_000), ref: other },
    ]
    for (const value of values()) system.publish(news, 'a').hear(value)
    for (const ref of refs) {
      t.same(await ref.ask.seen(), values())
      await ref.ask.scribble()
    }
    t.same(await other.ask.seen(), [])
    await other.ask.join('a')
    await other.ask.join('a')
    await refs[1]?.ask.say('a', 'from a handler')
    await eventually(async () => (await other.ask.seen()).length > 0)
    await other.ask.leave('a')
    await system.publish(news, 'a').hear('too late')
    t.same(await other.ask.seen(), ['from a handler'])
    const view = await system.inspect({ id: 'other' })
    t.same(view.broadcasts, [{ name: 'news', subscriptions: 5, published: 5 }])
    t.match(view.actors, [{ subscriptions: 1 }])
  })

  t.test(`with ${workers} workers, tells that wait for room are not overtaken`, async (t) => {
    await using it = await startWatched({ workers })
    const ref = await subscriber(it.system, 'a', { mailbox: { capacity: 2 } })
    for (const value of range(3000)) {
      if (value % 7 < 3) it.system.publish(news, 'a').hear(value)
      else ref.tell.hear(value)
    }
    t.same(await ref.ask.seen(), range(3000))
  })

  t.test(`with ${workers} workers, a slow subscriber only paces awaited calls`, async (t) => {
    await using it = await startWatched({ workers })
    const { system, events } = it
    const door = await system.spawn(gate, 'door')
    const slow = await subscriber(system, 'slow', { worker: 1, mailbox: { capacity: 4 } })
    const mailbox = { capacity: 4, overflow: 'reject' }
    const shedding = await subscriber(system, 'shedding', { worker: 1, mailbox })
    const quick = await subscriber(system, 'quick', { worker: 1 })
    for (const ref of [slow, shedding]) await ref.ask.use(undefined, door)
    const values = ['wait', ...range(2999)]
    let accepted = 0
    const all = values.map((value) =>
      system
        .publish(news, 'a')
        .hear(value)
        .then(() => accepted++),
    )
    t.same(await quick.ask.seen(), values)
    await eventually(() => accepted >= 20)
    t.equal(accepted, 4 + 16)
    t.match((await system.inspect({ id: 'slow' })).actors, [{ waiting: 2999 }])
    door.tell.open()
    await Promise.all(all)
    t.same(await slow.ask.seen(), values)
    t.same(await shedding.ask.seen(), values.slice(0, 4))
    t.equal(events.length, 2996)
    t.same(events[0], {
      type: 'deadLetter',
      name: 'room',
      id: 'shedding',
      message: 'hear',
      reason: 'full',
    })
  })

  t.test(
    `with ${workers} workers, a restart keeps a subscription, and a stop ends it`,
    async (t) => {
      await using it = await startWatched({ workers })
      const { system, events } = it
      const ref = await subscriber(system, 'a')
      ref.tell.fail()
      system.publish(news, 'a').hear(1)
      t.same([await ref.ask.seen(), await ref.ask.keys()], [[1], ['a']])
      const stopped = system.stop(ref)
      system.publish(news, 'a').hear(2)
      await stopped
      t.match((await system.inspect()).broadcasts, [{ subscriptions: 0 }])
      t.match(events, [{ type: 'actorFailed' }])
    },
  )

  t.test(`with ${workers} workers, subscribers may await what they publish`, async (t) => {
    await using it = await startWatched({ workers })
    const refs = await Promise.all(
      [1, 2].map((worker) =>
        subscriber(it.system, `${worker}`, { worker, mailbox: { capacity: 2 } }),
      ),
    )
    await Promise.all(refs.map((ref) => ref.ask.sayAll('a', 100)))
    for (const ref of refs) await eventually(async () => (await ref.ask.seen()).length === 200)
    t.same(it.events, [])
  })

  t.test(`with ${workers} workers, close finishes what was published, or counts it`, async (t) => {
    for (const timeout of [Number.POSITIVE_INFINITY, 0]) {
      const { system, log, lines, events } = await startWatched({ workers })
      const door = await system.spawn(gate, 'door')
      const ref = await subscriber(system, 'a')
      await ref.ask.use(log, timeout === 0 ? door : undefined)
      for (const value of ['wait', 1, 2]) await system.publish(news, 'a').hear(value)
      if (timeout === 0) await eventually(() => door.ask.passers())
      await system.close({ timeout })
      // Beside the three, the handler's ask is dropped, and that of the hook if it has run.
      const last = events.at(-1)
      if (timeout === 0) t.ok(last?.type === 'closeTimedOut' && [4, 5].includes(last.dropped))
      else t.same([lines, events], [['a closed wait,1,2'], []])
      await t.rejects(system.publish(news, 'a').hear(3), { code: 'ACTOR_SYSTEM_CLOSED' })
    }
  })
}

t.test('a lagging subscriber can leave, and then await its farewell', async (t) => {
  await using it = await startWatched({ workers: 0, askTimeout: '10s' })
  const leaver = actor('leaver', {
    mailbox: { capacity: 1 },
    start() {
      this.subscribe(news, 'a')
    },
    on: {
      hear() {},
      leave() {
        this.unsubscribe(news, 'a')
        return this.publish(news, 'a').hear('bye')
      },
    },
  })
  const other = await subscriber(it.system, 'other')
  const left = (await it.system.spawn(leaver, 'a')).ask.leave()
  for (const value of range(50)) void it.system.publish(news, 'a').hear(value)
  await left
  t.same(await other.ask.seen(), [...range(50), 'bye'])
})

t.test('a relay passes the pace of its subscribers on to its own publisher', async (t) => {
  await using it = await startWatched({ workers: 0 })
  const { system } = it
  const mailbox = { capacity: 2 }
  const relay = actor('relay', {
    start() {
      this.subscribe(news, 'raw')
    },
    on: {
      hear(_, value: unknown) {
        return this.publish(news, 'a').hear(value)
      },
    },
  })
  await system.spawn(relay, 'a', { mailbox })
  const door = await system.spawn(gate, 'door')
  const slow = await subscriber(system, 'slow', { mailbox })
  await slow.ask.use(undefined, door)
  let accepted = 0
  const source = (async () => {
    for (; accepted < 200; accepted++) await system.publish(news, 'raw').hear(accepted || 'wait')
  })()
  // Each ask takes a turn of this thread, in which an unpaced source would go on.
  for (const _ of range(300)) await door.ask.passers()
  t.equal(accepted, 2 * (2 + 16))
  door.tell.open()
  await source
})

t.test('subscriptions outlast the death of their thread', async (t) => {
  await using it = await startWatched({ workers: 1 })
  const { system, events } = it
  const byKey = system.actor(room, 'by key')
  await byKey.ask.join('a')
  const spawned = await subscriber(system, 'spawned')
  await subscriber(system, 'lost', { supervise: 'stop' })
  for (const round of [1, 2]) {
    await system.killWorker(1)
    await eventually(() => events.filter(({ type }) => type === 'workerDied').length === round)
    system.publish(news, 'a').hear(round)
    t.same([await byKey.ask.seen(), await spawned.ask.seen()], [[round], [round]])
  }
  t.match((await system.inspect()).broadcasts, [{ subscriptions: 2 }])
})

t.test('what waits for a subscriber has a bound, and the rest is reported', LONG, async (t) => {
  await using it = await startWatched({ workers: 0 })
  const { system, events } = it
  const opened = Promise.withResolvers<void>()
  let heard = 0
  const stalled = actor('stalled', {
    mailbox: { capacity: 1 },
    start() {
      this.subscribe(news)
    },
    on: { hear: () => (heard++ === 0 ? opened.promise : undefined) },
  })
  await system.spawn(stalled, 'a')
  const { hear } = system.publish(news)
  for (let count = 0; count < 500_003; count++) hear(count)
  await eventually(() => events.length >= 2)
  opened.resolve()
  await system.close()
  t.match(events, [{ reason: 'full' }, { reason: 'full' }])
  t.equal(heard, 500_001)
})

t.test('mistakes are refused', async (t) => {
  await using it = await startWatched({ workers: 0 })
  const { system } = it
  const invalid = { code: 'ACTOR_INVALID_ARGUMENT' }
  t.throws(() => broadcast('a', []), invalid)
  t.throws(() => broadcast('', ['a']), invalid)
  t.throws(() => system.publish('news' as never), invalid)
  t.throws(() => system.publish(news, 7 as never), invalid)
  const moved = transfer(new Uint8Array(8))
  t.throws(() => system.publish(news).hear(moved), { code: 'ACTOR_NOT_ENCODABLE' })
  const deaf = actor('deaf', {
    start() {
      this.subscribe(news)
    },
    on: {},
  })
  await t.rejects(system.spawn(deaf, 'a'), /needs the handler 'hear'/)
})
