// Records are recognized with either timestamp type, and changes to them are detected.
import { BatchBuilder, RecordBatch, RecordCursor } from '@actorlog/records'
import { isTombstone } from '@actorlog/simulator-checkers/history'
import t from 'tap'
import { batchOf, valuesOf } from './producer-values.ts'

const options = { timestamp: 1_700_000_000_000, valueBytes: 64, codec: 'none' } as const

t.test('a batch is read back unchanged, also with LogAppendTime', async (t) => {
  const batch = batchOf(['w1/0/0', 'w1/0/1'], options, undefined)
  const read = {
    offsets: [0, 1],
    values: ['w1/0/0', 'w1/0/1'],
    damaged: [],
    readEpoch: -1,
    nextOffset: 2,
  }
  t.same(valuesOf(batch, 0), read)
  RecordBatch.setLogAppendTime(batch, 0, options.timestamp + 5)
  t.same(valuesOf(batch, 0), read)
})

t.test('a changed byte is detected, even with a valid checksum', async (t) => {
  const batch = batchOf(['w1/0/0'], options, undefined)
  const at = batch.lastIndexOf('x'.charCodeAt(0))
  batch[at] = 'y'.charCodeAt(0)
  RecordBatch.setLogAppendTime(batch, 0, options.timestamp)
  t.same(valuesOf(batch, 0).damaged, [0])
})

t.test('a tombstone has no value, and is identified by its header', async (t) => {
  const [deleted = '', kept = ''] = [true, false].map((is) =>
    Array.from({ length: 100 }, (_, at) => `w1/${at}/0`).find((one) => isTombstone(one) === is),
  )
  const batch = batchOf([deleted, kept], options, undefined)
  const cursor = new RecordCursor()
  cursor.open(batch, 0)
  t.ok(cursor.next() && cursor.value() === null)
  t.ok(cursor.next() && cursor.value() !== null)
  const read = {
    offsets: [0, 1],
    values: [deleted, kept],
    damaged: [],
    readEpoch: -1,
    nextOffset: 2,
  }
  t.same(valuesOf(batch, 0), read)
  RecordBatch.setLogAppendTime(batch, 0, options.timestamp + 5)
  t.same(valuesOf(batch, 0), read)
  batch[batch.indexOf('x'.charCodeAt(0))] = 'y'.charCodeAt(0)
  RecordBatch.setLogAppendTime(batch, 0, options.timestamp)
  t.same(valuesOf(batch, 0).damaged, [0])
})

t.test('a batch that compaction has emptied has no epoch of a record', async (t) => {
  const batch = batchOf(['w1/0/0'], options, undefined)
  const empty = new BatchBuilder().build({ baseOffset: 1, lastOffsetDelta: 2 })
  RecordBatch.setPartitionLeaderEpoch(batch, 0, 3)
  RecordBatch.setPartitionLeaderEpoch(empty, 0, 4)
  const read = valuesOf(Buffer.concat([batch, empty]), 0)
  t.match(read, { offsets: [0], readEpoch: 3, nextOffset: 4 })
})
