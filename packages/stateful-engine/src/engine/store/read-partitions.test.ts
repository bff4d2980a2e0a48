// Partitions are read side by side as far as their results fit into memory.
import { setImmediate } from 'node:timers/promises'
import t from 'tap'
import { type PartitionRead, readPartitions } from './read-partitions.ts'

const MIB = 1024 * 1024

/** Reads partitions of these sizes, a MiB in each turn. */
async function readAll(sizes: number[]) {
  const held = new Map<number, number>()
  const seen = { order: [] as number[], readingMax: 0, heldMax: 0, reads: 0 }
  let reading = 0
  const read = async ({ partition, signal, resize }: PartitionRead) => {
    seen.reads++
    seen.readingMax = Math.max(seen.readingMax, ++reading)
    signal?.addEventListener('abort', () => held.delete(partition))
    try {
      for (let size = 0; size <= (sizes[partition] ?? 0); size++) {
        await setImmediate()
        signal?.throwIfAborted()
        held.set(partition, size)
        resize(size * MIB)
        seen.heldMax = Math.max(
          seen.heldMax,
          [...held.values()].reduce((a, b) => a + b, 0),
        )
      }
      return partition
    } finally {
      reading--
    }
  }
  for await (const partition of readPartitions([...sizes.keys()], undefined, read)) {
    if (reading > 0) throw new Error('a partition is still being read')
    held.delete(partition)
    seen.order.push(partition)
  }
  return seen
}

t.test('small partitions are read together, and once', async (t) => {
  const sizes = Array(40).fill(0)
  t.has(await readAll(sizes), { order: [...sizes.keys()], readingMax: 32, reads: 40 })
})

t.test('large partitions wait for a later turn', async (t) => {
  const sizes = [1, 20, 20, 3, 30, 0, 12, 12, 12]
  t.has(await readAll(sizes), { order: [...sizes.keys()], heldMax: 32 })
  t.has(await readAll([50, 50]), { order: [0, 1], heldMax: 50 })
})

t.test('a failure ends the other reads', async (t) => {
  const reasons: unknown[] = []
  const error = new Error('unreadable')
  const read = ({ partition, signal }: PartitionRead) =>
    new Promise((_, reject) => {
      signal?.addEventListener('abort', () => reasons.push(signal.reason))
      if (partition === 1) reject(error)
    })
  await t.rejects(readPartitions([0, 1], undefined, read).next(), error)
  t.same(reasons, [error, error])
})
