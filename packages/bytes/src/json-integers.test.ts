// Integers beyond 2^53 keep their digits, and the rest of a text is read as JSON.parse reads it.

import * as fc from 'fast-check'
import t from 'tap'
import { parseJsonExactly, stringifyBigints } from './json-integers.ts'

t.test('only integers that a number would change become bigints', (t) => {
  const cases: [string, unknown][] = [
    ['9007199254740991', 9007199254740991],
    ['9007199254740993', 9007199254740993n],
    ['[1,\n-9223372036854775808]', [1, -9223372036854775808n]],
    ['1700000000000000000', 1.7e18],
    [
      '[0.12345678901234567891,12345678901234567891e-19]',
      [0.12345678901234568, 1.2345678901234567],
    ],
    [
      '{"a\\" 9007199254740993":" 9007199254740993"}',
      { 'a" 9007199254740993': ' 9007199254740993' },
    ],
    ['{"__proto__":9007199254740993}', { ['__proto__']: 9007199254740993n }],
  ]
  for (const [text, value] of cases) t.strictSame(parseJsonExactly(text), value, text)
  t.throws(() => parseJsonExactly('{9007199254740993:1}'), SyntaxError)
  t.end()
})

t.test('a bigint is found at any place in a text, and written back', async (t) => {
  const large = fc.bigInt({ min: 2n ** 53n, max: 2n ** 70n })
  const property = fc.property(fc.string(), large, fc.jsonValue(), (name, id, rest) => {
    const text = `[{${JSON.stringify(name)}:${id}},"n${id}",-${id}]`
    const value = [{ [name]: id }, `n${id}`, -id]
    return (
      stringifyBigints(value) === text &&
      stringifyBigints(parseJsonExactly(text, BigInt)) === text &&
      stringifyBigints(parseJsonExactly(JSON.stringify(rest))) === JSON.stringify(rest)
    )
  })
  await t.resolves(fc.assert(property))
})
