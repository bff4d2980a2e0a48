// The view of a system, and the events that name a slow or blocked handler.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Cluster } from 'actorlog'
import {
  type ActorEvent,
  type ActorView,
  type RefOf,
  type SlowHandler,
  System,
  type SystemOptions,
} from 'actorlog/actors'
import t, { type Test } from 'tap'
import { account, awaitsFirst, car, fleet } from './observed.ts'

t.setTimeout(300_000)

const newGate = () => new Int32Array(new SharedArrayBuffer(4))
const entered = (gate: Int32Array) => Atomics.waitAsync(gate, 0, 0).value
const open = (gate: Int32Array) => {
  Atomics.store(gate, 0, 2)
  Atomics.notify(gate, 0)
}

async function pairOf(system: System) {
  const north = await system.spawn(fleet, 'north')
  return (await north.ask.add(['a', 'b'])) as [RefOf<typeof car>, RefOf<typeof car>]
}

async function start(t: Test, options: SystemOptions) {
  const system = await System.start(options)
  t.teardown(() => system.close({ timeout: 0 }))
  system.watch(() => {})
  const next = <Type extends ActorEvent['type']>(type: Type) =>
    new Promise<ActorEvent & { type: Type }>((resolve) => {
      system.watch((event) => event.type === type && resolve(event as never))
    })
  return { system, next }
}

for (const workers of [0, 2]) {
  t.test(`with ${workers} workers, the counts of actors and definitions`, async (t) => {
    const { system } = await start(t, { workers })
    const [a, b] = await pairOf(system)
    const gone = await system.spawn(car, 'gone')
    await Promise.all([gone.ask.drive(1), a.ask.drive(1), a.ask.drive(2), b.ask.drive(1)])
    await t.rejects(a.ask.refuse())
    await t.rejects(b.ask.crash())
    await b.ask.drive(7)
    await system.stop(gone)
    const view = await system.inspect({ by: 'failures', top: 1 })
    t.match(view, { isReady: true, reason: undefined })
    t.match(view.definitions, [
      { name: 'car', actors: 2, handled: 7, failures: 1, restarts: 1, waiting: 0 },
      { name: 'fleet', actors: 1, handled: 1, failures: 0 },
    ])
    t.equal(view.threads.length, workers + 1)
    t.equal(
      view.threads.reduce((all, { actors = Number.NaN }) => all + actors, 0),
      3,
    )
    t.ok(view.threads.every(({ heapBytes = 0, load = -1 }) => heapBytes > 1e6 && load >= 0))
    t.match(view.actors, { length: 1, 0: { id: 'b', handled: 3, parent: { id: 'north' } } })
    t.match(view.failures, [{ name: 'car', id: 'b', message: 'crash', error: /cannot reach/ }])
    t.notMatch(JSON.stringify(view), /secret/)

    const { key, parent } = view.actors[0] as ActorView
    t.match(await system.inspectActor(key), { state: undefined, recentFailures: view.failures })
    t.equal((await system.inspectActor(key, { state: true }))?.state, '{ km: 7 }')
    t.equal(await system.inspectActor('none'), undefined)
    const ids = async (options: object) => (await system.inspect(options)).actors.map((it) => it.id)
    t.same(await ids({ parent: null }), ['north'])
    t.same(await ids({ parent: parent?.key }), ['a', 'b'])
    t.same(await ids({ name: 'car', id: 'a' }), ['a'])
    t.same(await ids({ top: 0 }), [])
  })

  t.test(`with ${workers} workers, messages that pile up at their sender`, async (t) => {
    const { system, next } = await start(t, { workers })
    const ids = Array.from({ length: 100 }, (_, at) => `car-${at}`)
    const cars = await (await system.spawn(fleet, 'north')).ask.add(ids)
    const gate = newGate()
    const growing = next('mailboxGrowing')
    // Several have a full mailbox, so only their senders know which has the most.
    for (const [at, count] of [
      [3, 1100],
      [4, 1100],
      [5, 1100],
      [70, 5000],
    ] as const) {
      void cars[at]?.tell.wait(gate)
      for (let sent = 0; sent < count; sent++) void cars[at]?.tell.drive(1)
    }
    const alive = setInterval(() => {}, 1000)
    t.same(await growing, {
      type: 'mailboxGrowing',
      name: 'car',
      id: 'car-70',
      message: 'drive',
      waiting: 5001,
    })
    clearInterval(alive)
    const { actors, definitions } = await system.inspect({ top: 1 })
    t.match(actors, [
      { id: 'car-70', waiting: 5000, waitingAtSenders: 3977, running: { message: 'wait' } },
    ])
    t.match(definitions[0], { waiting: 8300 })
    open(gate)
  })

  t.test(`with ${workers} workers, the jobs of a pool`, async (t) => {
    const { system } = await start(t, { workers })
    const pool = await system.pool(car, 'garage', { size: 2 })
    await pool.ask.slow(150)
    const gate = newGate()
    const jobs = Array.from({ length: 30 }, () => pool.ask.wait(gate))
    let view = await system.inspect()
    while (
      view.actors.some(({ running }) => running === undefined) ||
      view.pools[0]?.waiting !== 28
    )
      view = await new Promise((resolve) => setImmediate(() => resolve(system.inspect())))
    t.match(view.pools, [{ name: 'car', id: 'garage', actors: 2, waiting: 28, handled: 3 }])
    t.match([view.definitions, view.slowHandlers], [[{ waiting: 28 }], { length: 0 }])
    open(gate)
    await Promise.all(jobs)
  })

  t.test(`with ${workers} workers, jobs that pile up before a pool`, async (t) => {
    const { system, next } = await start(t, { workers })
    const pool = await system.pool(car, 'garage', { size: 2 })
    const [gate, growing] = [newGate(), next('mailboxGrowing')]
    const jobs = Array.from({ length: 1010 }, () => pool.ask.wait(gate))
    t.same(await growing, {
      type: 'mailboxGrowing',
      name: 'car',
      id: 'garage',
      message: 'wait',
      waiting: 1010,
    })
    open(gate)
    await Promise.all(jobs)
  })
}

t.test('slow calls are in the view at once, and an event once they add up', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1 })
  await using system = await System.start({ workers: 1, cluster })
  const events: SlowHandler[] = []
  system.watch((event) => event.type === 'handlerSlow' && events.push(event))
  const ref = await system.spawn(car, 'a')
  await ref.ask.slow(150)
  const { slowHandlers, actors } = await system.inspect({ by: 'handlerMs' })
  t.match(slowHandlers, [{ name: 'car', id: 'a', message: 'slow', calls: 1 }])
  t.ok(Number(actors[0]?.handlerMs) > 140)
  await system.run(account)
  await Promise.all([ref.ask.slow(1100), system.entity(account, 'ada').ask.slow(1100)])
  const { definitions } = await system.inspect()
  t.same(events.map(({ name, id, message }) => `${name}/${id} ${message}`).sort(), [
    'account/ada slow',
    'car/a slow',
  ])
  t.match(definitions, { length: 2, 0: { name: 'account', actors: 1, handled: 1 } })
})

t.test('a blocked thread is read, with its handler and its stack', async (t) => {
  const { system } = await start(t, { workers: 1 })
  const [a, b] = await pairOf(system)
  await a.ask.drive(5)
  const gate = newGate()
  void b.tell.spin(gate)
  await entered(gate)
  for (let sent = 0; sent < 1500; sent++) void a.tell.drive(0)
  const { threads, actors } = await system.inspect({ by: 'runningMs' })
  t.match(threads[1], {
    status: 'blocked',
    load: 1,
    actors: 3,
    running: { name: 'car', id: 'b', message: 'spin' },
    stack: /^( +at Atomics.*\n)? +at spin .*observed/,
  })
  t.match(actors[0], { id: 'b', status: 'running', waiting: 0 })
  t.match(
    actors.find(({ id }) => id === 'a'),
    { waiting: 1500, waitingAtSenders: 476 },
  )
  const { key } = actors.find(({ id }) => id === 'a') as ActorView
  t.equal((await system.inspectActor(key, { state: true }))?.state, '{ km: 5 }')
  open(gate)
  await a.ask.drive(0)

  const later = newGate()
  void a.tell.spinLater(later)
  await entered(later)
  t.match((await system.inspect()).threads[1], {
    running: undefined,
    candidates: [{ id: 'a', message: 'spinLater' }],
    stack: /spinLater/,
  })
  open(later)
})

t.test('a handler that blocks is named behind an interceptor that awaits', async (t) => {
  const { system } = await start(t, { workers: 1, interceptors: [awaitsFirst] })
  const gate = newGate()
  void (await system.spawn(car, 'a')).tell.spin(gate)
  await entered(gate)
  const { threads } = await system.inspect()
  t.match(threads[1], { running: { name: 'car', id: 'a', message: 'spin' }, candidates: undefined })
  open(gate)
})

t.test('in native code, only its handler is known', async (t) => {
  const { system } = await start(t, { workers: 1 })
  const [gate, file] = [newGate(), join(t.testdir(), 'go-on')]
  const done = (await system.spawn(car, 'a')).ask.native(gate, file)
  await entered(gate)
  let { threads } = await system.inspect()
  while (threads[1]?.stack !== undefined) ({ threads } = await system.inspect())
  t.match(threads[1], { status: 'blocked', actors: undefined, running: { message: 'native' } })
  t.match(threads[1]?.whyUnread, /in native code/)
  writeFileSync(file, '')
  await done
})

t.test('the death of a thread names the handler that ran', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1 })
  const { system, next } = await start(t, { workers: 1, cluster, blockedTimeout: '3s' })
  const ref = await system.spawn(car, 'a')
  const diedOf = async (cause: () => unknown) => {
    const [died, restarted] = [next('workerDied'), next('workerRestarted')]
    await cause()
    await restarted
    return await died
  }
  t.match(await diedOf(() => ref.tell.exit()), { running: { id: 'a', message: 'exit' } })
  t.match(await diedOf(() => ref.tell.spin(newGate())), {
    running: { id: 'a', message: 'spin' },
    stack: /at spin /,
  })
  await ref.ask.drive(1)
  t.match((await system.inspect()).actors, [{ restarts: 1 }])
  await system.run(account)
  t.match(await diedOf(() => system.entity(account, 'ada').tell.spinLater()), {
    running: { name: 'account', id: 'ada', message: 'spinLater' },
  })
  await system.close({ timeout: 0 })
})

t.test('bad options, and a closed system', async (t) => {
  const { system } = await start(t, { workers: 0 })
  await t.rejects(system.inspect({ by: 'size' as never }), /'by' takes one of waiting/)
  await t.rejects(system.inspect({ top: 1001 }), /'top' takes an integer from 0 to 1000/)
  await t.rejects(system.inspect({ sort: 'waiting' } as never), /no option 'sort'/)
  await t.rejects(system.inspectActor({} as never), /'key'/)
  await system.close()
  t.match(await system.inspect(), { isReady: false, reason: /closed/ })
})
