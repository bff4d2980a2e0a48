// Actors of one definition share a template on their thread, and still get their own settings.
import t from 'tap'
import { BEGUN, starter } from '../fixtures/fates.ts'
import { desk } from '../fixtures/later.ts'
import { actor, PlainSystem } from '../index.ts'

t.test('each spawn has its own settings, also after the death of its thread', async (t) => {
  await using system = await PlainSystem.start({ workers: 1 })
  system.watch(() => {})
  const fateOf = async (id: string, options: object) => {
    const { ask } = await system.spawn(desk, id, options)
    await t.rejects(ask.fail(), { message: new RegExp(`^desk/${id} failed`) })
    return await ask.seen().catch((error: { code: string }) => error.code)
  }
  for (const start of [1, 2]) {
    const fates = []
    for (const options of [{}, {}, { supervise: 'stop' }, {}])
      fates.push(await fateOf(`${start}-${fates.length}`, options))
    t.same(fates, [[], [], 'ACTOR_DEAD', []])
    await system.killWorker(1)
  }
})

t.test('a lone order leaves at once, and the next before its actor can be looked up', async (t) => {
  await using system = await PlainSystem.start({ workers: 1 })
  const input = new Int32Array(new SharedArrayBuffer(4))
  // This thread stays blocked, so an order that is still here never arrives.
  const startsAfter = (count: number) => {
    Atomics.wait(input, BEGUN, count, 20_000)
    return Atomics.load(input, BEGUN)
  }
  const gate = Promise.withResolvers<void>()
  const slow = system.spawn(actor('slow', { state: () => gate.promise, on: {} }), 'a', {
    worker: 0,
  })
  await system.spawn(starter, 'loaded', { input })
  const inline = system.spawn(desk, 'inline', { worker: 0 })
  const spawns = [system.spawn(starter, 'first', { input })]
  t.equal(startsAfter(1), 2)
  spawns.push(system.spawn(starter, 'second', { input }))
  system.lookup(starter, 'second')
  t.equal(startsAfter(2), 3)
  gate.resolve()
  await Promise.all([slow, inline, ...spawns])
})
