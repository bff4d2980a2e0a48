// The context of a handler of `consumer.run` as the options of other calls.

import { actor } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from './actors/system.ts'
import { Cluster } from './cluster/cluster.ts'

t.test(
  "a call takes a handler's context as its options, and no other unknown option",
  async (t) => {
    await using cluster = await Cluster.start({ brokers: 1 })
    await using system = await System.start({ workers: 0, cluster })
    const echo = await system.spawn(
      actor('echo', { state: () => ({}), on: { ping: () => 'pong' } }),
      'a',
    )
    const producer = cluster.producer()
    const record = { value: 'book' }
    await producer.send('orders', record)
    const done = new AbortController()
    await using consumer = cluster.consumer({ topics: 'orders', group: 'g', from: 'earliest' })
    await consumer.run(
      async (_, context) => {
        await producer.send('copies', record, context)
        await producer.send('copies', record, { ...context, timeout: '30s' })
        await producer.flush(context)
        await consumer.lag(context)
        t.ok((await cluster.admin.listTopics(context)).length >= 2)
        t.equal(await echo.with(context).ask.ping(), 'pong')
        const others: object[] = [
          { ...context, acls: 1 },
          { attempt: 1 },
          { signal: done.signal, attempt: 1 },
        ]
        for (const options of others) {
          await t.rejects(async () => producer.send('copies', record, options), /unknown option "a/)
          t.throws(() => echo.with(options), /has no option 'a/)
        }
        done.abort()
      },
      { signal: done.signal },
    )
  },
)
