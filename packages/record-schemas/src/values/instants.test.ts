// An instant's text is that of Date, and reads back.
import * as fc from 'fast-check'
import t from 'tap'
import { instantOf, instantText } from './instants.ts'

t.test('any time of the years 0 to 9999 has the text of toISOString', async (t) => {
  const ms = fc.integer({ min: -62_167_219_200_000, max: 253_402_300_799_999 })
  const property = fc.property(ms, (it) => {
    const date = new Date(it)
    const texts = [date, date.toISOString()].map((given) => {
      const instant = instantOf(given)
      return `${instant && instantText(instant, 3)}Z`
    })
    return texts.every((text) => text === date.toISOString())
  })
  await t.resolves(fc.assert(property, { numRuns: 5_000 }))
})

t.test('a text is read as Temporal reads it', async (t) => {
  const digits = (max: number, length = 2) =>
    fc.nat(max).map((it) => String(it).padStart(length, '0'))
  const zone = fc
    .tuple(fc.constantFrom('+', '-'), digits(24), digits(60))
    .map(([sign, hours, minutes]) => `${sign}${hours}:${minutes}`)
  const text = fc
    .tuple(
      fc.tuple(digits(9999, 4), digits(13), digits(32)),
      // Temporal takes a leap second, which no logical type has.
      fc.tuple(digits(24), digits(60), digits(59)),
      fc.stringMatching(/^(\.\d{1,10})?$/),
      fc.oneof(fc.constant('Z'), zone),
    )
    .map(([date, time, fraction, end]) => `${date.join('-')}T${time.join(':')}${fraction}${end}`)
  const expected = (it: string): bigint | undefined => {
    try {
      return Temporal.Instant.from(it).epochNanoseconds
    } catch {
      return undefined
    }
  }
  const property = fc.property(text, (it) => {
    const read = instantOf(it)
    return (read && BigInt(read.seconds) * 10n ** 9n + BigInt(read.nanos)) === expected(it)
  })
  await t.resolves(fc.assert(property, { numRuns: 5_000 }))
})

t.test('a zone and nine digits count, and a day that does not exist is no time', (t) => {
  t.same(instantOf('1970-01-01T00:00:00.000000001+01:00'), { seconds: -3600, nanos: 1 })
  for (const it of [
    '2026-02-30T00:00:00Z',
    '2026-01-01T24:00:00Z',
    '2016-12-31T23:59:60Z',
    '2026-01-01T00:00:00+25:00',
    '2026-01-01T00:00:00',
    new Date(Number.NaN),
  ])
    t.equal(instantOf(it), undefined, String(it))
  t.equal(instantText({ seconds: 253_402_300_800, nanos: 0 }, 0), undefined)
  t.end()
})
