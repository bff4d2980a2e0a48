// The timers of a processor must leave its records their turn, and its states their time. In virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { topic } from '@actorlog/client'
import { processor } from '@actorlog/stateful-system'
import t from 'tap'
import { codec } from '../../schemas/codec.ts'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

const input = topic('input', { key: codec.string, value: codec.json<number>(), partitions: 1 })

for (const how of ['every', 'after'] as const)
  t.test(
    `a timer of '${how}' that is slower than its interval delays no record for long`,
    async (t) => {
      let delayMs = Number.POSITIVE_INFINITY
      const definition = processor('polls', {
        input,
        process(_, { key, value }) {
          if (key === 'poll') this[how](100, 'poll')
          else delayMs = Date.now() - value
        },
        on: {
          async poll() {
            await sleep(1000)
            if (how === 'after') this.after(0, 'poll')
          },
        },
      })
      await withSystem({}, async ({ system, cluster }) => {
        await cluster.admin.createTopics([input])
        const job = await system.run(definition)
        await using producer = cluster.producer()
        await producer.send(input, { key: 'poll', value: 0 })
        await sleep(20_000)
        await producer.send(input, { key: 'other', value: Date.now() })
        await sleep(5000)
        await job.close()
      })()
      t.ok(delayMs < 3000, `${delayMs} ms`)
    },
  )

t.test('a state that was used during a rollback does not expire early', async (t) => {
  const counting = (more: { expireAfter?: '20s' }) =>
    processor('counts', { input, state: () => ({ n: 0 }), process: (s) => void s.n++, ...more })
  const seen: unknown[] = []
  await withSystem({}, async ({ system, cluster }) => {
    await cluster.admin.createTopics([input])
    await using producer = cluster.producer()
    for (const more of [{ expireAfter: '20s' } as const, {}, {}, {}]) {
      await using _ = await system.run(counting(more))
      await producer.send(input, { key: 'a', value: 0 })
      await sleep(8000)
    }
    const job = await system.run(counting({ expireAfter: '20s' }))
    for (const ms of [5000, 20_000]) seen.push(await sleep(ms).then(() => job.get('a')))
  })()
  t.same(seen, [{ n: 4 }, undefined])
})
