// JSON keeps each number that a double would change, wherever it stands.
import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
import t from 'tap'
import { parseJsonRounded, parseJsonValue } from './json-value.ts'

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
  const indents = Array.from({ length: 33 }, (_, count) => ' '.repeat(count))
  for (const it of numbers)
    for (const place of PLACES)
      t.same(
        indents.map((indent) => inexactIn(indent + place(it))),
        indents.map(() => [it]),
      )
  t.end()
})

t.test('no double that JavaScript writes with a fraction is reported', async (t) => {
  const fraction = fc.double({ min: -1e15, max: 1e15, noNaN: true })
  const property = fc.property(fraction, (it) =>
    PLACES.every((place) => inexactIn(place(String(it))).length === 0),
  )
  await t.resolves(fc.assert(property))
})

t.test(
  'a caller that lets fractions be rounded gets each unsafe integer, at any position',
  async (t) => {
    const exact = (digits: string) => (/^-?\d+$/.test(digits) ? BigInt(digits) : Number(digits))
    const number = fc.oneof(
      fc.bigInt({ min: -(10n ** 20n), max: 10n ** 20n }).map(String),
      fc.integer({ min: -3, max: 3 }).map((it) => String(2n ** 53n + BigInt(it))),
      fc.stringMatching(/^-?[1-9]\d{0,18}(\.\d{1,20})?(e-?\d{1,3})?$/),
    )
    const text = fc
      .tuple(fc.nat(40), fc.array(number, { maxLength: 4 }), fc.constantFrom(...PLACES))
      .map(([spaces, numbers, place]) =>
        ' '.repeat(spaces).concat(place(numbers.length === 1 ? numbers.join() : `[${numbers}]`)),
      )
    const property = fc.property(text, (it) =>
      isDeepStrictEqual(parseJsonRounded(it, exact), parseJsonValue(it, exact)),
    )
    await t.resolves(fc.assert(property, { numRuns: 2_000 }))
  },
)
