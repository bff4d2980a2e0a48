// Compaction by example: headers of rewritten batches, the records that survive a round, and when a round is abandoned.
import { MemoryFiles } from '@actorlog/io-interfaces'
import { endTransactionBatch, RecordBatch, RecordCursor } from '@actorlog/records'
import t from 'tap'
import type { Log } from '../index.ts'
import { contents, FOLDER, NOW, open, readBytes, spans } from '../log.test.kit.ts'
import { compact, EAGER, type PairsWish, pairsBatch, readCommitted } from './round.test.kit.ts'

/** Appends `key=value` pairs; a key alone is a tombstone. */
function append(log: Log, words: string, wish: PairsWish = {}): void {
  const pairs = words.split(' ').map((word) => {
    const [key = '', value = null] = word.split('=')
    return { key, value }
  })
  log.append(pairsBatch(pairs, wish), NOW)
  log.highWatermark = log.endOffset
}

/** Surviving records, as words with offsets. */
function left(log: Log): string {
  return readCommitted(log)
    .map(({ offset, key, value }) => `${offset}:${key}${value === null ? '' : `=${value}`}`)
    .join(' ')
}

function headersOf(log: Log): RecordBatch.HeaderFields[] {
  const bytes = readBytes(log)
  const found: RecordBatch.HeaderFields[] = []
  for (let at = 0; at < bytes.length; at += RecordBatch.sizeBytes(bytes, at)) {
    found.push(RecordBatch.readHeader(bytes, at))
  }
  return found
}

t.test('the newest value keeps its offset, and its batch keeps its offset range', async (t) => {
  const { log } = open()
  append(log, 'a=1 b=1 c=1', { timestamp: 500 })
  append(log, 'b=2')
  append(log, 'a=2 d=1')
  log.roll(1_000)
  append(log, 'c=2')
  const round = compact(log)
  t.equal(left(log), '2:c=1 3:b=2 4:a=2 5:d=1 6:c=2', 'the active segment shadows nothing')
  t.same(spans(readBytes(log)), [
    [0, 2],
    [3, 3],
    [4, 5],
    [6, 6],
  ])
  t.match(headersOf(log)[0], { baseTimestamp: 502, maxTimestamp: 502, recordCount: 1 })
  t.match(round?.counts, { recordsRead: 6, recordsKept: 4, recordsInvalid: 0 })
  t.equal(log.compaction.firstDirtyOffset, 6)
})

t.test('a leader epoch outlives the batches that carried it', async (t) => {
  const files = new MemoryFiles()
  const { log } = open(files)
  for (const [key, leaderEpoch] of [
    ['b', 4],
    ['a', 5],
    ['a', 7],
  ] as const)
    log.append(pairsBatch([{ key, value: '1' }]), { ...NOW, leaderEpoch })
  log.roll(1_000)
  log.append(pairsBatch([{ key: 'x', value: '1' }]), { ...NOW, leaderEpoch: 7 })
  log.highWatermark = log.endOffset
  compact(log)
  t.equal(left(log), '0:b=1 2:a=1 3:x=1')
  // The process dies.
  const { log: again } = open(files)
  t.same(again.endOffsetForEpoch(5), { epoch: 5, endOffset: 2 })
})

t.test('a leader epoch outlives its batches in a log that starts above offset 0', async (t) => {
  const files = new MemoryFiles()
  const { log } = open(files)
  const from = { leaderEpochLimit: 9, timestamp: 1_000 }
  for (const [key, epoch, offset] of [
    ['b', 4, 8],
    ['a', 5, 9],
    ['a', 7, 10],
    ['x', 7, 11],
  ] as const) {
    const bytes = pairsBatch([{ key, value: '1' }])
    RecordBatch.setBaseOffset(bytes, 0, offset)
    RecordBatch.setPartitionLeaderEpoch(bytes, 0, epoch)
    if (key === 'x') log.roll(1_000)
    t.equal(log.appendAsFollower(bytes, from).batches, 1)
  }
  log.highWatermark = log.endOffset
  compact(log)
  t.equal(left(log), '8:b=1 10:a=1 11:x=1')
  t.same(open(files).log.endOffsetForEpoch(5), { epoch: 5, endOffset: 10 })
})

t.test('records without a timestamp have the age of their file', async (t) => {
  let timestamp = 5_000
  const { log } = open(new MemoryFiles({ timestamp: () => timestamp }))
  append(log, 'a=1', { timestamp: -1 })
  append(log, 'a=2', { timestamp: -1 })
  log.roll(timestamp)
  const rules = { ...EAGER, minCompactionLagMs: 1_000 }
  timestamp = 5_999
  t.match(log.compaction.look(rules, timestamp), { cleanableBytes: 0, isDue: false })
  timestamp = 6_000
  t.match(log.compaction.look(rules, timestamp), { firstUncleanableOffset: 2, isDue: true })
})

t.test('a tombstone is dropped at its delete horizon', async (t) => {
  const { log } = open()
  append(log, 'a=1 b=1')
  append(log, 'a')
  log.roll(1_000)
  append(log, 'x=1')
  compact(log, { timestamp: 2_000, deleteRetentionMs: 100 })
  t.equal(left(log), '1:b=1 2:a 3:x=1')
  t.match(headersOf(log)[1], { attributes: 0x40, baseTimestamp: 2_100, maxTimestamp: 1_000 })
  log.roll(1_000)
  append(log, 'x=2')
  compact(log, { timestamp: 2_099, deleteRetentionMs: 100 })
  t.equal(left(log), '1:b=1 2:a 3:x=1 4:x=2')
  t.match(headersOf(log)[1], { baseTimestamp: 2_100 }, 'the delete horizon never moves')
  log.roll(1_000)
  append(log, 'x=3')
  compact(log, { timestamp: 2_100, deleteRetentionMs: 100 })
  t.equal(left(log), '1:b=1 4:x=2 5:x=3')
})

t.test('a tombstone that is kept for ever keeps its timestamp', async (t) => {
  const { log } = open()
  append(log, 'a=1 b=1')
  append(log, 'a')
  log.roll(1_000)
  append(log, 'x=1')
  compact(log, { timestamp: 2_000, deleteRetentionMs: 2 ** 63 })
  t.equal(left(log), '1:b=1 2:a 3:x=1')
  t.match(headersOf(log)[1], { attributes: 0x40, baseTimestamp: 2 ** 51, maxTimestamp: 1_000 })
})

t.test('the last batch of a producer, and of a round, leaves an empty header', async (t) => {
  const { log } = open()
  append(log, 'a=1 b=1', { producerId: 7 })
  append(log, 'a=2 b=2', { producerId: 8 })
  append(log, 'a=3 b=3', { producerId: 8, sequence: 2 })
  append(log, 'a=4 b=4')
  append(log, 'a=5')
  log.roll(1_000)
  append(log, 'c=5')
  append(log, 'b=5')
  log.roll(1_000)
  append(log, 'x=1')
  compact(log)
  t.equal(left(log), '8:a=5 9:c=5 10:b=5 11:x=1')
  const [first, second] = headersOf(log)
  const empty = { recordCount: 0, baseTimestamp: -1, maxTimestamp: 1_001, lastOffsetDelta: 1 }
  t.match(first, { ...empty, producerId: 7, baseOffset: 0, baseSequence: 0 })
  t.match(second, { ...empty, producerId: 8, baseOffset: 4, baseSequence: 2 })
  t.equal(RecordBatch.sizeBytes(readBytes(log), 0), 61)
})

t.test('a producer keeps its last batch header below the high watermark', async (t) => {
  const { log } = open()
  append(log, 'a=1', { producerId: 7 })
  append(log, 'a=2')
  log.roll(1_000)
  append(log, 'b=1')
  log.append(pairsBatch([{ key: 'c', value: '1' }], { producerId: 7, sequence: 1 }), NOW)
  compact(log)
  log.truncateTo(log.highWatermark, NOW)
  t.match(headersOf(log)[0], { producerId: 7, baseOffset: 0, baseSequence: 0, recordCount: 0 })
})

t.test('aborted records are dropped immediately, their marker at its delete horizon', async (t) => {
  const { log } = open()
  const end = (type: 'abort' | 'commit') => {
    const marker = { type, producerId: 7, producerEpoch: 0, coordinatorEpoch: 1, timestamp: 1_000 }
    log.append(endTransactionBatch(marker), { ...NOW, origin: 'coordinator' })
    log.highWatermark = log.endOffset
  }
  const aborted = () => log.abortedTransactions({ fromOffset: 0, toOffset: log.endOffset })
  append(log, 'a=1', { producerId: 7, transactional: true })
  end('abort')
  append(log, 'a=2', { producerId: 7, transactional: true, sequence: 1 })
  end('commit')
  log.roll(1_000)
  append(log, 'x=1')
  const attributes: number[][] = []
  for (const timestamp of [2_000, 2_050, 2_200]) {
    compact(log, { timestamp, deleteRetentionMs: 100 })
    attributes.push(headersOf(log).map((header) => header.attributes))
    t.equal(aborted().length, timestamp === 2_000 ? 1 : 0, 'the index outlives the data by a round')
    log.roll(1_000)
    append(log, 'x=2')
  }
  // Marker, data, marker, …: 0x30 is a marker, 0x70 one with a delete horizon.
  t.same(attributes[0]?.slice(0, 3), [0x30, 0x10, 0x30])
  t.same(attributes[1]?.slice(0, 3), [0x70, 0x10, 0x30])
  t.same(attributes[2]?.slice(0, 2), [0x10, 0x30])
})

t.test(
  'a segment without surviving records becomes an empty file, which readers skip',
  async (t) => {
    const files = new MemoryFiles()
    const { log } = open(files)
    const large = 'v'.repeat(700)
    for (let turn = 0; turn < 5; turn++) {
      append(log, `a=${large} b=${large}`)
      log.roll(1_000)
    }
    append(log, 'x=1')
    compact(log)
    const sizes = log.segments().map(({ sizeBytes }) => sizeBytes > 0)
    t.same(sizes, [false, false, false, false, true, true])
    t.equal(log.read(0, { maxBytes: 1e6, upTo: log.endOffset })?.segmentBaseOffset, 8)
    t.equal(open(files).log.endOffset, log.endOffset, 'recovery skips empty segments')
  },
)

t.test('a log truncated below the round rejects the cleaned segments', async (t) => {
  const files = new MemoryFiles()
  const { log } = open(files)
  append(log, 'a=1')
  append(log, 'a=2')
  log.roll(1_000)
  append(log, 'a=3')
  const cut = compact(log, { beforeSwap: () => log.truncateTo(1, NOW) })
  t.equal(cut, undefined)
  t.equal(left(log), '0:a=1')
  t.equal(log.compaction.firstDirtyOffset, undefined)
  t.notOk(
    [...contents(files).keys()].some((name) => name.endsWith('.cleaned')),
    'nothing stays',
  )
})

t.test(
  'a round abandoned by its cleaner, with its files removed, leaves the log unchanged',
  async (t) => {
    const files = new MemoryFiles()
    const { log } = open(files)
    append(log, 'a=1')
    append(log, 'a=2')
    log.roll(1_000)
    append(log, 'a=3')
    const beforeSwap = (paths: readonly string[]) => {
      for (const path of paths) files.remove(path)
    }
    t.equal(compact(log, { beforeSwap }), undefined)
    append(log, 'a=4')
    t.equal(left(log), '0:a=1 1:a=2 2:a=3 3:a=4')
  },
)

t.test('a truncation moves the first dirty offset back', async (t) => {
  const { log } = open()
  append(log, 'a=1')
  append(log, 'a=2')
  log.roll(1_000)
  append(log, 'b=1')
  compact(log)
  t.equal(log.compaction.firstDirtyOffset, 2)
  log.truncateTo(1, NOW)
  t.equal(log.compaction.firstDirtyOffset, 1)
})

t.test('a round that fails halfway marks the log as one with gaps', async (t) => {
  const files = new MemoryFiles()
  const { log } = open(files)
  for (let count = 0; count < 6; count++) {
    log.append(pairsBatch([{ key: 'k', value: 'v'.repeat(1_000) }]), NOW)
    log.append(pairsBatch([{ key: 'k', value: 'v'.repeat(300) }]), NOW)
  }
  log.highWatermark = log.endOffset
  let swaps = 0
  const beforeSwap = () => {
    if (swaps++ === 2) throw new Error('its topic is not compacted any more')
  }
  t.throws(() => compact(log, { beforeSwap }), /not compacted/)
  const { firstDirtyOffset } = log.compaction
  const isContiguous = firstDirtyOffset === undefined
  const again = open(files, { recoveryPoint: 0, isContiguous }).log
  t.equal(again.endOffset, log.endOffset, 'no record is lost after a crash')
})

t.test('a corrupt batch aborts the round and is not rewritten; the log stays online', async (t) => {
  const files = new MemoryFiles()
  const { log } = open(files)
  append(log, 'a=1 b=1')
  log.roll(1_000)
  append(log, 'a=2')
  const file = files.open(`${FOLDER}/${'0'.repeat(20)}.log`, 'update')
  file.write(new Uint8Array([0xff]), 65)
  t.throws(() => compact(log), { code: 'CORRUPT' })
  append(log, 'a=3')
  t.equal(log.segments().length, 2)
})

t.test('record offsets that do not ascend within a batch abort the round as corrupt', async (t) => {
  const { log } = open()
  const broken = pairsBatch(['a', 'b', 'b'].map((key) => ({ key, value: '1' })))
  const cursor = new RecordCursor()
  cursor.open(broken, 0)
  for (const offsetDelta of [0, 1, 1]) {
    cursor.next()
    broken[cursor.offsetStart] = offsetDelta * 2
  }
  RecordBatch.updateCrc(broken, 0)
  log.append(broken, NOW)
  log.highWatermark = log.endOffset
  append(log, 'a=2')
  log.roll(1_000)
  append(log, 'x=1')
  t.throws(() => compact(log), { name: 'StorageError', code: 'CORRUPT' })
})

t.test('recovery of a completed swap removes every file of the old segment', async (t) => {
  const files = new MemoryFiles()
  const { log } = open(files)
  append(log, 'a=1')
  log.roll(1_000)
  append(log, 'a=2')
  log.flush()
  const first = `${FOLDER}/${'0'.repeat(20)}`
  // A stale index of aborted transactions would hide records written later.
  files.open(`${first}.txnindex`, 'create').write(new Uint8Array(34), 0)
  for (const suffix of ['.log', '.index', '.timeindex'])
    files.open(`${first}${suffix}.swap`, 'create')
  const { report } = open(files, { recoveryPoint: log.recoveryPoint })
  t.equal(report.leftoversRemoved, 7)
  t.notOk(files.exists(`${first}.txnindex`))
})

t.test('an empty key is a key, and an empty value is no tombstone', async (t) => {
  const { log } = open()
  append(log, 'a= =1 =2')
  log.roll(1_000)
  append(log, 'x=1')
  compact(log, { timestamp: 2_000, deleteRetentionMs: 100 })
  t.equal(left(log), '0:a= 2:=2 3:x=1')
  t.equal(headersOf(log)[0]?.attributes, 0, 'the batch gets no delete horizon')
})

t.test('an empty value stays when the tombstone in its batch goes', async (t) => {
  const { log } = open()
  append(log, 'a= b')
  for (const timestamp of [2_000, 2_100]) {
    append(log, 'x=1')
    log.roll(1_000)
    compact(log, { timestamp, deleteRetentionMs: 100 })
  }
  t.equal(left(log), '0:a= 3:x=1')
})
