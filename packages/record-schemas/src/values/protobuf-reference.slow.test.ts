// Any Protobuf message and value have the bytes of @bufbuild/protobuf, and read back.
import {
  createFileRegistry,
  type DescMessage,
  equals,
  fromBinary,
  fromJson,
  type JsonValue,
  toBinary,
} from '@bufbuild/protobuf'
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt'
import * as fc from 'fast-check'
import t from 'tap'
import { plainProtobuf } from '../index.ts'
import { parseProtobuf } from '../protobuf/parse.ts'

type Values = fc.Arbitrary<JsonValue>

const signed = fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map(String)
const unsigned = fc.bigInt(0n, 2n ** 64n - 1n).map(String)
const natural = fc.integer({ min: 0, max: 2 ** 32 - 1 })
const SCALARS: Readonly<Record<string, Values>> = {
  bool: fc.boolean(),
  int32: fc.integer(),
  sint32: fc.integer(),
  sfixed32: fc.integer(),
  uint32: natural,
  fixed32: natural,
  int64: fc.oneof(signed, fc.maxSafeInteger()),
  sint64: fc.oneof(signed, fc.maxSafeInteger()),
  sfixed64: signed,
  uint64: unsigned,
  fixed64: unsigned,
  float: fc.integer({ min: -4000, max: 4000 }).map((it) => it / 4),
  // The library takes -0 for the default, where Protobuf's own write it.
  double: fc.double({ noNaN: true, noDefaultInfinity: true }).map((it) => it + 0),
  // Around the lengths at which a size takes a further byte.
  string: fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.tuple(fc.constantFrom(61, 120, 16_376), fc.nat(9)).map(([a, b]) => 'x'.repeat(a + b)),
  ),
  bytes: fc.uint8Array().map((it) => Buffer.from(it).toString('base64')),
  E: fc.constantFrom('A', 'B', 'C'),
}
const KEYS = { string: ['', 'a', 'ü'], sint64: ['0', '-7'], bool: ['true', 'false'] }

const fields = fc.uniqueArray(
  fc.record({
    number: fc.oneof(fc.integer({ min: 1, max: 20 }), fc.constantFrom(2048, 2 ** 29 - 1)),
    type: fc.oneof(fc.constantFrom(...Object.keys(SCALARS)), fc.constant('M')),
    label: fc.constantFrom('', 'optional', 'repeated', 'map'),
    key: fc.constantFrom(...(['string', 'sint64', 'bool'] as const)),
  }),
  { selector: ({ number }) => number, minLength: 1, maxLength: 6 },
)
type Fields = typeof fields extends fc.Arbitrary<infer It> ? It : never

function textOf(all: Fields): string {
  const lines = all.map(({ number, type, label, key }) =>
    label === 'map'
      ? `map<${key}, ${type}> f${number} = ${number};`
      : `${label} ${type} f${number} = ${number};`,
  )
  return `syntax = "proto3"; message M { ${lines.join(' ')} } enum E { A = 0; B = -1; C = 300; }`
}

function valuesOf(all: Fields, depth: number): Values {
  const inner = depth === 0 ? fc.constant({}) : valuesOf(all, depth - 1)
  const entries = all.map(({ number, type, label, key }): [string, Values] => {
    const one = SCALARS[type] ?? inner
    const list = fc.array(one, { maxLength: 3 })
    const map = fc.dictionary(fc.constantFrom(...KEYS[key]), one, { maxKeys: 2 })
    return [`f${number}`, label === 'repeated' ? list : label === 'map' ? map : one]
  })
  return fc.record(Object.fromEntries(entries), { requiredKeys: [] }) as Values
}

const cases = fields.chain((all) =>
  fc.tuple(fc.constant(textOf(all)), valuesOf(all, 2), valuesOf(all, 1)),
)

function codecsOf(text: string) {
  const schema = parseProtobuf({ schemaType: 'PROTOBUF', schema: text })
  const file = fromBinary(FileDescriptorProtoSchema, Buffer.from(schema.serialized(), 'base64'))
  const theirs = createFileRegistry(file, () => undefined).getMessage('M') as DescMessage
  return { ours: plainProtobuf(schema), theirs }
}

t.test('each value has the bytes of the library', async (t) => {
  const property = fc.property(cases, ([text, value]) => {
    const { ours, theirs } = codecsOf(text)
    return ours.encode(value).equals(toBinary(theirs, fromJson(theirs, value)))
  })
  await t.resolves(fc.assert(property, { numRuns: 200 }))
})

t.test('two messages in a row are merged as the library merges them', async (t) => {
  const property = fc.property(cases, ([text, ...values]) => {
    const { ours, theirs } = codecsOf(text)
    const bytes = Buffer.concat(values.map((it) => toBinary(theirs, fromJson(theirs, it))))
    const read = fromJson(theirs, ours.decode(bytes, 'json') as JsonValue)
    return equals(theirs, read, fromBinary(theirs, new Uint8Array(bytes)))
  })
  await t.resolves(fc.assert(property, { numRuns: 200 }))
})
