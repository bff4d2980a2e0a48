// What goes into one transaction of a partition of entities. In virtual time.

import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from '@actorlog/assert/eventually'
import type { Client } from '@actorlog/client'
import { entity } from '@actorlog/stateful-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

const COUNT = 100
const TEXT = 'x'.repeat(20_000)

/** The bytes of each transaction, up to the last large record. A marker leaves a gap in the offsets. */
async function transactionSizes(cluster: Client, topics: string) {
  await using consumer = cluster.consumer({ topics, from: 'earliest', isolation: 'read_committed' })
  const sizes: number[] = []
  let [next, count] = [-1n, 0]
  for await (const { offset, value } of consumer) {
    const bytes = value?.length ?? 0
    sizes.push(bytes + (offset === next ? (sizes.pop() ?? 0) : 0))
    next = offset + 1n
    if (bytes >= TEXT.length && ++count === COUNT) break
  }
  return sizes
}

t.test(
  'async handlers that end together commit in small transactions, also in a stop',
  async (t) => {
    let [calls, largest] = [0, 0]
    const report = entity('report', {
      partitions: 1,
      on: {
        async publish() {
          calls++
          await sleep(5000 - (Date.now() % 5000))
          this.send('reports', { partition: 0, value: TEXT })
        },
      },
    })
    await withSystem({}, async ({ system, cluster }) => {
      await cluster.admin.createTopics([{ name: 'reports' }])
      for (let id = 0; id < COUNT; id++) await system.entity(report, `${id}`).tell.publish()
      const running = await system.run(report)
      await eventually(() => calls >= COUNT)
      await running.close({ timeout: '20s' })
      largest = Math.max(...(await transactionSizes(cluster, 'reports')))
    })()
    t.equal(calls, COUNT)
    t.ok(largest < (COUNT * TEXT.length) / 4, `${largest} bytes`)
  },
)

t.test('the backlog of a slow entity is stored in small transactions', async (t) => {
  let [handled, largest] = [0, 0]
  const slow = entity('slow', {
    partitions: 1,
    on: {
      async take(_, text: string) {
        if (text === TEXT && handled++ === 0) await sleep(10_000)
      },
      count: () => handled,
    },
  })
  await withSystem({}, async ({ system, cluster }) => {
    const one = system.entity(slow, 'a').with({ timeout: '1m' })
    for (let count = 0; count < COUNT; count++) await one.tell.take(TEXT)
    await system.run(slow)
    await one.ask.count()
    largest = Math.max(...(await transactionSizes(cluster, 'entity.slow.changelog')))
  })()
  t.equal(handled, COUNT)
  t.ok(largest < (COUNT * TEXT.length) / 4, `${largest} bytes`)
})

t.test(
  'what the topics of a kind refuse fails one handler, until their limit is raised',
  async (t) => {
    const seen: unknown[] = []
    const small = entity('small', {
      partitions: 1,
      topics: { config: { 'max.message.bytes': 10_000 } },
      state: () => ({ text: '' }),
      on: {
        keep: (s) => void Object.assign(s, { text: TEXT }),
        answer: () => TEXT,
        pass() {
          void this.entity(small, 'b').tell.take(TEXT)
        },
        take: (s, _: string) => s.text.length,
      },
    })
    await withSystem({}, async ({ system, cluster }) => {
      await system.run(small)
      const { ask } = system.entity(small, 'a').with({ timeout: '1m' })
      for (const call of [ask.keep, ask.answer, ask.pass])
        await call().catch(({ message }) =>
          seen.push(/'entity.small.(\w+)' would/.exec(message)?.[1]),
        )
      seen.push(await ask.take(''))
      await cluster.admin.alterConfigs({ type: 'topic', name: 'entity.small.changelog' }, [
        { name: 'max.message.bytes', operation: 'set', value: '100000' },
      ])
      await sleep(300_000)
      await ask.keep()
      seen.push(await ask.take(''))
    })()
    t.same(seen, ['changelog', 'replies', 'inbox', 0, TEXT.length])
  },
)
