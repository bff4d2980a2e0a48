// The final state of the disks: in-sync replicas have equal batches, and the sequences of each producer are in order.
import t from 'tap'
import { replicasEqual } from './c39-replicas-equal.ts'
import { producerSequence } from './c43-producer-sequence.ts'
import { trueIndex } from './c50-true-index.ts'
import type { Evidence, StoredBatch, StoredReplica } from './checker.ts'
import { batch, plan, readAll, seen, stored } from './fixtures/by-hand.ts'

t.test('C39: in-sync replicas hold the same batches', async (t) => {
  function equal(...replicas: StoredReplica[]) {
    return replicasEqual.check(seen([], { replicas, finalReads: [readAll(['a', 'b'])] }))
  }
  t.same(equal(stored(1, [7, 8]), stored(2, [7, 8])), [])
  const [finding, ...others] = equal(stored(2, [7, 9]), stored(1, [7, 8]))
  t.match(finding, { checker: 'C39', broker: 2, offset: 1 })
  t.match(
    finding?.sentence,
    /broker 2 has batch 1 to 1 of epoch 0 with CRC 9 at offset 1, but broker 1 has/,
  )
  t.same(others, [])
  t.same(equal(stored(1, [7, 8]), stored(2, [7, 9], { isInSync: false })), [])
  const trimmed = { logStartOffset: 1, batches: [batch(1, 8)] }
  t.same(equal(stored(1, [7, 8]), stored(2, [], trimmed)), [], 'log starts may differ')
  const deleted = seen([], {
    replicas: [stored(1, [7, 8]), stored(2, [9, 8])],
    finalReads: [readAll(['b'], { logStartOffset: 1, offsets: [1], endOffset: 2 })],
  })
  t.same(replicasEqual.check(deleted), [], 'deleted records may remain for a while')
  t.match(equal(stored(1, [7, 8]), stored(2, [7])), [{ broker: 2, offset: 1 }])
  const later = [batch(0, 7), batch(1, 8, { leaderEpoch: 1 })]
  t.match(equal(stored(1, [7, 8]), stored(2, [], { batches: later })), [{ broker: 2, offset: 1 }])
})

t.test('C39: stored batches match their checksums, unless a fault damaged them', async (t) => {
  const rotten = stored(2, [], { batches: [batch(0, 7, { isSound: false })] })
  const evidence = seen([], { replicas: [stored(1, [7]), rotten] })
  t.match(replicasEqual.check(evidence), [
    { broker: 2, offset: 0, sentence: /do not match its CRC/ },
  ])
  const rot = { fault: 'F1', kind: 'D09', where: 'broker-2, log', fromUs: 0, untilUs: undefined }
  t.same(replicasEqual.check({ ...evidence, faultSpans: [rot] }), [])
  const headless = stored(2, [], { batches: [batch(1, 8)] })
  const unreadable = seen([], { replicas: [stored(1, [7, 8]), headless], faultSpans: [rot] })
  t.same(replicasEqual.check(unreadable), [], 'a batch with a damaged header is not found at all')
  const epochs = [stored(1, [7]), stored(2, [], { batches: [batch(0, 7, { leaderEpoch: 1 })] })]
  t.equal(replicasEqual.check(seen([], { replicas: epochs })).length, 1)
  t.same(replicasEqual.check(seen([], { replicas: epochs, faultSpans: [rot] })), [], 'no checksum')
  const cutOff = seen([], {
    replicas: [stored(1, [7, 8]), stored(2, [7], { isWhole: false })],
    finalReads: [readAll(['a', 'b'])],
  })
  t.match(replicasEqual.check(cutOff), [{ broker: 2, offset: 1, sentence: /are not a batch/ }])
  t.same(replicasEqual.check({ ...cutOff, faultSpans: [rot] }), [], 'nobody knows where it ends')
  const healing = { mode: 'core', withinMs: 1000 } as const
  const left = { ...cutOff, plan: { ...cutOff.plan, healing } }
  t.equal(replicasEqual.check(left).length, 1)
  const dead = [stored(1, [7, 8]), stored(2, [7], { isWhole: false, isInSync: false })]
  t.same(replicasEqual.check({ ...left, replicas: dead }), [], 'it died during a write')
  const elsewhere = { ...rot, where: 'broker-21, log' }
  t.equal(replicasEqual.check({ ...evidence, faultSpans: [elsewhere] }).length, 1)
})

t.test('C43: batches of a producer are stored in the order of their sequences', async (t) => {
  const log = (...batches: readonly Partial<StoredBatch>[]) => {
    const replica = stored(1, [], { batches: batches.map((also, at) => batch(at, at, also)) })
    return seen([], { replicas: [replica] })
  }
  const [first, next] = [
    { baseSequence: 0, lastSequence: 4 },
    { baseSequence: 5, lastSequence: 5 },
  ]
  const anew = { producerEpoch: 1, baseSequence: 0, lastSequence: 0 }
  t.same(producerSequence.check(log(first, next, anew)), [])
  t.match(producerSequence.check(log(first, first)), [{ checker: 'C43', offset: 1, broker: 1 }])
  t.match(producerSequence.check(log(next, first)), [{ offset: 1 }], 'a batch was missing')
  t.match(producerSequence.check(log(anew, next)), [{ offset: 1 }], 'a stale epoch')
  t.same(producerSequence.check(log(first, { ...first, producerId: 8 })), [], 'another producer')
  const afterLoss = (fromOffset: number) => {
    const excused = [{ topic: 'orders', partition: 0, fromOffset, toOffset: 2, faults: ['F1'] }]
    return producerSequence.check({ ...log(next, first), excused })
  }
  t.same(afterLoss(0), [], 'the leader had lost the batch before it')
  t.equal(afterLoss(1).length, 1, 'it still had that batch')
  const nobody = { ...first, producerId: -1 }
  t.same(producerSequence.check(log(nobody, nobody)), [], 'not idempotent')
  const jumping = (ms: number) => {
    const when = { when: { atMs: 0 }, forMs: 1_000, target: { cluster: true } } as const
    const fault = { id: 'F1', kind: 'T03', params: { ms, gapMs: 500 }, ...when }
    return producerSequence.check({ ...log(next, first), plan: { ...plan, faults: [fault] } })
  }
  t.same(jumping(20_000_000), [], 'the clock jumps far enough for it to expire')
  t.equal(jumping(1_000_000).length, 1, 'not far enough to expire')
})

t.test('C50: index entries match the batches of the log', async (t) => {
  const entry = { offset: 1, name: 'time', told: 9, is: 5 }
  const misled = stored(2, [7, 8], { wrongEntries: [entry] })
  const run = (replica: StoredReplica, also: Partial<Evidence> = {}) =>
    trueIndex.check(seen([], { replicas: [stored(1, [7, 8]), replica], ...also }))
  t.same(run(stored(2, [7, 8])), [])
  t.match(run(misled), [
    { checker: 'C50', broker: 2, offset: 1, sentence: /time 9 for .* it has 5/ },
  ])
  const missing = stored(2, [7], { wrongEntries: [{ ...entry, is: undefined }] })
  t.match(run(missing), [{ sentence: /no batch ends there/ }])
  t.same(run({ ...misled, isInSync: false }), [], 'it may have crashed during a write')
  const fault = { fault: 'F1', where: 'broker-2', fromUs: 0, untilUs: undefined }
  t.same(run(misled, { faultSpans: [{ ...fault, kind: 'D17' }] }), [])
  t.same(run(misled, { faultSpans: [{ ...fault, kind: 'D09' }] }), [])
  t.equal(
    run(misled, { faultSpans: [{ ...fault, kind: 'D06' }] }).length,
    1,
    'power loss is no excuse',
  )
})
