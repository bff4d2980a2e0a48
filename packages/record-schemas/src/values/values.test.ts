// Values in the three formats, judged by avsc and ajv; and bytes that are no values.

import { Ajv2020 } from 'ajv/dist/2020.js'
import avsc from 'avsc'
import t from 'tap'
import {
  decodeFramed,
  encodeFramed,
  InvalidValueError,
  parseJsonValue,
  parseSchema,
  sampleValue,
} from '../index.ts'

const avro = (it: unknown) => parseSchema({ schemaType: 'AVRO', schema: JSON.stringify(it) })
const json = (it: unknown) => parseSchema({ schemaType: 'JSON', schema: JSON.stringify(it) })
const record = (fields: object, name = 'R') => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
})
const framed = (...bytes: number[]) => Buffer.from([0, 0, 0, 0, 1, ...bytes])
const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more })

const all = record({
  big: 'long',
  float: 'float',
  bytes: 'bytes',
  price: logical('bytes', 'decimal', { precision: 5, scale: 2 }),
  at: logical('long', 'timestamp-micros'),
  day: logical('int', 'date'),
  time: logical('int', 'time-millis'),
  either: ['null', 'long', 'string'],
  tags: {
    type: 'map',
    values: { type: 'array', items: { type: 'enum', name: 'E', symbols: ['A', 'B'] } },
  },
  next: ['null', 'R'],
})
const avroValue = {
  big: '-9223372036854775808',
  float: 0.1,
  bytes: '/wA=',
  price: '-1.50',
  at: '1969-12-31T23:59:59.999999Z',
  day: '1970-01-03',
  time: '00:00:01.005',
  either: { long: '9007199254740993' },
  tags: { a: ['B'] },
  next: null,
}
const proto = parseSchema({
  schemaType: 'PROTOBUF',
  schema: `syntax = "proto3"; import "google/protobuf/timestamp.proto"; import "google/protobuf/struct.proto";
    message M { uint64 big = 1; sint32 small = 2; repeated int32 list = 3; map<int32, N> by_id = 4; optional bool flag = 5;
      message N { bytes raw = 1; } oneof one { string a = 6; sfixed64 b = 7; } google.protobuf.Timestamp at = 8;
      google.protobuf.Struct extra = 9; E e = 10; M next = 11; } enum E { X = 0; Y = 1; }`,
})
const protoValue = {
  big: '18446744073709551615',
  small: -2,
  list: [-1, 0],
  by_id: { 7: { raw: '/w==' } },
  flag: false,
  b: -5,
  at: '1969-12-31T23:59:59.000000001Z',
  extra: { x: [null, 1.5, 'y', {}] },
  e: 'X',
}

t.test('Avro has the bytes of avsc, and keeps every value', async (t) => {
  t.strictSame(
    decodeFramed(avro(all), encodeFramed(avro(all), 1, avroValue), 'json').value,
    avroValue,
  )
  const stored = {
    big: 7,
    float: 0.1,
    bytes: Buffer.from([255, 0]),
    price: Buffer.from([255, 106]),
    at: -1,
    day: 2,
    time: 1005,
    either: 'x',
    tags: { a: ['B'] },
    next: null,
  }
  const theirs = avsc.Type.forSchema(JSON.parse(JSON.stringify(all))).toBuffer(stored)
  t.same(encodeFramed(avro(all), 1, { ...avroValue, big: 7n, either: 'x' }), framed(...theirs))
  for (const [change, message] of [
    [{ price: '1.505' }, /^price: expected a decimal/],
    [{ tags: { a: ['C'] } }, /^tags\.a\[0\]: expected one of A, B/],
    [{ day: '2023-02-30' }, /^day: /],
    [{ big: 2 ** 60 }, /^big: .* lost digits/],
    [{ next: { ...avroValue, typo: 1 } }, /^next\.typo: is no field/],
  ] as const)
    t.throws(() => encodeFramed(avro(all), 1, { ...avroValue, ...change }), message)
})

t.test("a reader's Avro schema gives defaults and wider types", async (t) => {
  const writer = avro(record({ a: 'int', gone: 'string' }))
  const reader = avro({
    ...record({}),
    fields: [
      { name: 'b', aliases: ['a'], type: ['null', 'long'] },
      { name: 'c', type: 'bytes', default: '\u00ff' },
    ],
  })
  t.strictSame(
    decodeFramed(writer, encodeFramed(writer, 1, { a: 1, gone: 'x' }), 'native', reader).value,
    { b: 1n, c: Buffer.from([255]) },
  )
})

t.test("a reader's Avro schema changes no branch and no time", async (t) => {
  const read = (written: unknown, wanted: unknown, value: unknown) =>
    decodeFramed(avro(written), encodeFramed(avro(written), 1, value), 'json', avro(wanted)).value
  const events = [record({ a: 'int' }, 'v1.Event'), record({ a: 'int' }, 'v2.Event')]
  t.strictSame(read(events, events, { 'v2.Event': { a: 1 } }), { 'v2.Event': { a: 1 } })
  const [millis, micros] = ['millis', 'micros'].map((it) => logical('long', `timestamp-${it}`))
  t.equal(read(millis, micros, '2024-05-06T07:08:09.123Z'), '2024-05-06T07:08:09.123000Z')
  t.equal(read(micros, millis, '1960-05-06T07:08:09.123000Z'), '1960-05-06T07:08:09.123Z')
  t.equal(read(logical('int', 'date'), millis, '2024-05-06'), '2024-05-06T00:00:00.000Z')
  t.equal(read('long', millis, 5), '1970-01-01T00:00:00.005Z')
  t.throws(() => read(micros, millis, 1), /timestamp-micros 1 is no timestamp-millis/)
  t.throws(() => read(logical('int', 'time-millis'), millis, 1), /is no timestamp-millis/)
  const numbers = ['double', 'long']
  t.strictSame(read(numbers, numbers, parseJsonValue('9007199254740993')), {
    long: '9007199254740993',
  })
  t.throws(() => read('double', 'double', '0x10'), /expected a number/)
})

t.test('keywords of a later draft may hold anything', async (t) => {
  const odd = json({ prefixItems: [null], dependentSchemas: { a: 5 } })
  for (const value of [[1], { a: 1 }])
    t.strictSame(decodeFramed(odd, encodeFramed(odd, 1, value), 'json').value, value)
})

t.test('Protobuf keeps every value', async (t) => {
  const bytes = encodeFramed(proto, 1, protoValue)
  t.strictSame(decodeFramed(proto, bytes, 'json'), { value: protoValue, message: 'M' })
  // The entry of the map is the first nested type.
  t.same(encodeFramed(proto, 1, { raw: '' }, 'M.N'), framed(4, 0, 2))
  t.strictSame(decodeFramed(proto, framed(4, 0, 2), 'json'), { value: { raw: '' }, message: 'M.N' })
  t.match(decodeFramed(proto, framed(8, 3), 'json').value, { big: 3 }, 'without indexes')
  t.match(decodeFramed(proto, framed(0, 120, 1), 'json').value, { $unknown: [{ field: 15 }] })
  t.throws(() => encodeFramed(proto, 1, { a: 'x', b: 1 }), /^b: cannot be set together with a/)
})

t.test("JSON Schema has ajv's verdicts, and keeps digits", async (t) => {
  const ajv = new Ajv2020({ strict: false })
  const values = [null, 0, 3, 1.5, 'a', 'abc', [], [1, 1], [1, 'a'], {}, { a: 1 }, { a: 'x', b: 2 }]
  for (const schema of [
    { type: ['integer', 'null'], exclusiveMinimum: 0, multipleOf: 3 },
    { oneOf: [{ minLength: 2 }, { pattern: '^a' }] },
    { prefixItems: [{ const: 1 }], items: { type: 'string' }, minItems: 1 },
    { uniqueItems: true, contains: { type: 'number' }, not: { enum: [{ a: 1 }] } },
    { allOf: [{ properties: { a: true } }], unevaluatedProperties: false, required: ['a'] },
    {
      if: { required: ['b'] },
      else: { additionalProperties: { $ref: '#/$defs/s' } },
      $defs: { s: { type: 'string' } },
    },
  ]) {
    const parsed = json({ $schema: 'https://json-schema.org/draft/2020-12/schema', ...schema })
    const fitting = values.filter((it) => isValue(() => encodeFramed(parsed, 1, it)))
    t.strictSame(
      fitting,
      values.filter((it) => ajv.validate(schema, it)),
      JSON.stringify(schema),
    )
  }
  const text = '{"n":9007199254740993}'
  const any = json({ properties: { n: { type: 'integer' } } })
  t.equal(decodeFramed(any, encodeFramed(any, 1, parseJsonValue(text)), 'json').exactText, text)
  t.throws(() => encodeFramed(json({ pattern: '^(a+)+$' }), 1, `${'a'.repeat(100)}!`), /matches/)
})

t.test('hostile and damaged bytes are refused, or read back the same', async (t) => {
  t.throws(
    () =>
      decodeFramed(
        avro({ type: 'array', items: 'null' }),
        framed(254, 255, 255, 255, 15, 0),
        'json',
      ),
    /needs more than/,
  )
  t.throws(() => decodeFramed(avro(record({ a: 'R' })), framed(), 'json'), /nested more than/)
  t.throws(
    () =>
      decodeFramed(
        json({}),
        Buffer.concat([framed(), Buffer.from('['.repeat(9999) + ']'.repeat(9999))]),
        'json',
      ),
    /nested more than/,
  )
  t.throws(() => decodeFramed(avro('int'), framed(2, 2), 'json'), /1 bytes follow/)
  for (const [schema, value] of [
    [
      avro({ ...all, fields: all.fields.filter((it) => it.name !== 'price') }),
      { ...avroValue, price: undefined },
    ],
    [proto, protoValue],
  ] as const) {
    const whole = encodeFramed(schema, 1, value)
    const differing = []
    for (let at = 5; at < whole.length; at++) {
      for (const byte of [0, 1, 11, 127, 128, 255]) {
        let text = ''
        const damaged = Buffer.from(whole).fill(byte, at, at + 1)
        if (
          !isValue(() => {
            text = JSON.stringify(decodeFramed(schema, damaged, 'json').value)
          })
        )
          continue
        try {
          const again = decodeFramed(schema, encodeFramed(schema, 1, parseJsonValue(text)), 'json')
          if (JSON.stringify(again.value) !== text) differing.push(text)
        } catch (error) {
          // What the specification does not allow is read, but not written.
          if (
            !/time-millis from|a decimal of|of a Timestamp|Value has no kind|to be finite/.test(
              String(error),
            )
          )
            throw error
        }
      }
    }
    t.same(differing, [])
  }
})

t.test('made-up values fit, and differ', async (t) => {
  const bounded = json({
    type: 'object',
    properties: {
      id: { type: 'string', maxLength: 3 },
      n: { type: 'number', minimum: 10, maximum: 11 },
      next: { $ref: '#' },
    },
  })
  for (const schema of [avro(all), proto, bounded]) {
    const made = [1, 2, 3, 400].map((n) =>
      encodeFramed(schema, 1, sampleValue(schema, { n, text: `key-${n}`, timestamp: 5 })).toString(
        'hex',
      ),
    )
    t.equal(new Set(made).size, 4)
  }
})

function isValue(work: () => unknown): boolean {
  try {
    work()
    return true
  } catch (error) {
    if (error instanceof InvalidValueError) return false
    throw error
  }
}

t.test('a value that fits no record of a union gets the error of the nearest', async (t) => {
  const events = avro([
    record({ id: 'string' }, 'shop.Created'),
    record({ id: 'string', amount: 'int' }, 'shop.Paid'),
  ])
  for (const [value, message] of [
    [{ id: '1', amount: true }, /^amount: expected .*, not true$/],
    [{ id: '1', amount: 1, note: '' }, /^note: is no field of shop.Paid$/],
    [{ id: '1', note: '' }, /^note: is no field of shop.Created$/],
    [{ 'shop.Paid': { id: '1' } }, /^amount: is missing/],
    [{ Paid: { id: '1' } }, /^has no field of shop.Created or shop.Paid; .* {"shop.Created":/],
    [7, /^expected an object/],
  ] as const)
    t.throws(() => encodeFramed(events, 1, value), { message })
})

t.test('a timestamp in another unit is stored as it is, with a warning', async (t) => {
  const said = (name: string, at: unknown) => {
    const warnings: string[] = []
    const schema = avro(record({ at: ['null', logical('long', name)] }))
    encodeFramed(schema, 1, { at }, undefined, { warn: (it) => warnings.push(it) })
    return warnings.join()
  }
  t.match(
    said('timestamp-millis', 1767225600),
    /^at: the timestamp-millis looks like seconds.* 1970; give milliseconds/,
  )
  t.match(said('local-timestamp-micros', '1767225600000'), /looks like milliseconds/)
  t.match(said('timestamp-millis', 1767225600000000n), /looks like microseconds.* years ahead/)
  for (const at of [1767225600000, 0, -1767225600, 946684800000, new Date(1767225600), null])
    t.equal(said('timestamp-millis', at), '')
})
