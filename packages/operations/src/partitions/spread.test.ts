// Partitions spread over brokers: even, few copies, racks apart, whatever was there before.
import { assert } from '@actorlog/assert'
import * as fc from 'fast-check'
import t from 'tap'
import { type Place, type Placed, spread } from './spread.ts'

const at = (...replicas: readonly number[][]): Placed[] => {
  return replicas.map((its, partition) => ({ topic: 'a', partition, replicas: its }))
}
const places = (...ids: readonly number[]): Place[] => ids.map((id) => ({ id, rack: null }))

t.test('what lies well stays', async (t) => {
  const even = at([1, 2], [2, 3], [3, 1])
  t.same(spread(even, places(1, 2, 3)), [
    [1, 2],
    [2, 3],
    [3, 1],
  ])
  t.same(spread(even, places(1, 2, 3), 1), [[1], [2], [3]], 'fewer replicas')
})

t.test('a broker is emptied, another one filled', async (t) => {
  t.same(spread(at([1, 2], [2, 1], [1, 2]), places(2, 3)), [
    [3, 2],
    [2, 3],
    [2, 3],
  ])
  const grown = spread(at([1], [1], [1], [1]), places(1, 2))
  t.same(grown.flat().sort(), [1, 1, 2, 2])
})

t.test('replicas stand on as many racks as there are', async (t) => {
  const brokers = [1, 2, 3, 4].map((id) => ({ id, rack: id < 3 ? 'a' : 'b' }))
  for (const [one = 0, other = 0] of spread(at([1], [2], [3]), brokers, 2)) {
    t.not(one < 3, other < 3, `${one} and ${other}`)
  }
})

t.test('always even, whole and without doubles', async () => {
  const partition = fc.uniqueArray(fc.integer({ min: 1, max: 6 }), { minLength: 1, maxLength: 4 })
  const partitions = fc.array(partition, { minLength: 1, maxLength: 20 })
  const brokers = fc.uniqueArray(fc.integer({ min: 1, max: 8 }), { minLength: 1, maxLength: 6 })
  await fc.assert(
    fc.property(partitions, brokers, (before, ids) => {
      const goals = spread(at(...before), places(...ids))
      for (const [index, goal] of goals.entries()) {
        const count = Math.min(ids.length, before[index]?.length ?? 0)
        assert(new Set(goal).size === count && goal.length === count, 'as many as there were')
        assert(
          goal.every((id) => ids.includes(id)),
          'only where they may be',
        )
      }
      const load = ids.map((id) => goals.filter((goal) => goal.includes(id)).length)
      assert(Math.max(...load) - Math.min(...load) <= 1, 'evenly', { load })
    }),
  )
})
