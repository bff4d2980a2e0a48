// What is due comes in its order, whatever else is added and taken out.
import * as fc from 'fast-check'
import t from 'tap'
import { Due, TimerHeap } from './timer-heap.ts'

t.test('what is due comes by time, then by age, and may leave early', async (t) => {
  const steps = fc.array(fc.record({ dueAt: fc.nat({ max: 20 }), leaves: fc.boolean() }), {
    maxLength: 100,
  })
  await fc.assert(
    fc.property(steps, (steps) => {
      const heap = new TimerHeap<number>()
      const items = steps.map(({ dueAt }, i) => new Due(dueAt, i))
      for (const item of items) heap.add(item)
      const stays = items.filter((item, i) => {
        if (steps[i]?.leaves) heap.remove(item)
        return !steps[i]?.leaves
      })
      stays.sort((a, b) => a.dueAt - b.dueAt || a.sequence - b.sequence)
      t.equal(heap.count, stays.length)
      for (const item of stays) {
        t.equal(heap.nextDueAt, item.dueAt)
        t.equal(heap.take(item.dueAt - 1), undefined)
        t.equal(heap.take(item.dueAt), item.what)
        t.equal(item.place, -1)
      }
      t.equal(heap.nextDueAt, Number.POSITIVE_INFINITY)
    }),
    { numRuns: 50 },
  )
})
