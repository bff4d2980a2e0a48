// Actors by key: one for each key, their idle time, and the messages that race their stops.
import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import {
  brief,
  fragile,
  gate,
  guest,
  hopeless,
  narrow,
  Prices,
  priced,
  room,
  shopper,
} from '../../fixtures/keyed.ts'
import { startWatched } from '../../fixtures/watched-system.ts'
import { actor, interceptor, type PlainSystem } from '../../index.ts'

const idsOf = async (system: PlainSystem, name: string) =>
  (await system.inspect({ name, top: 100 })).actors.map(({ id }) => id).sort()

for (const workers of [0, 2]) {
  t.test(`with ${workers} workers, a key has one actor for all senders`, async (t) => {
    await using it = await startWatched({ workers })
    const { system } = it
    const lobby = system.actor(room, 'lobby')
    t.equal(system.actor(room, 'lobby'), lobby)
    t.same(await idsOf(system, 'room'), [], 'a ref starts nothing')
    const keys = ['a', 'b', 'c', 'd', 'e', 'f']
    await Promise.all(keys.map((key) => system.actor(room, key).ask.forward('lobby', key)))
    t.same((await lobby.ask.seen()).sort(), keys)
    t.equal(await system.actor(room, 'a').ask.refOf('lobby'), lobby)
    const threads = await Promise.all(keys.map((key) => system.actor(room, key).ask.where()))
    t.same([...new Set(threads)].sort(), workers === 0 ? [0] : [1, 2])
    t.match((await system.inspect({ id: 'lobby' })).actors, [{ isByKey: true, handled: 7 }])
    await t.rejects(lobby.ask.forward('lobby', 1), { cause: { code: 'ACTOR_DEADLOCK' } })
  })

  t.test(`with ${workers} workers, messages that race an idle stop go on in order`, async (t) => {
    await using it = await startWatched({ workers })
    const { system, log, events } = it
    const door = await system.spawn(gate, 'door')
    const ref = system.actor(brief, 'a')
    await Promise.all([ref.ask.use(log, door), ref.ask.hear(1)])
    await eventually(() => door.ask.passers())
    // Beyond the capacity, so that some still wait at this thread.
    const later = Array.from({ length: 1500 }, (_, at) => at + 2)
    for (const value of later) ref.tell.hear(value)
    const seen = ref.ask.seen()
    door.tell.open()
    t.same(await seen, later)
    t.same(await it.logged(1), ['a idle 1'])
    await eventually(async () => (await idsOf(system, 'brief')).length === 0)
    t.same(events, [])
  })

  t.test(`with ${workers} workers, only work keeps an actor from being idle`, async (t) => {
    await using it = await startWatched({ workers })
    const { system } = it
    const holds = ['after', 'answer', 'child', 'subscription']
    for (const how of [...holds, 'every']) system.actor(brief, how).tell.hold(how)
    await system.actor(room, 'no limit').ask.seen()
    // Three idle times, as the actors themselves measure them.
    for (let round = 0; round < 3; round++) {
      await system.actor(brief, 'clock').ask.use(it.log)
      await it.logged(1)
    }
    await eventually(async () => (await idsOf(system, 'brief')).length <= holds.length)
    t.same(await idsOf(system, 'brief'), holds)
    t.same(await idsOf(system, 'room'), ['no limit'])
    system.actor(brief, 'subscription').tell.leave()
    await eventually(async () => !(await idsOf(system, 'brief')).includes('subscription'))
  })

  t.test(`with ${workers} workers, a ref outlives each kind of stop`, async (t) => {
    await using it = await startWatched({ workers })
    const { system, log, events } = it
    const ref = system.actor(fragile, 'a')
    const use = (value: number) => [ref.tell.use(log), ref.tell.hear(value)]
    use(1)
    await system.stop(ref)
    t.same(await it.logged(1), ['a stopped 1'])
    await system.stop(ref)
    use(2)
    ref.tell.quit()
    use(3)
    ref.tell.fail()
    use(4)
    const stopped = system.stop(ref)
    ref.tell.hear(5)
    await stopped
    t.same(it.lines, ['a stopped 2', 'a failed 3', 'a stopped 4'])
    {
      await using same = system.actor(fragile, 'a')
      same.tell.hear(6)
    }
    t.same(await ref.ask.seen(), [5, 6])
    t.match(events, [{ type: 'actorFailed', handler: 'fail' }])
  })

  t.test(`with ${workers} workers, a key that cannot start leaves no actor`, async (t) => {
    await using it = await startWatched({ workers })
    const { system, events } = it
    const ref = system.actor(hopeless, 'a')
    for (const _ of [1, 2]) {
      ref.tell.get()
      await t.rejects(ref.ask.get(), { code: 'ACTOR_FAILED', cause: { message: 'no such key' } })
    }
    await t.rejects(system.actor(hopeless, 'quits').ask.get(), { code: 'ACTOR_DEAD' })
    // An event of one worker may arrive after an answer of another.
    const deadLetters = () => events.filter(({ type }) => type === 'deadLetter')
    await eventually(() => deadLetters().length >= 2)
    t.equal(deadLetters().length, 2)
    events.length = 0
    system.actor(hopeless, 'refuses').tell.get()
    await t.rejects(system.actor(hopeless, 'refuses').ask.get(), { code: 'ACTOR_REFUSED' })
    t.same(await idsOf(system, 'hopeless'), [])
    t.match(events, [{ type: 'deadLetter', reason: 'refused' }])
  })

  t.test(`with ${workers} workers, close runs each hook, and finishes the messages`, async (t) => {
    const it = await startWatched({ workers })
    for (const key of ['a', 'b', 'c']) {
      it.system.actor(room, key).tell.use(it.log)
      it.system.actor(room, 'relay').tell.forward(key, 1)
    }
    await it.system.close()
    t.same(it.lines.sort(), ['a closed 1', 'b closed 1', 'c closed 1'])
    t.same(it.events, [])
    await t.rejects(it.system.actor(room, 'd').ask.seen(), { code: 'ACTOR_SYSTEM_CLOSED' })
  })
}

t.test('an actor by key that a hook starts again stops before the earlier spawns', async (t) => {
  for (const hooks of [{}, { stop() {} }]) {
    const it = await startWatched({ workers: 2 })
    const lines: string[] = []
    const on = { add: (_: unknown, line: string) => void lines.push(line) }
    const store = await it.system.spawn(actor('store', { on, ...hooks }), 'a', { worker: 0 })
    await it.system.spawn(guest, 'a', { input: store })
    await it.system.actor(room, 'a').ask.use(store)
    await it.system.close()
    t.same([lines, it.events], [['a closed ', 'a closed left'], []])
  }
})

t.test('asks outlast the stop of children, unless a child holds that stop up', async (t) => {
  await using it = await startWatched({ workers: 1 })
  const ref = it.system.actor(room, 'a')
  ref.tell.hold('placed child')
  ref.tell.quit()
  t.same(await ref.ask.seen(), [])
  await ref.ask.hold('asking child')
  await it.system.stop(ref)
  t.match(it.events, [{ id: 'child', handler: 'stop', error: { code: 'ACTOR_DEAD' } }])
})

t.test('a stop that dies with its thread still ends a subscriber', async (t) => {
  await using it = await startWatched({ workers: 1 })
  const door = await it.system.spawn(gate, 'door', { worker: 0 })
  const ref = it.system.actor(room, 'a')
  await Promise.all([ref.ask.join(), ref.ask.use(undefined, door)])
  const memory = new Int32Array(new SharedArrayBuffer(4))
  ref.tell.block(memory)
  await eventually(() => Atomics.load(memory, 0))
  await Promise.all([it.system.stop(ref), it.system.killWorker(1)])
  await eventually(() => it.events.some(({ type }) => type === 'workerRestarted'))
  t.same(await idsOf(it.system, 'room'), [])
})

t.test('a ref outlives the death of its thread', async (t) => {
  await using it = await startWatched({ workers: 2 })
  const ref = it.system.actor(room, 'a')
  await ref.ask.hear(1)
  const worker = await ref.ask.where()
  await it.system.killWorker(worker)
  await eventually(() => it.events.length > 0)
  t.same(await ref.ask.seen(), [])
  t.match(it.events[0], { type: 'workerDied', worker, actors: 1 })
})

t.test('a service decides the thread as it does for a spawn', async (t) => {
  for (const [provider, answer] of [
    [Prices.withSettings('real'), 'real on 1'],
    [Prices.withValue('fake'), 'fake on 0'],
  ] as const) {
    await using it = await startWatched({ workers: 1, services: [provider] })
    t.equal(await it.system.actor(shopper, 'a').ask.get(), answer)
    t.equal(await it.system.actor(priced, 'a').ask.get(), answer)
  }
})

t.test('interceptors run around the handlers', async (t) => {
  const calls: string[] = []
  const around = interceptor('around', {
    around({ id, message }, next) {
      calls.push(`${id} ${message}`)
      return next()
    },
  })
  await using it = await startWatched({ workers: 0, interceptors: [around] })
  await it.system.actor(room, 'a').ask.join()
  await it.system.actor(room, 'a').ask.say('', 1)
  await it.system.actor(room, 'a').ask.seen()
  t.same(calls, ['a join', 'a say', 'a hear', 'a seen'])
})

t.test('what cannot be an actor by key is refused', async (t) => {
  await using it = await startWatched({ workers: 1 })
  const { system } = it
  const invalid = { code: 'ACTOR_INVALID_ARGUMENT' }
  for (const key of ['', 7, undefined, 'x'.repeat(1025)])
    t.throws(() => system.actor(room, key as string), invalid)
  t.throws(() => system.actor(priced, 'a'), /needs the service 'prices'/)
  t.throws(() => system.actor(actor('bare', { on: {} }), 'a'), { code: 'ACTOR_NOT_LOADABLE' })
  t.throws(() => actor('a', { idleTimeout: 'soon' as never, on: {} }), invalid)
  await system.spawn(room, 'spawned')
  t.throws(() => system.actor(room, 'spawned'), { code: 'ACTOR_NAME_TAKEN' })
  t.throws(() => system.actor(actor('room', { on: {} }), 'a'), /another definition named 'room'/)
  const fake = actor('gate', { module: gate.module ?? '', on: { passers: () => 7 } })
  await t.rejects(system.actor(fake, 'a').ask.passers(), /exports another 'gate'/)
  t.same(await idsOf(system, 'gate'), [])
})

t.test('the end of a block stops what was spawned, and ends a watch', async (t) => {
  await using it = await startWatched({ workers: 1 })
  const { system } = it
  const seen: string[] = []
  {
    using _ = system.watch(({ type }) => seen.push(type))
    await using ref = await system.spawn(room, 'a')
    await using pool = await system.pool(gate, 'gates', { size: 2 })
    await ref.ask.fail().catch(() => {})
    await pool.route('a')[Symbol.asyncDispose]()
    t.same(await idsOf(system, 'gate'), ['gates#0', 'gates#1'])
  }
  t.same([await idsOf(system, 'room'), await idsOf(system, 'gate')], [[], []])
  await t.rejects(system.actor(room, 'b').ask.fail())
  t.same(seen, ['actorFailed'])
})

t.test('`sameAsExport` holds for the definitions that a worker names', async (t) => {
  await using it = await startWatched({ workers: 2, sameAsExport: [room] })
  const ref = await it.system.spawn(shopper, 'ada', { worker: 1 })
  t.same(await ref.ask.useCopy(), [[], []])
})

t.test('the messages for a successor do not keep out those of a stopping child', async (t) => {
  await using it = await startWatched({ workers: 0 })
  const ref = it.system.actor(narrow, 'a')
  await ref.ask.quitWithChild()
  await eventually(async () => (await ref.ask.seen().catch(() => [])).includes('bye'))
  t.same(await ref.ask.seen(), [1, 2, 3, 'bye'])
  await ref.ask.answer()
  await it.system.close()
  t.same(it.events, [])
})
