// Appends, rolls, reads and lookups on one log in memory.
import { MemoryFiles } from '@actorlog/io-interfaces'
import { endTransactionBatch, RecordBatch } from '@actorlog/records'
import t from 'tap'
import type { Log, ReadOptions } from './index.ts'
import {
  batch,
  CONFIG,
  FOLDER,
  filled,
  join,
  NOW,
  open,
  readBytes,
  records,
  spans,
} from './log.test.kit.ts'

const FOLLOW = { leaderEpochLimit: 9, timestamp: 1_000 }

function sizesOf(log: Log, offset: number, options: Partial<ReadOptions>): number[] {
  const slice = log.read(offset, { maxBytes: 1 << 20, upTo: log.endOffset, ...options })
  const target = new Uint8Array(slice?.sizeBytes ?? 0)
  const { sizeBytes, endOffset } = slice?.readInto(target) ?? { sizeBytes: -1, endOffset: -1 }
  return [slice?.sizeBytes ?? -1, sizeBytes, endOffset]
}

t.test(
  'sealed segments are flushed one at a time, oldest first; the active one is never flushed',
  async (t) => {
    const { log } = open()
    for (let time = 0; time < 40; time++) log.append(batch(), { leaderEpoch: 0, timestamp: time })
    const ends = log.segments().map(({ endOffset }) => endOffset)
    t.ok(ends.length > 2)
    t.notOk(log.flushSealed(1), 'no segment is that old')
    t.equal(log.recoveryPoint, 0)
    for (const end of ends.slice(0, -1)) {
      t.ok(log.flushSealed(1_000))
      t.equal(log.recoveryPoint, end)
    }
    t.notOk(log.flushSealed(1_000))
    t.equal(log.recoveryPoint, ends.at(-2))
  },
)

t.test('append', async (t) => {
  t.test('assigns offsets and stamps the leader epoch in place', async (t) => {
    const { log } = open()
    const first = batch({ count: 3 })
    const crc = RecordBatch.storedCrc(first, 0)
    t.same(log.append(first, { ...NOW, leaderEpoch: 4 }), {
      baseOffset: 0,
      lastOffset: 2,
      maxTimestamp: 1_002,
      duplicate: false,
    })
    log.append(batch({ count: 2 }), { ...NOW, leaderEpoch: 4 })
    const bytes = readBytes(log)
    t.same(spans(bytes), [
      [0, 2],
      [3, 4],
    ])
    t.equal(RecordBatch.partitionLeaderEpoch(bytes, 0), 4)
    t.equal(RecordBatch.storedCrc(bytes, 0), crc, 'the checksum does not cover the epoch')
    t.ok(RecordBatch.crcMatches(bytes, 0))
    t.same(
      records(bytes).map(({ offset }) => offset),
      [0, 1, 2, 3, 4],
    )
  })

  t.test('accepts or rejects each batch of a write individually', async (t) => {
    const { log } = open()
    const results = log.appendAll(
      [
        batch({ producerId: 7, sequence: 0 }),
        batch({ producerId: 7, sequence: 5 }),
        batch({ producerId: 7, sequence: 1 }),
        batch({ producerId: 7, sequence: 0 }),
        batch({ valueBytes: 2_000 }),
      ],
      NOW,
    )
    t.match(results, [
      { baseOffset: 0, duplicate: false },
      { error: 'OUT_OF_ORDER_SEQUENCE_NUMBER' },
      { baseOffset: 1, duplicate: false },
      { baseOffset: 0, duplicate: true },
      { error: 'RECORD_LIST_TOO_LARGE' },
    ])
    t.equal(log.endOffset, 2)
    t.equal(spans(readBytes(log)).length, 2)
  })

  t.test('rejects control batches from clients, with or without a producer id', async (t) => {
    const { log } = open()
    const marker = { producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, timestamp: 1 }
    const refused = { error: 'INVALID_RECORD' }
    t.same(log.append(endTransactionBatch({ type: 'abort', ...marker }), NOW), refused)
    const nobody = endTransactionBatch({ type: 'abort', ...marker, producerId: -1 })
    t.same(log.append(nobody, NOW), refused)
    t.match(log.append(nobody, { ...NOW, origin: 'raft' }), { baseOffset: 0 })
  })

  t.test('a follower appends the valid prefix, and reports why it stopped', async (t) => {
    const leader = filled(4)
    leader.append(batch(), { ...NOW, leaderEpoch: 3 })
    const bytes = readBytes(leader)
    const cases = [
      { of: bytes, wanted: { batches: 5 } },
      { of: bytes.subarray(0, bytes.length - 1), wanted: { batches: 4, stopped: 'torn' } },
      { of: join([bytes, bytes.subarray(0, 9)]), wanted: { batches: 5, stopped: 'torn' } },
      { of: join([bytes, bytes]), wanted: { batches: 5, stopped: 'offset-below-end' } },
      { of: bytes, limit: 2, wanted: { batches: 4, stopped: 'later-epoch' } },
      { of: broken(bytes, 300), wanted: { batches: 1, stopped: 'corrupt' } },
      { of: broken(bytes, 300), checkCrc: false, wanted: { batches: 5 } },
      { of: new Uint8Array(100), wanted: { batches: 0, sizeBytes: 0, stopped: 'corrupt' } },
    ]
    for (const { of, limit = 9, checkCrc = true, wanted } of cases) {
      const { log } = open()
      t.match(log.appendAsFollower(of, { leaderEpochLimit: limit, timestamp: 1, checkCrc }), wanted)
      t.same(readBytes(log), of.subarray(0, log.sizeBytes))
    }
  })

  t.test('a follower accepts compaction gaps, and resolves offsets inside them', async (t) => {
    const { log } = open()
    for (const baseOffset of [0, 10, 20]) {
      log.appendAsFollower(batch({ count: 2, baseOffset, leaderEpoch: 0 }), FOLLOW)
    }
    t.equal(log.endOffset, 22)
    for (const [offset, first] of [
      [0, 0],
      [1, 0],
      [2, 10],
      [10, 10],
      [12, 20],
      [21, 20],
    ]) {
      t.equal(spans(readBytes(log, { from: offset as number }))[0]?.[0], first, `${offset}`)
    }
    t.same(spans(readBytes(log, { to: 10 })), [[0, 1]], 'a bound inside a gap')
    t.same(spans(readBytes(log, { to: 2 })), [[0, 1]])
  })
})

function broken(bytes: Uint8Array, position: number): Uint8Array {
  const copy = bytes.slice()
  copy[position] = (copy[position] as number) ^ 255
  return copy
}

t.test('roll', async (t) => {
  t.test('when the segment would exceed its maximum size', async (t) => {
    const log = filled(20)
    const segments = log.segments()
    t.ok(segments.length > 1)
    for (const { sizeBytes } of segments) t.ok(sizeBytes <= CONFIG.segmentBytes)
    t.same(
      segments.slice(1).map(({ baseOffset }) => baseOffset),
      segments.slice(0, -1).map(({ endOffset }) => endOffset),
    )
  })

  t.test('when the first record is too old, by record timestamps', async (t) => {
    const { log } = open(undefined, { config: { ...CONFIG, segmentMs: 100, rollJitterMs: 10 } })
    for (const timestamp of [1_000, 1_090, 1_091]) log.append(batch({ timestamp }), NOW)
    t.same(
      log.segments().map(({ baseOffset }) => baseOffset),
      [0, 2],
    )
  })

  t.test('by the wall clock when records have no timestamp', async (t) => {
    const { log } = open(undefined, { config: { ...CONFIG, segmentMs: 100 } })
    for (const timestamp of [1_000, 1_100, 1_101]) {
      log.append(batch({ timestamp: -1 }), { ...NOW, timestamp })
    }
    t.same(
      log.segments().map(({ baseOffset }) => baseOffset),
      [0, 2],
    )
  })

  t.test('when an index is full', async (t) => {
    const { log } = open(undefined, {
      config: { ...CONFIG, indexIntervalBytes: 0, segmentIndexBytes: 36, segmentBytes: 1 << 20 },
    })
    for (let index = 0; index < 8; index++) log.append(batch({ timestamp: index }), NOW)
    t.same(
      log.segments().map(({ baseOffset }) => baseOffset),
      [0, 3, 6],
    )
  })

  t.test('when relative offsets would exceed 31 bits', async (t) => {
    const { log } = open()
    for (const baseOffset of [0, 2 ** 31 - 1, 2 ** 31, 2 ** 33]) {
      log.appendAsFollower(batch({ baseOffset, leaderEpoch: 0 }), FOLLOW)
    }
    t.same(
      log.segments().map(({ baseOffset }) => baseOffset),
      [0, 2 ** 31, 2 ** 33],
    )
    t.same(spans(readBytes(log)).at(-1), [2 ** 33, 2 ** 33])
    log.close()
  })

  t.test('on request, unless the active segment is empty', async (t) => {
    const log = filled(1)
    log.roll(1)
    log.roll(1)
    t.same(
      log.segments().map(({ baseOffset }) => baseOffset),
      [0, 2],
    )
  })
})

t.test('read', async (t) => {
  const log = filled(40)
  const size = batch({ count: 2 }).length

  t.test('starts at the batch that contains the offset, and ends below the bound', async (t) => {
    t.same(sizesOf(log, 1, { upTo: 4 }), [2 * size, 2 * size, 4])
    t.same(sizesOf(log, 1, { upTo: 3 }), [size, size, 2], 'a bound inside a batch')
    t.same(sizesOf(log, 4, { upTo: 4 }), [0, 0, 4])
    t.same(sizesOf(log, 7, { upTo: 4 }), [0, 0, 7])
    t.same(sizesOf(log, 80, {}), [0, 0, 80])
  })

  t.test('returns undefined for offsets outside the log', async (t) => {
    t.equal(log.read(81, { maxBytes: 1, upTo: 99 }), undefined)
    t.equal(log.read(-1, { maxBytes: 1, upTo: 99 }), undefined)
  })

  t.test('returns whole batches, and at least one on request, whatever the limit', async (t) => {
    t.same(sizesOf(log, 0, { maxBytes: 2 * size + 5 }), [2 * size + 5, 2 * size, 4])
    t.same(sizesOf(log, 0, { maxBytes: 5 }), [5, 0, -1])
    t.same(sizesOf(log, 0, { maxBytes: 5, minOneBatch: true }), [size, size, 2])
    t.same(sizesOf(log, 0, { maxBytes: 0, minOneBatch: true, upTo: 0 }), [0, 0, 0])
  })

  t.test('returns the same bytes in slices of any size, before and after a flush', async (t) => {
    const whole = readBytes(log)
    for (const maxBytes of [1, size, 3 * size + 1]) t.same(readBytes(log, { maxBytes }), whole)
    log.flush()
    for (let from = 0; from < 80; from++) {
      t.equal(spans(readBytes(log, { from }))[0]?.[0], from - (from % 2))
    }
  })

  t.test('fails as corrupt when the bytes are not a batch', async (t) => {
    const files = new MemoryFiles()
    const log = filled(3, files)
    files.open(`${FOLDER}/00000000000000000000.log`, 'update').write(new Uint8Array(20), size)
    t.throws(() => readBytes(log), { name: 'StorageError', code: 'CORRUPT' })
  })

  t.test('fails as corrupt when a batch claims to extend past the end of the file', async (t) => {
    for (const maxBytes of [1, size, 3 * size]) {
      const files = new MemoryFiles()
      const log = filled(3, files)
      files.open(`${FOLDER}/00000000000000000000.log`, 'update').write(Uint8Array.of(1), size + 9)
      t.throws(() => readBytes(log, { maxBytes }), { name: 'StorageError', code: 'CORRUPT' })
    }
  })

  t.test('fails as corrupt when the disk returns batches from another position', async (t) => {
    for (const byBytes of [-size, size]) {
      const files = new MemoryFiles()
      const open = files.open.bind(files)
      files.open = (path, mode) => {
        const file = open(path, mode)
        const read = file.read.bind(file)
        file.read = (target, at) => read(target, target.length === size ? at + byBytes : at)
        return file
      }
      const log = filled(3, files)
      t.throws(() => readBytes(log, { from: 2, maxBytes: size }), { code: 'CORRUPT' })
    }
  })
})

t.test('a lookup by timestamp finds the first record at or after it', async (t) => {
  const { log } = open()
  // Times go up and down; each batch has a record at its time and one a millisecond later.
  const times = Array.from({ length: 60 }, (_, index) => 1_000 + ((index * 37) % 60) * 10)
  for (const timestamp of times)
    log.append(batch({ count: 2, timestamp }), { ...NOW, leaderEpoch: 5 })
  t.ok(log.segments().length > 3)
  for (let wanted = 990; wanted < 1_600; wanted += 7) {
    const index = times.findIndex((time) => time + 1 >= wanted)
    const time = times[index] ?? 0
    const late = time < wanted ? 1 : 0
    t.same(
      log.offsetForTimestamp(wanted),
      index === -1
        ? undefined
        : { timestamp: time + late, offset: index * 2 + late, leaderEpoch: 5 },
    )
  }
  t.same(log.offsetForTimestamp(1_592), undefined)
  const newest = times.indexOf(1_590) * 2 + 1
  t.same(log.offsetOfMaxTimestamp(), { timestamp: 1_591, offset: newest, leaderEpoch: 5 })
  log.advanceLogStart(newest)
  t.match(log.offsetForTimestamp(0), { offset: newest }, 'nothing below the log start offset')
  t.equal(open().log.offsetOfMaxTimestamp(), undefined)
})

t.test('an open transaction holds back the LSO until its marker is replicated', async (t) => {
  const { log } = open()
  const end = (type: 'abort' | 'commit', producerId: number) =>
    log.append(
      endTransactionBatch({
        type,
        producerId,
        producerEpoch: 0,
        coordinatorEpoch: 0,
        timestamp: 1,
      }),
      { ...NOW, origin: 'coordinator' },
    )
  log.append(batch({ producerId: 1, transactional: true }), NOW) // 0
  log.append(batch({ producerId: 2, transactional: true }), NOW) // 1
  log.append(batch(), NOW) // 2
  log.highWatermark = 3
  t.equal(log.lastStableOffset, 0)
  end('abort', 1) // 3
  log.highWatermark = 3
  t.equal(log.lastStableOffset, 0, 'the marker is not below the high watermark')
  log.highWatermark = 4
  t.equal(log.lastStableOffset, 1)
  end('commit', 2) // 4
  log.highWatermark = 99
  t.equal(log.highWatermark, 5, 'clamped')
  t.match(log, { lastStableOffset: 5, firstUnstableOffset: undefined })
  t.same(log.abortedTransactions({ fromOffset: 0, toOffset: 5 }), [
    { producerId: 1, firstOffset: 0 },
  ])
  t.same(log.abortedTransactions({ fromOffset: 4, toOffset: 5 }), [])
})

t.test('an offset is before the segment of another only if a segment ends between', async (t) => {
  const log = filled(2)
  log.roll(1_000)
  log.append(batch({ count: 2 }), NOW)
  t.equal(log.isBeforeSegmentOf(4, 3), true)
  t.equal(log.isBeforeSegmentOf(3, 0), false)
  t.equal(log.isBeforeSegmentOf(9, 4), false)
})
