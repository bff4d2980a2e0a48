// The topics of an entity are deleted and created again just when its owner has found its offsets.
import { EventEmitter, once } from 'node:events'
import { Client } from '@actorlog/client'
import { actor, entity } from '@actorlog/stateful-system'
import t, { type Test } from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'

const cluster = await Cluster.start({ brokers: 1, onEvent() {} })
t.teardown(() => cluster.close())

async function start(t: Test): Promise<System> {
  const system = await System.start({ workers: 0, cluster })
  system.watch(() => {})
  t.teardown(() => system.close())
  return system
}

/** Resolves with the topic's next consumer without a group, which is paused before its first fetch. */
function pauseNextReader(t: Test, topic: string): Promise<{ resume(): void }> {
  const { consumer } = Client.prototype
  const restore = (): void => void Object.assign(Client.prototype, { consumer })
  t.teardown(restore)
  return new Promise((resolve) => {
    function pausing(this: Client, options: { topics: string | { name: string }; group?: string }) {
      const { topics, group } = options
      const made = Reflect.apply(consumer, this, [options])
      if (group === undefined && (typeof topics === 'string' ? topics : topics.name) === topic) {
        restore()
        made.pause()
        resolve(made)
      }
      return made
    }
    Object.assign(Client.prototype, { consumer: pausing })
  })
}

for (const role of ['inbox', 'changelog']) {
  t.test(`an owner that has yet to fetch from its ${role} notices new topics`, async (t) => {
    const [owner, caller] = [await start(t), await start(t)]
    const handled = new EventEmitter()
    const kind = entity(role, {
      partitions: 1,
      state: () => ({ n: 0 }),
      on: { add: (state) => void handled.emit('add', ++state.n) },
    })
    const first = await owner.run(kind)
    await owner.entity(kind, 'a').ask.add()
    await first.close()
    const paused = pauseNextReader(t, `entity.${role}.${role}`)
    await owner.run(kind)
    const reader = await paused
    await cluster.admin.deleteTopics([`entity.${role}.inbox`, `entity.${role}.changelog`])
    const added = once(handled, 'add', { signal: AbortSignal.timeout(30_000) })
    // The new inbox then ends at the stored offset, so no broker calls that out of range.
    await caller.entity(kind, 'a').tell.add()
    reader.resume()
    t.same(await added, [1])
  })
}

t.test('a recovery fails if it has read a new topic up to the offset of its marker', async (t) => {
  const counter = actor('counter', {
    journal: 'events',
    state: () => ({ n: 0 }),
    apply: (state) => void ++state.n,
    on: {
      add() {
        this.persist(1)
      },
    },
  })
  const create = () => cluster.admin.createTopics([{ name: 'events', partitions: 1 }])
  await create()
  const first = await start(t)
  await (await first.spawn(counter, 'a')).ask.add()
  await first.close()
  const paused = pauseNextReader(t, 'events')
  const refused = t.rejects((await start(t)).spawn(counter, 'a'), /'events' was deleted/)
  const reader = await paused
  await cluster.admin.deleteTopics(['events'])
  await create()
  await using producer = cluster.producer()
  await producer.sendBatch(
    'events',
    Array.from({ length: 20 }, () => ({ key: 'other', value: '' })),
  )
  reader.resume()
  await refused
})
