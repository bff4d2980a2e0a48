// Partitions spread evenly over the threads of a broker, by a rule that their folders can follow too.
import t from 'tap'
import { threadOfPartition } from './placement.ts'

function counts(partitions: readonly number[], threads: number): number[] {
  const all = partitions.map((partition) => threadOfPartition('orders', partition, threads))
  return Array.from({ length: threads }, (_, at) => all.filter((it) => it === at).length)
}

t.test('the partitions of a topic spread evenly', async (t) => {
  const partitions = Array.from({ length: 12 }, (_, at) => at)
  for (const threads of [1, 2, 3, 4, 6]) {
    t.same(counts(partitions, threads), new Array(threads).fill(12 / threads))
  }
})

t.test('so do those that one of three brokers leads', async (t) => {
  t.same(counts([1, 4, 7], 3), [1, 1, 1])
  t.same(counts([0, 3, 6, 9], 2), [2, 2])
})

t.test('names that may stand for the same folder are on the same thread', async (t) => {
  const long = 'x'.repeat(204)
  for (const threads of [2, 3, 5, 7]) {
    t.equal(threadOfPartition('Orders', 1, threads), threadOfPartition('orders', 1, threads))
    t.equal(threadOfPartition(`${long}y`, 1, threads), threadOfPartition(long, 1, threads))
  }
})
