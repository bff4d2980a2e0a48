// Bit rot: reads of damaged bytes fail as corrupt, and the log serves everything else as before.
import { MemoryFiles } from '@actorlog/io-interfaces'
import { RecordBatch } from '@actorlog/records'
import t from 'tap'
import { batch, contents, FOLDER, filled, NOW, open, readBytes, spans } from './log.test.kit.ts'

const SIZE = batch({ count: 2 }).length
/** Positions in a batch header. */
const [LENGTH_AT, MAGIC_AT, GZIP_AT, LAST_OFFSET_DELTA_AT, BASE_TIMESTAMP_AT] = [8, 16, 22, 23, 27]
const FIRST = `${FOLDER}/00000000000000000000.log`

/** Forty batches, the third of which is damaged. */
function rotten(at: number, byte: number) {
  const files = new MemoryFiles()
  const log = filled(40, files)
  const file = files.open(FIRST, 'update')
  file.write(Uint8Array.of(byte), 2 * SIZE + at)
  file.close()
  return { files, log }
}

t.test('a damaged batch header fails only the reads that reach it', async (t) => {
  for (const [at, byte] of [
    [LENGTH_AT, 1],
    [LENGTH_AT, 255],
    [MAGIC_AT, 77],
  ] as const) {
    const { log } = rotten(at, byte)
    t.same(spans(readBytes(log, { to: 4 })), [
      [0, 1],
      [2, 3],
    ])
    // Batches after it are unreachable up to the next index entry.
    for (const from of [4, 5, 6]) t.throws(() => readBytes(log, { from }), { code: 'CORRUPT' })
    t.throws(() => log.read(6, { maxBytes: 1, upTo: 7, minOneBatch: true }), { code: 'CORRUPT' })
    t.throws(() => log.offsetForTimestamp(25), { code: 'CORRUPT' })
    const last = log.segments().at(-1)?.baseOffset ?? 0
    t.same(spans(readBytes(log, { from: last }))[0], [last, last + 1], 'other segments are intact')
    t.match(log.append(batch(), NOW), { baseOffset: 80 }, 'the log accepts appends')
  }
})

t.test('undecodable records fail their own reads and leave the log online', async (t) => {
  const { log } = open()
  const packed = batch({ timestamp: 7 })
  // A leader does not decompress what it appends: these bytes were never made by the codec that the header names.
  packed[GZIP_AT] = 1
  RecordBatch.updateCrc(packed, 0)
  log.append(packed, NOW)
  t.throws(() => log.offsetForTimestamp(5), { code: 'CORRUPT' })
  t.throws(() => log.offsetOfMaxTimestamp(), { code: 'CORRUPT' })
  t.match(log.append(batch(), NOW), { baseOffset: 1 })
})

t.test('a record is not missing because its timestamp is damaged', async (t) => {
  const files = new MemoryFiles()
  const log = filled(1, files)
  const file = files.open(FIRST, 'update')
  file.write(Uint8Array.of(1), BASE_TIMESTAMP_AT)
  t.throws(() => log.offsetOfMaxTimestamp(), { code: 'CORRUPT' })
  file.close()
})

t.test('the newest record is found behind a batch with a damaged last offset', async (t) => {
  const files = new MemoryFiles()
  const log = filled(2, files)
  const file = files.open(FIRST, 'update')
  file.write(Uint8Array.of(1), LAST_OFFSET_DELTA_AT)
  t.same(log.offsetOfMaxTimestamp(), { timestamp: 11, offset: 3, leaderEpoch: 0 })
  file.write(new Uint8Array(2 * SIZE), 0)
  t.throws(() => log.offsetOfMaxTimestamp(), { code: 'CORRUPT' })
  file.close()
})

t.test('a truncation above a damaged batch removes that batch, too', async (t) => {
  const { log, files } = rotten(MAGIC_AT, 77)
  t.equal(log.truncateTo(6, NOW), 4, 'truncated records are fetched again')
  t.equal(contents(files).get('00000000000000000000.log')?.length, 2 * SIZE)
  t.match(log.append(batch(), NOW), { baseOffset: 4 })
  t.same(spans(readBytes(log)).at(-1), [4, 4])
})

t.test(
  'a truncation that would cost records below `keepTo` fails, and changes nothing',
  async (t) => {
    const { log, files } = rotten(MAGIC_AT, 77)
    const before = contents(files)
    t.throws(() => log.truncateTo(6, { ...NOW, keepTo: 5 }), { code: 'CORRUPT' })
    t.equal(log.endOffset, 80)
    t.strictSame(contents(files), before)
    t.equal(log.truncateTo(6, { ...NOW, keepTo: 4 }), 4)
  },
)

t.test('messages from before Kafka 0.11 are rejected, not truncated', async (t) => {
  for (const magic of [0, 1]) {
    const value = magic === 0 ? 5 : 7
    const bytes = new Uint8Array(26 + 8 * magic + value)
    const view = new DataView(bytes.buffer)
    view.setInt32(LENGTH_AT, bytes.length - 12)
    view.setInt8(MAGIC_AT, magic)
    view.setInt32(18 + 8 * magic, -1)
    view.setInt32(22 + 8 * magic, value)
    for (const cleanShutdown of [false, true]) {
      const files = new MemoryFiles()
      files.makeFolder(FOLDER)
      files.open(FIRST, 'create').write(bytes, 0)
      files.open(FIRST.replace('.log', '.index'), 'create')
      t.throws(() => open(files, { cleanShutdown }), { code: 'OLD_MESSAGE_FORMAT' })
      t.same(contents(files).get('00000000000000000000.log'), bytes)
    }
  }
  const { files } = rotten(MAGIC_AT - 2 * SIZE, 0)
  t.equal(open(files).log.endOffset, 0, 'a damaged magic byte is truncated instead')
})

t.test('recovery truncates a batch whose offset is implausibly far ahead', async (t) => {
  for (const rotted of [2n ** 62n, 2n ** 40n, 2n ** 32n]) {
    const { files, bytes } = writtenAt(0n, rotted)
    t.equal(open(files).report.bytesCut, bytes.length / 2)
  }
  const { files } = writtenAt(0n, 2n ** 30n, 2n ** 31n)
  t.throws(() => open(files), { code: 'SEGMENT_OFFSET_OVERFLOW' }, 'as Kafka once compacted them')
})

/** A segment with one batch at each of these offsets. */
function writtenAt(...offsets: readonly bigint[]) {
  const files = new MemoryFiles()
  files.makeFolder(FOLDER)
  const bytes = Buffer.concat(offsets.map(() => batch()))
  const view = new DataView(bytes.buffer, bytes.byteOffset)
  const sizeBytes = bytes.length / offsets.length
  for (const [at, offset] of offsets.entries()) view.setBigInt64(at * sizeBytes, offset)
  files.open(FIRST, 'create').write(bytes, 0)
  return { files, bytes }
}

t.test('a valid batch with an unsafe timestamp is rejected, not truncated', async (t) => {
  const bytes = batch()
  new DataView(bytes.buffer).setBigInt64(35, 1_700_000_000_000_000_000n)
  for (const isSound of [true, false]) {
    if (isSound) RecordBatch.updateCrc(bytes, 0)
    else bytes[SIZE - 60] = 77
    const files = new MemoryFiles()
    files.makeFolder(FOLDER)
    files.open(FIRST, 'create').write(bytes, 0)
    if (isSound) t.throws(() => open(files), { code: 'NUMBER_TOO_LARGE' })
    else t.equal(open(files).report.bytesCut, bytes.length)
    t.equal(contents(files).get('00000000000000000000.log')?.length, isSound ? bytes.length : 0)
  }
})

t.test(
  'a length that reaches past the log fails the read, not only a cut by the limit',
  async (t) => {
    const files = new MemoryFiles()
    const log = filled(3, files)
    files.open(FIRST, 'update').write(Uint8Array.of(1), SIZE + LENGTH_AT + 1)
    const read = (maxBytes: number) =>
      log.read(2, { maxBytes, upTo: log.endOffset })?.readInto(new Uint8Array(maxBytes))
    t.throws(() => read(2 * SIZE), { code: 'CORRUPT' })
    t.equal(read(SIZE)?.sizeBytes, 0)
  },
)

t.test('a length that reaches past the bound of a read does not move that bound', async (t) => {
  const files = new MemoryFiles()
  const log = filled(8, files)
  files.open(FIRST, 'update').write(Uint8Array.of(1), 2 * SIZE + LENGTH_AT + 2)
  for (const maxBytes of [1, SIZE - 1, SIZE, 8 * SIZE]) {
    const slice = log.read(4, { maxBytes, upTo: 6, minOneBatch: true })
    t.equal(slice?.sizeBytes, SIZE)
    t.throws(() => slice?.readInto(new Uint8Array(8 * SIZE)), { code: 'CORRUPT' })
  }
})
