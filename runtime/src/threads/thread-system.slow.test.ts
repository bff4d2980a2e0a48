// A system on real worker threads: what crosses, what breaks, what comes back, and what is left when it is closed.
import { mock } from 'node:test'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import type { ActorRef } from '../actor.ts'
import type { SystemEvent } from '../system.ts'
import { driver, echo, kinds, mischief } from './fixtures/kinds.ts'
import type { EchoProtocol } from './fixtures/thread-test.protocol.ts'
import { hireWorkers } from './hire.ts'
import { ThreadSystem, type ThreadSystemOptions } from './thread-system.ts'

const KINDS = new URL('./fixtures/kinds.ts', import.meta.url)

type Test = Pick<typeof t, 'teardown'>

async function start(t: Test, options: Partial<ThreadSystemOptions> = {}): Promise<ThreadSystem> {
  const system = await ThreadSystem.start({
    kinds: KINDS,
    threads: [{ name: 'a' }, { name: 'b' }],
    ...options,
  })
  t.teardown(() => system.close())
  return system
}

/** The next event that fits. */
function next(system: ThreadSystem, type: SystemEvent['type'], node: string): Promise<SystemEvent> {
  return new Promise((resolve) => {
    const end = system.watch((event) => {
      if (event.type !== type || event.node !== node) return
      end()
      resolve(event)
    })
  })
}

t.test('tells and asks reach actors of any thread, from outside and from each other', async (t) => {
  const system = await start(t)
  t.same(system.nodes, ['a', 'b'])
  const [near, far] = [
    await system.spawn(echo, undefined),
    await system.spawn(echo, undefined, { on: 'b' }),
  ]
  t.equal(system.nodeOf(near), 'a')
  t.equal(system.nodeOf(far), 'b')
  t.same(await system.ask(far, { type: 'echo', value: 0.5 }), { value: 0.5, count: 1 })
  for (let value = 1; value <= 100; value++) t.ok(system.tell(near, { type: 'note', value }))
  t.same(await system.ask(near, { type: 'total' }), { notes: 100, sum: 5050 })
  const work = await system.spawn(driver, undefined, { on: 'a' })
  const order = { type: 'drive', target: far, total: 5000, window: 64 } as const
  t.match(await system.ask(work, order), { answered: 5000, dead: 0, overloaded: 0, deadline: 0 })
  const inspection = await system.inspect('a')
  t.equal(inspection.links['b']?.data.records, 5000)
  t.match(await system.counters('b'), { received: 5001, actors: 1 })
})

t.test('who has outlines of the kinds has their actors made, and speaks with them', async (t) => {
  const outlines = kinds.map(({ name, codec }) => {
    return codec === undefined ? { name } : { name, codec }
  })
  const [known] = outlines
  const system = await start(t, { outlines })
  const ref = (await system.spawn(known as typeof echo, undefined)) as ActorRef<EchoProtocol>
  t.same(await system.ask(ref, { type: 'echo', value: 2 }), { value: 2, count: 1 })
  await t.rejects(system.spawn({ name: 'echo' }, undefined), { code: 'ACTOR_UNKNOWN_KIND' })
  await t.rejects(system.spawn({ name: 'nobody' }, undefined), { code: 'ACTOR_UNKNOWN_KIND' })
})

t.test('long messages travel through the arena and leave nothing there', async (t) => {
  const system = await start(t)
  const far = await system.spawn(echo, undefined, { on: 'b' })
  const numbers = Array.from({ length: 50_000 }, (_, i) => i)
  t.same(await system.ask(far, { type: 'list', numbers }), { numbers })
  for (const length of [0, 1, 1000, 100_000, 500_000]) {
    const bytes = new Uint8Array(length).fill(2)
    t.same(await system.ask(far, { type: 'measure', bytes, isKept: false }), { sum: 2 * length })
  }
  t.equal(system.tell(far, { type: 'note', value: 1 }), true)
  await eventually(async () => (await system.inspect('b')).lentBlocks === 0, { intervalMs: 0 })
  await t.rejects(
    system.ask(far, { type: 'measure', bytes: new Uint8Array(2 ** 21), isKept: false }),
    {
      code: 'ACTOR_OVERLOADED',
    },
  )
})

t.test('a batch shared with two followers is one block, held until both let go', async (t) => {
  const system = await start(t, { threads: [{ name: 'a' }, { name: 'b' }, { name: 'c' }] })
  const [first, second, leader] = [
    await system.spawn(echo, undefined, { on: 'b' }),
    await system.spawn(echo, undefined, { on: 'c' }),
    await system.spawn(driver, undefined, { on: 'a' }),
  ]
  const batch = { type: 'share', first, second, sizeBytes: 1_000_000 } as const
  t.same(await system.ask(leader, { ...batch, isKept: true }), { sum: 2_000_000 })
  t.match(await system.inspect('a'), { arenaBlocks: 1, lentBlocks: 1 })
  const { links } = await system.inspect('a')
  t.match([links['b']?.data.records, links['c']?.data.records], [1, 1])
  t.same(
    await system.ask(first, { type: 'letGo' }),
    { sum: 1_000_000 },
    'the bytes are still there',
  )
  t.match(await system.inspect('a'), { arenaBlocks: 1 })
  await system.killNode('c')
  await eventually(async () => (await system.inspect('a')).arenaBlocks === 0, { intervalMs: 0 })
  t.same(await system.ask(leader, { ...batch, isKept: false }), { sum: 1_000_000 }, 'c is dead')
  t.same(await system.ask(leader, { ...batch, isKept: false, sizeBytes: 2 ** 27 }), { sum: -1 })
})

t.test(
  'a thread killed in traffic: asks fail at once, watchers hear, it is back soon',
  async (t) => {
    const restart = { onDeath: 'restart' } as const
    const roots = [{ kind: 'echo', props: undefined, options: { name: 'root' } }]
    const system = await start(t, { threads: [{ name: 'a' }, { name: 'b', restart, roots }] })
    const far = await system.spawn(echo, undefined, { on: 'b' })
    const work = await system.spawn(driver, undefined, { on: 'a' })
    const gone = system.ask(work, { type: 'await', target: far })
    const ended = system.terminated(far)
    const driven = system.ask(work, { type: 'drive', target: far, total: 2e9, window: 256 })
    await eventually(async () => (await system.counters('b')).received > 100_000, { intervalMs: 0 })
    const open = system.ask(far, { type: 'letGo' }).catch((error) => error.code)
    const back = next(system, 'nodeStarted', 'b')
    await system.killNode('b')
    t.match(await driven, { overloaded: 0, deadline: 0 }, 'nobody waited for a deadline')
    t.equal((await driven).dead, 256, 'all that were open')
    t.match(await gone, { isGone: true })
    t.match(await open, /ACTOR_DEAD|^\[object/)
    await ended
    await back
    t.equal((await system.counters('b')).actors, 1, 'its roots are spawned again')
    t.equal(system.nodeOf(far), undefined)
    await t.rejects(system.ask(far, { type: 'echo', value: 1 }), { code: 'ACTOR_DEAD' })
    t.equal(system.tell(far, { type: 'note', value: 1 }), false)
    t.match(await system.ask(work, { type: 'drive', target: far, total: 1, window: 1 }), {
      dead: 1,
    })
    t.ok(
      (await system.counters('a')).deadLetters > 0,
      'what is told to a former life is a dead letter',
    )
    const successor = await system.spawn(echo, undefined, { on: 'b' })
    t.not(successor, far)
    const again = { type: 'drive', target: successor, total: 300, window: 10 } as const
    t.match(await system.ask(work, again), { answered: 300 })
  },
)

t.test('what a thread has answered is not kept for the rest of its life', async (t) => {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as () => void
  const system = await start(t)
  const answer = new WeakRef(await system.inspect('a'))
  await new Promise((resolve) => setImmediate(resolve))
  collect()
  t.equal(answer.deref(), undefined)
})

t.test('the time of an ask begins with it, however long its asker was busy before', async (t) => {
  const system = await start(t, { askTimeoutMs: 400 })
  const far = await system.spawn(echo, undefined, { on: 'b' })
  const work = await system.spawn(driver, undefined, { on: 'a' })
  const order = { type: 'drive', target: far, total: 1, window: 1, afterMs: 500 } as const
  t.match(await system.ask(work, order, { timeoutMs: 30_000 }), { answered: 1, deadline: 0 })
})

t.test('a thread that stays dead stays dead until it is started', async (t) => {
  const system = await start(t)
  await system.killNode('b')
  t.same(system.nodes, ['a'])
  await t.rejects(system.spawn(echo, undefined, { on: 'b' }), { code: 'ACTOR_NO_SUCH_NODE' })
  await t.rejects(system.killNode('b'), { code: 'ACTOR_NO_SUCH_NODE' })
  await t.rejects(system.inspect('nobody'), { code: 'ACTOR_NO_SUCH_NODE' })
  await t.rejects(system.startNode('a'), { code: 'ACTOR_NAME_TAKEN' })
  await system.startNode('b')
  await system.startNode('c')
  t.same(system.nodes, ['a', 'b', 'c'])
  const [far, work] = [
    await system.spawn(echo, undefined, { on: 'c' }),
    await system.spawn(driver, undefined, { on: 'b' }),
  ]
  const order = { type: 'drive', target: far, total: 100, window: 10 } as const
  t.match(await system.ask(work, order), { answered: 100 })
})

t.test('a thread may take minutes to start, but not for ever', async (t) => {
  const system = await start(t, { threads: [{ name: 'a' }] })
  const startAfter = (name: string, ms: number): Promise<void> => {
    mock.timers.enable({ apis: ['setTimeout'] })
    const starting = system.startNode(name)
    mock.timers.tick(ms)
    mock.timers.reset()
    return starting
  }
  await t.resolves(startAfter('slow', 120_000))
  await t.rejects(startAfter('stuck', 300_000), { message: /it did not start/ })
})

const MISCHIEF = [
  ['spin', /no sign of life/],
  ['throw outside', /outside of any actor/],
  ['leave a rejection', /nobody caught this/],
  ['exit', /exited with code 7/],
  ['escalate', /up to the node/],
] as const

t.test('a thread that misbehaves dies alone', async (t) => {
  const system = await start(t, { heartbeatTimeoutMs: 1000 })
  const near = await system.spawn(echo, undefined, { on: 'a' })
  for (const [how, error] of MISCHIEF) {
    const culprit = await system.spawn(mischief, undefined, { on: 'b' })
    const stopped = next(system, 'nodeStopped', 'b')
    system.tell(culprit, { type: 'misbehave', how })
    t.match(await stopped, { error }, how)
    t.match(await system.ask(near, { type: 'echo', value: 1 }), { value: 1 })
    await system.startNode('b')
  }
})

t.test('who spawns many actors in one go takes long, and lives', async (t) => {
  const system = await start(t, { heartbeatTimeoutMs: 1000 })
  const busy = await system.spawn(mischief, undefined, { on: 'b' })
  const far = await system.spawn(echo, undefined, { on: 'b' })
  system.tell(busy, { type: 'misbehave', how: 'breed' })
  t.match(await system.ask(far, { type: 'echo', value: 3 }), { value: 3 })
  t.same(system.nodes, ['a', 'b'])
})

t.test('a thread that waits for its disk is not taken for dead', async (t) => {
  const system = await start(t, { heartbeatTimeoutMs: 200 })
  const slow = await system.spawn(mischief, undefined, { on: 'b' })
  const far = await system.spawn(echo, undefined, { on: 'b' })
  system.tell(slow, { type: 'misbehave', how: 'wait for the disk' })
  t.match(await system.ask(far, { type: 'echo', value: 3 }), { value: 3 })
})

t.test('a thread whose heap fills up ends before V8 ends the process', async (t) => {
  const resourceLimits = { maxOldGenerationSizeMb: 32 }
  const threads = [{ name: 'a' }, { name: 'b', resourceLimits }]
  const system = await start(t, { threads })
  const culprit = await system.spawn(mischief, undefined, { on: 'b' })
  const stopped = next(system, 'nodeStopped', 'b')
  system.tell(culprit, { type: 'misbehave', how: 'hoard' })
  t.match(await stopped, { error: /heap is full|memory limit/ })
  t.same(system.nodes, ['a'])
})

t.test('a paused thread is excused, and what was sent to it waits', async (t) => {
  const system = await start(t, { heartbeatTimeoutMs: 1000 })
  const far = await system.spawn(echo, undefined, { on: 'b' })
  let isAwake = false
  await system.pauseNode('b', 2000, () => {
    isAwake = true
  })
  t.match(await system.ask(far, { type: 'echo', value: 3 }), { value: 3 })
  await eventually(async () => isAwake, { intervalMs: 0 })
  t.same(system.nodes, ['a', 'b'])
})

t.test('a thread that is paused twice is resumed at once', async (t) => {
  const system = await start(t)
  const far = await system.spawn(echo, undefined, { on: 'b' })
  const woke = () => t.fail('it was resumed')
  await system.pauseNode('b', 60_000, woke)
  await system.pauseNode('b', 60_000, woke)
  system.resumeNode('b')
  t.match(await system.ask(far, { type: 'echo', value: 4 }, { timeoutMs: 5000 }), { value: 4 })
})

t.test('a full link refuses tells and fails asks; nothing is lost in silence', async (t) => {
  const system = await start(t, { dataRingBytes: 4096, outboxBytes: 4096, outboxRecords: 64 })
  const far = await system.spawn(echo, undefined, { on: 'b' })
  const work = await system.spawn(driver, undefined, { on: 'a' })
  await system.pauseNode('b', 60_000)
  const { taken } = await system.ask(work, { type: 'flood', target: far, total: 1000 })
  t.ok(taken > 100 && taken < 1000, `${taken} of 1000 were taken`)
  const order = { type: 'drive', target: far, total: 1, window: 1 } as const
  t.match(await system.ask(work, order), { overloaded: 1 })
  t.match(await system.counters('a'), { overloaded: 1000 - taken + 1 })
  system.resumeNode('b')
  await eventually(async () => (await system.ask(far, { type: 'total' })).notes === taken, {
    intervalMs: 0,
  })
})

// The sender's one turn is long. Only Linux tells how much of it was waiting for a CPU, which is not being stuck.
const SMALL_LINKS = {
  controlRingBytes: 4096,
  outboxBytes: 4096,
  outboxRecords: 64,
  heartbeatTimeoutMs: 120_000,
}

t.test('a thread that takes no control messages is treated as failed', async (t) => {
  const system = await start(t, SMALL_LINKS)
  const far = await system.spawn(echo, undefined, { on: 'b' })
  const culprit = await system.spawn(mischief, undefined, { on: 'a' })
  const stopped = next(system, 'nodeStopped', 'b')
  await system.pauseNode('b', 60_000)
  system.tell(culprit, { type: 'pester', target: far, total: 70_000, afterMs: 0 })
  t.match(await stopped, { error: /takes no messages/ })
  t.same(system.nodes, ['a'])
})

t.test('who finds out late that a thread took nothing spares its next life', async (t) => {
  const spares = hireWorkers(KINDS, 3)
  const system = await start(t, { ...SMALL_LINKS, spares })
  const far = await system.spawn(echo, undefined, { on: 'b' })
  const culprit = await system.spawn(mischief, undefined, { on: 'a' })
  const near = await system.spawn(echo, undefined, { on: 'a' })
  await system.pauseNode('b', 60_000)
  system.tell(culprit, { type: 'pester', target: far, total: 70_000, afterMs: 500 })
  const isOver = system.ask(near, { type: 'total' })
  await new Promise((resolve) => setTimeout(resolve, 50))
  await system.killNode('b')
  await system.startNode('b')
  await isOver
  const successor = await system.spawn(echo, undefined, { on: 'b' })
  await new Promise((resolve) => setTimeout(resolve, 50))
  t.match(await system.ask(successor, { type: 'echo', value: 1 }), { value: 1 })
})

t.test('links fail as asked, one way, also after a restart, and say how often', async (t) => {
  const system = await start(t)
  const spawnBoth = async (): Promise<ActorRef<EchoProtocol>> =>
    system.spawn(echo, undefined, { on: 'b' })
  const work = await system.spawn(driver, undefined, { on: 'a' })
  let far = await spawnBoth()
  await system.links.set('a', 'b', { cut: true })
  t.match(await system.ask(work, { type: 'flood', target: far, total: 10 }), { taken: 10 })
  t.match(await system.links.counts('a', 'b'), { cut: 10 })
  t.match(await system.ask(far, { type: 'total' }), { notes: 0 }, 'others still reach it')
  await system.killNode('b')
  await system.startNode('b')
  far = await spawnBoth()
  t.match(await system.ask(work, { type: 'flood', target: far, total: 5 }), { taken: 5 })
  t.match(await system.links.counts('a', 'b'), { cut: 5 })
  await system.links.set('a', 'b', { dropRate: 0.5, delayMs: 5, jitterMs: 5 })
  await system.ask(work, { type: 'flood', target: far, total: 500 })
  const counts = await system.links.counts('a', 'b')
  t.ok(counts !== undefined && counts.dropped > 150 && counts.dropped < 350)
  const arriving = 500 - (counts?.dropped ?? 0)
  await eventually(async () => (await system.ask(far, { type: 'total' })).notes === arriving, {
    intervalMs: 0,
  })
  await system.links.set('a', 'b', undefined)
  const order = { type: 'drive', target: far, total: 50, window: 10 } as const
  t.match(await system.ask(work, order), { answered: 50 })
  t.equal(await system.links.counts('a', 'b'), undefined)
})

t.test('workers may be hired before there is a system, and end with it', async (t) => {
  const spares = hireWorkers(KINDS, 3)
  const system = await start(t, { spares })
  const ref = await system.spawn(echo, undefined, { on: 'b' })
  t.match(await system.ask(ref, { type: 'echo', value: 1 }), { value: 1 })
  await system.killNode('b')
  t.same(
    spares.map((spare) => spare.isGone),
    [false, true, false],
  )
  await system.startNode('b')
  await system.killNode('b')
  t.ok(spares[2]?.isGone, 'a spare is as good for the next life')
  await system.close()
  t.ok(spares[0]?.isGone)
  await t.rejects(start(t, { kinds: new URL('./lane.ts', import.meta.url), spares }), {
    message: /spare workers have loaded the module of their system/,
  })
})

t.test('a system may do without a spare until a thread has restarted', async (t) => {
  let workers = 0
  const count = (): number => workers++
  process.on('worker', count)
  t.teardown(() => void process.off('worker', count))
  const restart = { onDeath: 'restart', backoffMsMin: 1, backoffMsMax: 1, quietMs: 1 } as const
  const system = await start(t, { threads: [{ name: 'a', restart }], spareFrom: 'first-restart' })
  await system.spawn(echo, undefined)
  t.equal(workers, 1)
  const restarted = next(system, 'nodeStarted', 'a')
  await system.killNode('a')
  await restarted
  await system.spawn(echo, undefined)
  t.equal(workers, 3, 'the successor and a spare')
})

t.test('a start that fails says why and leaves nothing', async (t) => {
  await t.rejects(
    ThreadSystem.start({ kinds: new URL('./lane.ts', import.meta.url), threads: [] }),
    {
      code: 'ACTOR_UNKNOWN_KIND',
    },
  )
  await t.rejects(ThreadSystem.start({ kinds: KINDS, threads: [] }), { code: 'ACTOR_NO_SUCH_NODE' })
  const roots = [{ kind: 'nobody', props: undefined, options: {} }]
  await t.rejects(ThreadSystem.start({ kinds: KINDS, threads: [{ name: 'a', roots }] }), {
    message: /nobody/,
  })
})

t.test('a closed system leaves no handle and answers that it is closed', async (t) => {
  const before = process.getActiveResourcesInfo().length
  const system = await ThreadSystem.start({ kinds: KINDS, threads: [{ name: 'a' }] })
  const near = await system.spawn(echo, undefined)
  const asked = system.ask(near, { type: 'echo', value: 1 })
  await asked
  await system.close()
  await system.close()
  await eventually(async () => process.getActiveResourcesInfo().length <= before, { intervalMs: 0 })
  await t.rejects(system.ask(near, { type: 'echo', value: 1 }), { code: 'ACTOR_SYSTEM_CLOSED' })
  t.throws(() => system.tell(near, { type: 'note', value: 1 }), { code: 'ACTOR_SYSTEM_CLOSED' })
})

t.test("a device's event costs one turn", async (t) => {
  const system = await start(t, { pollTurns: 0 })
  const actor = await system.spawn(mischief, undefined)
  const before = await system.counters('a')
  system.tell(actor, { type: 'misbehave', how: 'call a device' })
  await eventually(async () => (await system.counters('a')).named['device.done'] === 1, {
    intervalMs: 0,
  })
  const after = await system.counters('a')
  t.equal(after.received - before.received, 101)
  t.ok(after.turns - before.turns < 150, `${after.turns - before.turns} turns`)
})
