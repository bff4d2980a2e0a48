// The handlers and hooks that `close` lets finish can still tell entities.
import { setImmediate } from 'node:timers/promises'
import { actor, entity } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'

t.setTimeout(300_000)

t.test('their tells are stored, also those that nobody awaits', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1 })
  const counter = entity('counter', {
    partitions: 1,
    state: () => ({ n: 0 }),
    on: { add: (state, by: number) => (state.n += by) },
  })
  const system = await System.start({ workers: 0, cluster })
  const add = (by: number) => system.entity(counter, 'a').tell.add(by)
  const front = actor('front', {
    on: { go: () => setImmediate().then(() => add(1)) },
    stop: () => void add(100),
  })
  const ref = await system.spawn(front, 'a')
  for (let left = 10; left > 0; left--) await ref.tell.go()
  await system.close()
  t.throws(() => add(1), { code: 'ACTOR_SYSTEM_CLOSED' })
  await using next = await System.start({ workers: 0, cluster })
  await next.run(counter)
  t.equal(await next.entity(counter, 'a').ask.add(0), 110)
})
