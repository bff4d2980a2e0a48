// Wide, deep and odd JSON Schemas give the verdict of their draft, and the value that is checked is the one written.
import t from 'tap'
import { encodeFramed, InvalidValueError, parseSchema } from '../index.ts'
import { parseJsonSchema } from '../json/parse.ts'
import { PlainJson } from './json-plain.ts'
import { validateJson } from './json-validate.ts'
import { Walk } from './walk.ts'

const $schema = 'https://json-schema.org/draft/2020-12/schema'
const listOf = <T>(length: number, make: (at: number) => T) =>
  Array.from({ length }, (_, at) => make(at))
const named = (count: number, schema: object) =>
  Object.fromEntries(listOf(count, (at) => [`p${at}`, schema]))
const written = (schema: object, value: unknown) =>
  encodeFramed(parseSchema({ schemaType: 'JSON', schema: JSON.stringify(schema) }), 1, value)
    .subarray(5)
    .toString()
/** Within the few steps of a short record. */
const checkBriefly = (schema: object, value: unknown) => {
  const parsed = parseJsonSchema({ schemaType: 'JSON', schema: JSON.stringify(schema) })
  return () => validateJson(parsed, new PlainJson(value, new Walk()), new Walk(0))
}

t.test('a Map keeps its order, and may not lose a key', async (t) => {
  const map = new Map([
    [42, 'a'],
    [7, 'b'],
  ])
  t.equal(written({}, [map]), '[{"42":"a","7":"b"}]')
  t.throws(() => written({}, { m: new Map<unknown, string>([...map, ['7', 'c']]) }), /m: has two/)
})

t.test('own enumerable properties are read once', async (t) => {
  let reads = 0
  const counting = {
    get a() {
      return ++reads
    },
  }
  t.equal(written({ properties: { a: { maximum: 1 } } }, counting), '{"a":1}')
  const hidden = Object.defineProperty({}, 'id', { value: 1 })
  t.throws(() => written({ required: ['id'] }, hidden), /id: is required/)
  t.equal(written({}, Object.assign(Object.create({ method() {} }), { a: 1 })), '{"a":1}')
})

t.test('each level of a value with unevaluatedProperties is checked once', async (t) => {
  const value = listOf(40, () => 0).reduce((arg: object) => ({ op: 'not', arg }), { leaf: 1 })
  for (const [anchor, arg] of [
    [{}, { $ref: '#' }],
    [{ $dynamicAnchor: 'node' }, { $dynamicRef: '#node' }],
  ]) {
    const oneOf = [
      { properties: { op: { const: 'not' }, arg }, required: ['op'] },
      { properties: { leaf: { type: 'integer' } }, required: ['leaf'] },
    ]
    const schema = { $schema, ...anchor, oneOf, unevaluatedProperties: false }
    t.doesNotThrow(checkBriefly(schema, value))
    t.throws(() => written(schema, { op: 'not', arg: { leaf: 1, more: 1 } }), /more: is not/)
    t.throws(() => written(schema, { leaf: 'x' }), /leaf: expected integer/)
  }
})

t.test('only the subschemas of a wide schema that a value reaches are compiled', async (t) => {
  const text = { type: 'string' }
  const long = 'x'.repeat(50_000)
  const cases: [schema: object, fitting: unknown, other: unknown, message: RegExp][] = [
    [{ properties: named(5_000, text) }, { p1: '' }, { p4999: 1 }, /^p4999: expected string/],
    [{ items: listOf(3_000, () => text) }, [''], ['', 1], /^\[1]: expected string/],
    [{ patternProperties: named(300, text), additionalProperties: false }, {}, { q: 1 }, /^q: is/],
    [
      { properties: { [long]: { properties: named(97, text) } } },
      {},
      { [long]: { p1: 1 } },
      /x\.p1: expected string/,
    ],
    [{ properties: { '\ud800': text } }, {}, { '\ud800': 1 }, /expected string/],
    [{ required: [''], propertyNames: { maxLength: 3 } }, { '': 1 }, {}, /empty name/],
  ]
  for (const [schema, fitting, other, message] of cases) {
    t.doesNotThrow(checkBriefly(schema, fitting))
    t.throws(() => written(schema, other), message)
  }
})

t.test('absent properties cost little', async (t) => {
  for (const width of [100, 1_000]) {
    const schema = { items: { properties: named(width, { type: 'string' }) } }
    t.doesNotThrow(() => written(schema, Array(60_000).fill({ p1: 'a' })))
  }
})

t.test('a multiple of an integer costs little', async (t) => {
  t.doesNotThrow(checkBriefly({ items: { multipleOf: 5 } }, Array(3_000).fill(-15)))
  t.throws(checkBriefly({ multipleOf: 5 }, 16), /a multiple of 5/)
})

t.test('a comparison by digits counts towards the limit', async (t) => {
  const schema = { items: { minimum: 0 } }
  t.doesNotThrow(checkBriefly(schema, Array(3_000).fill(1)))
  t.throws(checkBriefly(schema, Array(3_000).fill(2n ** 60n)), /needs more than/)
})

t.test('the limit does not depend on earlier values', async (t) => {
  const check = checkBriefly({ allOf: listOf(3, () => ({ allOf: listOf(99, () => ({})) })) }, 1)
  for (let round = 0; round < 3; round++) t.throws(check, /needs more than/)
})

t.test('many branches name a field, and an endless schema is an invalid value', async (t) => {
  const anyOf = listOf(101, (at) => ({ properties: { k: { const: at }, x: { type: 'string' } } }))
  t.throws(() => written({ anyOf }, { k: 0, x: 1 }), /no branch of anyOf \(x: expected string/)
  const bounded = { type: 'string', minLength: 1, maxLength: 5, minItems: 1, required: ['a'] }
  const endless = { if: { $ref: '#' }, else: false, properties: named(95, bounded) }
  t.throws(() => written(endless, {}), InvalidValueError)
})
