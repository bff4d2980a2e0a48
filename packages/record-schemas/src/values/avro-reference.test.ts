// Any Avro schema and value have the bytes of avsc, and read back.
import { isDeepStrictEqual } from 'node:util'
import avsc from 'avsc'
import * as fc from 'fast-check'
import t from 'tap'
import { decodeFramed, encodeFramed, parseSchema } from '../index.ts'

/** A schema, and its values in our form and in that of avsc. */
interface Type {
  readonly branch: string
  readonly schema: unknown
  readonly values: fc.Arbitrary<readonly [ours: unknown, theirs: unknown]>
}

const plain = (schema: string, values: fc.Arbitrary<unknown>): Type => ({
  branch: schema,
  schema,
  values: values.map((it) => [it, it] as const),
})

/** Around the lengths at which a size takes a further byte. */
const text = fc.oneof(
  fc.string({ unit: 'binary' }),
  fc
    .tuple(fc.constantFrom(61, 125, 8189), fc.nat(5), fc.constantFrom('', 'é'))
    .map(([least, more, end]) => 'x'.repeat(least + more) + end),
)
const LEAVES = [
  plain('boolean', fc.boolean()),
  plain('int', fc.integer()),
  plain('long', fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n)),
  plain(
    'float',
    fc.integer({ min: -4000, max: 4000 }).map((it) => it / 4),
  ),
  plain('double', fc.double()),
  plain('string', text),
  plain(
    'bytes',
    fc.uint8Array().map((it) => Buffer.from(it)),
  ),
]

function typesAt(name: string, depth: number, isBranch = false): fc.Arbitrary<Type> {
  const symbols = ['A', 'B', 'C']
  const leaves = fc.constantFrom(
    ...LEAVES,
    { ...plain(name, fc.constantFrom(...symbols)), schema: { type: 'enum', name, symbols } },
    { ...plain(name, fc.constant(Buffer.from('ab'))), schema: { type: 'fixed', name, size: 2 } },
  )
  if (depth === 0) return leaves
  const several = (areBranches: boolean) =>
    fc
      .tuple(...[0, 1, 2].map((at) => typesAt(`${name}_${at}`, depth - 1, areBranches)))
      .chain((all) => fc.subarray(all, { minLength: 1 }))
  const inner = typesAt(`${name}_item`, depth - 1)
  return fc.oneof(
    leaves,
    inner.map(arrayOf),
    inner.map(mapOf),
    several(false).map((fields) => recordOf(name, fields)),
    ...(isBranch ? [] : [fc.tuple(several(true), fc.boolean()).map((it) => unionOf(...it))]),
  )
}

function arrayOf({ schema, values }: Type): Type {
  return {
    branch: 'array',
    schema: { type: 'array', items: schema },
    values: fc
      .array(values, { maxLength: 3 })
      .map((all) => [all.map((it) => it[0]), all.map((it) => it[1])]),
  }
}

function objectsOf(entries: (readonly [string, readonly [unknown, unknown]])[]) {
  const side = (at: 0 | 1) => Object.fromEntries(entries.map(([key, it]) => [key, it[at]]))
  return [side(0), side(1)] as const
}

function mapOf({ schema, values }: Type): Type {
  const keys = fc.constantFrom('', 'a', 'ü', '7')
  return {
    branch: 'map',
    schema: { type: 'map', values: schema },
    values: fc.array(fc.tuple(keys, values), { maxLength: 3 }).map(objectsOf),
  }
}

function recordOf(name: string, fields: Type[]): Type {
  const entries = fields.map(({ values }, at) => fc.tuple(fc.constant(`f${at}`), values))
  return {
    branch: name,
    schema: {
      type: 'record',
      name,
      fields: fields.map(({ schema }, at) => ({ name: `f${at}`, type: schema })),
    },
    // A value may have its properties in any order.
    values: fc
      .tuple(fc.tuple(...entries), fc.boolean())
      .map(([all, isReversed]) => objectsOf(isReversed ? all.toReversed() : all)),
  }
}

function unionOf(given: Type[], hasNull: boolean): Type {
  const branches = [...new Map(given.map((it) => [it.branch, it])).values()]
  const values = branches.map(({ branch, values }) =>
    values.map(
      ([ours, theirs]) =>
        [branches.length > 1 ? { [branch]: ours } : ours, { [branch]: theirs }] as const,
    ),
  )
  return {
    branch: 'union',
    schema: [...(hasNull ? ['null'] : []), ...branches.map(({ schema }) => schema)],
    values: fc.oneof(...values, ...(hasNull ? [fc.constant([null, null] as const)] : [])),
  }
}

const long = avsc.types.LongType.__with({
  fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
  toBuffer: (value: bigint) => Buffer.from(BigInt64Array.of(value).buffer),
  fromJSON: BigInt,
  toJSON: Number,
  isValid: (value: unknown) => typeof value === 'bigint',
  compare: (a: bigint, b: bigint) => Number(a - b),
})

const cases = typesAt('T', 3)
  .map((type) => recordOf('Root', [type]))
  .chain(({ schema, values }) => fc.tuple(fc.constant(JSON.stringify(schema)), values))

t.test('each value has the bytes of avsc, and those read back as the value', async (t) => {
  const property = fc.property(cases, ([text, [ours, theirs]]) => {
    const schema = parseSchema({ schemaType: 'AVRO', schema: text })
    const type = avsc.Type.forSchema(JSON.parse(text), { wrapUnions: true, registry: { long } })
    const bytes = Buffer.concat([Buffer.from([0, 0, 0, 0, 1]), type.toBuffer(theirs)])
    return (
      encodeFramed(schema, 1, ours).equals(bytes) &&
      isDeepStrictEqual(decodeFramed(schema, bytes, 'native').value, ours)
    )
  })
  await t.resolves(fc.assert(property, { numRuns: 500 }))
})

t.test('a number has the same bytes as its bigint', async (t) => {
  const schema = parseSchema({ schemaType: 'AVRO', schema: '"long"' })
  const property = fc.property(fc.maxSafeInteger(), (it) =>
    encodeFramed(schema, 1, it).equals(encodeFramed(schema, 1, BigInt(it))),
  )
  await t.resolves(fc.assert(property))
})

t.test("a getter that encodes another value leaves the outer one's bytes alone", async (t) => {
  const fields = ['a', 'b'].map((name) => ({ name, type: 'string' }))
  const text = JSON.stringify({ type: 'record', name: 'R', fields })
  const schema = parseSchema({ schemaType: 'AVRO', schema: text })
  class Value {
    a = 'x'
    get b() {
      return `${encodeFramed(schema, 2, { a: 'inner', b: '' }).length}`
    }
  }
  t.same(encodeFramed(schema, 1, new Value()), encodeFramed(schema, 1, { a: 'x', b: '12' }))
})

t.test('every NaN has the same bytes', async (t) => {
  const negative = Buffer.from('010000000000f8ff', 'hex').readDoubleLE()
  for (const [type, hex] of [
    ['double', '000000000000f87f'],
    ['float', '0000c07f'],
  ]) {
    const schema = parseSchema({ schemaType: 'AVRO', schema: `"${type}"` })
    t.equal(encodeFramed(schema, 1, negative).toString('hex', 5), hex)
  }
})
