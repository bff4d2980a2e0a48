// The order in which a system ends, on worker threads and on the caller's thread.
import { setTimeout as delay } from 'node:timers/promises'
import t from 'tap'
import {
  batcher,
  busy,
  hanging,
  parentOfBatcher,
  relay,
  slowRelay,
  writer,
} from '../../fixtures/life.ts'
import { startLife } from '../../fixtures/life-system.ts'
import { actor } from '../../index.ts'

t.setTimeout(300_000)

for (const workers of [0, 1, 2]) {
  t.test(`a hook reaches the actors from before its own, with ${workers} workers`, async (t) => {
    await using it = await startLife(t.testdir(), workers)
    const { system } = it
    const pool = await system.pool(writer, 'w', { size: 2 })
    const last = await system.spawn(relay, 'r', { input: pool })
    const middle = await system.spawn(batcher, 'a', { input: { to: last, by: 'tell', takesMs: 5 } })
    const to = await system.spawn(parentOfBatcher, 'p', { input: middle })
    // A definition has the place of its oldest actor.
    await system.spawn(writer, 'latest', { worker: workers && 1 })
    const stashed = t.rejects(pool.route(1).ask.wait(), { code: 'ACTOR_DEAD' })
    await pool.ask.follow(to)
    await system.close({ timeout: Number.POSITIVE_INFINITY })
    t.same(it.lines(), [
      'child a',
      ...Array(3).fill('stopped'),
      ...Array(workers || 1).fill('closed'),
    ])
    await stashed
    t.same(it.events, [])
  })

  t.test(`a message under way keeps the order, with ${workers} workers`, async (t) => {
    await using it = await startLife(t.testdir(), workers)
    const input = { to: await it.system.spawn(writer, 'w'), takesMs: 100 }
    const to = await it.system.spawn(slowRelay, 'r', { input })
    await it.system.spawn(batcher, 'b', { input: { to, by: 'tell' } })
    await it.system.close({ timeout: '8s' })
    t.same([it.lines(), it.events], [['b', 'stopped', 'closed'], []])
  })

  t.test(`a thousand slow hooks finish, with ${workers} workers`, async (t) => {
    await using it = await startLife(t.testdir(), workers)
    const input = { to: await it.system.spawn(writer, 'w'), takesMs: 500 }
    const ids = Array.from({ length: 1000 }, (_, id) => `${id}`)
    await Promise.all(ids.map((id) => it.system.spawn(batcher, id, { input })))
    await it.system.close({ timeout: '15s' })
    t.same(it.lines().slice(0, 1000).sort(), ids.sort())
    t.same([it.lines().slice(1000), it.events], [['stopped', 'closed'], []])
  })
}

for (const workers of [0, 2]) {
  t.test(`a hook that hangs is named, and the others run, with ${workers} workers`, async (t) => {
    await using it = await startLife(t.testdir(), workers)
    await it.system.spawn(writer, 'w')
    await it.system.spawn(hanging, 'h')
    await it.system.close({ timeout: 1500 })
    t.same(it.lines(), ['stopped', 'closed'])
    t.same(it.events, [
      { type: 'closeTimedOut', timeoutMs: 1500, dropped: 0, actors: ['hanging/h'] },
    ])
  })

  t.test(`services close last when the time runs out, with ${workers} workers`, async (t) => {
    await using it = await startLife(t.testdir(), workers)
    await it.system.spawn(writer, 'w', { worker: 1 })
    const ref = await it.system.spawn(busy, 'b', { worker: 1 })
    const asked = t.rejects(ref.ask.never(), { code: 'ACTOR_SYSTEM_CLOSED', outcome: 'unknown' })
    // Its start follows the handler's, which on a busy machine may take longer than the timeout.
    await it.system.spawn(busy, 'idle', { worker: 1 })
    await Promise.all([it.system.close({ timeout: 20 }), asked])
    t.same(it.lines(), ['stopped', 'closed'])
    const cut = { actors: ['busy/b'], services: ['stuck'] }
    t.same(it.events, [{ type: 'closeTimedOut', timeoutMs: 20, dropped: 1, ...cut }])
  })
}

/** The later actor's hook waits for the hook of the earlier actor. */
async function spawnLocked({ system }: Awaited<ReturnType<typeof startLife>>, onWait = () => {}) {
  const log: string[] = []
  let release = () => {}
  const released = new Promise<void>((resolve) => {
    release = resolve
  })
  await system.spawn(actor('holder', { on: {}, stop: () => release() }), 'h')
  const stop = async () => {
    onWait()
    await released
    log.push(await delay(100, 'flushed'))
  }
  await system.spawn(actor('waiter', { on: {}, stop }), 'w')
  return log
}

t.test("a hook that waits for an earlier actor's hook has time after it", async (t) => {
  await using it = await startLife(t.testdir(), 0)
  const log = await spawnLocked(it)
  await it.system.close({ timeout: '2s' })
  t.same([log, it.events], [['flushed'], []])
})

for (const when of ['before', 'during'])
  t.test(`a second close ${when} the turns lets the waiting hooks begin in time`, async (t) => {
    await using it = await startLife(t.testdir(), 0)
    const again = () => void it.system.close({ timeout: '2s' })
    const log = await spawnLocked(it, when === 'during' ? again : undefined)
    const closed = it.system.close({ timeout: Number.POSITIVE_INFINITY })
    if (when === 'before') again()
    await closed
    t.same([log, it.events], [['flushed'], []])
  })

t.test(
  'a deferred message from a hook keeps the order, also if close is called twice',
  async (t) => {
    await using it = await startLife(t.testdir(), 0)
    const last = await it.system.spawn(writer, 'w')
    const deferring = actor('deferring', {
      on: {
        save(_, row: string) {
          return this.defer(delay(100).then(() => last.tell.save(row)))
        },
      },
    })
    const to = await it.system.spawn(deferring, 'd')
    await it.system.spawn(batcher, 'b', { input: { to, by: 'tell' } })
    await Promise.all([it.system.close({ timeout: '8s' }), it.system.close({ timeout: '8s' })])
    t.same([it.lines(), it.events], [['b', 'stopped', 'closed'], []])
  },
)

for (const isPool of [false, true])
  t.test(
    `a stop on a worker outlasts askTimeout while messages finish, pool: ${isPool}`,
    async (t) => {
      await using it = await startLife(t.testdir(), 1, { askTimeout: '2s' })
      const options = { input: { to: await it.system.spawn(writer, 'w'), takesMs: 100 } }
      const ref = await (isPool
        ? it.system.pool(slowRelay, 'r', options)
        : it.system.spawn(slowRelay, 'r', options))
      const rows = Array.from({ length: 25 }, (_, row) => `${row}`)
      for (const row of rows) void ref.tell.save(row)
      await it.system.stop(ref)
      await it.system.close()
      t.same([it.lines(), it.events], [[...rows, 'stopped', 'closed'], []])
    },
  )
