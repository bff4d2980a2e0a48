// A leader reads compressed records as closely as plain ones: what it accepts can be read later.
import { execFileSync } from 'node:child_process'
import * as fc from 'fast-check'
import t from 'tap'
import { xxh32Short } from './compression/xxh32-short.ts'
import {
  BatchBuilder,
  BatchError,
  type BatchRules,
  type CodecName,
  codecNamed,
  RecordBatch,
  readRecords,
  rewriteBatch,
  validateBatch,
} from './index.ts'

const NOW = 1_700_000_000_000
const CODECS = ['gzip', 'snappy', 'lz4', 'zstd'] as const
const { HEADER_BYTES } = RecordBatch
const rules: BatchRules = {
  timestamp: NOW,
  maxMessageBytes: 10_000_000,
  segmentBytes: 1_073_741_824,
  compacted: false,
  logAppendTime: false,
  timestampBeforeMaxMs: 2 ** 63,
  timestampAfterMaxMs: 3_600_000,
  zstdAllowed: true,
  fromClient: true,
  thorough: false,
}

const verdict = (batch: Uint8Array, changed: Partial<BatchRules> = {}) =>
  validateBatch(batch, 0, batch.length, { ...rules, ...changed })

function plain(timestamps = [NOW, NOW + 1, NOW + 2], value = 'value', base?: number): Buffer {
  const builder = new BatchBuilder(undefined, base)
  const headers = [{ key: 'h', value: null }]
  for (const at of timestamps) builder.append(at, Buffer.from('k'), Buffer.from(value), headers)
  return Buffer.from(builder.build())
}

/** The same header, with a valid checksum, over other bytes; by default its own records, compressed. */
function packed(batch: Buffer, codec: CodecName, change = (body: Uint8Array) => body): Buffer {
  const body = change(codecNamed(codec).compress(batch.subarray(HEADER_BYTES)))
  const whole = Buffer.concat([batch.subarray(0, HEADER_BYTES), body])
  whole.writeInt32BE(whole.length - 12, 8)
  whole.writeInt16BE(codecNamed(codec).id, 21)
  RecordBatch.updateCrc(whole, 0)
  return whole
}

for (const codec of CODECS) {
  t.test(`${codec}: a stream that is cut off anywhere is refused`, async (t) => {
    const size = packed(plain(), codec).length - HEADER_BYTES
    const codes = Array.from({ length: size }, (_, length) => {
      return verdict(packed(plain(), codec, (body) => body.subarray(0, length))).errorCode
    })
    t.same(new Set(codes), new Set([BatchError.INVALID_RECORD]))
  })

  t.test(`${codec}: damaged records get the verdict that they get uncompressed`, async () => {
    const { length } = plain()
    const place = fc.oneof(
      fc.integer({ min: 23, max: 42 }),
      fc.integer({ min: 57, max: length - 1 }),
    )
    const property = fc.property(place, fc.nat(255), fc.boolean(), (at, value, compacted) => {
      const batch = plain()
      batch[at] = value
      const expected = verdict(packed(batch, 'none'), { compacted, thorough: true })
      const compressed = packed(batch, codec)
      const found = verdict(compressed, { compacted })
      const isReadable = found.errorCode !== 0 || readRecords(compressed, 0).fault === undefined
      return isReadable && JSON.stringify(found) === JSON.stringify(expected)
    })
    await fc.assert(property, { numRuns: 400 })
  })

  t.test(`${codec}: a header cannot hide the timestamps of its records`, async (t) => {
    const late = plain([NOW, NOW + 7_200_000])
    late.writeBigInt64BE(BigInt(NOW), 35)
    t.match(verdict(packed(late, codec)), {
      errorCode: BatchError.INVALID_TIMESTAMP,
      recordErrors: [{ batchIndex: 1 }],
    })
    const early = plain([NOW - 5], 'v', NOW)
    early.writeBigInt64BE(BigInt(NOW), 35)
    t.match(verdict(packed(early, codec)), { errorCode: 0, maxTimestamp: NOW - 5 })
    const untimed = plain([-1])
    untimed.writeBigInt64BE(BigInt(NOW), 35)
    t.match(verdict(packed(untimed, codec)), { errorCode: 0, needsRewrite: true })
  })

  t.test(`${codec}: a batch stays below the readers' limit when it is rebuilt`, async (t) => {
    const batch = plain(new Array(1000).fill(NOW))
    const sizeBytes = batch.length - HEADER_BYTES
    const code = (inflatedBytesMax: number) =>
      verdict(packed(batch, codec), { inflatedBytesMax }).errorCode
    const rebuilt = plain(new Array(1000).fill(NOW), 'value', 2 ** 52).length - HEADER_BYTES
    t.same([sizeBytes - 1, rebuilt - 1, 2 * sizeBytes].map(code), [10, 10, 0])
  })
}

t.test('a batch that inflates beyond 128 MiB is too large', async (t) => {
  const member = codecNamed('gzip').compress(new Uint8Array(1 << 20))
  const bomb = packed(plain(), 'gzip', () => Buffer.concat(new Array(1000).fill(member)))
  t.match(verdict(bomb), { errorCode: BatchError.MESSAGE_TOO_LARGE, errorMessage: /134217728/ })
})

t.test('a small batch that claims millions of records is too large', async (t) => {
  const batch = plain()
  batch.writeInt32BE(1_000_000, 23)
  batch.writeInt32BE(1_000_001, 57)
  t.equal(verdict(packed(batch, 'zstd')).errorCode, BatchError.MESSAGE_TOO_LARGE)
})

t.test('what only a consumer would refuse is refused', async (t) => {
  const batch = plain([NOW], 'v')
  const records = batch.subarray(HEADER_BYTES)
  const word = (value: number) => Buffer.from(Uint32Array.of(value).buffer)
  const lz4 = (flags: number, ...after: Buffer[]) => {
    const header = Uint8Array.of(flags, 0x40)
    const start = [word(0x184d_2204), header, Uint8Array.of(xxh32Short(header) >>> 8)]
    const frame = Buffer.concat([...start, word(0x8000_0000 + records.length), records, ...after])
    return verdict(packed(batch, 'lz4', () => frame)).errorCode
  }
  const [sum, wrong, end] = [word(xxh32Short(records)), word(1), word(0)]
  t.same([lz4(0x60, end), lz4(0x70, sum, end), lz4(0x64, end, sum)], [0, 0, 0])
  t.same([lz4(0x60, end, end), lz4(0x70, wrong, end), lz4(0x64, end, wrong)], [87, 87, 87])
  const zstd = (windowLog: number) => {
    const block = word(1 + (records.length << 3)).subarray(0, 3)
    const start = [word(0xfd2f_b528), Uint8Array.of(0, (windowLog - 10) << 3)]
    return verdict(packed(batch, 'zstd', () => Buffer.concat([...start, block, records]))).errorCode
  }
  t.same([zstd(27), zstd(28)], [0, 87])
})

t.test('a rewrite keeps the bytes of header names that are not UTF-8', async (t) => {
  const batch = plain([NOW])
  batch[batch.length - 2] = 0xff
  const { batch: rewritten } = rewriteBatch(packed(batch, 'gzip'), 0, { codec: 'none' })
  t.same(Buffer.from(rewritten ?? []), packed(batch, 'none'))
})

t.test(
  'without binaries, snappy works, and lz4 is unsupported and not called corrupt',
  async (t) => {
    const batches = (['snappy', 'lz4'] as const).map((codec) =>
      packed(plain([NOW], 'v'.repeat(500)), codec).toString('hex'),
    )
    const program = `
    import * as records from ${JSON.stringify(new URL('./index.ts', import.meta.url).href)}
    process.dlopen = () => { throw new Error('no binary') }
    const batches = ${JSON.stringify(batches)}.map((hex) => Buffer.from(hex, 'hex'))
    const plain = Buffer.from('${plain().toString('hex')}', 'hex')
    console.log(JSON.stringify([
      ...batches.map((batch) => records.validateBatch(batch, 0, batch.length, ${JSON.stringify(rules)})),
      records.rewriteBatch(plain, 0, { codec: 'lz4' }),
    ]))`
    const options = { env: {}, encoding: 'utf8' } as const
    const said = execFileSync(process.execPath, ['--input-type=module', '-e', program], options)
    t.match(JSON.parse(said), [
      { errorCode: 0 },
      { errorCode: 76, errorMessage: /^lz4 is not available, since lz4-napi does not load/ },
      { errorCode: 76, fault: /^lz4 is not available/ },
    ])
    t.notMatch(said, /corrupt/)
  },
)

t.test('max.decompressed.message.bytes limits each record of a compressed batch', async (t) => {
  // Beside its value, each of these records has 10 bytes behind its size.
  const batch = plain(undefined, 'x'.repeat(40))
  for (const codec of CODECS) {
    t.equal(verdict(packed(batch, codec), { inflatedRecordBytesMax: 50 }).errorCode, 0, codec)
    t.match(verdict(packed(batch, codec), { inflatedRecordBytesMax: 49 }), {
      errorCode: BatchError.INVALID_RECORD,
    })
  }
  t.equal(verdict(batch, { inflatedRecordBytesMax: 49, thorough: true }).errorCode, 0)
})
