// The turns of the hooks `stop`, and the actors without a hook, which outlive them.
import { setImmediate as nextTurn } from 'node:timers/promises'
import t from 'tap'
import { batcher, plainWriter, relay } from '../../fixtures/life.ts'
import { startLife } from '../../fixtures/life-system.ts'
import { actor, PlainSystem, type Ref } from '../../index.ts'

const sink = actor('sink', { on: { put() {} }, stop() {} })

for (const workers of [0, 2])
  t.test(`slow hooks reach the actors without a hook, with ${workers} workers`, async (t) => {
    await using it = await startLife(t.testdir(), workers)
    const pool = await it.system.pool(plainWriter, 'w', { size: 1 })
    const to = await it.system.spawn(relay, 'r', { input: pool })
    await it.system.spawn(batcher, 'a', { input: { to, by: 'tell', takesMs: 20 } })
    await it.system.spawn(batcher, 'b', { input: { to, by: 'ask', takesMs: 20 } })
    await it.system.close({ timeout: Number.POSITIVE_INFINITY })
    t.same([it.lines().slice(0, 2).sort(), it.lines()[2], it.events], [['a', 'b'], 'closed', []])
  })

for (const [options, expected] of [
  [{}, 'b2 b1 end end a2 a1 end end'],
  [{ stopOrder: 'reverse' }, 'a2 end b2 end b1 end a1 end'],
  [{ stopOrder: 'together' }, 'a2 b2 b1 a1 end end end end'],
] as const)
  t.test(`the hooks run in the order ${expected}`, async (t) => {
    await using it = await startLife(t.testdir(), 0, options)
    const log: string[] = []
    async function stop(this: { id: string }) {
      log.push(this.id)
      for (let turn = 0; turn < 100; turn++) await nextTurn()
      log.push('end')
    }
    const [a, b] = [actor('a', { on: {}, stop }), actor('b', { on: {}, stop })]
    for (const id of ['a1', 'b1', 'b2', 'a2']) await it.system.spawn(id < 'b' ? a : b, id)
    await it.system.close()
    t.equal(log.join(' '), expected)
  })

t.test('no timer runs between the hooks of one turn', async (t) => {
  let skippedMs = 0
  const now = performance.now.bind(performance)
  t.capture(performance, 'now', () => now() + skippedMs)
  await using it = await startLife(t.testdir(), 0, { stopOrder: 'together' })
  const log: string[] = []
  const stop = () => {
    // The hook uses up the thread's time slice.
    skippedMs += 10
    void nextTurn().then(() => log.push('next turn'))
  }
  await it.system.spawn(actor('poller', { on: {}, stop: () => log.push('poller') }), 'p')
  await it.system.spawn(actor('later', { on: {}, stop }), 'l')
  await it.system.close()
  t.same(log, ['poller', 'next turn'])
})

t.test(
  'the signal of an actor without a hook aborts before the hooks, and a late message gets a new signal',
  async (t) => {
    await using it = await startLife(t.testdir(), 0)
    const seen: boolean[] = []
    let isAborted = () => false
    let first: AbortSignal | undefined
    const poller = actor('poller', {
      start() {
        first = this.signal
        isAborted = () => this.signal.aborted
      },
      on: {
        save() {
          seen.push(this.signal.aborted)
        },
      },
    })
    const to: Ref = await it.system.spawn(poller, 'p')
    const stop = async function (this: { signal: AbortSignal }) {
      seen.push(first?.aborted === true, this.signal.aborted)
      await to.ask.save()
      seen.push(isAborted())
    }
    await it.system.spawn(actor('batcher', { on: {}, stop }), 'b')
    await it.system.close()
    t.same([seen, it.events], [[true, false, false, true], []])
  },
)

t.test("a hook's tell to an actor that has had its turn is a dead letter", async (t) => {
  await using it = await startLife(t.testdir(), 0)
  await it.system.spawn(actor('batcher', { on: {}, stop: () => to.tell.put() }), 'b')
  const to: Ref = await it.system.spawn(sink, 's')
  await it.system.close()
  t.same(it.events, [
    { type: 'deadLetter', name: 'sink', id: 's', message: 'put', reason: 'stopped' },
  ])
})

t.test('an unknown stopOrder is refused', async (t) => {
  await t.rejects(PlainSystem.start({ workers: 0, stopOrder: 'first' as never }), {
    message: "'stopOrder' takes 'together' or 'reverse'.",
  })
})
