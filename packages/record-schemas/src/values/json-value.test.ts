// JSON keeps each number that a double would change, wherever it stands.
import * as fc from 'fast-check'
import t from 'tap'
import { parseJsonValue } from './json-value.ts'

const PLACES = [
  (it: string) => it,
  (it: string) => `[0.30000000000000004,${it}]`,
  (it: string) => `{"id":"166985906845763020","a":\n${it}}`,
  (it: string) => `["a, 9007199254740993",[${it}]]`,
]

const inexactIn = (json: string) => {
  const found: string[] = []
  parseJsonValue(json, (digits) => found.push(digits))
  return found
}

t.test('a number with more digits or a larger exponent than a double has is reported', (t) => {
  const numbers = [
    '9007199254740993',
    '-9007199254740992',
    '0.12345678901234567891',
    '1e400',
    '-1.5E-400',
    '1e0000000000000400',
  ]
  for (const it of numbers) for (const place of PLACES) t.same(inexactIn(place(it)), [it])
  t.end()
})

t.test('no double that JavaScript writes with a fraction is reported', async (t) => {
  const fraction = fc.double({ min: -1e15, max: 1e15, noNaN: true })
  const property = fc.property(fraction, (it) =>
    PLACES.every((place) => inexactIn(place(String(it))).length === 0),
  )
  await t.resolves(fc.assert(property))
})
