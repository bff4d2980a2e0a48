// Which segments retention drops: as a table, and on a real log.
import { MemoryFiles } from '@actorlog/io-interfaces'
import t from 'tap'
import {
  batch,
  CONFIG,
  contents,
  FOLDER,
  filled,
  NOW,
  open,
  readBytes,
  spans,
} from './log.test.kit.ts'
import { type RetentionRules, segmentsToDrop } from './retention.ts'

const FOR_EVER: RetentionRules = { isDeleted: true, retentionMs: -1, retentionBytes: -1 }
const SOON: RetentionRules = { ...FOR_EVER, retentionMs: 0 }

/** Each segment spans ten offsets, and is given as bytes@newest timestamp, or as bytes@newest timestamp@last write. */
function decide(
  segments: string,
  rules: Partial<RetentionRules>,
  bounds: { readonly start?: number; readonly highWatermark?: number } = {},
): string {
  const views = segments.split(' ').map((text, index) => {
    const [sizeBytes = 0, largestTimestamp = 0, modifiedAt = 1_000] = text.split('@').map(Number)
    return { endOffset: (index + 1) * 10, sizeBytes, largestTimestamp, modifiedAt }
  })
  const { start = 0, highWatermark = views.length * 10 } = bounds
  const log = { segments: views, logStartOffset: start, highWatermark }
  return segmentsToDrop(log, { ...FOR_EVER, ...rules }, 1_000).join(' ')
}

t.test('segments are dropped by time, size and log start offset', async (t) => {
  for (const [why, segments, rules, bounds, wanted] of [
    ['nothing without limits', '9@1 9@2 9@3', {}, {}, ''],
    ['older than the retention time', '9@100 9@200 9@900', { retentionMs: 500 }, {}, 'time time'],
    ['not older than the retention time', '9@500 9@900', { retentionMs: 500 }, {}, ''],
    [
      'old records that have just arrived',
      '9@1@100 9@1@900',
      { retentionMs: 500, countsFromArrival: true },
      {},
      'time',
    ],
    [
      'new records that arrived long ago',
      '9@900@100',
      { retentionMs: 500, countsFromArrival: true },
      {},
      '',
    ],
    ['a newer segment keeps all later ones', '9@900 9@100', { retentionMs: 500 }, {}, ''],
    ['a timestamp in the future', '9@5000 9@100', { retentionMs: 0 }, {}, ''],
    ['all segments, the active one included', '9@1 9@2', { retentionMs: 0 }, {}, 'time time'],
    ['but not an empty active one', '9@1 0@2', { retentionMs: 0 }, {}, 'time'],
    ['empty segments in between', '9@1 0@2 9@3 9@999', { retentionMs: 5 }, {}, 'time time time'],
    ['nothing unreplicated', '9@1 9@2', { retentionMs: 0 }, { highWatermark: 19 }, 'time'],
    ['larger than the retention size', '9@1 9@2 9@3', { retentionBytes: 18 }, {}, 'size'],
    ['at least the retention size is kept', '9@1 9@2 9@3', { retentionBytes: 10 }, {}, 'size'],
    ['all of them', '9@1 9@2', { retentionBytes: 0 }, {}, 'size size'],
    ['below the log start offset', '9@1 9@2 9@3', {}, { start: 20 }, 'logStart logStart'],
    ['the log start offset is inside', '9@1 9@2 9@3', {}, { start: 19 }, 'logStart'],
    ['the active one is kept', '9@1 9@2', {}, { start: 20 }, 'logStart'],
    [
      'each segment has its own reason',
      '9@1 9@2 9@3 9@999',
      { retentionMs: 500, retentionBytes: 18 },
      { start: 10 },
      'logStart size time',
    ],
    [
      'compacted topics only lose segments below their log start',
      '9@1 9@2 9@3',
      { isDeleted: false, retentionMs: 0, retentionBytes: 0 },
      { start: 10 },
      'logStart',
    ],
  ] as const) {
    t.equal(decide(segments, rules, bounds), wanted, why)
  }
})

t.test('on a log', async (t) => {
  t.test('a leader epoch outlives the batches that carried it', async (t) => {
    const files = new MemoryFiles()
    const { log } = open(files)
    log.append(batch(), { ...NOW, leaderEpoch: 4 })
    log.flush()
    log.append(batch(), { ...NOW, leaderEpoch: 7 })
    log.highWatermark = 2
    t.equal(log.retain(SOON, { timestamp: 5_000 }).reasons.length, 1)
    // The process dies.
    const { log: again } = open(files, { recoveryPoint: 1 })
    t.match(again, { logStartOffset: 2, endOffset: 2 })
    t.not(again.latestEpoch, 4)
  })

  t.test('the log start offset moves to the oldest retained segment', async (t) => {
    const files = new MemoryFiles()
    const log = filled(40, files)
    const { baseOffset, maxTimestamp } = log.segments()[2] ?? { baseOffset: 0, maxTimestamp: 0 }
    const before = readBytes(log, { from: baseOffset })
    const rules = { ...FOR_EVER, retentionMs: 0 }
    t.match(log.retain(rules, { timestamp: maxTimestamp }), { reasons: ['time', 'time'] })
    t.match(log, { logStartOffset: baseOffset, endOffset: 80 })
    t.equal(log.read(baseOffset - 1, { maxBytes: 1, upTo: 80 }), undefined)
    t.same(readBytes(log), before)
    t.match(log.endOffsetForEpoch(0), { epoch: 0, endOffset: 80 })
    t.match(log.append(batch(), NOW), { baseOffset: 80 })
    t.match(log.retain(rules, { timestamp: maxTimestamp }), { reasons: [], sizeBytes: 0 })
  })

  t.test('a log that loses all segments is empty and continues at its end offset', async (t) => {
    const files = new MemoryFiles()
    const log = filled(40, files)
    log.retain(SOON, { timestamp: 9_000 })
    t.match(log, { logStartOffset: 80, endOffset: 80, highWatermark: 80, sizeBytes: 0 })
    t.match(log.segments(), [{ baseOffset: 80 }])
    t.match(log.append(batch(), { ...NOW, leaderEpoch: 1 }), { baseOffset: 80 })
    t.same(spans(readBytes(log)), [[80, 80]])
    log.close()
    t.match(open(files, { cleanShutdown: true }).log, { logStartOffset: 80, endOffset: 81 })
  })

  t.test('dropped files may be removed by someone else', async (t) => {
    const files = new MemoryFiles()
    const log = filled(30, files)
    log.retain(SOON, { timestamp: 1_000 })
    for (const name of contents(files).keys()) {
      if (name.endsWith('.deleted')) files.remove(`${FOLDER}/${name}`)
    }
    t.equal(log.removeDropped(1_000), 0)
    log.append(batch(), NOW)
  })

  t.test('dropped files keep a .deleted name until their delay is over', async (t) => {
    const files = new MemoryFiles()
    const log = filled(40, files)
    const deleted = () => [...contents(files).keys()].filter((name) => name.endsWith('.deleted'))
    const [first] = log.segments()
    log.retain({ ...FOR_EVER, retentionMs: 0 }, { timestamp: (first?.maxTimestamp ?? 0) + 1 })
    t.same(deleted(), [
      '00000000000000000000.index.deleted',
      '00000000000000000000.log.deleted',
      '00000000000000000000.timeindex.deleted',
    ])
    const droppedAt = (first?.maxTimestamp ?? 0) + 1
    t.equal(log.removeDropped(9, droppedAt - 1), 3)
    t.equal(log.removeDropped(9, droppedAt), 0)
    t.same(deleted(), [])
  })

  t.test(
    "producer state outlives the producer's records, even across an unclean restart",
    async (t) => {
      const files = new MemoryFiles()
      const { log } = open(files)
      for (let sequence = 0; sequence < 40; sequence++) {
        log.append(batch({ producerId: 7, sequence }), NOW)
      }
      log.highWatermark = log.endOffset
      log.retain(SOON, { timestamp: 9_000 })
      const retry = () => batch({ producerId: 7, sequence: 39 })
      t.match(log.append(retry(), NOW), { duplicate: true, baseOffset: 39 })
      const { log: again } = open(files, { logStartOffset: log.logStartOffset })
      t.match(again.producers(), [{ producerId: 7, lastSequence: 39 }])
      t.match(again.append(retry(), NOW), { duplicate: true, baseOffset: 39 })
    },
  )

  t.test('records without a timestamp have the age of their file', async (t) => {
    const files = new MemoryFiles({ timestamp: () => 5_000 })
    const { log } = open(files)
    for (let index = 0; index < 40; index++) log.append(batch({ timestamp: -1 }), NOW)
    log.highWatermark = log.endOffset
    t.match(log.retain(SOON, { timestamp: 5_000 }), { reasons: [] })
    log.retain(SOON, { timestamp: 5_001 })
    t.equal(log.logStartOffset, 40)
  })

  t.test('a transaction begun below the log start holds back the LSO there', async (t) => {
    const { log } = open()
    log.append(batch({ producerId: 1, transactional: true }), NOW)
    for (let index = 0; index < 40; index++) log.append(batch(), NOW)
    log.highWatermark = log.endOffset
    const { endOffset = 0 } = log.segments()[0] ?? {}
    log.advanceLogStart(endOffset + 1)
    log.retain({ ...FOR_EVER, isDeleted: false }, { timestamp: 1 })
    t.match(log, { lastStableOffset: endOffset + 1, firstUnstableOffset: endOffset + 1 })
    t.match(log.segments()[0], { baseOffset: endOffset })
    t.ok(CONFIG.segmentBytes < 41 * batch().length)
  })
})
