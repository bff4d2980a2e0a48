// What a leader rejects, in which order, and with which of Kafka's error codes.
import t from 'tap'
import {
  BatchBuilder,
  BatchError,
  type BatchFields,
  type BatchRules,
  type BatchVerdict,
  RecordBatch,
  validateBatch,
} from './index.ts'

const NOW = 1_700_000_000_000
const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text)

const rules: BatchRules = {
  timestamp: NOW,
  maxMessageBytes: 1_048_588,
  segmentBytes: 1_073_741_824,
  compacted: false,
  logAppendTime: false,
  timestampBeforeMaxMs: 2 ** 63,
  timestampAfterMaxMs: 3_600_000,
  zstdAllowed: true,
  fromClient: true,
  thorough: false,
}

function batchOf(fields: BatchFields = {}, timestamps: readonly number[] = [NOW, NOW]): Uint8Array {
  const builder = new BatchBuilder()
  for (const timestamp of timestamps) builder.append(timestamp, utf8('k'), utf8('v'))
  return builder.build(fields)
}

function verdict(batch: Uint8Array, changed: Partial<BatchRules> = {}): BatchVerdict {
  return validateBatch(batch, 0, batch.length, { ...rules, ...changed })
}

/** Changes a valid batch, then updates its checksum. */
function patched(change: (batch: DataView) => void, fields: BatchFields = {}): Uint8Array {
  const batch = batchOf(fields)
  change(new DataView(batch.buffer))
  RecordBatch.updateCrc(batch, 0)
  return batch
}

t.test('a valid batch passes the quick and the thorough check with any codec', async (t) => {
  for (const codec of ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const) {
    const batch = batchOf({ codec, producerId: 4, producerEpoch: 0, baseSequence: 9 })
    for (const thorough of [false, true]) {
      t.equal(verdict(batch, { thorough }).errorCode, BatchError.NONE, `${codec} ${thorough}`)
    }
  }
  const arena = new Uint8Array(new SharedArrayBuffer(1000))
  const batch = batchOf()
  arena.set(batch, 500)
  t.equal(validateBatch(arena, 500, 500 + batch.length, rules).errorCode, BatchError.NONE)
})

t.test('a write needs exactly one complete batch of magic 2 with a valid checksum', async (t) => {
  const batch = batchOf()
  t.equal(verdict(new Uint8Array(0)).errorCode, BatchError.INVALID_RECORD, 'nothing')
  t.equal(verdict(batch.slice(0, -1)).errorCode, BatchError.INVALID_RECORD, 'truncated')
  t.equal(verdict(Buffer.concat([batch, batch])).errorCode, BatchError.INVALID_RECORD, 'two')
  const old = batch.slice()
  old[16] = 1
  t.equal(verdict(old).errorCode, BatchError.INVALID_RECORD, 'magic 1')
  const flipped = batch.slice()
  flipped[batch.length - 1] = 0xff
  t.equal(verdict(flipped).errorCode, BatchError.CORRUPT_MESSAGE, 'a flipped bit')
  const noLength = batch.slice()
  noLength.fill(0, 8, 12)
  t.equal(verdict(noLength).errorCode, BatchError.CORRUPT_MESSAGE, 'length 0')
  const noHeader = batch.slice(0, 40)
  noHeader[11] = 28
  t.equal(verdict(noHeader).errorCode, BatchError.CORRUPT_MESSAGE, 'shorter than its header')
})

t.test('the topic’s size limit is checked first, the checksum second', async (t) => {
  const batch = batchOf()
  const maxMessageBytes = batch.length - 1
  t.equal(verdict(batch, { maxMessageBytes }).errorCode, BatchError.MESSAGE_TOO_LARGE)
  t.equal(verdict(batch, { maxMessageBytes: batch.length }).errorCode, BatchError.NONE)
  t.equal(verdict(batch, { segmentBytes: 50 }).errorCode, BatchError.RECORD_LIST_TOO_LARGE)
  const flipped = batch.slice()
  flipped[70] = 0xff
  t.equal(verdict(flipped, { maxMessageBytes }).errorCode, BatchError.MESSAGE_TOO_LARGE)
  t.equal(verdict(flipped, { segmentBytes: 50 }).errorCode, BatchError.CORRUPT_MESSAGE)
})

t.test('invalid header fields from a client are rejected', async (t) => {
  const refused = [
    ['base offset', batchOf({ baseOffset: 1 })],
    ['count 0', patched((view) => view.setInt32(57, 0))],
    ['record count below the offset range', patched((view) => view.setInt32(57, 1))],
    ['negative delta', patched((view) => view.setInt32(23, -1))],
    ['control', batchOf({ control: true, transactional: true })],
    ['producer id without sequence', batchOf({ producerId: 4, producerEpoch: 0 })],
    ['timestamp beyond 2^53', patched((view) => view.setBigInt64(35, 2n ** 60n))],
  ] as const
  for (const [name, batch] of refused) {
    t.equal(verdict(batch).errorCode, BatchError.INVALID_RECORD, name)
    t.not(verdict(batch).errorMessage, null, name)
  }
  const control = batchOf({ baseOffset: 7, control: true, transactional: true })
  t.equal(verdict(control, { fromClient: false }).errorCode, BatchError.NONE)
})

t.test('zstd needs Produce v7, and codec 5 does not exist', async (t) => {
  const code = BatchError.UNSUPPORTED_COMPRESSION_TYPE
  t.equal(verdict(batchOf({ codec: 'zstd' }), { zstdAllowed: false }).errorCode, code)
  t.equal(verdict(patched((view) => view.setInt16(21, 5))).errorCode, code)
})

t.test('records that contradict the header are rejected', async (t) => {
  const claims = (count: number) => (batch: DataView) => {
    batch.setInt32(23, count - 1)
    batch.setInt32(57, count)
  }
  const codec = (id: number) => (batch: DataView) => batch.setInt16(21, id)
  const one = batchOf({}, [NOW])
  claims(2)(new DataView(one.buffer))
  RecordBatch.updateCrc(one, 0)
  for (const [batch, why] of [
    [one, 'two claimed, one present'],
    [patched(claims(1)), 'one claimed, two present'],
    [patched(claims(3)), 'three claimed, two present'],
    [patched((batch) => batch.setUint8(batch.byteLength - 3, 0)), 'the last value is shorter'],
    [patched(codec(1)), 'gzip claimed, uncompressed'],
    [patched(codec(2)), 'snappy claimed'],
    [patched(codec(3)), 'lz4 claimed'],
    [patched(codec(4)), 'zstd claimed'],
    [patched(codec(0), { codec: 'gzip' }), 'gzip, but not claimed'],
    [patched((batch) => batch.setUint8(61, 1)), 'a negative length'],
  ] as const) {
    t.match(verdict(batch), { errorCode: BatchError.INVALID_RECORD, errorMessage: /./ }, why)
  }
  t.equal(verdict(batchOf({}, [NOW])).errorCode, BatchError.NONE)
})

t.test('without a maximum timestamp in the header, it is taken from the records', async (t) => {
  const untimed = patched((view) => view.setBigInt64(35, -1n))
  t.match(verdict(untimed), { errorCode: BatchError.NONE, maxTimestamp: NOW })
  t.match(verdict(untimed, { logAppendTime: true }), { maxTimestamp: -1 })
  const late = patched((view) => {
    view.setBigInt64(27, BigInt(NOW + 3_600_001))
    view.setBigInt64(35, -1n)
  })
  t.equal(verdict(late).errorCode, BatchError.INVALID_TIMESTAMP)
  t.match(verdict(batchOf({}, [-1, -1])), { errorCode: BatchError.NONE, maxTimestamp: -1 })
})

t.test(
  'timestamps outside the allowed range are rejected, and the records with them listed',
  async (t) => {
    const late = batchOf({}, [NOW, NOW + 3_600_001])
    t.match(verdict(late), {
      errorCode: BatchError.INVALID_TIMESTAMP,
      recordErrors: [{ batchIndex: 1 }],
    })
    const early = batchOf({}, [NOW, NOW - 5000, NOW])
    t.equal(verdict(early).errorCode, BatchError.NONE)
    t.match(verdict(early, { timestampBeforeMaxMs: 1000 }), {
      errorCode: BatchError.INVALID_TIMESTAMP,
      recordErrors: [{ batchIndex: 1 }],
    })
    t.equal(verdict(early, { timestampBeforeMaxMs: 1000, logAppendTime: true }).errorCode, 0)
    t.equal(verdict(batchOf({}, [-1])).errorCode, BatchError.NONE, 'no timestamp is valid')
    t.equal(verdict(batchOf({ logAppendTime: NOW })).errorCode, BatchError.INVALID_TIMESTAMP)
  },
)

t.test('a compacted topic rejects records without a key, and lists them', async (t) => {
  const builder = new BatchBuilder()
  for (const key of [utf8('a'), null, utf8('b'), null]) builder.append(NOW, key, utf8('v'))
  const batch = builder.build({ codec: 'snappy' })
  t.equal(verdict(batch).errorCode, BatchError.NONE)
  t.match(verdict(batch, { compacted: true }), {
    errorCode: BatchError.INVALID_RECORD,
    recordErrors: [{ batchIndex: 1 }, { batchIndex: 3 }],
  })
})

t.test(
  'with both missing keys and invalid timestamps, the timestamp error is returned',
  async (t) => {
    const builder = new BatchBuilder()
    builder.append(NOW, null, utf8('v'))
    builder.append(NOW - 5000, utf8('k'), utf8('v'))
    builder.append(NOW, null, utf8('v'))
    t.match(verdict(builder.build(), { compacted: true, timestampBeforeMaxMs: 1000 }), {
      errorCode: BatchError.INVALID_TIMESTAMP,
      recordErrors: [{ batchIndex: 0 }, { batchIndex: 1 }, { batchIndex: 2 }],
    })
  },
)

t.test('the quick and the thorough check find the same', async (t) => {
  const thorough = { thorough: true }
  const wrongMax = patched((view) => view.setBigInt64(35, BigInt(NOW + 10)))
  for (const depth of [{}, thorough]) {
    t.match(verdict(wrongMax, depth), { errorCode: 0, maxTimestamp: NOW, needsRewrite: false })
    t.match(verdict(wrongMax, { ...depth, logAppendTime: true }), { maxTimestamp: -1 })
  }

  const gap = new BatchBuilder()
  gap.append(NOW, null, utf8('a'))
  gap.appendAt(2, NOW, null, utf8('b'))
  const holed = gap.build({ lastOffsetDelta: 1 })
  t.match(verdict(holed), { errorCode: 0, needsRewrite: true })

  const packed = { codec: 'gzip' } as const
  const missing = patched((view) => {
    view.setInt32(57, 3)
    view.setInt32(23, 2)
  }, packed)
  t.equal(verdict(missing).errorCode, BatchError.INVALID_RECORD)
  t.equal(verdict(missing, thorough).errorCode, BatchError.INVALID_RECORD)

  const garbled = patched((view) => view.setUint8(61, 0xff), packed)
  t.equal(verdict(garbled, thorough).errorCode, BatchError.INVALID_RECORD)
  const bomb = batchOf(packed)
  t.equal(
    verdict(bomb, { thorough: true, inflatedBytesMax: 5 }).errorCode,
    BatchError.MESSAGE_TOO_LARGE,
  )
})
