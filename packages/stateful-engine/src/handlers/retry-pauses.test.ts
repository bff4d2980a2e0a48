// How long a pause is, whatever the wall clock does.
import t from 'tap'
import { RetryPauses } from './retry-pauses.ts'

const retry = (backoffMs: number) => ({ attempts: 9, backoffMs, isRetried: () => true })

t.test('it doubles up to 30 s, or stays as long as the first', async (t) => {
  const lengthOf = (backoffMs: number, attempts: number) => {
    const pauses = new RetryPauses()
    pauses.begin('a', retry(backoffMs), attempts, 0)
    return pauses.nextAt
  }
  t.same(
    [1, 2, 3, 10, 2000].map((it) => lengthOf(100, it)),
    [100, 200, 400, 30_000, 30_000],
  )
  t.same(
    [1, 2, 3, 2000].map((it) => lengthOf(0, it)),
    [1, 2, 4, 30_000],
  )
  t.equal(lengthOf(60_000, 5), 60_000)
})

t.test('it ends after its length although the clock is set back', async (t) => {
  const pauses = new RetryPauses()
  pauses.begin('a', retry(100), 1, 5000)
  t.same(
    [5040, 1040, 1099].map((now) => pauses.takeDue(now)),
    [undefined, undefined, undefined],
  )
  t.same([pauses.nextAt, pauses.takeDue(1100), pauses.count], [1100, 'a', 0])
})
