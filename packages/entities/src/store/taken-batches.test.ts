// Which records of the inbox count as repeats.

import { PartitionStore } from '@actorlog/stateful-engine/engine'
import t from 'tap'
import { KEEP_MS, TakenBatches } from './taken-batches.ts'

function owner(store = new PartitionStore(undefined), inbox = 'id') {
  const taken = new TakenBatches(store, inbox)
  /** Those of the sequences that are repeats. */
  const repeats = (sequences: number[], { producerId = 7, producerEpoch = 0, time = 0 } = {}) => {
    const found = sequences.filter((sequence) => {
      const batch = { producerId, producerEpoch, baseOffset: 90, nextOffset: 99 }
      return taken.isRepeat({ ...batch, baseSequence: sequence - 1 }, 91n, time)
    })
    taken.flush()
    return found
  }
  return { store, repeats }
}

t.test('only a sequence that was taken, also for the next owner', async (t) => {
  const { store, repeats } = owner()
  t.same(repeats([1, 2, 3, 2, 3, 4]), [2, 3])
  t.same(owner(store).repeats([4, 5]), [4])
  t.same(repeats([8, 9, 6, 7, 8, 5, 10]), [8, 5], 'one that was overtaken is none')
  t.same(repeats([1], { producerId: 8 }), [])
  t.same(repeats([1, 1], { producerEpoch: 1 }), [1])
  t.same(repeats([10]), [10], 'an earlier epoch is still known')
  t.same(owner(store, 'copy').repeats([10]), [], 'but not in a copy of the topics')
})

t.test('sequences that begin again are new', async (t) => {
  const { repeats } = owner()
  t.same(repeats([1, 2, 2 ** 30, 2 ** 31 - 1, 2 ** 31, 1, 2, 2 ** 31 - 1]), [2 ** 31 - 1])
})

t.test('a producer is forgotten an hour after its last record', async (t) => {
  const { store, repeats } = owner()
  repeats([1])
  t.same(repeats([1], { time: KEEP_MS }), [1])
  repeats([1], { producerId: 8, time: 2 * KEEP_MS + 1 })
  t.same(
    store.range('', 9).map(([key]) => key),
    ['p:8'],
  )
})
