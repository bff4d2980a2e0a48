// The counters of a system's view, as metrics of OpenTelemetry.

import { actor } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { idler } from '../fixtures/idler.ts'
import { RecordingSdk } from '../fixtures/recording-sdk.ts'

const sdk = new RecordingSdk()
t.teardown(() => sdk.unregister())

async function collect() {
  const points: Record<string, { value: number; attributes: object }> = {}
  await sdk.collect((name, value, attributes) => {
    points[name] = { value, attributes }
  })
  return points
}

t.test('a system without a cluster reports what its view has, until it closes', async (t) => {
  const car = actor('car', { on: { drive() {}, crash: () => Promise.reject(new Error('no')) } })
  const system = await System.start({ workers: 0 })
  system.watch(() => {})
  const ref = await system.spawn(car, 'a')
  await t.rejects(ref.ask.crash())
  await ref.ask.drive()
  const [{ handlerMs = 0 } = {}] = (await system.inspect()).definitions
  t.match(await collect(), {
    'actorlog.actors': { value: 1, attributes: { 'actorlog.definition': 'car' } },
    'actorlog.actors.waiting': { value: 0 },
    'actorlog.actors.handled': { value: 2 },
    'actorlog.actors.time': { value: handlerMs / 1000 },
    'actorlog.actors.failures': { value: 1 },
    'actorlog.actors.restarts': { value: 1 },
    'actorlog.thread.heap': { value: Number, attributes: { 'actorlog.worker': 0 } },
    'actorlog.thread.load': { value: Number },
  })
  await system.close()
  t.same(await collect(), {})
})

t.test("a pool's own thread names its pool, and has no values while it is stopped", async (t) => {
  await using system = await System.start({ workers: 1 })
  const pool = await system.pool(idler, 'own', { threads: 1 })
  t.match(await collect(), {
    'actorlog.actors': { value: 0, attributes: { 'actorlog.definition': 'idler' } },
    'actorlog.thread.heap': { attributes: { 'actorlog.worker': 1 } },
  })
  await pool.ask.rest()
  t.match(await collect(), {
    'actorlog.actors': { value: 1 },
    'actorlog.thread.heap': { attributes: { 'actorlog.worker': 2, 'actorlog.pool': 'idler/own' } },
  })
})

t.test('a counter does not fall when a thread dies with its counts', async (t) => {
  await using system = await System.start({ workers: 1 })
  const restarted = new Promise((resolve) =>
    system.watch((event) => event.type === 'workerRestarted' && resolve(event)),
  )
  const ref = await system.spawn(idler, 'a')
  /** A collection leaves the sums out while a thread is late. */
  const handled = async (): Promise<number> =>
    (await collect())['actorlog.actors.handled']?.value ?? (await handled())
  await Promise.all([ref.ask.rest(), ref.ask.rest(), ref.ask.rest()])
  t.equal(await handled(), 3)
  await system.killWorker(1)
  await restarted
  t.equal(await handled(), 3)
  await ref.ask.rest()
  t.equal(await handled(), 4)
})
