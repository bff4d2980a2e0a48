// Each checker has a minimal history that it must report, and a similar one that it must not.
import t from 'tap'
import type { Operation, SendOperation } from '../history/operation.ts'
import { ackedLost } from './c03-acked-lost.ts'
import { duplicate } from './c05-duplicate.ts'
import { phantom } from './c06-phantom.ts'
import { sendOrder } from './c09-send-order.ts'
import { pollGap } from './c10-poll-gap.ts'
import { stableOffset } from './c15-stable-offset.ts'
import { deletion } from './c38-deletion.ts'
import { offsetForTime } from './c40-offset-for-time.ts'
import { keptBeginning } from './c41-kept-beginning.ts'
import { unreadable } from './c49-unreadable.ts'
import { newestRecord } from './c51-newest-record.ts'
import type { Evidence } from './checker.ts'
import {
  batch,
  called,
  compacted,
  moved,
  plan,
  polled,
  readAll,
  seen,
  sent,
  stored,
} from './fixtures/by-hand.ts'
import { checkers } from './index.ts'

function read(operations: readonly Operation[], values: readonly string[]): Evidence {
  return seen(operations, { finalReads: [readAll(values)] })
}

const unknown = { outcome: 'info', baseOffset: -1 } as const
const bitRot = { fault: 'F1', kind: 'D09', where: 'broker-1: bits', fromUs: 0, untilUs: undefined }

t.test('C03: acknowledged records are present after healing', async (t) => {
  const operations = [sent(0, 0, ['a', 'b']), sent(1, 2, ['c'])]
  t.same(ackedLost.check(read(operations, ['a', 'b', 'c'])), [])
  const [finding, ...others] = ackedLost.check(read(operations, ['a', 'x', 'c']))
  t.match(finding, { checker: 'C03', topic: 'orders', offset: 1, operations: [0] })
  t.match(
    finding?.sentence,
    /^b of client 1 was acknowledged at orders-0 offset 1, but after healing x is there/,
  )
  t.same(others, [])
  t.equal(ackedLost.check(read(operations, ['a', 'b'])).length, 1)
})

t.test('C03: lost records are allowed after disk faults, deletions and weak acks', async (t) => {
  const lost = read([sent(0, 0, ['a']), sent(1, 1, ['b'], { acks: 1 })], [])
  t.equal(ackedLost.check(lost).length, 1)
  const loss = { topic: 'orders', partition: 0, fromOffset: 0, toOffset: 1, faults: ['F1'] }
  t.same(ackedLost.check({ ...lost, excused: [loss] }), [])
  t.same(ackedLost.check({ ...lost, finalReads: [readAll([], { logStartOffset: 1 })] }), [])
  t.same(ackedLost.check({ ...lost, finalReads: [readAll([], { isComplete: false })] }), [])
  const rotten = { ...lost, finalReads: [readAll([], { isDamaged: true })] }
  t.equal(ackedLost.check(rotten).length, 1, 'no disk was damaged')
  t.same(ackedLost.check({ ...rotten, faultSpans: [bitRot] }), [], 'followers have it')
  const strayed = { ...lost, replicas: [stored(1, [], { isLeader: true })] }
  t.equal(ackedLost.check({ ...strayed, faultSpans: [bitRot] }).length, 1)
  t.same(ackedLost.check({ ...strayed, faultSpans: [{ ...bitRot, kind: 'D10' }] }), [])
})

t.test('C10: a gap is excused while a disk may return data from another position', async (t) => {
  const evidence = seen([
    sent(0, 0, ['a', 'b', 'c']),
    polled(1, 0, ['a', 'b', 'c']),
    polled(2, 0, ['a', 'c'], { offsets: [0, 2], client: 3 }),
  ])
  t.equal(pollGap.check(evidence).length, 1)
  const strayRead = { ...bitRot, kind: 'D11' }
  t.same(pollGap.check({ ...evidence, faultSpans: [strayRead] }), [])
  const over = { ...strayRead, fromUs: -2, untilUs: -1 }
  t.equal(pollGap.check({ ...evidence, faultSpans: [over] }).length, 1)
})

t.test('C15: an empty response without a last stable offset is allowed', async (t) => {
  const bounds = { highWatermark: -1, lastStableOffset: -1 }
  t.same(stableOffset.check(seen([polled(0, 0, [], bounds)])), [])
  t.match(stableOffset.check(seen([polled(0, 0, ['a'], bounds)])), [{ checker: 'C15' }])
})

t.test('C49: a log that cannot be read to its end is reported', async (t) => {
  const run = (isComplete: boolean, also: Partial<Evidence> = {}) =>
    unreadable.check(seen([], { finalReads: [readAll(['a'], { isComplete })], ...also }))
  t.match(run(false), [{ checker: 'C49', offset: 1 }])
  t.same(run(true), [])
  t.same(run(false, { unsettled: ['orders-0 has leader -1, ISR'] }), [], 'V01 reports that')
  t.same(run(false, { faultSpans: [bitRot] }), [])
  const loss = { topic: 'orders', partition: 0, fromOffset: 1, toOffset: 4, faults: ['F1'] }
  t.same(run(false, { excused: [loss] }), [], 'records were lost there')
  t.equal(run(false, { excused: [{ ...loss, fromOffset: 2 }] }).length, 1)
})

t.test('a fault in the requests of one client excuses no other client', async (t) => {
  const bounds = { highWatermark: -1, lastStableOffset: -1 }
  const refusing = (client: number) => {
    const where = `client-${client} > broker-2, Fetch`
    const faultSpans = [{ fault: 'F1', kind: 'K02', where, fromUs: 0, untilUs: undefined }]
    return stableOffset.check(seen([polled(0, 0, ['a'], { ...bounds, client: 1 })], { faultSpans }))
  }
  t.same(refusing(1), [])
  t.equal(refusing(12).length, 1)
})

t.test('C06: a checksum mismatch is excused by a disk fault', async (t) => {
  const seenBy = (damaged: number[], faultSpans: Evidence['faultSpans'] = []) =>
    phantom.check(seen([sent(0, 0, ['a']), polled(1, 0, ['a'], { damaged })], { faultSpans }))
  t.match(seenBy([5]), [{ checker: 'C06', offset: 5 }])
  t.same(seenBy([5], [bitRot]), [])
  t.equal(
    seenBy([5], [{ ...bitRot, kind: 'P02' }]).length,
    1,
    'recovery truncates incomplete batches',
  )
  t.match(seenBy([0], [bitRot]), [{ offset: 0 }], 'its checksum was valid')
})

t.test('C06: records of an unknown program are allowed', async (t) => {
  const app = { id: 'W2', kind: 'program', params: {} }
  const operations = [sent(0, 0, ['a']), polled(1, 0, ['a', 'b'], { damaged: [1] })]
  t.equal(phantom.check(seen(operations)).length, 2, 'not sent at all, and not in this form')
  t.same(phantom.check(seen(operations, { plan: { ...plan, workloads: [app] } })), [])
  const ours = [sent(0, 0, ['a']), polled(1, 0, ['a'], { damaged: [0] })]
  t.match(phantom.check(seen(ours, { plan: { ...plan, workloads: [app] } })), [{ offset: 0 }])
})

t.test('C05: a record of an idempotent producer is written only once', async (t) => {
  const operations = [sent(0, 0, ['a']), sent(1, 1, ['b'])]
  t.same(duplicate.check(read(operations, ['a', 'b'])), [])
  const [finding] = duplicate.check(read(operations, ['a', 'b', 'a']))
  t.match(finding, { checker: 'C05', offset: 2, operations: [0] })
  t.match(finding?.sentence, /a of idempotent producer client-1\/1 .* at offsets 0 and 2/)
  const retried = [sent(0, 0, ['a'], { session: undefined }), sent(1, 1, ['b'])]
  t.same(duplicate.check(read(retried, ['a', 'b', 'a'])), [], 'not idempotent')
  const loss = { topic: 'orders', partition: 0, fromOffset: 0, toOffset: 1, faults: ['F1'] }
  t.same(duplicate.check({ ...read(operations, ['a', 'b', 'a']), excused: [loss] }), [])
  const deleted = polled(4, 3, [], { logStartOffset: 1 })
  const polls = [...operations, polled(2, 0, ['a']), polled(3, 2, ['a'])]
  t.same(duplicate.check(seen([...polls, deleted])), [], "the producer's state is gone")
  t.same(duplicate.check(seen(polls)), [{ ...finding, atUs: 3_500_000, operations: [0, 2, 3] }])
})

t.test('C09: records of one producer are in the order in which it sent them', async (t) => {
  const unknown = { outcome: 'info', baseOffset: -1 } as const
  const operations = [sent(0, 0, ['a', 'b'], unknown), sent(1, 2, ['c'], unknown)]
  t.same(sendOrder.check(read(operations, ['a', 'b', 'c'])), [])
  const [finding, ...others] = sendOrder.check(read(operations, ['a', 'c', 'b']))
  t.match(finding, { checker: 'C09', offset: 1, operations: [0, 1] })
  t.match(finding?.sentence, /sent b before c, but in orders-0 they are at offsets 2 and 1/)
  t.same(others, [])
  const two = [operations[0] as Operation, sent(1, 2, ['c'], { session: 'client-2/1' })]
  t.same(sendOrder.check(read(two, ['a', 'c', 'b'])), [], 'no order between producers')
})

function deleted(index: number, offset: number): Operation {
  const request = { topic: 'orders', partition: 0, offset }
  return { ...called(index), f: 'admin', api: 'DeleteRecords', answer: offset, request }
}

t.test('C38: ListOffsets returns no deleted offset', async (t) => {
  const after = (timestamp: number, offset: number, also: Partial<Evidence> = {}) => {
    const question = {
      isolation: 'uncommitted',
      timestamp,
      leaderEpoch: 0,
      askedEpoch: 0,
      saidEpoch: 0,
      offset,
    } as const
    const asked = { ...called(2), ...question, f: 'listOffsets' } as const
    return deletion.check(seen([sent(0, 0, ['a', 'b']), deleted(1, 1), asked], also))
  }
  t.match(after(5, 0), [
    {
      checker: 'C38',
      sentence: /reported offset 0 after DeleteRecords had removed everything below 1/,
    },
  ])
  t.same([after(5, 1), after(5, -1), after(-1, 0)], [[], [], []])
  const kill = { fault: 'F1', kind: 'P01', where: 'broker-1', fromUs: 0, untilUs: undefined }
  t.equal(after(5, 0, { faultSpans: [kill] }).length, 1, 'the same leader remembers')
  const elections = [{ topic: 'orders', partition: 0, leaderEpoch: 1, ...moved, atUs: 2_000_000 }]
  t.same(after(5, 0, { faultSpans: [kill], elections }), [], 'the next one may not know')
})

t.test('C40: a lookup by timestamp finds the first record at or after it', async (t) => {
  const sends = [sent(0, 0, ['a'], { timestamp: 5 }), sent(1, 1, ['b'], { timestamp: 9 })]
  const after = (timestamp: number, offset: number, config = {}, more: Operation[] = []) => {
    const question = {
      isolation: 'uncommitted',
      timestamp,
      leaderEpoch: 0,
      askedEpoch: 0,
      saidEpoch: 0,
      offset,
    } as const
    const asked = { ...called(2), ...question, f: 'listOffsets' } as const
    const run = read([...sends, asked, ...more], ['a', 'b'])
    const topics = run.plan.topics.map((topic) => ({ ...topic, config }))
    return offsetForTime.check({ ...run, plan: { ...run.plan, topics } })
  }
  for (const [timestamp, offset] of [
    [5, 0],
    [6, 1],
    [9, 1],
    [10, -1],
  ] as const)
    t.same(after(timestamp, offset), [], `${timestamp}`)
  t.match(after(6, 0), [{ checker: 'C40', operations: [0, 2], sentence: /whose timestamp is 5/ }])
  t.match(after(5, 1), [
    { checker: 'C40', operations: [0, 2], sentence: /offset 0 is recent enough/ },
  ])
  t.match(after(9, -1), [{ checker: 'C40', operations: [1, 2], sentence: /returned no offset/ }])
  const brokers = { 'message.timestamp.type': 'LogAppendTime' }
  t.same(after(9, -1, brokers), [], 'brokers set the timestamps')
  t.same(after(5, 1, {}, [deleted(3, 1)]), [], 'deleted, and restored')
  t.same(after(5, 1, { 'retention.ms': '1' }), [], 'only the old leader had deleted it')
  t.equal(after(9, -1, {}, [deleted(3, 1)]).length, 1)
})

t.test('C51: the newest record is at least as new as any acknowledged one', async (t) => {
  const late = { timestamp: 9, outcome: 'fail', baseOffset: -1 } as const
  const sends = (also: Partial<SendOperation>) => [
    sent(0, 0, ['a'], { timestamp: 5 }),
    sent(1, 1, ['b'], { timestamp: 9, ...also }),
    sent(7, 2, ['c'], { timestamp: 4 }),
  ]
  const after = (offset: number, values: string[], also: Partial<SendOperation> = {}) => {
    const question = { isolation: 'uncommitted', timestamp: -3, leaderEpoch: 0, offset } as const
    const epochs = { askedEpoch: -1, saidEpoch: -1 }
    const asked = { ...called(8), ...question, ...epochs, f: 'listOffsets' } as const
    return newestRecord.check(read([...sends(also), asked], values))
  }
  t.same(after(1, ['a', 'b', 'c']), [])
  t.match(after(0, ['a', 'b', 'c']), [
    { checker: 'C51', operations: [1, 8], sentence: /has timestamp 9/ },
  ])
  t.match(after(-1, ['a', 'b', 'c']), [{ checker: 'C51', sentence: /returned none/ }])
  t.same(after(0, ['a', 'c'], late), [])
  t.match(after(-1, ['a', 'c'], late), [{ operations: [0, 8] }], 'later records are acknowledged')
  t.same(after(-1, ['a', 'c'], { ...late, endedAtUs: 6_000_000 }), [], 'it may be unreplicated')
})

t.test('C41: a log starts where deletions or its retention settings allow', async (t) => {
  const sends = ['a', 'b', 'c'].map((value, at) => sent(at, at, [value]))
  const check = (config: Record<string, string>, also: Partial<Evidence> = {}) => {
    const run = read(sends, ['a', 'b', 'c'])
    const finalReads = [readAll(['c'], { logStartOffset: 2, endOffset: 3, offsets: [2] })]
    const topics = run.plan.topics.map((topic) => ({ ...topic, config }))
    const replicas = [stored(1, [9])]
    return keptBeginning.check({
      ...{ ...run, finalReads, replicas, endedAtUs: 4_000_000, plan: { ...run.plan, topics } },
      ...also,
    })
  }
  t.match(check({}), [{ checker: 'C41', sentence: /begins at offset 2, although no request/ }])
  t.match(check({}, { operations: [...sends, deleted(3, 1)] }), [{ checker: 'C41' }])
  t.same(check({}, { operations: [...sends, deleted(3, 2)] }), [])
  const refused = { ...deleted(3, 2), outcome: 'fail' } as const
  t.equal(check({}, { operations: [...sends, refused] }).length, 1)
  t.same(check({}, { operations: [...sends, { ...refused, outcome: 'info' }] }), [])
  t.match(check({ 'retention.ms': '3500' }), [{ sentence: /b was deleted after 3000 ms/ }])
  t.same(check({ 'retention.ms': '3000' }), [])
  t.match(check({ 'retention.bytes': '500' }), [{ sentence: /only 100 bytes are left/ }])
  t.same(check({ 'retention.bytes': '400' }), [])
})

/** By checker: a minimal history that it must report, and a similar one that it must not. */
const later = { calledAtUs: 50_000_000, endedAtUs: 50_000_001 }
const cases: Record<string, { readonly bad: Evidence; readonly good: Evidence }> = {
  C01: {
    bad: seen([
      sent(0, -1, ['a'], unknown),
      sent(1, -1, ['b'], unknown),
      polled(2, 0, ['a']),
      polled(3, 0, ['b'], { client: 3 }),
    ]),
    good: seen([
      sent(0, -1, ['a'], unknown),
      sent(1, -1, ['b'], unknown),
      polled(2, 0, ['a']),
      polled(3, 1, ['b'], { client: 3 }),
    ]),
  },
  C02: {
    bad: read([sent(0, -1, ['a'], unknown), polled(1, 0, ['a'])], []),
    good: read([sent(0, -1, ['a'], unknown), polled(1, 0, ['a'])], ['a']),
  },
  C06: {
    bad: seen([polled(0, 0, ['a']), sent(1, 0, ['a'])]),
    good: seen([sent(0, 0, ['a']), polled(1, 0, ['a'])]),
  },
  C07: {
    bad: seen([
      sent(0, -1, ['a', 'b', 'c'], unknown),
      polled(1, 0, ['a', 'c'], { offsets: [0, 2] }),
      polled(2, 0, ['a', 'b', 'c'], { client: 3, ...later }),
    ]),
    good: seen([
      sent(0, -1, ['a', 'b', 'c'], unknown),
      polled(1, 0, ['a', 'c'], { offsets: [0, 2] }),
      polled(2, 0, ['a', 'c'], { offsets: [0, 2], client: 3, ...later }),
    ]),
  },
  C08: {
    bad: read([sent(0, -1, ['a', 'b'], unknown)], ['b', 'a']),
    good: read([sent(0, -1, ['a', 'b'], unknown)], ['a', 'b']),
  },
  C10: {
    bad: seen([
      sent(0, 0, ['a', 'b', 'c']),
      polled(1, 0, ['a', 'b', 'c']),
      polled(2, 0, ['a', 'c'], { offsets: [0, 2], client: 3 }),
    ]),
    good: seen([
      sent(0, 0, ['a', 'b', 'c']),
      polled(1, 0, ['a', 'b', 'c']),
      polled(2, 1, ['b'], { client: 3 }),
    ]),
  },
  C11: {
    bad: seen([sent(0, 0, ['a', 'b', 'c']), polled(1, 0, ['a']), polled(2, 2, ['c'])]),
    good: seen([sent(0, 0, ['a', 'b', 'c']), polled(1, 0, ['a']), polled(2, 1, ['b', 'c'])]),
  },
  C12: {
    bad: seen([], { finalReads: [readAll([], { endOffset: 1 })], replicas: [stored(1, [7])] }),
    good: seen([], {
      finalReads: [readAll([], { endOffset: 1 })],
      replicas: [stored(1, [], { batches: [batch(0, 7, { isControl: true })] })],
    }),
  },
  // a and q have the same key; b has a different one.
  C37: {
    bad: compacted(
      [sent(0, 0, ['b', 'c', 'r'])],
      [
        ['b', 0],
        ['c', 1],
      ],
    ),
    good: compacted(
      [sent(0, 0, ['b', 'c', 'r'])],
      [
        ['c', 1],
        ['r', 2],
      ],
    ),
  },
  C38: {
    bad: seen([
      sent(0, 0, ['a', 'b']),
      polled(1, 0, ['a'], { logStartOffset: 1 }),
      polled(2, 1, ['b'], { logStartOffset: 0 }),
    ]),
    // Old versions of the response have no log start offset.
    good: seen([
      sent(0, 0, ['a', 'b']),
      polled(1, 0, ['a'], { logStartOffset: 0 }),
      polled(2, 1, ['b'], { logStartOffset: -1 }),
    ]),
  },
  C13: {
    bad: read([sent(0, -1, ['a'], { outcome: 'fail' })], ['a']),
    good: read([sent(0, -1, ['a'], unknown)], ['a']),
  },
}

for (const [id, { bad, good }] of Object.entries(cases))
  t.test(`${id} reports the minimal violation, and not the similar valid history`, async (t) => {
    const found = checkers.filter((checker) => checker.check(bad).length > 0)
    t.same(
      found.map((checker) => checker.id),
      [id],
    )
    t.same(
      checkers.flatMap((checker) => checker.check(good)),
      [],
    )
  })
