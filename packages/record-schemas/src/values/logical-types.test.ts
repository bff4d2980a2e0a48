// The ranges and forms of Avro's logical types and Protobuf's well-known types, and the Temporal values that they take.

import * as fc from 'fast-check'
import t from 'tap'
import {
  decodeFramed,
  encodeFramed,
  type ParsedSchema,
  parseSchema,
  sampleValue,
} from '../index.ts'
import { builtInPathOf } from '../protobuf/built-in.ts'

const {
  Duration,
  Instant,
  PlainDate,
  PlainDateTime,
  PlainMonthDay,
  PlainTime,
  PlainYearMonth,
  ZonedDateTime,
} = Temporal

const record = (...fields: object[]) =>
  parseSchema({ schemaType: 'AVRO', schema: JSON.stringify({ type: 'record', name: 'R', fields }) })
const avro = (type: unknown) => record({ name: 'it', type })
const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more })
const int = (name: string) => avro(logical('int', name))
const long = (name: string) => avro(logical('long', name))
const proto = (type: string) =>
  parseSchema({
    schemaType: 'PROTOBUF',
    schema: `syntax = "proto3"; import "${builtInPathOf(type)}"; message M { ${type} it = 1; }`,
  })
const google = (name: string) => proto(`google.protobuf.${name}`)
const common = (name: string) => proto(`google.type.${name}`)
const read = (schema: ParsedSchema, it: unknown) =>
  Object(decodeFramed(schema, encodeFramed(schema, 1, { it }), 'json').value).it

const duration = avro(logical('fixed', 'duration', { name: 'D', size: 12 }))
const uuid = '123E4567-e89b-12d3-a456-426614174000'
const NANOS = 999_999_999

/** Each type with values at its bounds, and with values beyond them. */
const BOUNDS: [ParsedSchema, allowed: unknown[], refused: unknown[]][] = [
  [
    avro(logical('string', 'uuid')),
    [uuid],
    [
      'order-17',
      uuid.replace('e', 'é'),
      uuid.replace('e', 'g'),
      '',
      uuid.replaceAll('-', ''),
      `${uuid}\n`,
    ],
  ],
  [
    int('time-millis'),
    [0, 86_399_999, '23:59:59.999'],
    [-1, 86_400_000, '90000000', 90_000_000n, new Date(86_400_000)],
  ],
  [long('time-micros'), [0, 86_399_999_999n], [-1n, 86_400_000_000, new Date(-1), '24:00:00']],
  [int('date'), [-(2 ** 31), 2 ** 31 - 1], [2 ** 31, '2026-02-30']],
  [
    long('timestamp-nanos'),
    [2n ** 63n - 1n],
    ['2263-01-01T00:00:00Z', Instant.from('2263-01-01T00:00Z')],
  ],
  [
    avro(logical('bytes', 'decimal', { precision: 2, scale: 1 })),
    [Buffer.of(99), Buffer.of(255, 157), '-9.9'],
    [Buffer.of(100), Buffer.of(156), Buffer.of(), '10.0'],
  ],
  [
    avro(logical('fixed', 'decimal', { name: 'F', size: 2, precision: 3 })),
    [Buffer.of(3, 231)],
    [Buffer.of(3, 232)],
  ],
  [
    avro(logical('bytes', 'big-decimal')),
    [Buffer.of(2, 5, 4)],
    ['1250', Buffer.of(), Buffer.of(0, 0), Buffer.of(2, 5), Buffer.of(2, 5, 4, 0)],
  ],
  [
    duration,
    [Buffer.alloc(12, 255)],
    [Buffer.alloc(11), Duration.from('-PT1S'), Duration.from('PT1200H')],
  ],
  [
    google('Timestamp'),
    ['0001-01-01T00:00:00Z', { seconds: 253_402_300_799n, nanos: NANOS }, {}],
    [
      ...[
        '0000-12-31T23:59:59Z',
        '9999-12-31T23:59:59-01:00',
        new Date('0000-06-01'),
        Instant.from('+010000-01-01T00:00Z'),
      ],
      ...[
        { seconds: Date.UTC(2026) },
        { seconds: '1e12' },
        { nanos: -1 },
        { nanos: 1e9 },
        new Map([['nanos', -1]]),
      ],
    ],
  ],
  [
    google('Duration'),
    ['-315576000000.999999999s', { nanos: -NANOS }],
    [
      '315576000001s',
      { seconds: 1, nanos: -1 },
      { seconds: -1, nanos: 1 },
      { nanos: 1e9 },
      Duration.from('P1M'),
      Duration.from('P4000000D'),
    ],
  ],
  [
    google('FieldMask'),
    ['', 'a.bC,d', { paths: ['*', 'a.`b c`'] }],
    ['a,,b', 'a, b', 'a.', { paths: ['a,b'] }, { paths: [''] }],
  ],
  [
    google('Any'),
    [{}, { type_url: 'x/a.B', value: 'CAE=' }],
    [{ type_url: 'a.B' }, { typeUrl: 'x/' }, { value: 'CAE=' }],
  ],
  [
    google('Value'),
    [null, 1e308, 'NaN'],
    [Number.NaN, [Number.POSITIVE_INFINITY], { $typeName: 'google.protobuf.Value' }],
  ],
  [google('Struct'), [{ fields: { a: 1 } }], [{ a: { b: Number.NaN } }]],
  [google('DoubleValue'), [Number.NaN, { value: 1 }], ['a']],
  [google('UInt32Value'), [2 ** 32 - 1], [-1, { value: 2 ** 32 }]],
  [
    common('Date'),
    [{}, { month: 2, day: 29 }, { year: 2026 }],
    [
      { year: 2100, month: 2, day: 29 },
      { month: 13 },
      { day: 1 },
      { year: 10_000 },
      PlainDate.from('0000-01-01'),
    ],
  ],
  [
    common('TimeOfDay'),
    [{ hours: 24 }, { seconds: 60, nanos: NANOS }],
    [{ hours: 25 }, { hours: 24, minutes: 1 }, { minutes: 60 }, { nanos: -1 }],
  ],
  [
    common('DateTime'),
    [{ day: 31, utc_offset: '-64800s' }],
    [{ month: 4, day: 31 }, { hours: -1 }, { utcOffset: '64801s' }, { utc_offset: '0.5s' }],
  ],
  [
    common('Money'),
    [{}, { currencyCode: 'EUR', units: -1, nanos: -NANOS }],
    [{ currency_code: 'euro' }, { units: 1n, nanos: -1 }, { nanos: 1e9 }],
  ],
  [common('LatLng'), [{ latitude: -90, longitude: 180 }], [{ latitude: 91 }, { longitude: 'NaN' }]],
  [common('Color'), [{ red: 1, alpha: 0 }], [{ blue: 255 }, { alpha: 2 }]],
  [common('Fraction'), [{ denominator: 1 }], [{ numerator: 1 }, { denominator: -1 }]],
  [common('Decimal'), [{}, { value: '+.5E-3' }], [{ value: '1,5' }, { value: 'NaN' }]],
  [
    common('Interval'),
    [{ start_time: new Date(1), end_time: new Date(1) }, { start_time: new Date(1) }],
    [{ start_time: new Date(2), end_time: new Date(1) }],
  ],
  [common('PhoneNumber'), [{ e164_number: '+15552220123' }], [{ e164_number: '555 222' }]],
  [common('PostalAddress'), [{ region_code: 'CH' }], [{ revision: 1 }]],
  [
    proto('confluent.type.Decimal'),
    [{ value: Buffer.of(100), scale: 2 }],
    [{}, { value: Buffer.of(100), precision: 2 }],
  ],
]

t.test('a value that its logical or well-known type does not allow is refused', async (t) => {
  for (const [at, [schema, allowed, refused]] of BOUNDS.entries()) {
    for (const it of allowed) t.doesNotThrow(() => read(schema, it), `row ${at}`)
    for (const [column, it] of refused.entries())
      t.throws(
        () => read(schema, it),
        { name: 'InvalidValueError', message: /^it\b/ },
        `row ${at}, value ${column}`,
      )
  }
})

t.test('made-up values are allowed', async (t) => {
  for (const [schema] of BOUNDS)
    for (const n of [1, 200, 2_000_000_000]) {
      const value = sampleValue(schema, { n, text: `run 1/${n}`, timestamp: Date.UTC(2026) })
      t.doesNotThrow(() => encodeFramed(schema, 1, value))
    }
})

t.test('a default that its logical type does not allow is read, but not written', async (t) => {
  const newer = record({ name: 'id', type: logical('string', 'uuid'), default: '' })
  const older = record()
  t.strictSame(decodeFramed(older, encodeFramed(older, 1, {}), 'native', newer).value, { id: '' })
  t.throws(() => encodeFramed(newer, 1, {}), { message: 'id: expected a UUID, not ""' })
})

const before1970 = Instant.fromEpochNanoseconds(-1n)
const hebrew = PlainDateTime.from('2026-03-01T10:20:30.123456789').withCalendar('hebrew')

t.test(
  'Avro takes the matching Temporal value, without the digits that it cannot hold',
  async (t) => {
    t.equal(read(long('timestamp-millis'), before1970), '1969-12-31T23:59:59.999Z')
    t.equal(
      read(long('timestamp-micros'), hebrew.toZonedDateTime('+01:00')),
      '2026-03-01T09:20:30.123456Z',
    )
    t.equal(read(long('local-timestamp-nanos'), hebrew), '2026-03-01T10:20:30.123456789')
    t.equal(
      read(long('local-timestamp-millis'), PlainDateTime.from('1969-01-01T00:00:00.0019')),
      '1969-01-01T00:00:00.001',
    )
    t.equal(read(int('date'), hebrew.toPlainDate()), '2026-03-01')
    t.equal(read(int('date'), PlainDate.from('-271821-04-19')), '-271821-04-19')
    t.equal(read(int('time-millis'), PlainTime.from('23:59:59.9999')), '23:59:59.999')
    t.equal(read(long('time-micros'), hebrew.toPlainTime()), '10:20:30.123456')
    const stored = Buffer.from(read(duration, Duration.from('P1Y2M1W3DT25H0.0019S')), 'base64')
    t.strictSame(
      [0, 4, 8].map((at) => stored.readUInt32LE(at)),
      [14, 10, 90_000_001],
    )
    const union = avro([
      'null',
      'string',
      'double',
      logical('int', 'date'),
      logical('long', 'timestamp-millis'),
    ])
    t.strictSame(read(union, hebrew.toPlainDate()), { int: '2026-03-01' })
    t.strictSame(read(union, before1970), { long: '1969-12-31T23:59:59.999Z' })
  },
)

t.test('Protobuf takes the matching Temporal value', async (t) => {
  const date = { year: 2026, month: 3, day: 1 }
  const time = { hours: 10, minutes: 20, seconds: 30, nanos: 123_456_789 }
  t.equal(
    read(google('Timestamp'), before1970.toZonedDateTimeISO('Asia/Tokyo')),
    '1969-12-31T23:59:59.999999999Z',
  )
  t.equal(read(google('Duration'), Duration.from('-P1W1DT0.000000001S')), '-691200.000000001s')
  t.strictSame(read(common('Date'), hebrew.toPlainDate()), date)
  t.strictSame(read(common('Date'), PlainYearMonth.from('2026-03')), { ...date, day: 0 })
  t.strictSame(read(common('Date'), PlainMonthDay.from('02-29')), { year: 0, month: 2, day: 29 })
  t.throws(() => read(common('Date'), hebrew.toPlainDate().toPlainYearMonth()), /Gregorian/)
  t.strictSame(read(common('TimeOfDay'), hebrew.toPlainTime()), time)
  t.strictSame(read(common('DateTime'), hebrew), { ...date, ...time })
  const time_zone = { id: 'Europe/Berlin', version: '' }
  t.strictSame(read(common('DateTime'), hebrew.toZonedDateTime(time_zone.id)), {
    ...date,
    ...time,
    time_zone,
  })
  const repeated = ZonedDateTime.from('2026-10-25T02:30+01:00[Europe/Berlin]')
  t.match(read(common('DateTime'), repeated), { hours: 2, utc_offset: '3600s' })
})

t.test('every instant is written as its text is', async (t) => {
  const schemas = [long('timestamp-nanos'), google('Timestamp')]
  await fc.assert(
    fc.asyncProperty(fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n), async (nanos) => {
      const it = Instant.fromEpochNanoseconds(nanos)
      for (const schema of schemas)
        t.strictSame(encodeFramed(schema, 1, { it }), encodeFramed(schema, 1, { it: String(it) }))
    }),
  )
})

t.test('a Temporal value at a type that does not match is refused by name', async (t) => {
  const map = avro({ type: 'map', values: 'long' })
  for (const schema of [
    ...[
      avro('string'),
      avro('long'),
      avro(['null', 'bytes']),
      map,
      duration,
      int('date'),
      long('timestamp-millis'),
    ],
    ...[
      google('Timestamp'),
      google('Duration'),
      google('Value'),
      google('Struct'),
      google('Empty'),
      google('Any'),
      common('Date'),
    ],
  ])
    t.throws(() => read(schema, hebrew), { message: /^it.*, not a Temporal\.PlainDateTime$/ })
  t.throws(() => read(long('local-timestamp-millis'), before1970), /not a Temporal\.Instant/)
})
