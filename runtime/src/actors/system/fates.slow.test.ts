// What becomes of a message when something goes wrong, case by case. `test/src/messages` generates such programs.

import { EventEmitter } from 'node:events'
import { fstatSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { MessageChannel, Worker } from 'node:worker_threads'
import { eventually } from '@actorlog/assert/eventually'
import t, { type Test } from 'tap'
import { isAboutSpeed } from '../api/events.ts'
import { BEGUN, DONE, fates, GATE } from '../fixtures/fates.ts'
import {
  type ActorError,
  type ActorEvent,
  PlainSystem,
  type PlainSystemOptions,
  type PoolOptions,
  type Ref,
  transfer,
} from '../index.ts'

const NEVER = Number.POSITIVE_INFINITY

async function start(options: PlainSystemOptions, isWatched = true) {
  const system = await PlainSystem.start(options)
  const events: ActorEvent[] = []
  if (isWatched) system.watch((event) => isAboutSpeed(event) || events.push(event))
  const words = new Int32Array(new SharedArrayBuffer(12))
  let ids = 0
  const spawn = (
    kind: 'spawn' | 'pool',
    options: PoolOptions & { worker?: number } = {},
  ): Promise<Ref> =>
    kind === 'pool'
      ? system.pool(fates, `${++ids}`, { size: 1, ...options, input: words })
      : system.spawn(fates, `${++ids}`, { ...options, input: words })
  const open = () => {
    Atomics.store(words, GATE, 1)
    Atomics.notify(words, GATE)
  }
  const reached = (word: number, count: number) =>
    eventually(() => Atomics.load(words, word) >= count, { intervalMs: 0 })
  const close = () => system.close({ timeout: 0 })
  return { system, events, words, spawn, open, reached, [Symbol.asyncDispose]: close }
}

function warningsOf(t: Test): string[] {
  const warnings: string[] = []
  t.capture(process, 'emitWarning', (text: unknown) => void warnings.push(String(text)))
  return warnings
}

function isOpen(fd: number): boolean {
  try {
    return fstatSync(fd).isFile()
  } catch {
    return false
  }
}

const range = (count: number) => Array.from({ length: count }, (_, i) => i)
const errorOf = (ask: Promise<unknown>): Promise<ActorError> =>
  ask.then(
    () => Promise.reject(new Error('it did not fail')),
    (error) => error,
  )

for (const kind of ['spawn', 'pool'] as const) {
  t.test(`${kind}: a port that has closed while it waited costs only its message`, async (t) => {
    await using it = await start({ workers: 1 })
    const ref = await it.spawn(kind, { mailbox: { capacity: 1 } })
    await ref.ask.add('kept')
    void ref.tell.block()
    const channels = range(4).map(() => new MessageChannel())
    const sent = channels.map(({ port2 }, n) =>
      (n === 2 ? ref.tell : ref.ask)
        .useAndClose(n, transfer(port2))
        .catch((error: unknown) => error),
    )
    const closing = [1, 2].map((n) => channels[n]?.port1)
    await Promise.all(
      closing.map((port) => new Promise((closed) => port?.once('close', closed).close())),
    )
    await it.reached(BEGUN, 1)
    for (const _ of range(3)) await setImmediate()
    it.open()
    const error = { code: 'ACTOR_NOT_ENCODABLE', outcome: 'not-written', message: /other end/ }
    t.match(await Promise.all(sent), [0, error, undefined, 3])
    // An event takes a turn of its own, so an answer from the same batch may come before it.
    await eventually(() => it.events.length > 0)
    t.match(it.events, [{ type: 'deadLetter', reason: 'not-encodable', error }])
    t.same(await ref.ask.items(), ['kept'])
  })

  for (const ending of ['exit', 'block']) {
    t.test(`${kind}: finished results outlive a thread that ends in '${ending}'`, async (t) => {
      await using it = await start({ workers: 1 })
      const ref = await it.spawn(kind)
      // Far more than the ring holds. This thread reads none of them until the last one is finished.
      const texts = range(400).map((n) => `${n}`.padEnd(5000))
      const asks = texts.map((text) => ref.with({ timeout: NEVER }).ask.work(text))
      const last = errorOf(ref.ask[ending]())
      for (let done = 0; done < 400; done = Atomics.load(it.words, DONE))
        Atomics.wait(it.words, DONE, done)
      if (ending === 'block') await it.reached(BEGUN, 1).then(() => it.system.killWorker(1))
      t.same(await Promise.all(asks), texts)
      t.match(await last, { code: 'ACTOR_DEAD', outcome: 'unknown' })
    })
  }

  t.test(
    `${kind}: a result that is ready wins over a timeout that the caller sees late`,
    async (t) => {
      await using it = await start({ workers: 1 })
      const ref = await it.spawn(kind)
      void ref.with({ timeout: NEVER }).ask.work()
      await it.reached(DONE, 1)
      // The actors use the global timers only beside a replaced clock.
      const now = performance.now.bind(performance)
      let skippedMs = 0
      t.capture(performance, 'now', () => now() + skippedMs)
      const timers = t.capture(globalThis, 'setTimeout', () => ({ ref() {}, unref() {} }) as never)
      const asks = range(50).map((n) => ref.with({ timeout: '1h' }).ask.work(n))
      void ref
        .with({ timeout: '1h' })
        .ask.block()
        .catch(() => {})
      Atomics.wait(it.words, BEGUN, 0)
      skippedMs = 2 * 3_600_000
      const set = timers.args()
      t.ok(set.length > 0)
      for (const [due] of set) due()
      t.same(await Promise.all(asks), range(50))
      it.open()
      timers.restore()
    },
  )

  t.test(`${kind}: an abort that is obeyed keeps the state, and a bug is reported`, async (t) => {
    await using it = await start({ workers: 1 })
    const ref = await it.spawn(kind)
    await ref.ask.add('kept')
    for (const [n, how] of ['timer', 'reason', 'name', 'any', 'loop', 'bug'].entries()) {
      t.same([await ref.ask.items(), it.events], [['kept'], []])
      const caller = new AbortController()
      const failed = errorOf(ref.with({ signal: caller.signal }).ask.giveUp(how))
      await it.reached(BEGUN, n + 1)
      caller.abort()
      t.equal(await failed, caller.signal.reason)
    }
    t.same(await ref.ask.items(), [])
    t.match(it.events, [
      { handler: 'giveUp', isAsk: false, lostStates: 1, error: { message: 'a bug' } },
    ])
  })

  t.test(`${kind}: the tells at a dead thread are dead letters`, async (t) => {
    await using it = await start({ workers: 1 })
    const ref = await it.spawn(kind)
    void ref.tell.work()
    void ref.tell.exit()
    void ref.tell.add(1)
    await eventually(() => it.events.some(({ type }) => type === 'workerDied'), { intervalMs: 0 })
    const lost = (message: string) => ({ message, reason: 'worker-died', outcome: 'unknown' })
    t.match(it.events.slice(0, kind === 'pool' ? 2 : 3), [
      lost('exit'),
      ...(kind === 'pool' ? [] : [lost('add')]),
      { type: 'workerDied', actors: 1, unfinished: 0 },
    ])
  })
}

for (const workers of [1, 0]) {
  t.test(`with ${workers} workers`, async (t) => {
    await t.test('a child finishes the messages of its parent before it stops', async (t) => {
      await using it = await start({ workers })
      const [one, other] = [await it.spawn('spawn'), await it.spawn('spawn')]
      void one.tell.tellChild(20, false)
      await it.system.stop(one)
      t.equal(it.words[DONE], 21)
      void other.tell.tellChild(20, true)
      await it.system.terminated(other)
      t.same([it.words[DONE], it.events], [42, []])
    })

    await t.test('a failure of a child that restarts its parent tells of that state', async (t) => {
      await using it = await start({ workers })
      await (await it.spawn('spawn')).ask.failChild()
      await eventually(() => it.events.length === 2, { intervalMs: 0 })
      t.match(it.events, [
        { id: 'child', handler: 'fail', lostStates: 1 },
        { id: '1', handler: 'child', isAsk: false, lostStates: 1 },
      ])
    })

    await t.test('without a listener, warnings count dropped tells and lost states', async (t) => {
      const warnings = warningsOf(t)
      await using it = await start({ workers }, false)
      const full = await it.spawn('pool', { mailbox: { capacity: 3, overflow: 'reject' } })
      for (const _ of range(100)) void full.tell.hang()
      await it.reached(BEGUN, 1)
      await it.system.stop(full, { timeout: 0 })
      await errorOf((await it.spawn('spawn')).ask.fail())
      await it.system.close()
      t.same(warnings.toSorted(), [
        "1 tell to fates/1 may not have been handled: the actor has stopped. The first was 'hang'.",
        "2 tells to fates/1 were dropped: the actor has stopped. The first was 'hang'.",
        "97 tells to fates/1 were dropped: the mailbox was full, and has overflow: 'reject' or a full stash. The first was 'hang'.",
        "fates/2 lost 1 state: a handler threw, first 'fail'. To refuse a message and keep the state, throw a RefusalError.",
      ])
    })

    await t.test('a second close shortens the first only if it has a timeout', async (t) => {
      const limits = { askTimeout: NEVER, handlerTimeout: NEVER, blockedTimeout: NEVER }
      await using it = await start({ workers, ...limits })
      const pool = await it.spawn('pool')
      const hanging = [errorOf(pool.ask.hang()), errorOf(pool.ask.work())]
      await it.reached(BEGUN, 1)
      // The actors use the global timers only beside a replaced clock.
      t.capture(performance, 'now', performance.now)
      const timers = t.capture(globalThis, 'setTimeout', setTimeout)
      const closes = [it.system.close({ timeout: NEVER }), it.system.close()]
      t.same([...new Set(timers.args().map(([, delayMs]) => delayMs))], [2 ** 31 - 1])
      await Promise.all([...closes, it.system.close({ timeout: 1 })])
      t.match(await Promise.all(hanging), [
        { code: 'ACTOR_SYSTEM_CLOSED', outcome: 'unknown' },
        { code: 'ACTOR_SYSTEM_CLOSED', outcome: 'not-written' },
      ])
      t.same(it.events, [
        { type: 'closeTimedOut', timeoutMs: 1, dropped: 2, actors: [`${pool}#0`] },
      ])
    })

    await t.test('jobTimeout ends a job, and a member that obeys keeps its state', async (t) => {
      await using it = await start({ workers })
      const pool = await it.spawn('pool', { jobTimeout: 50 })
      await pool.ask.add('kept')
      const overdue = { code: 'ACTOR_HANDLER_TIMEOUT', outcome: 'unknown', message: /of 50 ms/ }
      const errors = ['timer', 'reason'].map((how) => errorOf(pool.ask.giveUp(how)))
      t.match(await Promise.all(errors), [overdue, overdue])
      t.same(await pool.ask.items(), ['kept'])
      t.match(await errorOf(pool.ask.giveUp('loop')), overdue)
      t.match(await errorOf(pool.ask.hang()), overdue)
      t.same(await pool.ask.items(), [])
      t.match(it.events.at(-1), { handler: 'hang', isAsk: false, lostStates: 1 })
    })

    await t.test('a plain module is a pool', async (t) => {
      await using it = await start({ workers })
      const pool = await it.system.pool(new URL('../fixtures/functions.ts', import.meta.url))
      t.same(Object.keys(pool.ask).sort(), ['add', 'default', 'refuse', 'worker'])
      t.same([await pool.ask.add(1, 2), await pool.ask.default('a')], [3, 'A'])
      t.equal(await pool.ask.worker(), workers)
      t.match(await errorOf(pool.ask.refuse('no')), {
        message: "functions/1#0 failed in 'refuse': no",
        cause: { name: 'RangeError' },
      })
      const folder = t.testdir({
        'one.cjs': 'module.exports = (n) => n + 1',
        'two.cjs': 'const all = { twice: (n) => 2 * n }; module.exports = all',
        'compiled.cjs': 'exports.__esModule = true; exports.default = (n) => -n',
        'none.mjs': 'export const a = 1',
      })
      t.equal(await (await it.system.pool(`${folder}/one.cjs`)).ask.default(1), 2)
      t.equal(await (await it.system.pool(`${folder}/compiled.cjs`)).ask.default(1), -1)
      const two = await it.system.pool(`${folder}/two.cjs`, { id: 'b', size: 3 })
      t.same([String(two), await two.ask.twice(4)], ['two/b', 8])
      await t.rejects(it.system.pool(`${folder}/none.mjs`), { message: /exports no function/ })
      await t.rejects(it.system.pool(`${folder}/gone.mjs`), { code: 'ACTOR_NOT_LOADABLE' })
      await t.rejects(it.system.pool('./work.js'), { message: /Write new URL/ })
    })
  })
}

t.test(
  'jobTimeout ends the thread of a job that never yields, and outranks blockedTimeout',
  async (t) => {
    await using it = await start({ workers: 1, blockedTimeout: NEVER })
    const pool = await it.spawn('pool', { jobTimeout: 50 })
    const results = [errorOf(pool.ask.block()), errorOf(pool.ask.spinLater()), pool.ask.work(1)]
    const overdue = { code: 'ACTOR_HANDLER_TIMEOUT', outcome: 'unknown' }
    t.match(await Promise.all(results), [overdue, overdue, 1])
    t.match(it.events[0], { type: 'workerDied', reason: /'jobTimeout'/ })
    await using strict = await start({ workers: 1, blockedTimeout: '1s' })
    t.equal(
      await (await strict.spawn('pool', { jobTimeout: NEVER })).ask.compute(1500),
      'timed-out',
    )
  },
)

t.test('a job does not end a thread that another handler may be blocking', async (t) => {
  await using it = await start({ workers: 1, blockedTimeout: NEVER })
  const [one, pool] = [await it.spawn('spawn'), await it.spawn('pool', { jobTimeout: 500 })]
  await one.ask.add('kept')
  const blocking = one.ask.blockBesideJob()
  await setImmediate()
  t.match(await errorOf(pool.ask.hang()), { code: 'ACTOR_HANDLER_TIMEOUT' })
  it.open()
  t.same(await blocking, ['kept'])
})

t.test('a stop that runs out of time ends a job without a limit', async (t) => {
  await using it = await start({ workers: 1, blockedTimeout: '1s' })
  const pool = await it.spawn('pool', { jobTimeout: NEVER })
  const failed = errorOf(pool.ask.block())
  await it.reached(BEGUN, 1)
  await it.system.stop(pool, { timeout: 0 })
  t.match(await failed, { code: 'ACTOR_DEAD', outcome: 'unknown' })
})

t.test('a signal that is derived after the abort is aborted', async (t) => {
  await using it = await start({ workers: 1 })
  const ref = await it.spawn('spawn')
  const caller = new AbortController()
  const failed = errorOf(ref.with({ signal: caller.signal }).ask.deriveLate())
  await it.reached(BEGUN, 1)
  caller.abort()
  it.open()
  await failed
  t.same([await ref.ask.items(), it.events], [[], []])
})

t.test('an error after handlerTimeout is reported too', async (t) => {
  await using it = await start({ workers: 0, handlerTimeout: 1 })
  await errorOf((await it.spawn('spawn')).ask.failAfterEnd())
  await eventually(() => it.events.length === 2, { intervalMs: 0 })
  t.match(it.events[1], { isAsk: false, error: { message: 'a late bug' } })
})

t.test('a dropped message closes its file and cancels its stream', async (t) => {
  await using it = await start({ workers: 0 })
  const ref = await it.spawn('pool')
  await it.system.stop(ref)
  const file = await open(new URL(import.meta.url))
  const { fd } = file
  let isCanceled = false
  const stream = new ReadableStream({
    cancel() {
      isCanceled = true
    },
  })
  await t.rejects(ref.ask.work([transfer(file), transfer(stream)]), { code: 'ACTOR_DEAD' })
  await eventually(() => isCanceled && !isOpen(fd), { intervalMs: 0 })
})

t.test('the warning of a close is out when the close resolves', async (t) => {
  await using it = await start({ workers: 0 }, false)
  const { emit } = process
  let warning = ''
  t.capture(process, 'emit', (name: string, ...args: unknown[]) => {
    if (name !== 'warning') return Reflect.apply(emit, process, [name, ...args])
    warning = String(args[0])
    return true
  })
  void (await it.spawn('spawn')).tell.hang()
  await it.system.close({ timeout: 0 })
  t.match(warning, /dropped 1 unfinished message/)
})

t.test('a job in a call that Node cannot interrupt fails on time', async (t) => {
  await using it = await start({ workers: 1 })
  const pool = await it.spawn('pool', { jobTimeout: 50 })
  const gate = join(t.testdir(), 'gate')
  const warnings = warningsOf(t)
  const terminations = t.capture(Worker.prototype, 'terminate', Worker.prototype.terminate)
  t.match(await errorOf(pool.ask.waitInChild(gate)), { code: 'ACTOR_HANDLER_TIMEOUT' })
  // The call goes on until its thread is being ended: an earlier end of the call would race with that.
  await eventually(() => terminations.calls.length > EventEmitter.defaultMaxListeners)
  writeFileSync(gate, '')
  await eventually(() => it.events.some(({ type }) => type === 'workerDied'))
  t.equal(await pool.ask.work(1), 1)
  t.notMatch(warnings.join(), /MaxListenersExceededWarning/)
})

t.test('the pools that follow a stopped pool allocate no shared memory', async (t) => {
  await using it = await start({ workers: 2 })
  const use = async () => {
    const pool = await it.spawn('pool', { size: 2 })
    t.equal(await pool.ask.work(7), 7)
    await it.system.stop(pool)
  }
  await use()
  let allocations = 0
  const value = new Proxy(SharedArrayBuffer, {
    construct(real, args) {
      allocations++
      return Reflect.construct(real, args)
    },
  })
  t.intercept(globalThis, 'SharedArrayBuffer', { value })
  for (const _ of range(5)) await use()
  t.equal(allocations, 0)
})

t.test('a thread that dies while it wakes another leaves that thread reachable', async (t) => {
  await using it = await start({ workers: 2 })
  const [other, dying] = [
    await it.spawn('spawn', { worker: 1 }),
    await it.spawn('spawn', { worker: 2 }),
  ]
  await dying.ask.dieWhileWaking(other)
  await eventually(() => it.events.some(({ type }) => type === 'workerDied'))
  t.match(await other.ask.items(), ['last'])
})
