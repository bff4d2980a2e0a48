// Liveness guarantees and legal errors: for each, a run that violates it and a similar one that does not.

import type { NetworkPlan } from '@actorlog/chaos/plan'
import t from 'tap'
import type { MetadataOperation, Operation } from '../history/operation.ts'
import { errorLegality } from './c35-error-legality.ts'
import { unexpectedFatal } from './c36-unexpected-fatal.ts'
import type { Evidence } from './checker.ts'
import { called, moved, plan, polled, readAll, seen, sent, stored } from './fixtures/by-hand.ts'
import { convergence, coreLiveness } from './v01-convergence.ts'
import { availability, progress } from './v03-availability.ts'
import { livelock } from './v05-livelock.ts'
import { recovery } from './v06-recovery.ts'
import { staleness } from './v07-staleness.ts'
import { unanswered } from './v08-unanswered.ts'
import { undisturbed } from './v09-undisturbed.ts'

/** The time by which everything must have recovered in these runs. */
const WELL_US = 130_000_000
const late = { calledAtUs: WELL_US, endedAtUs: WELL_US + 5 }
const failed = { outcome: 'fail', error: 'NOT_LEADER_OR_FOLLOWER' } as const
const span = { fault: 'F1', where: 'broker-1', fromUs: 0, untilUs: undefined }

function core(evidence: Evidence): Evidence {
  return { ...evidence, plan: { ...plan, healing: { mode: 'core', withinMs: 30_000 } } }
}

t.test('C35: an API returns only its documented errors', async (t) => {
  const fail = (error: string) => seen([sent(0, -1, ['a'], { outcome: 'fail', error })])
  for (const error of ['NOT_ENOUGH_REPLICAS', 'disconnected'])
    t.same(errorLegality.check(fail(error)), [], error)
  for (const error of ['OFFSET_OUT_OF_RANGE', 'UNKNOWN_SERVER_ERROR'])
    t.match(errorLegality.check(fail(error)), [{ checker: 'C35', operations: [0] }], error)
  const planned = { ...fail('OFFSET_OUT_OF_RANGE'), faultSpans: [{ ...span, kind: 'K01' }] }
  t.same(errorLegality.check(planned), [])
})

t.test('C36: a producer is not fenced without a reason', async (t) => {
  const fatal = sent(1, -1, ['b'], { outcome: 'fail', error: 'OUT_OF_ORDER_SEQUENCE_NUMBER' })
  const fenced = seen([sent(0, 0, ['a']), fatal])
  t.match(unexpectedFatal.check(fenced), [{ checker: 'C36', operations: [1] }])
  const unknown = { outcome: 'info', error: 'timedOut' } as const
  t.same(unexpectedFatal.check(seen([sent(0, -1, ['a'], unknown), fatal])), [], 'a sequence gap')
  const excused = [{ topic: 'orders', partition: 0, fromOffset: 0, toOffset: 1, faults: ['F1'] }]
  t.same(unexpectedFatal.check({ ...fenced, excused }), [])
  const isolated = { ...fenced, faultSpans: [{ ...span, kind: 'L02', untilUs: 0 }] }
  t.equal(unexpectedFatal.check(isolated).length, 1, 'nobody else has ever led')
  const elections = [{ topic: 'orders', partition: 0, leaderEpoch: 1, ...moved, atUs: 0 }]
  t.same(unexpectedFatal.check({ ...isolated, elections }), [], 'its leader may have a successor')
  const elsewhere = [{ topic: 'orders', partition: 1, leaderEpoch: 1, ...moved, atUs: 0 }]
  t.equal(unexpectedFatal.check({ ...isolated, elections: elsewhere }).length, 1)
  const sentAgain = seen([{ ...fatal, index: 0, outcome: 'info' }])
  t.equal(unexpectedFatal.check(sentAgain).length, 1)
  const restarted = { ...sentAgain, elections, faultSpans: [{ ...span, kind: 'P01' }] }
  t.same(unexpectedFatal.check(restarted), [], 'the restart may have lost its state')
})

t.test('C36: a leader that never saw a producer accepts wrong numbers from it', async (t) => {
  const fatal = sent(1, -1, ['b'], { outcome: 'fail', error: 'OUT_OF_ORDER_SEQUENCE_NUMBER' })
  const elections = [{ topic: 'orders', partition: 0, leaderEpoch: 1, ...moved, atUs: 0 }]
  const check = (isRepeated: boolean, logStartOffset: number, also: Partial<Evidence> = {}) => {
    const operations = [sent(0, 0, ['a'], { isRepeated }), fatal]
    const finalReads = [readAll([], { logStartOffset })]
    return unexpectedFatal.check(seen(operations, { finalReads, elections, ...also }))
  }
  t.same(check(true, 1), [])
  t.equal(check(false, 1).length, 1, 'it got none')
  t.equal(check(true, 0).length, 1, 'the log still shows the right ones')
  t.equal(check(true, 1, { elections: [] }).length, 1, 'the leader has seen all of them')
})

t.test('V01: the cluster recovers in time after healing', async (t) => {
  t.same(convergence.check(seen([sent(0, -1, ['a'], failed)])), [], 'during the faults')
  t.match(convergence.check(seen([sent(0, -1, ['a'], { ...failed, ...late })])), [
    {
      checker: 'V01',
      sentence: /NOT_LEADER_OR_FOLLOWER, 0 ms after the cluster had to be healthy/,
    },
  ])
  const tooLarge = { ...late, outcome: 'fail', error: 'MESSAGE_TOO_LARGE' } as const
  t.same(convergence.check(seen([sent(0, -1, ['a'], tooLarge)])), [], "the client's own fault")
  const overdue = {
    ...late,
    endedAtUs: WELL_US + 1_000_000,
    outcome: 'fail',
    error: 'REQUEST_TIMED_OUT',
  } as const
  const still = sent(1, -1, ['b'], overdue)
  t.match(convergence.check(seen([sent(0, 0, ['a']), still])), [{ operations: [1] }])
  t.same(convergence.check(seen([sent(0, 0, ['a'], late), still])), [], 'others were ahead of it')
  t.same(convergence.check(seen([sent(0, -1, ['a'], tooLarge), still])), [], 'also a refused one')
  t.match(convergence.check(seen([sent(0, 0, ['a'], { ...late, partition: 1 }), still])), [{}])
  const over = (network: Partial<NetworkPlan>) => {
    const cluster = { ...plan.cluster, network: { ...plan.cluster.network, ...network } }
    return convergence.check({ ...seen([{ ...still, index: 0 }]), plan: { ...plan, cluster } })
  }
  t.match(over({ delayMsMax: 100 }), [{}], 'the response had time to arrive')
  t.same(over({ delayMsMax: 100, slowRate: 0.02 }), [], 'the producer timed out too soon')
  const refusedEvery = (gapUs: number) =>
    seen([0, 1, 2, 3].map((n) => polled(n, 0, [], { ...failed, calledAtUs: WELL_US + n * gapUs })))
  t.same(convergence.check(refusedEvery(110_000)), [], 'a long poll delays new metadata')
  t.match(convergence.check(refusedEvery(500_000)), [{ operations: [3] }])
  const hungUp = { ...late, outcome: 'fail', error: 'disconnected' } as const
  const cut = seen([sent(0, -1, ['a'], hungUp)], { closedAtUs: hungUp.endedAtUs })
  t.same(convergence.check(cut), [], 'the client disconnected')
  const commits = seen(
    [0, 1, 2, 3].map((n) => {
      const at = {
        ...called(n),
        calledAtUs: WELL_US + n * 2_000_000,
        endedAtUs: WELL_US + 9_000_000,
      }
      const asked = { f: 'committed', group: 'billing', offset: -1, mark: '' } as const
      return { ...at, ...asked, outcome: 'fail', error: 'NOT_COORDINATOR' } as const
    }),
  )
  t.match(convergence.check(commits), [{ operations: [3] }])
  const rotten = { ...commits, uncoordinated: ['billing'] }
  t.same(convergence.check(rotten), [], 'damage by a fault leaves it without a coordinator')
  t.match(convergence.check({ ...commits, uncoordinated: ['orders'] }), [{}], 'another group')
  const deletions = commits.operations.map(({ index, calledAtUs, endedAtUs }) => {
    const asked = { f: 'admin', api: 'DeleteGroups', request: { group: 'billing' } } as const
    const ending = { outcome: 'fail', error: 'unsent', endedAtUs: endedAtUs ?? 0 } as const
    return { ...called(index), ...asked, answer: null, calledAtUs, ...ending }
  })
  t.match(convergence.check(seen(deletions)), [{ operations: [3] }])
  t.same(convergence.check(seen(deletions, { uncoordinated: ['billing'] })), [])
  const words = seen([], { unsettled: ['group billing is PreparingRebalance'] })
  t.match(convergence.check(words), [{ sentence: /after healing, group billing/ }])
  const gone = (...brokers: number[]) =>
    seen([], {
      unsettled: ['partitions are missing'],
      faultSpans: brokers.map((broker) => ({ ...span, kind: 'D09', where: `broker-${broker}` })),
    })
  t.match(convergence.check(gone(1)), [{}], 'a majority of the controllers has them')
  t.same(convergence.check(gone(1, 2)), [], 'no majority may have them')
  const lagging = seen([], { replicas: [stored(1, []), stored(2, [], { isInSync: false })] })
  t.match(convergence.check(lagging), [{ checker: 'V01', broker: 2 }])
  const rot = { ...span, kind: 'D09' }
  const damaged = [
    stored(1, [], { isLeader: true, isWhole: false }),
    stored(2, [], { isInSync: false }),
  ]
  const unsettled = ['orders-0 has leader 1, ISR 1']
  t.same(convergence.check(seen([], { replicas: damaged, unsettled, faultSpans: [rot] })), [])
  t.equal(
    convergence.check(seen([], { replicas: damaged, unsettled })).length,
    2,
    'no fault to blame',
  )
  t.same(convergence.check(core(lagging)), [])
  const alone = [stored(1, [], { isInSync: false }), stored(2, [], { isInSync: false })]
  const after = (kind: string, replicas: Evidence['replicas'] = alone) =>
    convergence.check(seen([], { replicas, faultSpans: [{ ...span, kind }] }))
  t.equal(after('P02').length, 2, 'the last leader can lead again')
  t.same(after('P13'), [], 'its disk was replaced')
  t.match(after('P13', lagging.replicas), [{ broker: 2 }], 'there is a leader')
  const timedOut = sent(0, -1, ['a'], { ...late, outcome: 'fail', error: 'NOT_ENOUGH_REPLICAS' })
  const sentAfter = (replicas: Evidence['replicas']) =>
    convergence.check(seen([timedOut], { replicas, faultSpans: [{ ...span, kind: 'P13' }] }))
  t.same(sentAfter(alone), [], 'a partition that waits for an operator takes no records')
  t.match(sentAfter([stored(1, [])]), [{ operations: [0] }])
  const down = (kind: string, broker = 1, why = '') =>
    convergence.check(
      seen([], { unsettled: [`broker ${broker} is down${why}`], faultSpans: [{ ...span, kind }] }),
    )
  t.same(down('D22'), [], 'it may have lost its vote')
  t.equal(down('D22', 2).length, 1)
  t.equal(down('D09').length, 1)
  const lacking =
    ': /data/__cluster_metadata-0 starts at offset 7, without a snapshot of the records before it'
  t.same(down('D09', 1, lacking), [], 'its snapshot is damaged')
  t.equal(down('D09', 2, lacking).length, 1)
  const lost = ': decisions of the quorum are lost'
  t.same(down('P14', 2, lost), [], 'another voter has an old disk')
  t.equal(down('P01', 2, lost).length, 1, 'no disk has lost data')
  const contrary = ': decisions of the quorum contradict each other'
  t.same(down('P13', 2, contrary), [], 'another voter has an empty disk, and may have voted twice')
  t.equal(down('D09', 2, contrary).length, 1, 'every voter knows its vote')
})

t.test('V02: the healed majority serves requests', async (t) => {
  const words = seen([], { unsettled: ['orders-0 has no leader'] })
  t.same(coreLiveness.check(words), [], 'reported by V01')
  t.match(coreLiveness.check(core(words)), [{ checker: 'V02', sentence: /orders-0 has no leader/ }])
  t.same(convergence.check(core(words)), [])
  t.same(coreLiveness.check(core(seen([]))), [])
})

t.test('V05: leader epochs do not keep growing after healing', async (t) => {
  function told(index: number, leaderEpoch: number, calledAtUs: number): Operation {
    const at = { topic: 'orders', topicId: 'T', partition: 0, leader: 1, leaderEpoch }
    const partitions = [{ ...at, replicas: [1], isr: [1] }]
    const times = { calledAtUs, endedAtUs: calledAtUs + 1 }
    return { ...called(index), ...times, f: 'metadata', broker: 1, partitions } as MetadataOperation
  }
  t.same(livelock.check(seen([told(0, 0, 1), told(1, 50, 2)])), [], 'during the faults')
  t.same(livelock.check(seen([told(0, 0, WELL_US), told(1, 2, WELL_US + 9)])), [])
  const turning = seen([told(0, 0, WELL_US), told(1, 50, WELL_US + 9)])
  t.match(livelock.check(turning), [{ checker: 'V05', operations: [0, 1] }])
})

t.test('V07: a reader sees records that were acknowledged long ago', async (t) => {
  const finalReads = [readAll(['a'])]
  const blind = seen([sent(0, 0, ['a']), polled(1, 0, [], late)], { finalReads })
  t.match(staleness.check(blind), [{ checker: 'V07', offset: 0, operations: [0, 1] }])
  t.same(staleness.check(seen([sent(0, 0, ['a']), polled(1, 0, [])], { finalReads })), [])
  t.same(staleness.check(seen([sent(0, 0, ['a']), polled(1, 1, [], late)], { finalReads })), [])
  const topics = plan.topics.map((topic) => {
    return { ...topic, config: { 'min.insync.replicas': '2' } }
  })
  const after = (isInSync: boolean) =>
    staleness.check({
      ...blind,
      plan: { ...plan, topics },
      replicas: [stored(1, [7]), stored(2, [7], { isInSync })],
    })
  t.equal(after(true).length, 1)
  t.same(after(false), [], 'a leader alone below the minimum ISR shows no new records')
  const beside = (bytes: string, also = {}) =>
    staleness.check({
      ...blind,
      plan: { ...plan, cluster: { ...plan.cluster, properties: { 'fetch.max.bytes': bytes } } },
      operations: [...blind.operations, polled(2, 0, ['b'], { ...late, partition: 1, ...also })],
    })
  t.same(beside('1024'), [], 'another partition has filled the response')
  t.equal(beside('2147483647').length, 1)
  t.equal(beside('1024', { client: 3 }).length, 1)
})

t.test('V08: every request is answered', async (t) => {
  const lost = { outcome: 'info', error: 'timedOut' } as const
  t.same(unanswered.check(seen([sent(0, -1, ['a'], lost)])), [], 'during the faults')
  const waiting = seen([sent(0, -1, ['a'], { ...lost, ...late })])
  t.match(unanswered.check(waiting), [{ checker: 'V08', operations: [0] }])
  const open = { outcome: 'info', calledAtUs: WELL_US, endedAtUs: 190_000_000 } as const
  t.equal(unanswered.check(seen([sent(0, -1, ['a'], open)])).length, 1, 'never answered')
  const cut = { ...open, calledAtUs: 189_000_000 }
  t.same(unanswered.check(seen([sent(0, -1, ['a'], cut)])), [], 'the run ended')
})

t.test('V08: a request may time out behind a copy of a JoinGroup, as in Kafka', async (t) => {
  const lostAt = (index: number, calledAtUs: number) =>
    sent(index, -1, ['a'], {
      outcome: 'info',
      error: 'timedOut',
      calledAtUs,
      endedAtUs: calledAtUs + 5,
    })
  const operations = [lostAt(0, WELL_US), lostAt(1, WELL_US + 10)]
  const join = { from: `client-${operations[0]?.client}`, apiKey: 11, atUs: WELL_US - 1 }
  const found = (copy: object) =>
    unanswered
      .check(seen(operations, { repeatedRequests: [{ ...join, ...copy }] }))
      .flatMap((finding) => finding.operations)
  t.same(found({}), [1], 'the second request has a new connection')
  t.same(found({ from: 'client-99' }), [0, 1])
  t.same(found({ apiKey: 0 }), [0, 1], 'a broker does not hold a Produce for long')
  t.same(found({ atUs: WELL_US + 20 }), [0, 1], 'the copy came later')
  t.same(found({ atUs: 0 }), [0, 1], 'its rebalance is long over')
})

t.test('V03, V04: the other brokers serve requests while one is down', async (t) => {
  const faultSpans = [{ ...span, kind: 'P01', untilUs: 90_000_000 }]
  /** Sends 0 to 59, one per second, alternating between two partitions. */
  function run(isOk: (index: number) => boolean, kind = 'P01'): Evidence {
    const sends = Array.from({ length: 60 }, (_, i) =>
      sent(i, i, [`v${i}`], { partition: i % 2, ...(isOk(i) ? {} : failed) }),
    )
    return seen(sends, { faultSpans: [{ ...span, kind, untilUs: 90_000_000 }] })
  }
  const good = run((i) => i > 14)
  t.same([...availability.check(good), ...progress.check(good)], [])
  const half = run((i) => i % 2 === 0)
  t.match(availability.check(half), [{ checker: 'V03', sentence: /sends to orders-1 failed/ }])
  t.same(progress.check(half), [])
  const none = run(() => false)
  t.match(progress.check(none), [
    { checker: 'V04', sentence: /while F1 \(P01\) affected broker-1/ },
  ])
  t.same(availability.check(none), [])
  t.same(progress.check(run(() => false, 'N01')), [], 'not guaranteed')
  const two = { ...none, faultSpans: [...faultSpans, { ...span, kind: 'N04', fault: 'F2' }] }
  t.same(progress.check(two), [])
  const delayed = (ms: number): Evidence => {
    const links = ['a', 'b'].map((where) => ({ ...span, kind: 'N04', fault: 'F2', where }))
    const faults = [{ id: 'F2', kind: 'N04', params: { ms } }] as never
    return { ...none, plan: { ...plan, faults }, faultSpans: [...faultSpans, ...links] }
  }
  t.match(progress.check(delayed(250)), [{ checker: 'V04' }], 'slow links are no excuse')
  t.same(progress.check(delayed(2_000)), [])
  const lateLeader = (timing: 'default' | 'kafka', untilUs: number): Evidence => {
    const properties = { 'controller.quorum.fetch.timeout.ms': '6000' }
    const cluster = { ...plan.cluster, timing, properties }
    return { ...none, plan: { ...plan, cluster }, faultSpans: [{ ...span, kind: 'P01', untilUs }] }
  }
  t.match(progress.check(lateLeader('default', 28_000_000)), [{ checker: 'V04' }])
  t.same(progress.check(lateLeader('kafka', 28_000_000)), [], 'the voters notice a death later')
  t.match(progress.check(lateLeader('kafka', 34_000_000)), [{ checker: 'V04' }])
})

t.test('V09: a dead broker does not cost other partitions their leaders', async (t) => {
  const election = { topic: 'orders', partition: 0, leaderEpoch: 1, ...moved, atUs: 9_000_000 }
  const dead = { ...span, kind: 'P01', where: 'broker-3', untilUs: 10_000_000 }
  const run = (also: Partial<Evidence>, operations: readonly Operation[] = []) =>
    undisturbed.check(seen(operations, { elections: [election], faultSpans: [dead], ...also }))
  t.match(run({}), [{ checker: 'V09', sentence: /orders-0 lost its healthy leader 1 when/ }])
  t.same(
    run({ faultSpans: [{ ...dead, where: 'broker-1' }] }),
    [],
    'the dead broker was the leader',
  )
  t.same(run({ faultSpans: [dead, { ...span, kind: 'N04' }] }), [], 'another fault was active')
  t.same(run({ faultSpans: [] }), [], 'no fault was active')
  t.same(run({ elections: [{ ...election, leaderBefore: -1 }] }), [], 'nobody led')
  t.same(run({ elections: [{ ...election, leader: 1 }] }), [], 'the leader stayed')
  t.same(run({ elections: [{ ...election, isHome: true }] }), [], 'the preferred leader took over')
  const asked = { ...called(8), f: 'admin', request: {}, answer: null } as const
  t.same(run({}, [{ ...asked, api: 'ElectLeaders' }]), [], 'an administrator asked for it')
  t.equal(run({}, [{ ...asked, api: 'CreateTopics' }]).length, 1)
})

t.test('V06: afterwards it is as fast as before', async (t) => {
  function run(tookUs: number): Evidence {
    const sends = Array.from({ length: 240 }, (_, i) => {
      const calledAtUs = i < 120 ? i : WELL_US + i
      return sent(i, i, [`v${i}`], { calledAtUs, endedAtUs: calledAtUs + (i < 120 ? 9 : tookUs) })
    })
    return seen(sends, { faultSpans: [{ ...span, kind: 'P01', fromUs: 1_000_000 }] })
  }
  t.same(recovery.check(run(10_000)), [])
  t.match(recovery.check(run(90_000)), [{ checker: 'V06', sentence: /takes 90 ms/ }])
})
