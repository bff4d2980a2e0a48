// The forms of a duration and of a point in time.
import { runInNewContext } from 'node:vm'
import t from 'tap'
import { epochMsOf } from './date-or-instant.ts'
import { parseDuration, parseSignedDuration } from './duration.ts'

const of = Temporal.Duration.from

t.test('a Temporal.Duration has its length in whole milliseconds', async (t) => {
  const lengths = {
    PT0S: 0,
    PT1M30S: 90_000,
    P1W2DT3H: 9 * 86_400_000 + 3 * 3_600_000,
    'PT1.999999999S': 1999,
    'PT0.0009S': 0,
  }
  for (const [text, ms] of Object.entries(lengths)) t.equal(parseDuration(of(text)), ms, text)
  t.equal(parseDuration(of({ microseconds: 1500, nanoseconds: 2_500_000 })), 4)
  t.equal(parseDuration(runInNewContext("Temporal.Duration.from('PT2S')")), 2000)
})

t.test('months, years and other objects are no duration', async (t) => {
  const others = [of('P1M'), of('P1Y'), of('-P1M'), { seconds: 1 }, 'PT1S', null, Symbol('1s'), 1n]
  for (const other of [...others, new Date(1), Temporal.Instant.fromEpochMilliseconds(1)])
    t.equal(parseSignedDuration(other), undefined)
})

t.test('only a signed duration may be negative', async (t) => {
  const negatives = [of('-PT1.5009S'), -1500]
  t.same(negatives.map(parseSignedDuration), [-1500, -1500])
  t.same(negatives.map(parseDuration), [undefined, undefined])
  t.ok(Object.is(parseDuration(of('-PT0.0001S')), 0))
})

t.test('a Date, an Instant and a ZonedDateTime give their milliseconds', async (t) => {
  const instant = Temporal.Instant.from('1970-01-01T00:00:01.000999999Z')
  const zoned = instant.toZonedDateTimeISO('Asia/Kolkata').withCalendar('hebrew')
  for (const time of [new Date(1000), runInNewContext('new Date(1000)'), instant, zoned])
    t.equal(epochMsOf(time), 1000)
  t.equal(epochMsOf(Temporal.Instant.fromEpochNanoseconds(-1n)), -1)
  t.same(epochMsOf(new Date(Number.NaN)), Number.NaN)
  for (const other of [zoned.toPlainDateTime(), zoned.toPlainDate(), of('PT1S'), 1000, null, {}])
    t.equal(epochMsOf(other), undefined)
})
