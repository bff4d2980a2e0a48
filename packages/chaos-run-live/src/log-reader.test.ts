// Each total reads the logs for itself, so reads overlap.

import t from 'tap'
import { LogReader } from './log-reader.ts'

/** A cluster whose topic `orders` has two records. Its first description can fail. */
function readerOf(failures = 0) {
  let left = failures
  const records = [0n, 1n].map((offset) => ({
    ...{ offset, timestamp: new Date(0), key: null, value: null, headers: [] },
  }))
  const admin = {
    listTopics: async () => [{ name: 'orders' }],
    describeTopics: async () => {
      if (left-- > 0) throw new Error('no leader')
      return [{ partitions: [{ partition: 0 }] }]
    },
    describeConfigs: async () => [],
    listOffsets: async () => [{ partition: 0, offset: 2n }],
  }
  const consumer = () => {
    let reached = (_: boolean) => {}
    const isReached = new Promise<boolean>((resolve) => (reached = resolve))
    return {
      async *batches() {
        yield { partition: 0, records }
        reached(true)
      },
      reach: () => isReached,
      position: () => 2n,
    }
  }
  const context = {
    ...{ cluster: { admin, consumer }, signal: new AbortController().signal },
    ...{ history: { bys: [] }, schemas: { settled: async () => {} } },
  }
  const reader = new LogReader(context as never, { copyTo: async () => {} } as never)
  return async () =>
    (await reader.read(['orders'], false)).all.flatMap((log) => log.records.map((it) => it.offset))
}

t.test('reads at the same time have each record once', async (t) => {
  const read = readerOf()
  t.same(await Promise.all([read(), read()]), [
    [0, 1],
    [0, 1],
  ])
})

t.test('a topic that could not be described is tried again', async (t) => {
  const read = readerOf(1)
  await t.rejects(read(), { message: 'no leader' })
  t.same(await read(), [0, 1])
})
