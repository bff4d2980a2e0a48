// What becomes of a blocked thread under the default limits. All cases share one wait of 10 s.

import type { ActorEvent, Ref } from '@actorlog/runtime/actors'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { plain, stored } from '../fixtures/blocking.ts'

t.setTimeout(300_000)

interface Scene {
  readonly system: System
  readonly gate: Int32Array
  readonly other: Ref
  readonly entity: Ref
}

/** The first news of the thread, and what an actor beside the blocking code then has left of its 5. */
async function outcomeOf(begin: (scene: Scene) => Promise<unknown>) {
  await using cluster = await Cluster.start({ brokers: 1 })
  const system = await System.start({ workers: 1, cluster, askTimeout: '4m' })
  const first = new Promise<ActorEvent>((resolve) => {
    system.watch((event) => event.type.startsWith('worker') && resolve(event))
  })
  await system.run(stored)
  const entity = system.entity(stored, 'a') as unknown as Ref
  await entity.ask.ping()
  const counter: Ref = await system.spawn(plain, 'counter')
  await counter.ask.add(5)
  const gate = new Int32Array(new SharedArrayBuffer(4))
  const other = await system.spawn(plain, 'other')
  const begun = begin({ system, gate, other, entity }).catch((error: unknown) => error)
  const { type } = await first
  Atomics.store(gate, 0, 1)
  Atomics.notify(gate, 0)
  const count = await counter.ask.add(0)
  await system.close({ timeout: 0 })
  await begun
  return `${type} ${count}`
}

/** Stops an actor that blocks its thread, beside another actor. */
async function stopBlocked(): Promise<void> {
  const system = await System.start({ workers: 1, askTimeout: '4m' })
  system.watch(() => {})
  await system.spawn(plain, 'counter')
  const other: Ref = await system.spawn(plain, 'other')
  void other.tell.now()
  await system.stop(other, { timeout: '1s' }).finally(() => system.close({ timeout: 0 }))
}

const besideEntity =
  (begin: (scene: Scene) => Promise<unknown>) =>
  async (scene: Scene): Promise<unknown> => {
    await scene.entity.tell.wait()
    // Its handler has begun once a later message of the partition is answered.
    await (scene.system.entity(stored, 'b') as unknown as Ref).ask.ping()
    return begin(scene)
  }

t.test('plain code keeps its thread, and the code of an entity ends it', async (t) => {
  const kept = [
    besideEntity(({ other, gate }) => other.ask.now(gate)),
    besideEntity(({ other, gate }) => other.ask.later(gate)),
    besideEntity(({ other, gate }) => other.ask.deferred(gate)),
    besideEntity(({ system, gate }) => system.spawn(plain, 'starting', { input: gate })),
    async ({ system, gate }: Scene) => ((await system.pool(plain, 'pool')) as Ref).ask.now(gate),
    ({ other, gate }: Scene) => other.ask.callback(gate),
  ]
  const ended = [
    ({ entity }: Scene) => entity.tell.now(),
    ({ entity }: Scene) => entity.tell.later(),
  ]
  const stopping = t.rejects(stopBlocked(), {
    code: 'ACTOR_HANDLER_TIMEOUT',
    message: /killWorker/,
  })
  t.same(await Promise.all([...kept, ...ended].map(outcomeOf)), [
    ...kept.map(() => 'workerBlocked 5'),
    ...ended.map(() => 'workerDied 0'),
  ])
  await stopping
})
