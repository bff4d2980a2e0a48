// Guarantees for groups: records received, committed offsets, assignments and generations.
import t from 'tap'
import type { Operation } from '../history/operation.ts'
import { unseen } from './c04-unseen.ts'
import { offsetBack } from './c27-offset-back.ts'
import { fencedCommit } from './c28-fenced-commit.ts'
import { assignmentComplete } from './c31-assignment-complete.ts'
import { generationOrder } from './c32-generation-order.ts'
import { committedKept } from './c44-committed-kept.ts'
import { missedMember } from './c45-missed-member.ts'
import { forgottenOffset } from './c46-forgotten-offset.ts'
import { called, moved, polled, seen, sent } from './fixtures/by-hand.ts'

t.test('C04: a damaged batch may be skipped by the client that found it', async (t) => {
  const group = { via: 'group' } as const
  const seenWith = (damaged: number[]) =>
    seen([
      sent(0, 0, ['a', 'b', 'c']),
      polled(1, 0, ['a'], { ...group, damaged }),
      polled(2, 2, ['c'], { ...group, client: 3 }),
    ])
  t.match(unseen.check(seenWith([])), [{ checker: 'C04', offset: 1 }])
  t.same(unseen.check(seenWith([1])), [], 'C06 decides whether a fault caused the damage')
  t.equal(unseen.check(seenWith([0])).length, 1, 'damage at another offset')
  const allDamaged = seen([
    sent(0, 0, ['a', 'b', 'c']),
    polled(1, 0, ['a'], group),
    polled(2, 1, [], { ...group, damaged: [1] }),
    polled(3, 2, ['c'], group),
  ])
  t.same(unseen.check(allDamaged), [], 'a poll may return nothing but damaged batches')
})

t.test('C27: an isolated coordinator may return stale offsets', async (t) => {
  const base = { client: 1, workload: 'W1', group: 'billing', topic: 'orders', partition: 0 }
  const steps = [
    { f: 'commit', mark: 'a', offset: 5 },
    { f: 'commit', mark: 'b', offset: 7 },
    { f: 'committed', mark: 'a', offset: 5 },
  ]
  const evidence = seen(
    steps.map((step, index) => {
      const times = { calledAtUs: 4_000_000 * index, endedAtUs: 4_000_000 * index + 1 }
      return { ...base, ...step, ...times, index, ordinal: index, outcome: 'ok' }
    }) as never,
  )
  t.match(offsetBack.check(evidence), [{ checker: 'C27', operations: [0, 1, 2] }])
  const cut = { fault: 'F1', kind: 'N01', where: 'broker-1', fromUs: 0, untilUs: undefined }
  t.same(offsetBack.check({ ...evidence, faultSpans: [cut] }), [])
  const ofClient = { ...cut, where: 'client-1 > broker-1' }
  t.equal(
    offsetBack.check({ ...evidence, faultSpans: [ofClient] }).length,
    1,
    'brokers can connect',
  )
  const isolated = { ...cut, kind: 'L02', untilUs: 7_000_000 }
  t.same(offsetBack.check({ ...evidence, faultSpans: [isolated] }), [], 'it is still catching up')
  t.equal(offsetBack.check({ ...evidence, faultSpans: [{ ...cut, untilUs: 3 }] }).length, 1)
  const stalled = { ...cut, kind: 'D02', untilUs: 3 }
  t.same(offsetBack.check({ ...evidence, faultSpans: [stalled] }), [], 'it waits for its disk')
})

t.test('C44: offsets acknowledged or returned are in the log of their group', async (t) => {
  const base = { ...called(0), group: 'billing', member: 'm', generation: 1, offset: 5, mark: 'a' }
  const commit = { ...base, f: 'commit' } as const
  const read = { ...base, ...called(1), f: 'committed' } as const
  const run = (operations: readonly Operation[], marks: readonly string[], also = {}) => {
    const groupLogs = [{ group: 'billing', marks: new Set(marks) }]
    return committedKept.check(seen(operations, { groupLogs, ...also }))
  }
  t.match(run([commit], ['b']), [{ checker: 'C44', operations: [0], sentence: /acknowledged/ }])
  t.same(run([commit, read], ['a', 'b']), [])
  const unknown = { ...commit, outcome: 'info' } as const
  t.same(run([unknown], []), [], 'the commit was not acknowledged')
  t.match(run([unknown, read], []), [{ operations: [1], sentence: /read/ }], 'a client has read it')
  t.same(run([{ ...read, mark: '', offset: -1 }], []), [], 'no offset')
  t.same(run([commit], [], { groupLogs: [] }), [], 'no log was readable')
  const loss = { topic: '__consumer_offsets', partition: 5, fromOffset: 0, toOffset: 4, faults: [] }
  t.same(run([commit], [], { excused: [loss] }), [])
  const properties = { 'offsets.topic.num.partitions': '7' }
  const { plan } = seen([])
  const also = { excused: [loss], plan: { ...plan, cluster: { ...plan.cluster, properties } } }
  t.equal(run([commit], [], also).length, 1, 'the group is in partition 6')
  t.same(run([commit], [], { ...also, excused: [{ ...loss, partition: 6 }] }), [])
})

t.test('C32: a deleted group restarts its generations', async (t) => {
  const given = (index: number, generation: number) => {
    const { topic: _, partition: __, ...rest } = called(index)
    return { ...rest, f: 'assigned', group: 'g', member: 'm', generation, partitions: [] } as const
  }
  const commit = { ...called(1), group: 'g', member: 'm', generation: 2, offset: 5, mark: 'a' }
  const { plan } = seen([])
  const properties = { 'offsets.retention.check.interval.ms': '1000' }
  const also = { plan: { ...plan, cluster: { ...plan.cluster, properties } } }
  const run = (operations: readonly Operation[], more = {}) =>
    generationOrder.check(seen(operations, more))
  const back = [given(0, 2), given(3, 1)]
  t.match(run(back), [{ checker: 'C32', operations: [0, 3] }], 'no cleanup within the run')
  t.same(run(back, also), [], 'a group without offsets may be deleted')
  const kept = [given(0, 2), { ...commit, f: 'commit' } as const, given(2, 2), given(3, 1)]
  t.match(run(kept, also), [{ checker: 'C32', operations: [2, 3] }], 'a group with offsets may not')
})

t.test('C28: who claims a place in a generation that is over', async (t) => {
  const given = (index: number, generation: number) => {
    const { topic: _, partition: __, ...rest } = called(index)
    return { ...rest, f: 'assigned', group: 'g', member: 'm', generation, partitions: [] } as const
  }
  const claim = (index: number, generation: number) => {
    return { ...given(index, generation), f: 'claim', api: 'SyncGroup' } as const
  }
  const run = (...operations: readonly Operation[]) => fencedCommit.check(seen(operations))
  const late = run(given(0, 1), given(1, 2), claim(2, 1))
  t.match(late, [{ checker: 'C28', sentence: /SyncGroup in generation 1/, operations: [1, 2] }])
  t.same(run(given(0, 1), given(1, 2), claim(2, 2)), [])
  t.same(run(given(0, 1), given(1, 2), { ...claim(2, 1), outcome: 'fail' }), [], 'it was refused')
  t.same(run(given(0, 1), claim(1, 1), given(2, 2)), [], 'it was not over yet')
  const election = {
    topic: '__consumer_offsets',
    partition: 3,
    leaderEpoch: 1,
    ...moved,
    atUs: 1_900_000,
  }
  const others = seen([given(0, 1), given(1, 2), claim(2, 1)], { elections: [election] })
  t.same(fencedCommit.check(others), [], 'a new coordinator is loading')
})

t.test('C45: a member that never fetches its assignment is removed', async (t) => {
  const { topic: _, partition: __, ...first } = called(0)
  const who = { f: 'claim', group: 'g', member: 'm', generation: 1 } as const
  const join = { ...first, ...who, api: 'JoinGroup', patienceMs: 5_000 } as const
  const beat = (index: number) =>
    ({ ...first, ...called(index), ...who, api: 'Heartbeat' }) as const
  const run = (operations: readonly Operation[], also = {}) =>
    missedMember.check(seen(operations, also))
  t.match(run([join, beat(9)]), [{ checker: 'C45', operations: [0, 9], sentence: /for 8500 ms/ }])
  t.same(run([join, beat(7)]), [], 'its time is hardly over')
  t.same(run([join, { ...beat(9), outcome: 'fail' }]), [], 'it was refused')
  t.same(run([beat(9)]), [], 'a late word of somebody who had his part')
  const election = {
    topic: '__consumer_offsets',
    partition: 3,
    leaderEpoch: 1,
    ...moved,
    atUs: 4_000_000,
  }
  t.same(run([join, beat(9)], { elections: [election] }), [], 'another coordinator')
})

t.test('C46: deleted offsets do not reappear', async (t) => {
  const base = { group: 'billing', member: '', generation: -1, offset: 5, mark: 'a' }
  const commit = { ...called(0), ...base, f: 'commit' } as const
  const read = { ...called(2), ...base, f: 'committed' } as const
  const deletion = (api: string, request: object): Operation => {
    return { ...called(1), f: 'admin', api, request, answer: null } as never
  }
  const run = (one: Operation, also = {}) => forgottenOffset.check(seen([commit, one, read], also))
  const whole = deletion('DeleteGroups', { group: 'billing' })
  t.match(run(whole), [{ checker: 'C46', operations: [0, 1, 2] }])
  t.same(offsetBack.check(seen([commit, whole, { ...read, mark: '', offset: -1 }])), [], 'deleted')
  const place = { group: 'billing', topic: 'orders' }
  t.equal(run(deletion('OffsetDelete', { ...place, partition: 0 })).length, 1)
  t.same(run(deletion('OffsetDelete', { ...place, partition: 1 })), [], 'another partition')
  t.same(run(deletion('DeleteGroups', { group: 'orders' })), [], 'another group')
  t.same(run({ ...whole, outcome: 'fail' }), [], 'it was rejected')
  t.same(run({ ...whole, calledAtUs: 400_000 }), [], 'the commit may have come later')
  const where = 'client-1 > broker-1, OffsetCommit'
  const twice = { fault: 'F1', kind: 'K05', where, fromUs: 0, untilUs: 1 }
  t.same(run(whole, { faultSpans: [twice] }), [], 'a duplicate commit may have followed')
  const fetched = { ...twice, where: 'client-1 > broker-1, Fetch' }
  t.equal(run(whole, { faultSpans: [fetched] }).length, 1, 'a duplicate of another request')
  t.equal(run(whole, { faultSpans: [{ ...twice, fromUs: 9_000_000 }] }).length, 1, 'long after')
})

t.test('C31: a static member that left keeps its partitions for a while', async (t) => {
  const stay = (index: number, member: string, generation: number, own: readonly number[]) => {
    const partitions = own.map((partition) => ({ topic: 'orders', partition }))
    const { topic: _, partition: __, ...rest } = called(index)
    return { ...rest, f: 'assigned', group: 'g', member, generation, partitions } as const
  }
  const run = (isStatic: boolean, leftAt: number, more: readonly Operation[] = []) => {
    const left = { ...stay(leftAt, 'b', 1, [1]), f: 'revoked' } as const
    const history = seen([
      stay(0, 'a', 1, [0]),
      stay(1, 'b', 1, [1]),
      left,
      stay(40, 'a', 2, [0]),
      ...more,
    ])
    const params = { isStatic, sessionMs: 10_000 }
    const topics = history.plan.topics.map((topic) => ({ ...topic, partitions: 2 }))
    const workloads = [{ id: 'W1', kind: 'group', params }]
    return assignmentComplete.check({ ...history, plan: { ...history.plan, topics, workloads } })
  }
  t.same(run(true, 30), [])
  t.match(run(true, 20), [{ partition: 1, sentence: /in generation 2/ }], 'its session has expired')
  t.match(run(false, 30), [{ partition: 1 }], 'a dynamic member is not awaited')
  const absent = { ...stay(39, 'c', 2, []), f: 'claim', api: 'JoinGroup' } as const
  t.same(run(false, 30, [absent]), [], 'a member that never fetched its assignment')
})

t.test(
  'C31: a static member may return to a generation from before the first commit',
  async (t) => {
    const base = { group: 'g', generation: 1, mark: 'a', offset: 5 }
    const stay = (index: number, member: string, partition: number) => {
      const partitions = [{ topic: 'orders', partition }]
      return { ...base, ...called(index), f: 'assigned', member, partitions } as const
    }
    const commit = { ...base, ...called(2), f: 'commit', member: 'a' }
    const { plan } = seen([])
    const topics = plan.topics.map((topic) => ({ ...topic, partitions: 2 }))
    const properties = { 'offsets.retention.check.interval.ms': '5000' }
    const cluster = { ...plan.cluster, properties }
    const run = (...members: readonly object[]) => {
      const history = seen([...members, commit, stay(3, 'a', 0)] as never)
      return assignmentComplete.check({ ...history, plan: { ...plan, topics, cluster } })
    }
    t.same(run(stay(0, 'a', 0), stay(1, 'b', 1)), [])
    t.match(run(stay(0, 'a', 0)), [{ checker: 'C31', partition: 1 }])
  },
)

t.test('C32: a generation must not go back, unless its record was lost', async (t) => {
  const given = (index: number, generation: number): Operation => {
    const { topic: _, partition: __, ...rest } = called(index)
    return { ...rest, f: 'assigned', group: 'g', member: 'm', generation, partitions: [] }
  }
  const back = seen([given(0, 2), given(1, 1)])
  t.match(generationOrder.check(back), [{ checker: 'C32', operations: [0, 1] }])
  t.same(generationOrder.check(seen([given(0, 1), given(1, 2)])), [])
  const loss = { topic: '__consumer_offsets', partition: 5, fromOffset: 0, toOffset: 4, faults: [] }
  t.same(generationOrder.check({ ...back, excused: [loss] }), [])
  const stray = { fault: 'F1', kind: 'D10', where: 'broker-1', fromUs: 0, untilUs: 1 }
  t.same(
    generationOrder.check({ ...back, faultSpans: [stray] }),
    [],
    'its log holds a misplaced batch',
  )
})
