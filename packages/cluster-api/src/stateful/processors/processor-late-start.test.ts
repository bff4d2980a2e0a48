// A start that waits for a worker thread's imports ends with its cause, and leaves no actor behind.
import { once } from 'node:events'
import { BroadcastChannel } from 'node:worker_threads'
import { Client, nodeDoors } from '@actorlog/client'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { GATE, late } from '../fixtures/late-import.ts'

/** What the processor's `stopTimeout` allows for a start. No other wait is about as long. */
const START_MS = 47_000

t.test('a start that is late names the imports, and can be repeated', async (t) => {
  const cluster = await Cluster.start({ port: 'auto' })
  await cluster.admin.createTopics({ name: 'in', partitions: 2 })
  const { timer } = nodeDoors()
  const waits = new Set<() => void>()
  const doors = {
    timer(ms: number, due: () => void) {
      if (Math.abs(ms - START_MS) > 2000) return timer(ms, due)
      waits.add(due)
      return () => void waits.delete(due)
    },
  }
  const client = await Client.connect(cluster.connection.bootstrap, { doors })
  const system = await System.start({ workers: 1, cluster: client })
  const gate = new BroadcastChannel(GATE)
  t.teardown(async () => {
    gate.postMessage('go')
    gate.close()
    await system.close()
    await client.close()
    await cluster.close()
  })
  const running = system.run(late)
  await once(gate, 'message')
  for (const due of [...waits]) due()
  await t.rejects(running, {
    code: 'TIMED_OUT',
    message: /^The partitions of the processor 'late' did not start within 47000 ms: .* importing/,
    hint: /libuv's thread pool/,
  })
  t.same([system.lookup(late, '0'), system.lookup(late, '1')], [undefined, undefined])
  gate.postMessage('go')
  t.same((await system.run(late)).partitions, [0, 1])
})
