// `sasl.jaas.config`, as people write it and as they should not.

import fc from 'fast-check'
import t from 'tap'
import { parseJaas } from './jaas.ts'

t.test('options may be quoted either way, escaped, or bare', async (t) => {
  t.same(parseJaas(`a.b.Module required username="al ice" password='x;"=\\'' tokenauth = true ;`), {
    module: 'a.b.Module',
    options: new Map([
      ['username', 'al ice'],
      ['password', `x;"='`],
      ['tokenauth', 'true'],
    ]),
  })
})

t.test('a fault names the cause, and no secret', async (t) => {
  for (const [text, fault] of [
    ['M required password="secret"', /semicolon/],
    ['M required password="secret;', /quote/],
    ['M password="secret";', /required/],
    ['M required password secret;', /option 1/],
    ['M required; N required password=secret;', /one login module/],
  ] as const) {
    t.match(parseJaas(text), { fault })
    t.notMatch(JSON.stringify(parseJaas(text)), 'secret')
  }
})

t.test('any text gives an entry or a fault', async (t) => {
  const pieces = fc.constantFrom('M', ' required ', '"', "'", '\\', '=', ';', ' ', 'a', '\n')
  const results = fc
    .sample(fc.array(pieces, { maxLength: 30 }), { seed: 1, numRuns: 3000 })
    .map((words) => parseJaas(`M required ${words.join('')};`))
  t.ok(results.some((result) => 'options' in result))
  t.ok(results.every((result) => 'options' in result !== 'fault' in result))
})
