// V01, V02: after healing the cluster is healthy within the time that the plan allows; when only a core is healed, that
// core is.

import { type Plan, votersOf } from '@actorlog/chaos/plan'
import { groupOf, type Operation } from '../history/operation.ts'
import type { Checker, Evidence, StoredReplica } from './checker.ts'
import { hasOtherDisk, haveDisksChanged, isBehindDamage, isDiskFault } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { askedWhenWell } from './healed-time.ts'
import { nameOf } from './ledger.ts'

/** Errors that mean "not now" or "not here". They must end once the cluster is healthy. */
const UNAVAILABLE = new Set([
  'NOT_LEADER_OR_FOLLOWER',
  'LEADER_NOT_AVAILABLE',
  'REPLICA_NOT_AVAILABLE',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_LEADER_EPOCH',
  'NOT_ENOUGH_REPLICAS',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'REQUEST_TIMED_OUT',
  'KAFKA_STORAGE_ERROR',
  'OFFSET_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
  'disconnected',
  'unsent',
])

/** Everything is healed: replicas are in sync, groups are stable, and every operation succeeds. */
export const convergence: Checker = {
  id: 'V01',
  name: 'convergence',
  promise: 'after healing, the cluster recovers within the time that the plan allows',
  check: (evidence) => (isHealed(evidence, 'all') ? unwell('V01', evidence) : []),
}

/** A majority is healed, and the rest stays broken: the majority serves. */
export const coreLiveness: Checker = {
  id: 'V02',
  name: 'core-liveness',
  promise: 'a healed majority of brokers serves, even if the others never recover',
  check: (evidence) => (isHealed(evidence, 'core') ? unsettled('V02', evidence) : []),
}

function isHealed(evidence: Evidence, mode: Plan['healing']['mode']): boolean {
  return evidence.plan.healing.mode === mode && !wantsOperator(evidence)
}

/** Faults of disks that lose what they reported as durable. */
const FORGETTING = ['D12', 'D21', 'D22']

/** Reported when there are fewer partitions than were created. */
const TOPICS_MISSING = 'partitions are missing'

/** Reported by a broker whose metadata log begins after its newest snapshot. */
const NO_SNAPSHOT = 'without a snapshot of the records before it'
/** Reported by a broker whose leader has less than was committed, since others came back with different disks. */
const LOST_DECISIONS = 'decisions of the quorum are lost'
/** Reported by a broker that has other decisions of the same epoch than its leader. */
const TWO_LEADERS = 'decisions of the quorum contradict each other'

/**
 * A broker must not start when its disk has forgotten its vote, its identity, or committed metadata. It needs an
 * operator to replace the disk; until then the cluster cannot be healthy.
 */
function wantsOperator(evidence: Evidence): boolean {
  const { unsettled, faultSpans } = evidence
  return unsettled.some((words) => {
    const [, broker, why = ''] = /^broker (\d+) is down(.*)$/.exec(words) ?? []
    if (why.includes(LOST_DECISIONS)) return haveDisksChanged(evidence, evidence.endedAtUs)
    if (why.includes(TWO_LEADERS)) return haveVotesBeenLost(evidence)
    return (
      broker !== undefined &&
      faultSpans
        .filter(({ kind }) => FORGETTING.includes(kind) || why.includes(NO_SNAPSHOT))
        .some((span) => isDiskFault(span, Number(broker)))
    )
  })
}

/** A voter that has forgotten its vote may vote again in the same epoch, for another leader. */
function haveVotesBeenLost({ plan, faultSpans }: Evidence): boolean {
  return votersOf(plan.cluster).some((voter) =>
    faultSpans.some(
      (span) =>
        hasOtherDisk(span, voter) || (FORGETTING.includes(span.kind) && isDiskFault(span, voter)),
    ),
  )
}

function unwell(checker: string, evidence: Evidence): readonly Finding[] {
  return [
    ...unsettled(checker, evidence),
    ...outOfSync(checker, evidence),
    ...refused(checker, evidence),
  ].slice(0, FINDINGS_MAX)
}

/** The topics were lost with the controllers' disks: no majority of the voters has an intact one. */
function haveControllersForgotten({ plan, faultSpans }: Evidence): boolean {
  const voters = votersOf(plan.cluster)
  const sound = voters.filter((voter) => !faultSpans.some((one) => isDiskFault(one, voter)))
  return sound.length <= voters.length / 2
}

function unsettled(checker: string, evidence: Evidence): Finding[] {
  const { endedAtUs, plan } = evidence
  return evidence.unsettled
    .filter((words) => words !== TOPICS_MISSING || !haveControllersForgotten(evidence))
    .filter((words) => {
      const [, topic, partition] = /^(.+)-(\d+) has leader/.exec(words) ?? []
      return (
        topic === undefined || !isBehindDamage(evidence, { topic, partition: Number(partition) })
      )
    })
    .map((words) => ({
      checker,
      sentence: `${plan.healing.withinMs} ms after healing, ${words}`,
      atUs: endedAtUs,
      operations: [],
    }))
}

/**
 * No replica is in sync, and the last one that was now has a different disk: it may lack what the others lack too. None
 * of them leads unless an administrator prefers losing records to waiting.
 */
function isMissed(
  { replicas, faultSpans }: Evidence,
  { topic, partition }: Pick<StoredReplica, 'topic' | 'partition'>,
): boolean {
  const own = replicas.filter((one) => one.topic === topic && one.partition === partition)
  return (
    own.every(({ isInSync }) => !isInSync) &&
    own.some(({ broker }) => faultSpans.some((span) => hasOtherDisk(span, broker)))
  )
}

function outOfSync(checker: string, evidence: Evidence): Finding[] {
  const { replicas, endedAtUs } = evidence
  return replicas
    .filter((replica) => !replica.isInSync && !isMissed(evidence, replica))
    .filter((replica) => !isBehindDamage(evidence, replica))
    .map(({ topic, partition, broker }) => ({
      checker,
      sentence: `the replica of ${nameOf({ topic, partition })} on broker ${broker} is not in sync`,
      atUs: endedAtUs,
      topic,
      partition,
      broker,
      operations: [],
    }))
}

/** An answer about the cluster may queue behind one to a fetch that waits for records. */
const NEWS_US = 1_000_000

/**
 * A client that has been idle learns of a new leader by an error: once from each broker, and until its metadata is
 * refreshed. Producers retry by themselves.
 */
function newsTo({ plan }: Evidence): (one: Operation) => boolean {
  const refusals = new Map<number, Set<number>>()
  return ({ f, client, calledAtUs }) => {
    const times = refusals.get(client) ?? new Set()
    refusals.set(client, times.add(calledAtUs))
    const [firstUs = calledAtUs] = times
    const isFirst = times.size <= plan.cluster.brokers || calledAtUs - firstUs < NEWS_US
    return f !== 'send' && isFirst
  }
}

/**
 * It timed out in the producer's queue, since clients may request more than they can send: other sends to the same
 * partition succeeded meanwhile, or were refused for their size, so nothing was stuck.
 */
function isQueued({ operations }: Evidence, one: Operation): boolean {
  if (one.f !== 'send' || one.outcome !== 'fail' || one.error !== 'REQUEST_TIMED_OUT') return false
  const { client, topic, partition, calledAtUs, endedAtUs = 0 } = one
  return operations.some(
    (other) =>
      other.f === 'send' &&
      (other.outcome === 'ok' || TOO_LARGE.has(other.error ?? '')) &&
      other.client === client &&
      other.topic === topic &&
      other.partition === partition &&
      (other.endedAtUs ?? 0) > calledAtUs &&
      (other.endedAtUs ?? 0) <= endedAtUs,
  )
}

const TOO_LARGE = new Set(['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE'])

/** The most by which a slow delivery multiplies the delay. */
const SLOW_FACTOR_MAX = 10
/** One-way trips on a new connection: two each for the handshake, ApiVersions, Produce and replication. */
const TRIPS = 8

/** The producer timed out sooner than this network may need for the request and its response. */
function isHasty({ plan }: Evidence, { f, error, calledAtUs, endedAtUs = 0 }: Operation): boolean {
  if (f !== 'send' || error !== 'REQUEST_TIMED_OUT') return false
  const { delayMsMax, slowRate } = plan.cluster.network
  const tripUs = delayMsMax * 1_000 * (slowRate > 0 ? SLOW_FACTOR_MAX : 1)
  return endedAtUs - calledAtUs < TRIPS * tripUs
}

function refused(checker: string, evidence: Evidence): Finding[] {
  const lateMs = (calledAtUs: number) => Math.round((calledAtUs - evidence.wellAtUs) / 1_000)
  const isNews = newsTo(evidence)
  return askedWhenWell(evidence)
    .filter(({ outcome, error }) => outcome !== 'ok' && UNAVAILABLE.has(error ?? ''))
    .filter((one) => !isNews(one) && !isQueued(evidence, one) && !isHasty(evidence, one))
    .filter((one) => !('topic' in one && isMissed(evidence, one)))
    .filter((one) => !evidence.uncoordinated.includes(groupOf(one) ?? ''))
    .map(({ f, error, client, calledAtUs, endedAtUs, index }) => ({
      checker,
      sentence:
        `a ${f} of client ${client} failed with ${error}, ` +
        `${lateMs(calledAtUs)} ms after the cluster had to be healthy`,
      atUs: endedAtUs ?? 0,
      operations: [index],
    }))
}
