// An event just before the end of a test belongs to that test.
import t from 'tap'
import { isWithin } from './history-filter.ts'

t.test('a span has all of its last millisecond', async (t) => {
  const within = (timestamp: number) => isWithin({ timestamp }, { from: 10, to: 20 })
  t.same([9.9, 10, 20.6, 21].map(within), [false, true, true, false])
})
