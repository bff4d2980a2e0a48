// The offsets that ListOffsets v0 lists.
import t from 'tap'
import { segmentOffsets } from './segment-offsets.ts'

const segments = [0, 10, 20].map((baseOffset) => ({ baseOffset, modifiedAt: 100 + baseOffset }))
const REPLICA = { isLeader: true, logStartOffset: 3, highWatermark: 25, endOffset: 25, segments }
const listed = (timestamp: number, maxNumOffsets: number, replica = {}) =>
  segmentOffsets({ timestamp, maxNumOffsets, replicaId: -1 }, { ...REPLICA, ...replica }, 200)

t.test('the segments before a time, newest first', async (t) => {
  t.same(listed(-1, 9).offsets, [25, 20, 10, 3])
  t.same(listed(-1, 1).offsets, [25])
  t.same(listed(-2, 9).offsets, [3])
  t.same(listed(110, 9).offsets, [10, 3])
  t.same(listed(99, 9).offsets, [])
  t.same(listed(-1, -1).offsets, [])
})

t.test('a consumer sees only the leader, up to the high watermark', async (t) => {
  t.same(listed(-1, 9, { highWatermark: 15 }).offsets, [15, 10, 3])
  t.same(listed(-1, 1, { isLeader: false }), { errorCode: 6, offsets: [] })
})
