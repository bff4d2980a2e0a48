// Pools. The jobs count their own runs in shared memory, so the count owes nothing to the code that is tested.

import { setImmediate } from 'node:timers/promises'
import { eventually } from '@actorlog/assert/eventually'
import * as fc from 'fast-check'
import t from 'tap'
import type { DoorTimer } from '../../../actor-doors.ts'
import { isAboutSpeed } from '../../api/events.ts'
import { jobs } from '../../fixtures/jobs.ts'
import {
  type ActorError,
  type ActorEvent,
  PlainSystem,
  type PlainSystemOptions,
  type PoolOptions,
  type Ref,
  transfer,
} from '../../index.ts'
import { startParts } from '../../system/system.ts'

const MIB = 1024 * 1024
const GATE = 4000

async function start(
  options: PlainSystemOptions,
  poolOptions: PoolOptions = {},
  system?: PlainSystem,
) {
  system ??= await PlainSystem.start(options)
  const events: ActorEvent[] = []
  system.watch((event) => isAboutSpeed(event) || events.push(event))
  const runs = new Int32Array(new SharedArrayBuffer(4 * 4096))
  const pool: Ref = await system.pool(jobs, 'pool', { size: 2, ...poolOptions, input: runs })
  const open = (gate = GATE) => {
    Atomics.store(runs, gate, 1)
    Atomics.notify(runs, gate)
  }
  const begun = async (...indexes: number[]) => {
    await eventually(() => indexes.every((index) => Atomics.load(runs, index) > 0), {
      intervalMs: 0,
    })
  }
  const close = () => (system as PlainSystem).close()
  return { system, pool, runs, events, open, begun, [Symbol.asyncDispose]: close }
}

const range = (count: number, from = 0) => Array.from({ length: count }, (_, i) => from + i)
const errorOf = (ask: Promise<unknown>): Promise<ActorError> =>
  ask.then(
    () => Promise.reject(new Error('it did not fail')),
    (error) => error,
  )

t.test('members take their jobs while the sender and another member are blocked', async (t) => {
  await using it = await start({ workers: 2 })
  const long = it.pool.ask.block(0, GATE)
  const values = [undefined, 'x'.repeat(100_000), new Uint8Array(MIB), range(1000)]
  const short = range(100, 1).map((index) => it.pool.ask.run(index, values[index % 4]))
  for (const index of range(101)) Atomics.wait(it.runs, index, 0)
  t.same(await Promise.all(short), range(100, 1))
  it.open()
  t.equal(await long, 0)
})

t.test('an answer does not wait for the next job of its member', async (t) => {
  await using it = await start({ workers: 1 }, { size: 1 })
  const large = 2n ** 70_000n
  const quick = [it.pool.ask.run(0), it.pool.ask.echo(large)]
  const long = it.pool.ask.block(1, GATE)
  t.same(await Promise.all(quick), [0, large])
  it.open()
  await long
})

t.test('an answer does not overtake what its handler has told', async (t) => {
  await using it = await start({ workers: 2 })
  const [asker, log]: Ref[] = await Promise.all(
    ['asker', 'log'].map((id) => it.system.spawn(jobs, id, { worker: 1 })),
  )
  t.same(new Set(await asker?.ask.checkOrder(it.pool, log, 300)), new Set([true]))
})

for (const workers of [2, 0]) {
  t.test(`with ${workers} workers`, async (t) => {
    await t.test('jobs that throw cost only themselves', async (t) => {
      await using it = await start({ workers })
      const asks = range(2000).map((i) => it.pool.ask.fail(i % 20 ? '1' : '{oops'))
      const results = await Promise.allSettled(asks)
      t.equal(results.filter(({ status }) => status === 'fulfilled').length, 1900)
    })

    await t.test('a job that ends in the queue never runs, and its error says so', async (t) => {
      await using it = await start({ workers })
      const running = [it.pool.ask.hold(0, GATE), it.pool.ask.hold(1, GATE)]
      await it.begun(0, 1)
      const controller = new AbortController()
      const { ask } = it.pool.with({ signal: controller.signal })
      // More than the shared queue holds.
      const aborted = range(1500, 2).map((index) => errorOf(ask.run(index)))
      const late = await errorOf(it.pool.with({ timeout: 5 }).ask.run(2))
      t.match(late, { code: 'ACTOR_ASK_DEADLINE', outcome: 'not-written', message: /never run/ })
      controller.abort()
      t.same(new Set(await Promise.all(aborted)), new Set([controller.signal.reason]))
      t.equal(controller.signal.reason.outcome, 'not-written')
      const early = it.pool.with({ signal: AbortSignal.abort() }).ask.run(3)
      t.equal((await errorOf(early)).outcome, 'not-written')
      const next = it.pool.ask.run(2000)
      it.open()
      t.same(await Promise.all([...running, next]), [0, 1, 2000])
      t.same(new Set(it.runs.subarray(2, 2000)), new Set([0]))
    })

    await t.test('a running handler sees that its caller has given up', async (t) => {
      await using it = await start({ workers })
      const one: Ref = await it.system.spawn(jobs, 'one', { input: it.runs })
      let index = 0
      for (const ref of [it.pool, one]) {
        for (const message of workers > 0
          ? ['awaitAbort', 'computeUntilAborted']
          : ['awaitAbort']) {
          const controller = new AbortController()
          const failed = errorOf(ref.with({ signal: controller.signal }).ask[message](index))
          await it.begun(index)
          t.equal(it.runs[index + 1], 0)
          controller.abort(new Error('enough'))
          t.equal((await failed).outcome, ref === one ? undefined : 'unknown')
          await it.begun(index + 1)
          index += 2
        }
      }
    })

    await t.test('the capacity paces awaited tells, or rejects', async (t) => {
      await using it = await start({ workers })
      await Promise.all([it.pool.tell.hold(0, GATE), it.pool.tell.hold(1, GATE + 1)])
      let isAccepted = false
      const third = it.pool.tell.run(2).then(() => (isAccepted = true))
      await it.begun(0, 1)
      t.equal(isAccepted, false)
      it.open()
      await third
      it.open(GATE + 1)
      const mailbox = { capacity: 2, overflow: 'reject' } as const
      const strict: Ref = await it.system.pool(jobs, 'strict', { size: 2, mailbox })
      const results = await Promise.allSettled(range(5).map((n) => strict.ask.echo(n)))
      t.same(
        results.map((each) => (each.status === 'fulfilled' ? each.value : each.reason.code)),
        [0, 1, 2, 3, 'ACTOR_OVERLOADED'],
      )
    })

    await t.test('a stop follows the jobs before it, and refuses later ones', async (t) => {
      await using it = await start({ workers })
      const before = range(1500).map((i) =>
        it.pool.ask.run(i, i % 100 ? 0 : transfer(new ArrayBuffer(1))),
      )
      const stopped = it.system.stop(it.pool)
      await t.rejects(it.pool.ask.run(2000), { message: 'jobs/pool has stopped.' })
      await stopped
      t.same(await Promise.all(before), range(1500))
    })

    await t.test('the others work on when a member stops, until none is left', async (t) => {
      await using it = await start({ workers })
      await it.pool.ask.quit()
      t.same(await Promise.all(range(50).map((i) => it.pool.ask.run(i))), range(50))
      void it.pool.tell.quit()
      void it.pool.tell.run(60)
      await t.rejects(it.pool.ask.run(61), { code: 'ACTOR_DEAD' })
      await it.system.close()
      t.match(it.events, [{ type: 'deadLetter', message: 'run', reason: 'stopped' }])
    })

    await t.test('members that cannot restart tell a caller why', async (t) => {
      await using it = await start({ workers }, { size: 1 })
      it.runs[it.runs.length - 1] = -1
      await errorOf(it.pool.ask.fail('{'))
      void it.pool.tell.run(0)
      const errors = await Promise.all(range(1500, 1).map((i) => errorOf(it.pool.ask.run(i))))
      t.match([...new Set(errors.map(({ message }) => message))], [/'start': cannot start/])
      it.runs[it.runs.length - 1] = 0
      await it.begun(0)
    })

    await t.test('a member that cannot restart leaves the jobs to the others', async (t) => {
      await using it = await start({ workers })
      it.runs[it.runs.length - 1] = -1
      const held = it.pool.ask.hold(0, GATE)
      await errorOf(it.pool.ask.fail('{'))
      const queued = [it.pool.ask.run(1), it.pool.ask.run(2)]
      await eventually(() => it.events.length >= 8, { intervalMs: 0 })
      it.open()
      t.same(await Promise.all([held, ...queued]), [0, 1, 2])
      it.runs[it.runs.length - 1] = 0
    })

    await t.test('an ask that may have run is not told the outcome of a queued job', async (t) => {
      await using it = await start({ workers }, { size: 1 })
      const one: Ref = await it.system.spawn(jobs, 'one', { input: it.runs })
      const { signal } = new AbortController()
      const controller = new AbortController()
      void it.pool.tell.hold(0, GATE)
      const errors = [
        errorOf(it.pool.with({ signal: controller.signal }).ask.run(1)),
        errorOf(
          one.with({ signal: AbortSignal.any([signal, controller.signal]) }).ask.hold(2, GATE),
        ),
      ]
      await it.begun(0, 2)
      controller.abort()
      t.match(await Promise.all(errors), [{ outcome: 'unknown' }, { outcome: 'unknown' }])
      it.open()
    })

    await t.test('close waits for the queue, or counts what it drops', async (t) => {
      await using all = await start({ workers })
      for (const index of range(3000)) void all.pool.tell.run(index)
      await all.system.close({ timeout: Number.POSITIVE_INFINITY })
      t.same([new Set(all.runs.subarray(0, 3000)), all.events], [new Set([1]), []])
      await using it = await start({ workers })
      const one: Ref = await it.system.spawn(jobs, 'one', { input: it.runs })
      for (const index of range(1200)) void it.pool.tell.hold(index, GATE)
      for (const index of range(5, 2000)) void one.tell.hold(index, GATE)
      await it.system.close({ timeout: 5 })
      it.open()
      t.equal(it.events.length, 1)
      t.has(it.events[0], { type: 'closeTimedOut', timeoutMs: 5, dropped: 1205 })
    })
  })
}

t.test('each member of a large pool gets a job', async (t) => {
  await using it = await start({ workers: 0 }, { size: 1500 })
  const held = range(1500).map((index) => it.pool.ask.hold(index, GATE))
  await it.begun(...range(1500))
  it.open()
  t.same(await Promise.all(held), range(1500))
})

t.test('the default timeout does not count the queue while the pool makes progress', async (t) => {
  let now = 0
  const parts = await startParts({ workers: 0 })
  // The clock stands still, and each timer of the asks is due when the test says so.
  t.capture(parts.endpoint.clock, 'now', () => now)
  const idle: DoorTimer = { cancel() {}, ref: () => idle, unref: () => idle }
  const timers = t.capture(parts.endpoint.doors, 'timer', () => idle)
  const advance = async (ms: number) => {
    // In steps, as a longer gap would be taken for a blocked thread.
    for (let left = ms; left > 0; left -= 500) {
      now += 500
      timers.args().at(-1)?.[1]()
    }
    await setImmediate()
  }
  const it = await start({}, { size: 1 }, Reflect.construct(PlainSystem, [parts]))
  const settled: unknown[] = []
  for (const index of range(6)) {
    it.pool.ask.hold(index, GATE + index).then(
      (value: unknown) => settled.push(value),
      (error: ActorError) => settled.push(error.outcome),
    )
  }
  const limited = errorOf(it.pool.with({ timeout: '30s' }).ask.run(10))
  for (const index of range(4)) {
    await it.begun(index)
    await advance(20_000)
    it.open(GATE + index)
  }
  await it.begun(4)
  await advance(29_000)
  t.same(settled, [0, 1, 2, 3])
  t.equal((await limited).outcome, 'not-written')
  await advance(2000)
  t.same(settled.slice(4).sort(), ['not-written', 'unknown'])
  it.open(GATE + 4)
  await it.system.stop(it.pool)
  await it.system.close()
})

t.test(
  'when threads die amid jobs of all kinds, each settles once and none runs twice',
  async (t) => {
    await using it = await start({ workers: 2 })
    const relay: Ref = await it.system.spawn(jobs, 'relay', { worker: 2 })
    const values = [
      () => 0,
      () => 'x'.repeat(50_000),
      () => new Uint8Array(200_000),
      () => transfer(new ArrayBuffer(1000)),
    ]
    const draws = await fc.sample(fc.noBias(fc.nat(399)), { numRuns: 1500 })
    const exits = draws.filter((draw) => draw === 0).length
    const results = await Promise.allSettled(
      draws.map((draw, index) => {
        const value = values[draw % 4]?.()
        if (draw === 0) return it.pool.ask.exit(index, value)
        return draw < 20
          ? relay.ask.forward(it.pool, 'run', index, value)
          : it.pool.ask.run(index, value)
      }),
    )
    t.ok(exits >= 2, `${exits} exits`)
    t.ok(it.runs.every((count) => count <= 1))
    const direct = results.filter((_, index) => (draws[index] as number) >= 20)
    t.same(
      direct.filter(({ status }) => status === 'rejected'),
      [],
      'an exit costs only its own job',
    )
    for (const [index, result] of results.entries()) {
      if (result.status === 'rejected')
        t.match(result.reason.cause ?? result.reason, { code: 'ACTOR_DEAD' })
      else if (result.value !== index || it.runs[index] !== 1) t.fail(`job ${index}`)
    }
  },
)

t.test('the death of a sender says how many of its jobs may be lost', async (t) => {
  await using it = await start({ workers: 2 }, { size: 1 })
  const sender: Ref = await it.system.spawn(jobs, 'sender', { worker: 2 })
  await sender.ask.tellMany(it.pool, 1100, GATE)
  await it.system.killWorker(2)
  it.open()
  await it.begun(...range(1025))
  t.match(it.events[0], { type: 'workerDied', worker: 2, unfinished: 1100 })
})

t.test('awaited tells of large values wait long before the mailbox is full', async (t) => {
  await using it = await start({ workers: 1 })
  const one: Ref = await it.system.spawn(jobs, 'one', { input: it.runs })
  const bytes = new Uint8Array(4 * MIB)
  void one.tell.hold(0, GATE)
  let accepted = 0
  const tells = range(20, 1).map((index) => one.tell.run(index, bytes).then(() => accepted++))
  await setImmediate()
  t.equal(accepted, 7, '32 MiB')
  // The handler might be waiting for this sender, so they do not wait for ever.
  await Promise.all(tells)
  it.open()
})

t.test('the limits of a thread are named when it exceeds them', async (t) => {
  const resourceLimits = { maxOldGenerationSizeMb: 32 }
  await using it = await start({ workers: 1, blockedTimeout: '2s', resourceLimits }, { size: 1 })
  await t.rejects(it.pool.ask.fillHeap(), { code: 'ACTOR_DEAD', message: /memory limit/ })
  await t.rejects(it.pool.ask.block(0, GATE), { code: 'ACTOR_DEAD', message: /'blockedTimeout'/ })
  t.equal(await it.pool.ask.run(1), 1)
  await t.rejects(PlainSystem.start({ resourceLimits: JSON.parse('{"maxHeap":1}') }), {
    message: /no option 'maxHeap'/,
  })
})
