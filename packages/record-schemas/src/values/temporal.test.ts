// A value without a zone has the nanoseconds that Temporal itself counts, in any year and calendar.
import * as fc from 'fast-check'
import t from 'tap'
import { epochNanosOf } from './temporal.ts'

const DAY_NANOS = 86_400_000_000_000n
const EPOCH = new Temporal.PlainDate(1970, 1, 1)

t.test('days and times of day', async (t) => {
  // Temporal's first and last day, and the days around the years 0 to 99.
  const days = fc.oneof(
    fc.constantFrom(-100_000_001, 100_000_000),
    fc.integer({ min: -100_000_000, max: 100_000_000 }),
    fc.integer({ min: -720_000, max: -680_000 }),
  )
  const nanos = fc.integer({ min: 1, max: Number(DAY_NANOS) - 1 })
  const calendar = fc.constantFrom('iso8601', 'gregory', 'buddhist')
  const property = fc.property(days, nanos, calendar, (days, nanoseconds, calendar) => {
    const date = EPOCH.add({ days }).withCalendar(calendar)
    const time = new Temporal.PlainTime().add({ nanoseconds })
    const [ofDate, ofTime] = [BigInt(days) * DAY_NANOS, BigInt(nanoseconds)]
    return (
      epochNanosOf(date) === ofDate &&
      epochNanosOf(time) === ofTime &&
      epochNanosOf(date.toPlainDateTime(time)) === ofDate + ofTime
    )
  })
  await t.resolves(fc.assert(property, { numRuns: 500 }))
})
