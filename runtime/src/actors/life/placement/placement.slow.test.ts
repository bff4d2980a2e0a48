// Children on other threads: their place, their supervision, and the order of their stops.
import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { allForOne, node, restForOne } from '../../fixtures/family.ts'
import { news } from '../../fixtures/keyed.ts'
import { startWatched } from '../../fixtures/watched-system.ts'
import type { ChildOptions, Ref } from '../../index.ts'

async function family(workers: number, definition = node) {
  const it = await startWatched({ workers })
  const parent = await it.system.spawn(definition, 'p', { input: it.log, worker: 1 })
  const spawn = async (id: string, options: ChildOptions, below: Ref = parent): Promise<Ref> => {
    const ref = await below.ask.spawn(id, options)
    await ref.ask.hear(1)
    return ref
  }
  const kill = async (worker: number) => {
    const deaths = () => it.events.filter(({ type }) => type === 'workerDied').length
    const before = deaths()
    await it.system.killWorker(worker)
    await eventually(() => deaths() > before)
  }
  return { ...it, parent, spawn, kill }
}

t.test('a child runs where its parent has placed it', async (t) => {
  await using it = await family(3)
  const { system, parent, spawn } = it
  const places = [undefined, 3, 0, 'spread', 'spread', 'spread', 'spread'] as const
  const threads = []
  for (const [at, worker] of places.entries()) {
    const ref = await spawn(`${at}`, worker === undefined ? {} : { worker })
    const [thread, itsParent] = await ref.ask.where()
    threads.push(thread)
    t.equal(itsParent, parent)
    t.equal(await parent.ask.child(`${at}`), ref)
  }
  t.same(threads, [1, 3, 0, 2, 3, 1, 2])
  const [{ key = '', children = 0 } = {}] = (await system.inspect({ id: 'p' })).actors
  t.same([children, (await system.inspect({ parent: key })).actors.length], [7, 7])
  const third = await system.spawn(node, 'third', { input: it.log, worker: 3 })
  const early = Array.from({ length: 50 }, (_, at) => parent.ask.spawnFor(third, `early ${at}`, 2))
  t.same(new Set(await Promise.all(early)), new Set([1]), 'a third thread can use its ref at once')
  await t.rejects(spawn('1', { worker: 2 }), { cause: { code: 'ACTOR_NAME_TAKEN' } })
  for (const worker of [4, -1, 'any'])
    await t.rejects(spawn('x', { worker } as ChildOptions), /'worker' takes/)
})

for (const workers of [0, 3]) {
  t.test(
    `with ${workers} workers, children stop first, and the latest of them first`,
    async (t) => {
      for (const how of ['stopped', 'closed']) {
        await using it = await family(workers)
        const a = await it.spawn('a', { worker: 2 })
        await it.spawn('a1', { worker: 1 }, a)
        const b = await it.spawn('b', {})
        const c = await it.spawn('c', { worker: 3 })
        await Promise.all([c.ask.bequeath(a), b.ask.bequeath(a)])
        await (how === 'closed' ? it.system.close() : it.system.stop(it.parent))
        t.same(it.lines, [`c ${how} 1`, `b ${how} 1`, `a1 ${how} 1`, `a ${how} 1,c,b`, `p ${how}`])
        t.same(it.events, [])
      }
    },
  )

  t.test(`with ${workers} workers, a failure ends all descendants before a restart`, async (t) => {
    await using it = await family(workers)
    const a = await it.spawn('a', { worker: 2 })
    const a1 = await it.spawn('a1', { worker: 3, supervise: 'escalate' }, a)
    await t.rejects(it.parent.ask.fail())
    t.equal(await it.parent.ask.child('a'), undefined)
    t.match(it.events, [{ type: 'actorFailed', id: 'p', lostStates: workers === 0 ? 3 : 2 }])
    await t.rejects(a1.ask.seen(), { code: 'ACTOR_DEAD' })
    t.same((await it.logged(3)).sort(), ['a parent-failed 1', 'a1 parent-failed 1', 'p failed'])
    t.equal(await it.spawn('a', { worker: 2 }), a, 'a child that is spawned again has its old ref')
    await it.spawn('a1', { worker: 3, supervise: 'escalate' }, a)
    await t.rejects(a1.ask.fail())
    t.same((await it.logged(2)).sort(), ['a failed 1', 'a1 failed 1'])
    t.same(await a.ask.seen(), [])
  })

  t.test(`with ${workers} workers, siblings restart by the strategy`, async (t) => {
    for (const [definition, kept] of [
      [node, [[1], [], [1], [1]]],
      [restForOne, [[1], [], [], []]],
      [allForOne, [[], [], [], []]],
    ] as const) {
      await using it = await family(workers, definition)
      for (const failing of [{ worker: 2 }, {}]) {
        const refs = []
        for (const options of [{ worker: 3 }, failing, {}, { worker: 2 }])
          refs.push(await it.spawn(`${refs.length}`, options))
        await t.rejects(refs[1]?.ask.fail())
        await refs[1]?.ask.seen()
        t.same(await Promise.all(refs.map((ref) => ref.ask.seen())), kept)
        await Promise.all(refs.map((ref) => it.system.stop(ref)))
        await eventually(() => it.lines.filter((line) => line.startsWith('p saw')).length === 4)
        it.lines.length = 0
      }
    }
  })
}

t.test("the death of a child's thread is a failure of that child", async (t) => {
  await using it = await family(3, restForOne)
  const stopping = await it.spawn('stopping', { worker: 2, supervise: 'stop' })
  const supervise = { maxRestarts: 2, resetAfter: '1h' } as const
  const restarting = await it.spawn('restarting', { worker: 2, supervise })
  const sibling = await it.spawn('sibling', { worker: 3 })
  await restarting.ask.join()
  await it.kill(2)
  it.system.publish(news)['hear']?.('news')
  t.same([await restarting.ask.seen(), await sibling.ask.seen()], [['news'], []])
  await t.rejects(stopping.ask.seen(), { code: 'ACTOR_DEAD' })
  t.same((await it.logged(2)).sort(), ['p saw stopping worker-died', 'sibling sibling-failed 1'])
  await t.rejects(restarting.ask.fail())
  await restarting.ask.seen()
  await it.logged(2)
  await it.kill(2)
  t.same((await it.logged(2)).sort(), ['p failed', 'sibling parent-failed'], 'the third escalates')
  await t.rejects(restarting.ask.seen(), { code: 'ACTOR_DEAD' })
  t.match((await it.system.inspect()).broadcasts, [{ subscriptions: 0 }])
})

t.test("no child outlives its parent's thread", async (t) => {
  await using it = await family(2)
  const child = await it.spawn('a', { worker: 2 })
  await it.spawn('a1', { worker: 0 }, child)
  await it.kill(1)
  t.same((await it.logged(2)).sort(), ['a parent-failed 1', 'a1 parent-failed 1'])
  await t.rejects(child.ask.seen(), { code: 'ACTOR_DEAD' })
  t.equal(await it.spawn('a', { worker: 2 }), child)
})

t.test('a child whose module exports another definition stops, and says why', async (t) => {
  await using it = await family(2)
  await it.parent.ask.spawnFake(2)
  t.same(await it.logged(1), ['p saw fake failed'])
  t.match(it.events, [{ type: 'actorFailed', id: 'fake', error: { code: 'ACTOR_NOT_LOADABLE' } }])
})

t.test('a stop for a child that has ended does not reach its replacement', async (t) => {
  await using it = await family(2)
  const old = await it.spawn('a', { worker: 2 })
  await it.system.stop(old)
  await it.logged(2)
  const next: Ref = await it.parent.ask.replace(old)
  t.equal(await next.ask.hear(1), 1)
  await it.kill(2)
  t.equal(await next.ask.hear(1), 1, 'nor does it keep that child from restarting')
})

t.test('a parent stops although its child cannot start, and has a full mailbox', async (t) => {
  await using it = await family(2)
  await it.parent.ask.spawnHopeless()
  await it.system.stop(it.parent)
  t.same(it.lines, ['p stopped'])
})

t.test("a thread's death restarts each sibling once, however many children it had", async (t) => {
  await using it = await family(2, allForOne)
  const lost = await Promise.all(['a', 'b', 'c'].map((id) => it.spawn(id, { worker: 2 })))
  const sibling = await it.spawn('sibling', {})
  await it.kill(2)
  t.same(await Promise.all([...lost, sibling].map((ref) => ref.ask.seen())), [[], [], [], []])
  t.same(it.lines, ['sibling sibling-failed 1'])
})

for (const worker of [1, 3]) {
  for (const end of ['stop', 'fail']) {
    t.test(`a ${end} waits for the children of a failed child on thread ${worker}`, async (t) => {
      await using it = await family(3)
      const { system, parent, spawn } = it
      const other = await system.spawn(node, 'other', { input: it.log, worker: 1 })
      const child = await spawn('c', { worker, supervise: 'stop' })
      const grandchild = await spawn('g', { worker: 2 }, child)
      const word = new Int32Array(new SharedArrayBuffer(4))
      grandchild.tell.block(word)
      await eventually(() => Atomics.load(word, 0) === 1)
      await t.rejects(child.ask.fail())
      await eventually(async () => (await parent.ask.child('c')) === undefined)
      if (end === 'stop') void system.stop(parent)
      else parent.tell.fail()
      for (const _ of [1, 2]) await other.ask.pass(it.log, 'add', 'other')
      t.same(await it.logged(2), ['other', 'other'])
      Atomics.store(word, 0, 2)
      Atomics.notify(word, 0)
      await eventually(() => it.lines.includes(end === 'stop' ? 'p stopped' : 'p failed'))
    })
  }
}

t.test(
  'children on one thread keep their own parents and settings, also after its death',
  async (t) => {
    await using it = await family(2)
    const { system, log, parent, spawn, kill } = it
    const other = await system.spawn(node, 'other', { input: log, worker: 1 })
    const stops = { worker: 2, supervise: 'stop' } as const
    const plans = [
      [parent, { worker: 2 }],
      [parent, { worker: 2 }],
      [parent, stops],
      [parent, stops],
      [other, stops],
      [other, { worker: 2 }],
    ] as const
    for (const start of [1, 2]) {
      const fates = []
      for (const [at, [below, options]] of plans.entries()) {
        const { ask } = await spawn(`${start}-${at}`, options, below)
        t.same(await ask.where(), [2, below])
        await t.rejects(ask.fail(), { message: new RegExp(`^node/${start}-${at} failed`) })
        fates.push(await ask.seen().catch((error: { code: string }) => error.code))
      }
      t.same(fates, [[], [], 'ACTOR_DEAD', 'ACTOR_DEAD', 'ACTOR_DEAD', []])
      await kill(2)
    }
  },
)
