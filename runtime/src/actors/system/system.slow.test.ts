// Defined actors as a user meets them: the same cases on worker threads and on the caller's thread.

import { deepStrictEqual, rejects, throws } from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { PollLoop } from '../../threads/poll-loop.ts'
import { isAboutSpeed } from '../api/events.ts'
import { broken, counter, family, gate, hidden, oneShot } from '../fixtures/actors.ts'
import { slow } from '../fixtures/slow-import.ts'
import { type ActorError, type ActorEvent, actor, PlainSystem, type Ref } from '../index.ts'

function failureOf(promise: Promise<unknown>): Promise<ActorError> {
  return promise.then(
    () => Promise.reject(new Error('it did not fail')),
    (error) => error,
  )
}

for (const workers of [2, 0]) {
  t.test(`with ${workers} workers`, async (t) => {
    await using system = await PlainSystem.start({ workers })
    const events: ActorEvent[] = []
    system.watch((event) => isAboutSpeed(event) || events.push(event))
    let ids = 0
    const spawn = (options = {}) => system.spawn(counter, `c${++ids}`, options)
    const spawnFamily = async (id: string, options = {}) => {
      const log = await spawn()
      const ref: Ref = await system.spawn(family, id, { input: { log }, ...options })
      const logged = async (count: number) => {
        await eventually(async () => (await log.ask.seen()).length >= count, { intervalMs: 0 })
        return log.ask.seen()
      }
      return { ref, logged }
    }

    await t.test('values arrive as structured clones', async (t) => {
      const ref = await spawn()
      const cycle: Record<string, unknown> = { list: [] }
      cycle['self'] = cycle
      const shared = { a: 1 }
      const sparse = Object.assign(new Array(3), { 1: 'x' })
      const values = [
        ...[undefined, null, -0, Number.NaN, -(2n ** 200n), 'lone \ud800', 'é'.repeat(70_000)],
        ...[new Date(5), /a+/gi, new Map([[{ k: 1 }, new Set([1n])]]), cycle, sparse],
        ...[
          Buffer.from('ab'),
          new Float64Array([1.5]),
          new ArrayBuffer(3),
          new DataView(new ArrayBuffer(2)),
        ],
        ...[{ a: [1, { b: undefined, c: 2n }] }, JSON.parse('{"__proto__":1}'), new TypeError('t')],
      ]
      for (const value of values) deepStrictEqual(await ref.ask.echo(value), value)
      const [first, second] = await ref.ask.echo([shared, shared])
      t.equal(first, second, 'one object stays one')
      t.equal((await ref.ask.echo(new Int32Array(2))).buffer.byteLength, 8)
      const large = Buffer.alloc(20 * 1024 * 1024, 'abcdefg')
      t.ok(large.equals(await ref.ask.echo(large)))
    })

    await t.test('a value is copied when it is sent', async (t) => {
      const ref = await spawn()
      const value = { list: [1] }
      ref.tell.note(value)
      value.list.push(2)
      ;(await ref.ask.seen()).push('mine')
      t.same(await ref.ask.seen(), [{ list: [1] }])
    })

    await t.test('a function is refused, and the state stays', async (t) => {
      const ref = await spawn()
      ref.tell.add(1n)
      throws(() => ref.tell.note({ f: () => {} }), { code: 'ACTOR_NOT_ENCODABLE' })
      await rejects(ref.ask.echo(Symbol('s')), { code: 'ACTOR_NOT_ENCODABLE' })
      await rejects(ref.ask.function(), {
        code: 'ACTOR_NOT_ENCODABLE',
        message: /result of 'function'/,
      })
      t.equal(await ref.ask.get(), 1n)
    })

    await t.test('refs travel at any depth, and stay the same object', async (t) => {
      const [a, b] = [await spawn({ worker: 1 }), await spawn({ worker: 2 })]
      const back = await a.ask.echo({ list: [b], map: new Map([[a, new Set([b])]]) })
      t.equal(back.list[0], b)
      t.ok(back.map.get(a).has(b))
      t.equal(await a.ask.forward(b, 'worker'), workers)
      t.equal(await a.ask.find(b.id), b)
      t.equal(await a.ask.find('nobody'), undefined)
      t.equal(system.lookup(counter, b.id), b)
    })

    await t.test(
      'bursts far beyond mailbox and ring lose nothing and keep their order',
      async (t) => {
        const [a, b] = [await spawn({ worker: 1 }), await spawn({ worker: 2 })]
        t.equal(await a.ask.flood(b, 50_000), 50_000n)
        const numbers = Array.from({ length: 5000 }, (_, i) => i)
        for (const n of numbers) a.tell[n % 50 === 0 ? 'noteLater' : 'note'](n)
        deepStrictEqual(await a.ask.seen(), numbers)
        const texts = numbers.map((n) => `${n}`.padEnd(2000))
        deepStrictEqual(await Promise.all(texts.map((text) => b.ask.echo(text))), texts)
      },
    )

    await t.test('an async handler holds its own mailbox, and a full one the sender', async (t) => {
      const slow = await system.spawn(gate, 'slow', { worker: 1, mailbox: { capacity: 2 } })
      const other = await system.spawn(gate, 'other', { worker: 1 })
      const done: string[] = []
      await slow.tell.wait('a')
      const asked = slow.ask.id().then(() => done.push('asked'))
      const told = slow.tell.id().then(() => done.push('told'))
      t.equal(await other.ask.id(), 'other')
      t.same(done, [])
      other.tell.open('a')
      await Promise.all([asked, told])
    })

    await t.test('a mailbox may reject instead', async (t) => {
      const ref = await spawn({ mailbox: { capacity: 1, overflow: 'reject' } })
      ref.tell.hang()
      await rejects(ref.ask.get(), { code: 'ACTOR_OVERLOADED' })
      await rejects(ref.tell.add(1n), { code: 'ACTOR_OVERLOADED' })
      await system.stop(ref, { timeout: 10 })
      t.match(
        events.find((event) => event.type === 'deadLetter'),
        { id: ref.id, message: 'add', reason: 'full' },
      )
    })

    await t.test('a throw rejects the ask with its cause, and restarts the actor', async (t) => {
      const ref = await spawn()
      ref.tell.add(5n)
      const [error, after] = await Promise.all([failureOf(ref.ask.fail()), ref.ask.get()])
      t.match(error, {
        code: 'ACTOR_FAILED',
        message: `counter/${ref.id} failed in 'fail': too far`,
      })
      t.ok(error.cause instanceof RangeError)
      t.match(error.cause, { code: 'E_FAR', stack: /fixtures.actors/, cause: { message: 'root' } })
      t.equal(after, 0n)
      t.match((await failureOf(ref.ask.failLater())).cause, { name: 'Refused', message: 'no' })
      t.same((await failureOf(ref.ask.raise({ n: 1n }))).cause, { n: 1n })
      t.match(events.at(-1), { type: 'actorFailed', id: ref.id, handler: 'raise', isAsk: true })
    })

    await t.test('supervision may resume, stop, or give up', async (t) => {
      const resumed = await spawn({ supervise: 'resume' })
      resumed.tell.add(5n)
      resumed.tell.failLater()
      t.equal(await resumed.ask.get(), 5n)
      for (const supervise of ['stop', 'escalate', { maxRestarts: 1 }]) {
        const ref = await spawn({ supervise })
        ref.tell.fail()
        ref.tell.fail()
        await rejects(ref.ask.get(), { code: 'ACTOR_DEAD' })
        t.equal(system.lookup(counter, ref.id), undefined)
      }
      t.equal(await resumed.ask.get(), 5n, 'the thread has lived on')
    })

    await t.test('an ask ends at its timeout or signal, and is then not handled', async (t) => {
      const ref = await system.spawn(gate, 'late', { worker: 1 })
      const other = await system.spawn(gate, 'opener', { worker: 1 })
      const controller = new AbortController()
      const aborted = failureOf(ref.with({ signal: controller.signal }).ask.wait('b'))
      await rejects(ref.with({ timeout: '5ms' }).ask.wait('never'), { code: 'ACTOR_ASK_DEADLINE' })
      controller.abort(new Error('enough'))
      t.equal((await aborted).message, 'enough')
      other.tell.open('b')
      t.equal(await ref.ask.id(), 'late')
    })

    await t.test('a stop follows earlier messages, and frees the id', async (t) => {
      const ref = await system.spawn(counter, 'twice')
      await rejects(system.spawn(counter, 'twice'), { code: 'ACTOR_NAME_TAKEN' })
      ref.tell.noteLater(1)
      const seen = ref.ask.seen()
      await system.stop(ref)
      t.same(await seen, [1])
      const again = await system.spawn(counter, 'twice')
      await rejects(ref.ask.get(), { code: 'ACTOR_DEAD', message: 'counter/twice has stopped.' })
      again.tell.quit()
      await rejects(again.ask.get(), { code: 'ACTOR_DEAD' })
    })

    await t.test('children stop before their parent, and may escalate to it', async (t) => {
      const { ref, logged } = await spawnFamily('p')
      const child = await ref.ask.child('a', { supervise: 'escalate' })
      t.equal(await child.ask.parent(), ref)
      child.tell.fail()
      t.same(await logged(5), ['start p', 'start a', 'stop a', 'stop p', 'start p'])
      await rejects(child.ask.parent(), { code: 'ACTOR_DEAD' })
      await (await ref.ask.child('b')).ask.parent()
      await system.stop(ref)
      t.same((await logged(8)).slice(5), ['start b', 'stop b', 'stop p'])
    })

    await t.test('a watcher hears of a stop, also a past one, but not of a restart', async (t) => {
      const { ref, logged } = await spawnFamily('w', { worker: 1 })
      const [a, b] = [await spawn({ worker: 2 }), await spawn({ worker: 2 })]
      await Promise.all([ref.ask.watch(a), ref.ask.watch(b), ref.ask.unwatch(b)])
      await failureOf(a.ask.fail())
      await system.stop(b)
      t.same(await logged(1), ['start w'])
      await system.stop(a)
      t.same(await logged(2), ['start w', `terminated ${a.id}`])
      await ref.ask.watch(b)
      t.equal((await logged(3))[2], `terminated ${b.id}`)
    })

    await t.test('timers send messages, never early, until they are canceled', async (t) => {
      const { ref, logged } = await spawnFamily('t')
      await ref.ask.timers()
      t.same((await logged(5)).sort(), ['once', 'start t', 'tick 1', 'tick 2', 'tick 3'])
    })

    await t.test('a pool gives each message to a free member', async (t) => {
      const pool = await system.pool(gate, 'pool', { size: 3 })
      pool.tell.wait('never')
      pool.tell.wait('never')
      const ids = await Promise.all(Array.from({ length: 30 }, () => pool.ask.id()))
      t.match([...new Set(ids)], [/^pool#[012]$/])
      t.equal(system.lookup(gate, 'pool'), pool)
      await system.stop(pool, { timeout: 10 })
      t.equal(system.lookup(gate, 'pool'), undefined)
    })

    await t.test('a failed start rejects the spawn, and frees the id', async () => {
      for (let i = 0; i < 2; i++) {
        await rejects(system.spawn(broken, 'x'), { code: 'ACTOR_FAILED', message: /no state/ })
        await rejects(system.pool(broken, 'x', { size: 2 }), { code: 'ACTOR_FAILED' })
      }
    })

    await t.test(
      'an actor that cannot restart tells its askers why, and can be stopped',
      async () => {
        const ref = await system.spawn(oneShot, 'x')
        ref.tell.fail()
        await rejects(ref.ask.fail(), { code: 'ACTOR_FAILED', message: /'start': never again/ })
        await system.stop(ref)
      },
    )

    await t.test('close finishes the messages in flight', async (t) => {
      const [a, b] = [await spawn({ worker: 1 }), await spawn({ worker: 2 })]
      const total = a.ask.flood(b, 5000)
      await system.close()
      t.equal(await total, 5000n)
      t.notOk(events.some(({ type }) => type === 'closeTimedOut'))
      await rejects(a.ask.get(), { code: 'ACTOR_SYSTEM_CLOSED' })
      await rejects(a.tell.add(1n), { code: 'ACTOR_SYSTEM_CLOSED' })
      await rejects(spawn(), { code: 'ACTOR_SYSTEM_CLOSED' })
    })
  })
}

t.test('a module that blocks while it is imported does not end its thread', async (t) => {
  await using system = await PlainSystem.start({ workers: 1, blockedTimeout: '2s' })
  t.equal(await (await system.spawn(slow, 'a')).ask.ping(), 'pong')
})

t.test('a dead thread fails its asks at once, and its actors come back', async (t) => {
  await using system = await PlainSystem.start({ workers: 2, blockedTimeout: '2s' })
  const events: ActorEvent[] = []
  system.watch((event) => isAboutSpeed(event) || events.push(event))
  const victim = await system.spawn(counter, 'victim', { worker: 1 })
  const fragile = await system.spawn(counter, 'fragile', { worker: 1, supervise: 'stop' })
  const witness = await system.spawn(counter, 'witness', { worker: 2 })
  witness.tell.add(7n)
  const deaths = { exit: /code 3/, spin: /no sign of life/ }
  for (const [message, reason] of Object.entries(deaths)) {
    victim.tell.add(1n)
    const errors = await Promise.all([
      failureOf(victim.ask[message]()),
      failureOf(victim.ask.get()),
    ])
    for (const error of errors) t.match(error, { code: 'ACTOR_DEAD', message: reason })
    t.equal(await victim.ask.get(), 0n)
    t.equal(await witness.ask.forward(victim, 'get'), 0n, 'also for other workers')
  }
  t.equal(await victim.ask.forward(witness, 'get'), 7n)
  await system.terminated(fragile)
  t.match((await failureOf(witness.ask.forward(victim, 'exit'))).cause, { code: 'ACTOR_DEAD' })
  await victim.ask.get()
  await system.killWorker(1)
  t.equal(await victim.ask.worker(), 1)
  t.equal(events.filter(({ type }) => type === 'workerDied').length, 4)

  await rejects(system.spawn(hidden.inner, 'x'), {
    code: 'ACTOR_NOT_LOADABLE',
    message: /does not export/,
  })
  await rejects(system.spawn(actor('bare', { on: {} }), 'x'), {
    message: /module: import\.meta\.url/,
  })

  const hanging = failureOf(victim.ask.hang())
  await system.close({ timeout: 20 })
  t.equal((await hanging).code, 'ACTOR_SYSTEM_CLOSED')
  t.equal(events.at(-1)?.type, 'closeTimedOut')
})

t.test('wrong arguments are named', async (t) => {
  const wrong = (message: RegExp) => ({ code: 'ACTOR_INVALID_ARGUMENT', message })
  await rejects(PlainSystem.start({ workers: -1 }), wrong(/'workers'/))
  await rejects(PlainSystem.start(JSON.parse('{"worker":2}')), wrong(/no option 'worker'/))
  throws(() => actor('a', JSON.parse('{"on":{},"state":{}}')), wrong(/'state'/))
  await using system = await PlainSystem.start({ workers: 0 })
  await using other = await PlainSystem.start({ workers: 0 })
  await rejects(system.spawn(counter, ''), wrong(/id/))
  await rejects(system.spawn(counter, 'a', { mailbox: { capacity: 0 } }), wrong(/'capacity'/))
  await rejects(
    system.spawn(counter, 'a', JSON.parse('{"supervise":"again"}')),
    wrong(/'supervise'/),
  )
  const [here, there] = [await system.spawn(counter, 'a'), await other.spawn(counter, 'a')]
  await rejects(system.stop(there), wrong(/not a ref of this system/))
  await rejects(here.ask.echo(there), { code: 'ACTOR_NOT_ENCODABLE' })
  t.equal(await here.ask.get(), 0n)
})

t.test(
  'a system of threads closes under a faked setImmediate, and shows Jest no handle',
  async (t) => {
    const program = `const resources = []
    require('node:async_hooks').createHook({ init: (_, type, __, it) => type === 'actorlog.actor' && resources.push(it) }).enable()
    import('${new URL('../index.ts', import.meta.url)}').then(async ({ PlainSystem }) => {
      const system = await PlainSystem.start({ workers: 1 })
      globalThis.setImmediate = () => ({})
      await system.close({ timeout: '1h' })
      process.exit(resources[0].hasRef() ? 1 : 7)
    })`
    t.equal(spawnSync(process.execPath, ['-e', program], { timeout: 60_000 }).status, 7)
  },
)

t.test('a poll that is due happens once under a faked setImmediate', async (t) => {
  let polls = 0
  const loop = new PollLoop(new Int32Array(new SharedArrayBuffer(64)), () => polls++)
  t.teardown(() => loop.close())
  const real = setImmediate
  const faked: (() => void)[] = []
  Object.assign(globalThis, { setImmediate: (callback: () => void) => faked.push(callback) })
  loop.pollSoon()
  globalThis.setImmediate = real
  await new Promise((resolve) => setImmediate(resolve))
  t.equal(polls, 1)
  for (const callback of faked) callback()
  t.equal(polls, 1)
})
