// Leader epochs: which requests are fenced, and what a leader of an epoch must know.
import t from 'tap'
import type { Operation, PollOperation } from '../history/operation.ts'
import { listOffsetsLatest } from './c33-list-offsets.ts'
import { unfencedRead } from './c42-unfenced-read.ts'
import { epochEnd } from './c52-epoch-end.ts'
import type { Evidence } from './checker.ts'
import { called, moved, polled, seen, sent } from './fixtures/by-hand.ts'

const bitRot = { fault: 'F1', kind: 'D09', where: 'broker-1: bits', fromUs: 0, untilUs: undefined }

function told(epoch: number) {
  return { askedEpoch: epoch, saidEpoch: epoch }
}

t.test('C33: a deposed leader that does not know it yet answers from its own log', async (t) => {
  const asked = (leaderEpoch: number): Operation => {
    const question = { isolation: 'uncommitted', timestamp: -1, leaderEpoch, offset: 0 } as const
    return { ...called(1), ...question, ...told(leaderEpoch), f: 'listOffsets' }
  }
  const after = (leaderEpoch: number, also: Partial<Evidence> = {}) =>
    listOffsetsLatest.check(seen([sent(0, 0, ['a'], { leaderEpoch: 1 }), asked(leaderEpoch)], also))
  t.match(after(1), [{ checker: 'C33', operations: [0, 1] }])
  t.same(after(0), [])
  const cut = { fault: 'F1', kind: 'N01', where: 'broker-1', fromUs: 0, untilUs: undefined }
  const elections = [{ topic: 'orders', partition: 0, leaderEpoch: 2, ...moved, atUs: 1 }]
  t.same(after(1, { faultSpans: [cut], elections }), [], 'it was deposed')
  t.equal(after(2, { faultSpans: [cut], elections }).length, 1, 'it is the successor')
  const later = elections.map((one) => ({ ...one, atUs: 900_000 }))
  t.equal(
    after(1, { faultSpans: [cut], elections: later }).length,
    1,
    'the election came after the send',
  )
})

t.test('C42: a fetch with a stale leader epoch returns no records', async (t) => {
  const read = (also: Partial<PollOperation>, faultSpans: Evidence['faultSpans'] = []) =>
    unfencedRead.check(seen([polled(0, 0, ['a'], also)], { faultSpans }))
  t.match(read({ askedEpoch: 3, readEpoch: 4 }), [{ checker: 'C42', operations: [0] }])
  t.same(read({ askedEpoch: 4, readEpoch: 4 }), [])
  t.same(read({ askedEpoch: -1, readEpoch: 4 }), [], 'its version has no epoch')
  t.same(read({ askedEpoch: 3, readEpoch: 4 }, [bitRot]), [], 'no checksum covers the epoch')
  const question = { isolation: 'uncommitted', timestamp: -1, leaderEpoch: 4, offset: 0 } as const
  const ask = (askedEpoch: number, saidEpoch: number) => {
    const one = { ...called(0), ...question, askedEpoch, saidEpoch, f: 'listOffsets' } as const
    return unfencedRead.check(seen([one]))
  }
  t.match(ask(3, 4), [{ checker: 'C42', sentence: /answered in epoch 4/ }])
  t.same([ask(4, 4), ask(3, -1)], [[], []])
})

t.test('C52: an epoch ends where the next one begins', async (t) => {
  const reads = [polled(0, 0, ['a'], { readEpoch: 0 }), polled(1, 1, ['b'], { readEpoch: 1 })]
  const ask = (epoch: number, offset: number, also: Partial<Evidence> = {}, askedEpoch = 1) => {
    const one = { ...called(2), f: 'epochEnd', epoch, askedEpoch, offset } as const
    return epochEnd.check(seen([...reads, one], also))
  }
  t.match(ask(0, 2), [{ checker: 'C52', offset: 1, operations: [1, 2], sentence: /with epoch 1/ }])
  t.match(ask(1, 1), [{ checker: 'C52', offset: 1, operations: [1, 2] }], 'the epoch was longer')
  t.same([ask(0, 1), ask(1, 2), ask(1, 9), ask(0, -1)], [[], [], [], []])
  const elections = [{ topic: 'orders', partition: 0, leaderEpoch: 2, ...moved, atUs: 1 }]
  t.same(ask(1, 1, { elections }), [], 'a deposed leader lacks the records of its successor')
  t.equal(ask(1, 1, { elections }, 2).length, 1)
  t.same(ask(0, 2, { faultSpans: [bitRot] }), [])
})

t.test('C52: an epoch may begin later once compaction has removed its first records', async (t) => {
  const reads = [polled(0, 0, ['a'], { readEpoch: 0 }), polled(1, 1, ['b'], { readEpoch: 1 })]
  const ask = (epoch: number, offset: number, offsets: number[], policy = 'compact') => {
    const one = { ...called(2), f: 'epochEnd', epoch, askedEpoch: 1, offset } as const
    const evidence = seen([...reads, one])
    const place = { topic: 'orders', partition: 0 }
    const topics = [
      { name: 'orders', partitions: 1, replicas: 3, config: { 'cleanup.policy': policy } },
    ]
    const log = { logStartOffset: 0, endOffset: 3, isComplete: true, isDamaged: false, values: [] }
    const finalReads = [{ ...place, ...log, offsets }]
    return epochEnd.check({ ...evidence, plan: { ...evidence.plan, topics }, finalReads }).length
  }
  t.equal(ask(0, 2, [0, 2]), 0)
  t.equal(ask(0, 2, [0, 1, 2]), 1, 'the record is still there')
  t.equal(ask(0, 3, [0, 2]), 1, 'a later one is still there')
  t.equal(ask(0, 2, [0, 2], 'delete'), 1, 'the topic is not compacted')
  t.equal(ask(1, 1, [0, 2]), 1, 'an epoch never ends earlier')
})
