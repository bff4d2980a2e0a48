// The fast check may reject valid records, but must never accept invalid ones.
import * as fc from 'fast-check'
import t from 'tap'
import { BatchBuilder, RecordBatch, readRecords } from './index.ts'
import { latestDelta } from './plain-records.ts'

const BASE = 1_700_000_000_000
const bytesOrNull = fc.option(fc.uint8Array({ maxLength: 200 }))
const record = fc.record({
  after: fc.integer({ min: -5_000, max: 1_000_000 }),
  key: bytesOrNull,
  value: bytesOrNull,
  headers: fc.array(fc.record({ key: fc.string({ maxLength: 9 }), value: bytesOrNull }), {
    maxLength: 4,
  }),
})
const batch = fc.array(record, { minLength: 1, maxLength: 80 }).map((records) => {
  const builder = new BatchBuilder(undefined, BASE)
  for (const { after, key, value, headers } of records) {
    builder.append(BASE + after, key, value, headers)
  }
  return builder.build()
})

function look(bytes: Uint8Array): number {
  const count = RecordBatch.recordCount(bytes, 0)
  return latestDelta(bytes, RecordBatch.HEADER_BYTES, bytes.length, count)
}

t.test('the fast check accepts common batches, and returns their latest timestamp', async () => {
  await fc.assert(
    fc.property(batch, (bytes) => {
      return look(bytes) === Math.max(-1, RecordBatch.maxTimestamp(bytes, 0) - BASE)
    }),
    { numRuns: 300 },
  )
})

t.test(
  'accepted records are readable, fill the batch exactly and have consecutive offsets',
  async () => {
    const change = fc.record({ at: fc.nat(), to: fc.integer({ min: 0, max: 255 }) })
    await fc.assert(
      fc.property(batch, change, ([...whole], { at, to }) => {
        const bytes = Uint8Array.from(whole)
        const room = bytes.length - RecordBatch.HEADER_BYTES
        bytes[RecordBatch.HEADER_BYTES + (at % room)] = to
        const latest = look(bytes)
        if (latest < 0) return true
        const { records, fault } = readRecords(bytes, 0)
        const isInOrder = records.every(({ offset }, index) => offset === index)
        const times = records.map(({ timestamp }) => timestamp - BASE)
        return fault === undefined && isInOrder && Math.max(0, ...times) === latest
      }),
      { numRuns: 2_000 },
    )
  },
)

t.test('the fast check rejects rare encodings, which need the full one', async (t) => {
  const late = new BatchBuilder()
  late.append(BASE, null, null)
  late.append(BASE + 2 ** 20, null, null)
  t.equal(look(late.build()), -1, '17 minutes after the first one')
  const many = new BatchBuilder()
  const headers = Array.from({ length: 64 }, () => ({ key: 'k', value: null }))
  many.append(BASE, null, null, headers)
  t.equal(look(many.build()), -1, 'many headers')
  const long = new BatchBuilder()
  long.append(BASE, null, new Uint8Array(1))
  const wide = Uint8Array.from([...long.build(), 0])
  // The record's length, attributes, timestamp, offset, key, value and headers.
  wide.set([0x10, 0, 0x80, 0, 0, 1, 2, 0, 0], RecordBatch.HEADER_BYTES)
  t.equal(look(wide), -1, 'a two-byte timestamp delta instead of one')
  const large = new BatchBuilder()
  large.append(BASE, new Uint8Array(20_000), new Uint8Array(3_000_000))
  t.equal(look(large.build()), -1, 'a megabyte')
})
