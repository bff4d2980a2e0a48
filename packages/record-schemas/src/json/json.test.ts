// JSON Schema's references, each compatibility rule, and that compatible schemas accept each other's data.
import { searchSize } from '@actorlog/assert/long-tests'
import { Ajv } from 'ajv'
import * as fc from 'fast-check'
import t from 'tap'
import { incompatibilities, type NamedSchema } from '../index.ts'
import { parseJsonSchema } from './parse.ts'

const json = (schema: unknown, references: NamedSchema[] = []) =>
  parseJsonSchema({ schemaType: 'JSON', schema: JSON.stringify(schema), references })
const rules = (writer: unknown, reader: unknown) =>
  incompatibilities(json(reader), json(writer)).map((it) => it.rule)

const [string, number, integer] = [{ type: 'string' }, { type: 'number' }, { type: 'integer' }]
const open = (properties: object, more = {}) => ({ type: 'object', properties, ...more })
const closed = (properties: object, more = {}) =>
  open(properties, { additionalProperties: false, ...more })
const tuple = (items: object[], additionalItems: unknown) => ({
  type: 'array',
  items,
  additionalItems,
})

t.test('a malformed keyword is refused in each draft', async (t) => {
  const drafts = [
    'draft-04/schema#',
    'draft-06/schema#',
    'draft-07/schema',
    'draft/2019-09/schema',
    'draft/2020-12/schema',
  ]
  for (const $schema of drafts.map((it) => `https://json-schema.org/${it}`)) {
    t.doesNotThrow(() => json({ $schema, ...open({ a: string }) }))
    t.throws(() => json({ $schema, ...open({ a: { type: 'text' } }) }), /#\/properties\/a\/type/)
  }
  t.throws(() => json({ pattern: '(' }), /Invalid regular expression/)
  t.equal(json({ b: 1, a: { 2: 0, z: 0 } }).normalized(), '{"a":{"2":0,"z":0},"b":1}')
})

t.test('a $ref is followed by pointer, anchor, id and reference', async (t) => {
  for (const [$ref, more, name] of [
    ['#/definitions/a~1b', (it: object) => ({ definitions: { 'a/b': it } })],
    ['#/components/a', (it: object) => ({ components: { a: it } })],
    ['#a', (it: object) => ({ $defs: { x: { $anchor: 'a', ...it } } })],
    [
      'b.json',
      (it: object) => ({
        $id: 'https://example.invalid/a',
        definitions: { x: { $id: 'b.json', ...it } },
      }),
    ],
    ['b.json#/definitions/x', () => ({}), 'b.json'],
    ['b.json#/definitions/x', () => ({ $id: 'https://example.invalid/a' }), 'b.json'],
    [
      'b.json#/definitions/x',
      () => ({ $id: 'https://example.invalid/a' }),
      'https://example.invalid/b.json',
    ],
  ] as const) {
    const using = (it: object) =>
      json(
        { ...open({ a: { $ref } }), ...more(it) },
        name ? [{ name, schema: JSON.stringify({ definitions: { x: it } }) }] : [],
      )
    t.same(incompatibilities(using(number), using(integer)), [])
    t.match(incompatibilities(using(integer), using(number)), [
      { rule: 'TYPE_NARROWED', path: '#/properties/a' },
    ])
  }
})

t.test('each rule refuses a change, and allows its reverse', async (t) => {
  const bounds = (
    base: object,
    keyword: string,
    loose: unknown,
    tight: unknown,
    name: string,
    change: string,
  ): [object, object, string][] => [
    [base, { ...base, [keyword]: tight }, `${name}_ADDED`],
    [{ ...base, [keyword]: loose }, { ...base, [keyword]: tight }, `${name}_${change}`],
  ]
  const [array, object] = [{ type: 'array' }, { type: 'object' }]
  const cases: [writer: unknown, reader: unknown, rule: string][] = [
    [number, integer, 'TYPE_NARROWED'],
    [{ type: ['string', 'null'] }, string, 'TYPE_CHANGED'],
    ...bounds(string, 'maxLength', 5, 4, 'MAX_LENGTH', 'DECREASED'),
    ...bounds(string, 'minLength', 1, 2, 'MIN_LENGTH', 'INCREASED'),
    ...bounds(number, 'maximum', 5, 4, 'MAXIMUM', 'DECREASED'),
    ...bounds(number, 'minimum', 1, 2, 'MINIMUM', 'INCREASED'),
    ...bounds(number, 'exclusiveMaximum', 5, 4, 'EXCLUSIVE_MAXIMUM', 'DECREASED'),
    ...bounds(number, 'exclusiveMinimum', 1, 2, 'EXCLUSIVE_MINIMUM', 'INCREASED'),
    ...bounds(number, 'multipleOf', 2, 4, 'MULTIPLE_OF', 'EXPANDED'),
    ...bounds(array, 'maxItems', 5, 4, 'MAX_ITEMS', 'DECREASED'),
    ...bounds(array, 'minItems', 1, 2, 'MIN_ITEMS', 'INCREASED'),
    ...bounds(object, 'maxProperties', 5, 4, 'MAX_PROPERTIES', 'DECREASED'),
    ...bounds(object, 'minProperties', 1, 2, 'MIN_PROPERTIES', 'INCREASED'),
    ...bounds(
      object,
      'dependencies',
      { a: ['b'] },
      { a: ['b', 'c'] },
      'DEPENDENCY_ARRAY',
      'EXTENDED',
    ),
    [object, { ...object, dependencies: { a: { required: ['b'] } } }, 'DEPENDENCY_SCHEMA_ADDED'],
    [string, { ...string, pattern: 'a' }, 'PATTERN_ADDED'],
    [array, { ...array, uniqueItems: true }, 'UNIQUE_ITEMS_ADDED'],
    [{ enum: [1, 2] }, { enum: [1] }, 'ENUM_ARRAY_NARROWED'],
    [open({}), open({ a: string }), 'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL'],
    [closed({ a: string }), closed({}), 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL'],
    [
      open({}, { additionalProperties: number }),
      open({ a: integer }, { additionalProperties: number }),
      'PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
    ],
    [
      open({ a: number }, { additionalProperties: integer }),
      open({}, { additionalProperties: integer }),
      'PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
    ],
    [
      closed({}, { patternProperties: { '^a': number } }),
      closed({ ab: integer }, { patternProperties: { '^a': number } }),
      'PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
    ],
    [open({}), closed({}), 'ADDITIONAL_PROPERTIES_REMOVED'],
    [open({}), open({}, { additionalProperties: string }), 'ADDITIONAL_PROPERTIES_NARROWED'],
    [open({ a: string }), open({ a: string }, { required: ['a'] }), 'REQUIRED_ATTRIBUTE_ADDED'],
    [{ ...array, items: number }, { ...array, items: integer }, 'TYPE_NARROWED'],
    [tuple([string], true), tuple([string, string], true), 'ITEM_ADDED_TO_OPEN_CONTENT_MODEL'],
    [
      tuple([string, string], false),
      tuple([string], false),
      'ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL',
    ],
    [
      tuple([string], number),
      tuple([string, integer], number),
      'ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
    ],
    [
      tuple([string, number], integer),
      tuple([string], integer),
      'ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
    ],
    [tuple([string], true), tuple([string], false), 'ADDITIONAL_ITEMS_REMOVED'],
    [tuple([string], true), tuple([string], string), 'ADDITIONAL_ITEMS_NARROWED'],
    [{ oneOf: [string, number] }, { oneOf: [string] }, 'SUM_TYPE_NARROWED'],
    [{ anyOf: [string, number] }, string, 'TYPE_CHANGED'],
    [
      { anyOf: [integer, number] },
      { oneOf: [integer, number] },
      'COMBINED_TYPE_SUBSCHEMAS_CHANGED',
    ],
    [{ allOf: [string] }, { allOf: [string, { maxLength: 1 }] }, 'MAX_LENGTH_ADDED'],
    [{ not: integer }, { not: number }, 'NOT_TYPE_EXTENDED'],
    [array, { ...array, contains: string }, 'KEYWORD_CHANGED'],
  ]
  for (const [writer, reader, rule] of cases) {
    t.equal(rules(writer, reader)[0], rule)
    t.same(rules(reader, writer), [], `the reverse of ${rule}`)
  }
  t.same(rules({ ...string, pattern: 'a' }, { ...string, pattern: 'b' }), ['PATTERN_CHANGED'])
  t.same(rules(closed({}), closed({ a: string }, { required: ['a'] })), [
    'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL',
  ])
  t.same(rules(closed({}), closed({ a: { ...string, default: '' } }, { required: ['a'] })), [])
  t.same(rules(open({}), open({ a: {} }, { title: 'new', description: 'words' })), [])
})

t.test('unevaluatedProperties closes a schema, also with what it inherits', async (t) => {
  const $schema = 'https://json-schema.org/draft/2020-12/schema'
  const flat = (properties: object) => open(properties, { $schema, unevaluatedProperties: false })
  const inheriting = (properties: object) => ({
    ...flat({ own: string }),
    allOf: [{ $ref: '#/$defs/base' }],
    $defs: { base: open(properties, { required: ['a'] }) },
  })
  for (const make of [flat, inheriting]) {
    t.same(rules(make({ a: string }), make({ a: string, b: string })), [])
    t.same(rules(make({ a: string, b: string }), make({ a: string })), [
      'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL',
    ])
    t.equal(rules(make({ a: number }), make({ a: integer }))[0], 'TYPE_NARROWED')
  }
  const list = (prefixItems: object[]) => ({
    $schema,
    type: 'array',
    prefixItems,
    unevaluatedItems: false,
  })
  const containing = (minContains: number) => ({ $schema, contains: string, minContains })
  t.same(
    [rules(containing(2), containing(1)), rules(containing(1), containing(2))],
    [[], ['KEYWORD_CHANGED']],
  )
  t.same(rules(list([string]), list([string, number])), [])
  t.same(rules(list([string, number]), list([string])), ['ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL'])
})

t.test('a keyword that the draft lacks changes nothing', async (t) => {
  t.same(
    rules(open({}), open({}, { dependentRequired: { a: ['b'] }, unevaluatedProperties: false })),
    [],
  )
})

t.test('the target of a dynamic reference cannot change unnoticed', async (t) => {
  const using = (it: object) => ({
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    ...closed({ a: { $dynamicRef: '#x' } }),
    $defs: { x: { $dynamicAnchor: 'x', ...it } },
  })
  t.same(rules(using(number), using(string)), ['TYPE_CHANGED'])
  t.same(rules(using(integer), using(number)), [])
  const replacing = (it: object) => ({
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    $ref: 'inner',
    $defs: { x: { $dynamicAnchor: 'x', ...it }, inner: { $id: 'inner', ...using({}) } },
  })
  t.same(rules(replacing(number), replacing(string)), ['KEYWORD_CHANGED'])
  t.same(rules(replacing(number), replacing(number)), [])
})

t.test('a tree with $recursiveRef evolves like one with $ref', async (t) => {
  const $schema = 'https://json-schema.org/draft/2019-09/schema'
  const tree = (more: object, items: object = { $recursiveRef: '#' }) => ({
    $schema,
    $id: 'tree.json',
    $recursiveAnchor: true,
    ...closed({ children: { type: 'array', items }, ...more }),
  })
  t.same(rules(tree({}), { ...tree({}), description: 'A tree' }), [])
  t.same(rules(tree({}), tree({ name: string })), [])
  t.same(rules(tree({}, { $ref: '#' }), tree({})), [])
  t.same(rules(tree({}, string), tree({})), ['TYPE_CHANGED'])
  t.match(rules(tree({ name: string }), tree({ name: number })), ['TYPE_CHANGED'])
  t.throws(() => json({ $schema, $recursiveRef: '#' }), /leads back to itself/)
})

t.test('the refusal of a new property names the keyword that would allow it', async (t) => {
  t.match(incompatibilities(json(open({ a: string })), json(open({}))), [
    { path: '#/properties/a', message: /since it lacks "additionalProperties": false$/ },
  ])
})

t.test('schemas evolve inside a oneOf and a recursive type', async (t) => {
  const event = (kind: string, more = {}) =>
    closed({ kind: { const: kind }, ...more }, { required: ['kind'] })
  t.same(rules({ oneOf: [event('a')] }, { oneOf: [event('a', { b: string }), event('b')] }), [])
  const plain = (more = {}) => ({ oneOf: [open({ a: string }), open({ b: string })], ...more })
  t.same(
    rules(plain(), plain({ description: 'only words' })),
    [],
    'branches that overlap, unchanged',
  )
  t.same(rules(closed({ e: plain() }), closed({ e: plain(), f: string })), [])
  const tree = (value: object) =>
    closed({ value, next: { oneOf: [{ type: 'null' }, { $ref: '#' }] } })
  t.same(rules(tree(integer), tree(number)), [])
  t.equal(rules(tree(number), tree(integer))[0], 'TYPE_NARROWED')
})

t.test('a compatible reader accepts every document that the writer accepts', async (t) => {
  const small = fc.integer({ min: 0, max: 2 })
  const names = fc.uniqueArray(fc.constantFrom('a', 'b'))
  const scalars = [null, true, 0, 1, 2, 3, 1.5, '', 'a', 'ab', 'bbb']
  const { node, keyword } = fc.letrec<{ node: unknown; keyword: object }>((tie) => {
    const inner = tie('node')
    const list = fc.array(inner, { minLength: 1, maxLength: 2 })
    const types = fc.constantFrom(
      'null',
      'boolean',
      'integer',
      'number',
      'string',
      'array',
      'object',
    )
    const values: Record<string, fc.Arbitrary<unknown>> = {
      type: fc.oneof(types, fc.uniqueArray(types, { minLength: 1, maxLength: 2 })),
      enum: fc.uniqueArray(fc.constantFrom(...scalars), { minLength: 1, maxLength: 3 }),
      ...Object.fromEntries(
        'maximum minimum exclusiveMaximum exclusiveMinimum maxLength minLength maxItems minItems maxProperties minProperties'
          .split(' ')
          .map((it) => [it, small]),
      ),
      ...Object.fromEntries(
        'additionalProperties additionalItems not contains propertyNames'
          .split(' ')
          .map((it) => [it, inner]),
      ),
      multipleOf: fc.constantFrom(1, 2, 0.5),
      pattern: fc.constantFrom('^a', 'b'),
      uniqueItems: fc.boolean(),
      required: names,
      properties: fc.dictionary(fc.constantFrom('a', 'b'), inner, { noNullPrototype: true }),
      patternProperties: fc.dictionary(fc.constantFrom('^a', 'b|c', '(?=c)'), inner, {
        maxKeys: 2,
        noNullPrototype: true,
      }),
      dependencies: fc.record({ a: fc.oneof(names, inner) }, { noNullPrototype: true }),
      items: fc.oneof(inner, list),
      allOf: list,
      anyOf: list,
      oneOf: list,
    }
    const leaf = fc.oneof(
      fc.boolean(),
      types.map((type) => ({ type })),
    )
    return {
      keyword: fc.oneof(
        ...Object.entries(values).map(([key, it]) => it.map((value) => ({ [key]: value }))),
      ),
      node: fc.oneof(
        { maxDepth: 2 },
        leaf,
        fc.array(tie('keyword'), { maxLength: 3 }).map((all) => Object.assign({}, ...all)),
      ),
    }
  })
  const few = [null, 1, 1.5, 'a', {}, []]
  const documents = [
    ...scalars,
    ...few.flatMap((a) => [
      [a],
      { a },
      { b: a },
      { c: a },
      ...few.flatMap((b) => [[a, b], [a, b, b], { a, b }, { a, c: b }]),
    ]),
    {},
    [],
  ]
  // Without `allErrors`, ajv skips `contains` after a tuple that is longer than the array.
  const options = { allErrors: true, strict: false, validateSchema: false }
  const ajv = new Ajv({ ...options, code: { optimize: false } })
  let compatible = 0
  const property = fc.property(
    fc.array(keyword, { maxLength: 3 }),
    keyword,
    keyword,
    node,
    fc.nat(5),
    (shared, a, b, other, form) => {
      const [writer, near] = [a, b].map((it) => Object.assign({}, ...shared, it))
      const reader = [
        near,
        near,
        Object.assign({}, ...shared.slice(1), a),
        { oneOf: [writer, other] },
        { anyOf: [near, other] },
        other,
      ][form]
      if (rules(writer, reader).length > 0) return
      compatible += 1
      const [writes, reads] = [ajv.compile(writer), ajv.compile(reader)]
      const lost = documents.findIndex((it) => writes(it) && !reads(it))
      if (lost >= 0) throw new Error(JSON.stringify({ writer, reader, document: documents[lost] }))
    },
  )
  const numRuns = searchSize(400, 6_000)
  await fc.assert(property, { numRuns })
  t.ok(compatible > numRuns / 10, `${compatible} compatible pairs`)
})
