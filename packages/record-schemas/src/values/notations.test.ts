// JSON in another usual notation is refused where it would be stored as another value, and unknown fields are kept.
import t from 'tap'
import { decodeFramed, encodeFramed, parseSchema, withOtherValue } from '../index.ts'

const decimal = (scale: number, precision = 9) => ({ logicalType: 'decimal', precision, scale })
const price = { type: 'bytes', ...decimal(2) }
const fixedPrice = { type: 'fixed', name: 'P', size: 1, ...decimal(1, 2) }
const timestamp = { type: 'long', logicalType: 'timestamp-millis' }
const date = { type: 'int', logicalType: 'date' }
const timeOfDay = { type: 'int', logicalType: 'time-millis' }
const note = ['null', 'string']
const framed = (hex: string) => Buffer.from(`0000000001${hex}`, 'hex')

/** What a record with these types of fields holds after it was written from JSON. */
function stored(types: readonly unknown[], ...values: unknown[]): unknown[] {
  const fields = types.map((type, at) => ({ name: `f${at}`, type }))
  const text = JSON.stringify({ type: 'record', name: 'R', fields })
  const schema = parseSchema({ schemaType: 'AVRO', schema: text })
  const json = JSON.stringify(Object.fromEntries(values.map((it, at) => [`f${at}`, it])))
  const bytes = withOtherValue(schema, framed(''), json)
  return Object.values(Object(decodeFramed(schema, bytes, 'json').value))
}

t.test("text that is another value in Avro's own JSON is refused", async (t) => {
  const refused: [types: unknown[], ...values: unknown[]][] = [
    [[['null', price]], { bytes: '09' }],
    [[['null', price]], { bytes: '1.5' }],
    [[['null', fixedPrice]], { P: '7' }],
    [[['null', 'bytes']], { bytes: 'shop' }],
    [[['null', { type: 'array', items: 'bytes' }]], { array: ['shop'] }],
    [[['null', 'long', price]], { bytes: '09' }],
    [[price], '09'],
    [[price], '12'],
    [[price], '1e5'],
    [[{ type: 'bytes', ...decimal(0) }], '09'],
    [['bytes'], 'abc'],
    [['bytes'], 'ab-_'],
    [['bytes', note], 'shop', { string: 'a' }],
    [[{ type: 'bytes', ...decimal(0) }, note], '12', { string: 'a' }],
  ]
  for (const [types, ...values] of refused)
    t.throws(() => stored(types, ...values), /^f0.*in Avro's own JSON/, JSON.stringify(values))
})

t.test('what consume prints is read, and so is text that has one meaning', async (t) => {
  t.same(stored([price, 'bytes', note], '1.50', 'shop', 'a'), ['1.50', 'shop', 'a'])
  t.same(stored([['null', 'long', 'bytes']], { bytes: 'shop' }), [{ bytes: 'shop' }])
  t.same(stored([{ type: 'bytes', ...decimal(0) }], '12'), ['12'])
  t.same(stored([price, price, price], 12, '12.3', '1000000'), ['12.00', '12.30', '1000000.00'])
  t.same(stored([['null', price], 'bytes'], { bytes: '123.45' }, ''), ['123.45', ''])
  t.same(stored([note, ['null', 'long']], { string: 'a' }, { long: 7 }), ['a', 7])
})

t.test("a program's text is a decimal's digits, also in a wrapper", async (t) => {
  const schema = parseSchema({ schemaType: 'AVRO', schema: JSON.stringify(['null', price]) })
  const through = (it: unknown) => decodeFramed(schema, encodeFramed(schema, 1, it), 'json').value
  t.equal(through('12'), '12.00')
  t.equal(through({ bytes: Buffer.from('09') }), '123.45')
  t.equal(through({ bytes: '1.5' }), '1.50')
})

t.test('a refusal begins with the likely cure', async (t) => {
  t.throws(() => stored([price], '0'), /write "0.00", or "0.48" if you mean Avro's value$/)
  t.throws(
    () => stored([note, { type: 'bytes', ...decimal(2, 10) }], { string: 'a' }, '9.99'),
    /write each optional field as its bare value, such as "a" for \{"string":"a"\}; then write "9.99", or/,
  )
})

t.test('a date or a time without separators is no count of days or milliseconds', async (t) => {
  const refused = [
    [date, '20260131'],
    [timeOfDay, '120000'],
    [timestamp, '20260131'],
    [timestamp, '20260131120000'],
    [timestamp, '202601311230'],
    [timestamp, '20260131123000123'],
    [date, '31012026'],
  ]
  for (const [type, text] of refused) t.throws(() => stored([type], text), /^f0: expected a/)
  t.same(stored([date, timestamp], 1, '1700000000000'), ['1970-01-02', '2023-11-14T22:13:20.000Z'])
  for (const [type, text] of [
    ...refused,
    [date, '260131'],
    [date, '1769817600'],
    [date, '631152000'],
    [date, '-315619200'],
    [date, '2000000000'],
    [timeOfDay, '93000'],
  ]) {
    const schema = parseSchema({ schemaType: 'AVRO', schema: JSON.stringify(['null', type]) })
    t.throws(
      () => withOtherValue(schema, framed(''), `${text}`),
      /expected a .* such as/,
      `${text}`,
    )
  }
  t.same(stored([date, date, timeOfDay, timestamp], 20484, 2932896, 45000000, 1700000000000), [
    '2026-01-31',
    '9999-12-31',
    '12:30:00.000',
    '2023-11-14T22:13:20.000Z',
  ])
})

t.test(
  'a count that looks like a calendar date is printed in a form that is read back',
  async (t) => {
    const counts = [
      [date, 20260131n, '+057440-05-10'],
      [date, 99999999n, '+275760-09-12'],
      [date, 631152000n, '+1730005-06-26'],
      [date, -315619200n, '-862167-12-25'],
      [date, 260131n, '2682-03-20'],
      [date, 1769817600n, '+4847566-01-04'],
      [timestamp, 1769853600000000n, '+058054-06-05T16:00:00.000Z'],
      [timestamp, 1769853600000000000n, '+56086397-12-04T16:00:00.000Z'],
      [timeOfDay, 120000n, '00:02:00.000'],
      [timestamp, 20260131n, '1970-01-01T05:37:40.131Z'],
      [timestamp, 20260131123000123n, '+643987-12-31T08:50:00.123Z'],
    ] as const
    for (const [type, count, text] of counts) {
      const schema = parseSchema({ schemaType: 'AVRO', schema: JSON.stringify(type) })
      const bytes = encodeFramed(schema, 1, count)
      t.equal(decodeFramed(schema, bytes, 'json').value, text)
      t.same(withOtherValue(schema, framed(''), JSON.stringify(text)), bytes)
    }
    t.throws(() => stored([date], '+057441-02-29'), /expected a date/)
  },
)

t.test("a schema's default is a count, whatever it looks like", async (t) => {
  const fields = [
    { name: 'at', type: timeOfDay, default: 1000 },
    { name: 'on', type: [date, 'null'], default: 260131 },
  ]
  const text = JSON.stringify({ type: 'record', name: 'R', fields })
  const schema = parseSchema({ schemaType: 'AVRO', schema: text })
  const { value } = decodeFramed(schema, withOtherValue(schema, framed(''), '{}'), 'json')
  t.same(value, { at: '00:00:01.000', on: '2682-03-20' })
})

const proto = parseSchema({
  schemaType: 'PROTOBUF',
  schema: `syntax = "proto3"; import "google/protobuf/duration.proto";
    message M { string id = 1; N n = 9; google.protobuf.Duration took = 10; } message N {}`,
})

t.test('the unknown fields of Protobuf are shown, and written again', async (t) => {
  const cases: [hex: string, value: object][] = [
    ['1005', { $unknown: [{ field: 2, varint: 5 }] }],
    [`10${'ff'.repeat(9)}01`, { $unknown: [{ field: 2, varint: '18446744073709551615' }] }],
    ['1a02c3bc', { $unknown: [{ field: 3, text: 'ü' }] }],
    ['1a0200ff', { $unknown: [{ field: 3, bytes: 'AP8=' }] }],
    ['25ffffffff', { $unknown: [{ field: 4, fixed32: 2 ** 32 - 1 }] }],
    ['290100000000000000', { $unknown: [{ field: 5, fixed64: 1 }] }],
    ['33080134', { $unknown: [{ field: 6, group: 'CAE=' }] }],
    ['4a020801', { n: { $unknown: [{ field: 1, varint: 1 }] } }],
    ['520408011801', { took: { seconds: 1, nanos: 0, $unknown: [{ field: 3, varint: 1 }] } }],
  ]
  for (const [hex, further] of cases) {
    const bytes = framed(`000a0161${hex}`)
    const { value } = decodeFramed(proto, bytes, 'json')
    t.strictSame(value, { id: 'a', ...further })
    t.same(withOtherValue(proto, bytes, JSON.stringify(value)), bytes)
  }
  t.strictSame(decodeFramed(proto, framed('001005'), 'native').value, { id: '' })
})

t.test('an unknown field is refused if it would be read as something else', async (t) => {
  const write = (entry: unknown) => () => encodeFramed(proto, 1, { $unknown: [entry] })
  t.throws(write({ field: 1, varint: 5 }), /^\$unknown\[0\]: 1 is the number of the field id/)
  for (const entry of [5, { field: 0, varint: 1 }, { field: 2 }, { field: 2, varint: 1, text: '' }])
    t.throws(write(entry), /^\$unknown\[0\]: expected/)
  t.throws(write({ field: 2, group: 'FA==' }), /^\$unknown\[0\]: /)
  t.throws(() => decodeFramed(proto, framed('000005'), 'json'), /0 is no number of a field/)
})
