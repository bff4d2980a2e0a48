// A value is checked by the keywords of its schema's draft, and by any pattern, within a bound.
import { searchSize } from '@actorlog/assert/long-tests'
import * as fc from 'fast-check'
import t from 'tap'
import {
  encodeFramed,
  InvalidValueError,
  type NamedSchema,
  parseJsonValue,
  parseSchema,
} from '../index.ts'
import { parseJsonSchema } from '../json/parse.ts'
import { Pattern } from '../json/pattern.ts'
import { PlainJson } from './json-plain.ts'
import { validateJson } from './json-validate.ts'
import { ValueLimitError, Walk } from './walk.ts'

const [D4, D6, D7] = [4, 6, 7].map((it) => `http://json-schema.org/draft-0${it}/schema#`)
const [D19, D20] = ['2019-09', '2020-12'].map((it) => `https://json-schema.org/draft/${it}/schema`)
const parse = (schema: unknown, lenient = false, references: NamedSchema[] = []) =>
  parseSchema({
    schemaType: 'JSON',
    schema: typeof schema === 'string' ? schema : JSON.stringify(schema),
    lenient,
    references,
  })
function isValid(schema: unknown, value: unknown, references: NamedSchema[] = []): boolean {
  const parsed = parse(schema, false, references)
  try {
    return encodeFramed(parsed, 1, value).length > 0
  } catch (error) {
    if (error instanceof InvalidValueError && !(error instanceof ValueLimitError)) return false
    throw error
  }
}

t.test('a keyword refuses a value only in the drafts that have it', async (t) => {
  const cases: [schema: object, value: unknown, refusing: unknown[]][] = [
    [{ const: 1 }, 2, [D6, D7, D19, D20]],
    [{ propertyNames: { maxLength: 1 } }, { ab: 1 }, [D6, D7, D19, D20]],
    [{ if: { type: 'string' }, else: { maximum: 0 } }, 1, [D7, D19, D20]],
    [{ definitions: { a: {} }, $ref: '#/definitions/a', maxLength: 2 }, 'abc', [D19, D20]],
    [{ dependencies: { a: ['b'] } }, { a: 1 }, [D4, D6, D7]],
    [{ dependentRequired: { a: ['b'] } }, { a: 1 }, [D19, D20]],
    [{ unevaluatedProperties: false }, { a: 1 }, [D19, D20]],
    [{ contains: {}, minContains: 2 }, [1], [D19, D20]],
    [{ contains: {}, unevaluatedItems: false }, [1], [D19]],
    [{ prefixItems: [{ type: 'string' }] }, [1], [D20]],
  ]
  for (const [schema, value, refusing] of cases) {
    const found = [D4, D6, D7, D19, D20].filter(
      ($schema) => !isValid({ $schema, ...schema }, value),
    )
    t.same(found, refusing, JSON.stringify(schema))
    t.equal(isValid(schema, value), !refusing.includes(D7), 'without $schema')
  }
  const later = [{ name: 'a.json', schema: JSON.stringify({ $schema: D20, prefixItems: [false] }) }]
  t.notOk(isValid({ $schema: D7, $ref: 'a.json' }, [1], later), 'a reference has its own draft')
  const $vocabulary = { 'https://json-schema.org/draft/2020-12/vocab/applicator': true }
  const meta = [{ name: 'meta', schema: JSON.stringify({ $schema: D20, $vocabulary }) }]
  t.same(
    [{ a: 1 }, { b: 1 }].map((it) =>
      isValid({ $schema: 'meta', properties: { a: false, b: { minimum: 5 } } }, it, meta),
    ),
    [false, true],
  )
})

t.test(
  'a dynamic reference finds the outermost anchor, and a meta-schema needs no reference',
  async (t) => {
    for (const [$schema, anchor, ref] of [
      [D19, { $recursiveAnchor: true }, { $recursiveRef: '#' }],
      [D20, { $dynamicAnchor: 'node' }, { $dynamicRef: '#node' }],
    ] as const) {
      const tree = [
        { name: 'tree', schema: JSON.stringify({ $schema, ...anchor, properties: { next: ref } }) },
      ]
      const named = { $schema, $ref: 'tree', required: ['name'] }
      t.ok(isValid({ ...named, ...anchor }, { name: 1, next: { name: 2 } }, tree))
      t.notOk(isValid({ ...named, ...anchor }, { name: 1, next: {} }, tree))
      t.ok(isValid(named, { name: 1, next: {} }, tree))
    }
    for (const $ref of [D4, D6, D7, D19, D20])
      t.same(
        [1, -1].map((minLength) => isValid({ $ref }, { not: { minLength } })),
        [true, false],
      )
  },
)

t.test('numbers are compared by all their digits', async (t) => {
  for (const keyword of ['"maximum": N', '"const": N', '"enum": [N]'])
    t.same(
      ['9007199254740995', '9007199254740996'].map((it) =>
        isValid(`{${keyword.replace('N', '9007199254740995')}}`, parseJsonValue(it)),
      ),
      [true, false],
    )
})

t.test(
  "what Java's parsers take is registered, and what another registry holds is read",
  async (t) => {
    for (const schema of [
      { examples: { a: 1 } },
      { $schema: D4, required: [], enum: [1, 1] },
      { $schema: D20, additionalItems: 1, dependencies: [] },
      { definitions: { unused: { $ref: 'nowhere' } } },
      { definitions: { a: {} }, $ref: '#/$defs/a' },
    ])
      t.doesNotThrow(() => parse(schema), JSON.stringify(schema))
    for (const [inner, message] of [
      [{ $ref: 'nowhere' }, /neither in the schema/],
      [{ $ref: '#/properties/a' }, /leads back to itself/],
      [{ pattern: '[' }, /malformed/],
    ] as const) {
      const schema = { properties: { a: inner } }
      t.throws(() => parse(schema), message)
      t.ok(encodeFramed(parse(schema, true), 1, { b: 'x' }))
      t.throws(() => encodeFramed(parse(schema, true), 1, { a: 'x' }), /cannot be checked/)
    }
    t.throws(() => parse({ required: true }), /#\/required must be a list of names/)
    t.ok(encodeFramed(parse({ required: true }, true), 1, {}))
  },
)

t.test('every pattern that is registered can be written with', async (t) => {
  const cases: [pattern: string, matching: string, other: string][] = [
    ['^.{1,2048}$', 'a'.repeat(2048), 'a'.repeat(2049)],
    ['^([a-z]{1,63}\\.){1,127}[a-z]{2,63}$', 'shop.test', 'shop'],
    ['^(?!\\s*$).+', ' a', '  '],
    ['^(?=.*\\d)(?=.*[A-Z]).{4,}$', 'abC1', 'abc1'],
    ['(?<!x)a(?<=^.a)', 'ba', 'xa'],
    ['^(["\'])\\w+\\1$', '"a"', '"a\''],
    ['(?i)^abc$', 'ABC', 'ABD'],
    ['\\Aa\\Z', 'a\n', 'AaZ'],
    ['^\\Qa+\\E\\z', 'a+', 'aa'],
    ['^\\ud83d\\ude00$', '😀', 'a'],
    ['(?m)^a$', 'a\rb', 'ab'],
    ['(?x) ^a b$ # words', 'ab', 'a b'],
    ['(?i)^(?!x)\\p{Alpha}+\\Q.\\E\\z', 'aB.', 'Xa.'],
    ['^\\p{Letter}[\\w-.]\\-$', 'é.-', '1.-'],
    ['^\\S+$', 'a😀', 'a\u00a0'],
    ['^(?=a)(a+)+$', 'a'.repeat(5_000), `${'a'.repeat(5_000)}!`],
  ]
  for (const [pattern, ...texts] of cases)
    t.same(
      texts.map((it) => isValid({ pattern }, it)),
      [true, false],
      pattern,
    )
  const spend = (steps: number, most: number) => (more: number) => {
    steps += more
    if (steps > most) throw new Error('bounded')
  }
  t.throws(
    () => new Pattern('(.*)(.*)(.*)\\1\\2\\3!').test('a'.repeat(500), spend(0, 1e6)),
    /bounded/,
  )
  const large = new Pattern('^[ab]{1000}')
  large.test('', () => undefined)
  t.notOk(large.test('ab', spend(0, 500)), 'its large program is not kept')
  t.throws(() => new Pattern('((){99999}){99999}').test('', spend(0, 1e6)), /bounded/)
})

t.test('a pattern matches what a RegExp does', async (t) => {
  const { term } = fc.letrec<{ term: string }>((tie) => ({
    term: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom('a', 'b', '.', '[^a]', '\\s', '^', '$', '\\b', '😀'),
      fc.tuple(tie('term'), fc.constantFrom('', '|'), tie('term')).map((it) => it.join('')),
      fc
        .tuple(fc.constantFrom('', '?=', '?!', '?<=', '?<!'), tie('term'))
        .map((it) => `(${it.join('')})`),
      fc
        .tuple(tie('term'), fc.constantFrom('*', '+?', '?', '{2}', '{1,2}', '{2,}'))
        .map(([a, b]) => `(?:${a})${b}`),
    ),
  }))
  const text = fc.string({ unit: fc.constantFrom('a', 'b', ' ', '\r', '😀'), maxLength: 5 })
  const property = fc.property(term, text, (source, it) => {
    // V8 also tries the middle of a surrogate pair, unless the pattern itself moves there.
    const wanted = new RegExp(`^[^]*(?:${source})`, 'u').test(it)
    return new Pattern(source).test(it, () => undefined) === wanted
  })
  await t.resolves(fc.assert(property, { numRuns: searchSize(300, 5_000) }))
})

t.test("up to draft 7, a pointer below an $id also finds the document's definitions", async (t) => {
  const to = { $id: '/properties/to', properties: { city: { $ref: '#/definitions/name' } } }
  const schema = { definitions: { name: { type: 'string' } }, properties: { to } }
  const own = {
    ...schema,
    properties: { to: { ...to, definitions: { name: { type: 'number' } } } },
  }
  const verdicts = (of: object) => ['a', 1].map((city) => isValid(of, { to: { city } }))
  t.same(verdicts(schema), [true, false])
  t.same(verdicts(own), [false, true])
  t.throws(() => parse({ $schema: D20, ...schema }), /neither in the schema/)
})

t.test('long lists in a schema count towards the limit of a value', async (t) => {
  const many = (it: unknown) => Array(2_000).fill(it)
  const wide = Object.fromEntries(many(0).map((it, at) => [at, it]))
  const cases: [schema: object, value: unknown][] = [
    [{ items: { allOf: many(true) } }, many(0)],
    [{ allOf: many({ uniqueItems: true }).slice(0, 50) }, Object.keys(wide)],
    [{ anyOf: many({ maxProperties: 1 }).slice(0, 100) }, wide],
  ]
  for (const [schema, value] of cases) {
    const parsed = parseJsonSchema({ schemaType: 'JSON', schema: JSON.stringify(schema) })
    t.throws(
      () => validateJson(parsed, new PlainJson(value, new Walk()), new Walk(0)),
      /needs more than/,
    )
  }
})

t.test('references that double the work at each level end at the limit', async (t) => {
  const twice = (at: number) => ({ allOf: [0, 1].map(() => ({ $ref: `#/definitions/${at + 1}` })) })
  const definitions = { ...Array.from({ length: 40 }, (_, at) => twice(at)), 40: {} }
  const parsed = parseJsonSchema({
    schemaType: 'JSON',
    schema: JSON.stringify({ definitions, $ref: '#/definitions/0' }),
  })
  t.throws(() => validateJson(parsed, new PlainJson(1, new Walk()), new Walk(1000)), /needs more/)
})

t.test('a schema may have thousands of properties or branches', async (t) => {
  const names = Array.from({ length: 3000 }, (_, at) => `p${at}`)
  const properties = Object.fromEntries(names.map((it) => [it, { type: 'string' }]))
  const cases: [schema: object, fitting: unknown, ...others: unknown[]][] = [
    [{ properties, additionalProperties: false }, { p2999: '' }, { p2999: 1 }, { q: '' }],
    [{ oneOf: [...names, 'p0'].map((it) => ({ const: it })) }, 'p2999', 'p0', 'q'],
  ]
  for (const [schema, fitting, ...others] of cases) {
    const parsed = parse(schema)
    t.ok(encodeFramed(parsed, 1, fitting))
    for (const it of others) t.throws(() => encodeFramed(parsed, 1, it), InvalidValueError)
  }
})

t.test('no text of a schema runs as code, and any name is checked', async (t) => {
  const code = '"\'`\\*/\n$(1);process.exit(9)//'
  for (const name of [code, '__proto__', 'toString', 'a/b~c', '']) {
    const schema = { properties: { [name]: { enum: [code] } }, required: [name], title: code }
    t.same(
      [{ [name]: code }, { [name]: 1 }, {}].map((it) => isValid(schema, it)),
      [true, false, false],
      name,
    )
  }
})

t.test('an error names its path, also behind a reference', async (t) => {
  const line = { properties: { price: { oneOf: [{ type: 'null' }, { minimum: 0 }] } } }
  const schema = parse({
    definitions: { line: { ...line, required: ['sku'], additionalProperties: { maxLength: 1 } } },
    properties: { 'a/b': { items: { $ref: '#/definitions/line' } } },
  })
  for (const [item, message] of [
    [{}, 'a/b[1].sku: is required, and missing'],
    [{ sku: 'xy' }, 'a/b[1].sku: expected at most 1 characters, not 2'],
    [
      { sku: 1, price: -(2n ** 60n) },
      /^a\/b\[1]\.price: fits no branch of oneOf .*expected null, not -1152921504606846976; .*at least 0/,
    ],
  ] as const)
    t.throws(() => encodeFramed(schema, 1, { 'a/b': [{ sku: 1 }, item] }), { message })
})
