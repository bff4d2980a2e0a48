// `sasl.jaas.config`, as people write it and as they should not.

import * as fc from 'fast-check'
import t from 'tap'
import { formatJaas, parseJaas, parseJaasFile } from './jaas.ts'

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
  const texts = await fc.sample(fc.array(pieces, { maxLength: 30 }), { numRuns: 3000 })
  const results = texts.map((words) => parseJaas(`M required ${words.join('')};`))
  t.ok(results.some((result) => 'options' in result))
  t.ok(results.every((result) => 'options' in result !== 'fault' in result))
})

t.test('a file has sections, several modules and comments', async (t) => {
  const text = `// it's "here"
    KafkaServer { a.Plain required /* user_x="y"; */ user_a="p//q}\\t\\101"; a.Scram required; };
    sasl_ssl.KafkaServer{a.Plain REQUIRED user_b=c;};`
  t.strictSame(
    parseJaasFile(text),
    new Map([
      [
        'KafkaServer',
        [
          { module: 'a.Plain', options: new Map([['user_a', 'p//q}\tA']]) },
          { module: 'a.Scram', options: new Map() },
        ],
      ],
      ['sasl_ssl.KafkaServer', [{ module: 'a.Plain', options: new Map([['user_b', 'c']]) }]],
    ]),
  )
  for (const [wrong, fault] of [
    ['K {\nM required\na="secret"\n};', 'line 3: it must end with a semicolon'],
    ['K {\nM required;\n}\n', 'line 3: a section must end with };'],
    ['K {};\nK {};', 'line 2: this section is there twice'],
    ['# secret\nK {};', 'line 1: a comment begins with //, not with #'],
    ['secret\nK {};', 'line 1: a section must begin with its name and {'],
    ['K {\n/* M', 'line 2: a comment is not closed'],
  ] as const)
    t.same(parseJaasFile(wrong), { fault })
})

t.test('what is formatted is read back', async (t) => {
  const pairs = fc.array(fc.tuple(fc.string(), fc.string({ unit: 'binary-ascii' })))
  const options = await fc.sample(pairs, { numRuns: 200 })
  const entries = options.map((it) => ({ module: 'M', options: new Map(it) }))
  t.strictSame(entries.map(formatJaas).map(parseJaas), entries)
})
