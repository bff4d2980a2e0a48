// A float is read as the first of its texts with 6 to 9 digits that gives it back.
import * as fc from 'fast-check'
import t from 'tap'
import { shortFloat } from './short-float.ts'

t.test('a float has the digits that were written', (t) => {
  for (const it of [0, 0.1, -19.99, 1e-7, 16777216, 3.4028235e38, 1.1754944e-38, 1e22, 1e23])
    t.equal(shortFloat(Math.fround(it)), it)
  t.end()
})

t.test('any float has the digits of toPrecision', async (t) => {
  const ofBits = fc.integer().map((it) => new Float32Array(Int32Array.of(it).buffer)[0] ?? 0)
  const property = fc.property(ofBits.filter(Number.isFinite), (value) => {
    const texts = [6, 7, 8, 9].map((digits) => Number(value.toPrecision(digits)))
    return shortFloat(value) === texts.find((it) => Math.fround(it) === value)
  })
  await t.resolves(fc.assert(property, { numRuns: 20_000 }))
})
