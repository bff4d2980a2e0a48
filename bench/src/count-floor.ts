// The least that a program on our client must do to count by key and minute, exactly once: changed counts, results and
// offsets share a transaction every 100 ms. It has no retries, timers or recovery.
import type { ConnectedCluster } from 'actorlog'
import { exportUrl, OWN_LIBRARY } from './checkout-export.ts'
import { type Job, PARTITIONS, WINDOW_MS } from './processor-loads.ts'

const { codec, topic }: typeof import('actorlog') = await import(exportUrl(OWN_LIBRARY, 'actorlog'))
const COMMIT_MS = 100
const text = { key: codec.string, value: codec.string, partitions: PARTITIONS }

/** Resolves when it has committed the last record of each partition. */
export async function countByHand(
  cluster: ConnectedCluster,
  { name, inputs, output }: Job,
): Promise<void> {
  const changelog = topic(`${name}-changelog`, text)
  await cluster.admin.createTopics([changelog])
  await using producer = cluster.producer({ transactionalId: name })
  await producer.initTransactions()
  await using consumer = cluster.consumer({
    group: name,
    topics: topic(`${inputs}-input`, text),
    from: 'earliest',
    commit: 'manual',
    isolation: 'read_committed',
  })
  const open = new Map<number, { start: number; counts: Map<string, number> }>()
  let results: { key: string; value: string }[] = []
  let [committedAt, ends] = [performance.now(), 0]
  for await (const { partition, records } of consumer.batches()) {
    const window = open.get(partition) ?? { start: 0, counts: new Map<string, number>() }
    open.set(partition, window)
    for (const { key, timestamp } of records) {
      const start = timestamp.getTime() - (timestamp.getTime() % WINDOW_MS)
      if (start > window.start) {
        for (const [key, n] of window.counts)
          results.push({ key: `${key}@${window.start}`, value: `${n}` })
        window.start = start
        window.counts = new Map()
      }
      window.counts.set(key, (window.counts.get(key) ?? 0) + 1)
      if (key === 'end') ends++
    }
    if (ends < PARTITIONS && performance.now() - committedAt < COMMIT_MS) continue
    const changes = [...open].flatMap(([partition, { start, counts }]) =>
      [...counts].map(([key, n]) => ({ key: `${key}@${start}`, value: `${n}`, partition })),
    )
    await producer.transaction(async (it) => {
      await Promise.all([it.sendBatch(changelog, changes), it.sendBatch(output, results)])
      await it.sendOffsets(consumer)
    })
    results = []
    committedAt = performance.now()
    if (ends === PARTITIONS) return
  }
}
