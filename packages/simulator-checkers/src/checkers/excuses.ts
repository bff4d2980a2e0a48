// Reasons for a checker to be silent: what faults have destroyed, what the configuration deletes, what nobody has
// observed.
import { partitionOfId } from '@actorlog/bytes'
import { faultKind } from '@actorlog/chaos/faults'
import { OFFSETS_TOPIC, type TopicPlan } from '@actorlog/chaos/plan'
import { topicOf } from '../history/life-name.ts'
import type { Operation, PollOperation } from '../history/operation.ts'
import type { Evidence, FaultSpan, FinalRead, StoredReplica } from './checker.ts'
import { hasHurriedCleaner } from './plan-settings.ts'

interface Place {
  readonly topic: string
  readonly partition: number
}

/**
 * True when faults emptied every disk that held this offset, or damaged it on the disk that all read from. On a topic
 * with retention, the excuse also covers earlier offsets: the log may have lost everything it still kept, and started
 * over.
 */
export function isExcused(evidence: Evidence, place: Place, offset: number): boolean {
  const { topic } = place
  const isLost = evidence.excused.some(
    (loss) =>
      isIn(place, loss) &&
      offset < loss.toOffset &&
      (loss.fromOffset <= offset || isCompacted(evidence, topic) || isForgetful(evidence, topic)),
  )
  return isLost || isRotten(evidence, place, offset)
}

/** A leader serves what its disk returns: the checksum tells readers that it is not what was written. */
function isRotten(evidence: Evidence, place: Place, offset: number): boolean {
  const read = finalReadOf(evidence, place)
  if (read === undefined || read.offsets.includes(offset)) return false
  if (!read.isDamaged && !hasStrayed(evidence, place)) return false
  return haveDisksCorrupted(evidence, evidence.endedAtUs)
}

/**
 * The leader's disk has overwritten batches with other valid ones, and readers continue behind them. Or the partition
 * was copied from such a disk in a reassignment.
 */
function hasStrayed(evidence: Evidence, place: Place): boolean {
  const leader = storedLeaderOf(evidence, place)
  if (leader === undefined) return false
  const { faultSpans } = evidence
  const hasMoved = faultSpans.some(({ kind }) => kind === MOVED)
  return faultSpans.some(
    (one) => one.kind === MISPLACED && (hasMoved || isDiskFault(one, leader.broker)),
  )
}

/**
 * True when the leader's disk has damaged its log: a follower that needs the part behind the damage cannot catch up. On
 * a topic with retention, the damage may have been deleted by the end.
 */
export function isBehindDamage(evidence: Evidence, place: Place): boolean {
  const leader = storedLeaderOf(evidence, place)
  if (leader === undefined) return false
  const isSound = leader.isWhole && leader.batches.every((batch) => batch.isSound)
  if (isSound && !isForgetful(evidence, place.topic)) return false
  return evidence.faultSpans.some((one) => isDiskFault(one, leader.broker))
}

/** The final read of a partition. */
export function finalReadOf({ finalReads }: Evidence, place: Place): FinalRead | undefined {
  return finalReads.find((one) => isAt(place, one))
}

/** The log on the disk of a partition's leader. */
export function storedLeaderOf({ replicas }: Evidence, place: Place): StoredReplica | undefined {
  return replicas.find((one) => one.isLeader && isAt(place, one))
}

function isAt({ topic, partition }: Place, one: Place): boolean {
  return one.topic === topic && one.partition === partition
}

/** True when a fault had changed the contents of some disk by then. */
export function haveDisksChanged({ faultSpans }: Evidence, atUs: number): boolean {
  return faultSpans.some((span) => span.fromUs <= atUs && changesDisks(span))
}

/** These power failures only take unsynced data, and recovery removes whatever is left incomplete. */
const HONEST_LOSSES: ReadonlySet<string> = new Set(['P02', 'D06', 'D07', 'D08', 'L08'])

/** True when some disk may have returned other bytes than were written by then. */
export function haveDisksCorrupted({ faultSpans }: Evidence, atUs: number): boolean {
  return faultSpans.some((span) => span.fromUs <= atUs && isCorruption(span))
}

/** True when this fault makes a disk store or return wrong bytes. */
export function isCorruption(span: Pick<FaultSpan, 'kind'>): boolean {
  return changesDisks(span) && !HONEST_LOSSES.has(span.kind)
}

/** True when any loss in this partition is excused. */
export function isDamaged({ excused }: Evidence, place: Place): boolean {
  return excused.some((loss) => isIn(place, loss))
}

/** The cluster's partitions are reported by name only, which later topics may reuse. */
export function isIn({ topic, partition }: Place, told: Place): boolean {
  return told.partition === partition && told.topic === topicOf(topic)
}

/** The highest offset that was, or may have been, deleted up to: some requests end without an answer. */
export function deletedTo(evidence: Evidence, { topic, partition }: Place): number {
  let furthest = 0
  for (const one of evidence.operations) {
    if (one.f !== 'admin' || one.api !== 'DeleteRecords') continue
    // Faults may report a failure although the request was executed.
    if (one.outcome === 'fail' && !mayBeDenied(evidence, one)) continue
    const asked = one.request as unknown as Place & { readonly offset: number }
    if (asked.topic !== topic || asked.partition !== partition) continue
    furthest = Math.max(furthest, asked.offset)
  }
  return furthest
}

/**
 * True when faults took records of this group from every disk, or may have replaced them on a coordinator's: such a
 * group starts over without any memory.
 */
export function isForgotten(evidence: Evidence, group: string): boolean {
  if (mayBeMisplaced(evidence)) return true
  const lost = evidence.excused.filter(({ topic }) => topic === OFFSETS_TOPIC)
  if (lost.length === 0) return false
  const count = evidence.plan.cluster.properties['offsets.topic.num.partitions']
  if (count === undefined) return true
  return lost.some(({ partition }) => partition === partitionOfId(group, Number(count)))
}

/** A topic of the plan; undefined when the run itself has created it. */
export function plannedTopic(
  { plan }: Pick<Evidence, 'plan'>,
  topic: string,
): TopicPlan | undefined {
  return plan.topics.find(({ name }) => name === topic)
}

/** True when this topic's configuration removes records from the middle of the log. */
export function isCompacted(evidence: Pick<Evidence, 'plan'>, topic: string): boolean {
  // The topic of groups is compacted too, but within a run only if the cleaner was made to hurry.
  if (topic === OFFSETS_TOPIC) return hasHurriedCleaner(evidence.plan)
  const config = plannedTopic(evidence, topic)?.config
  return (config?.['cleanup.policy'] ?? '').includes('compact')
}

/** True when retention removes the beginning of this topic's logs within a run. */
export function isForgetful(evidence: Pick<Evidence, 'plan'>, topic: string): boolean {
  const config = plannedTopic(evidence, topic)?.config ?? {}
  return 'retention.bytes' in config || 'retention.ms' in config
}

/** Below this offset, a record missing from a final read is missing from the log. */
export function coveredTo({ isComplete, offsets }: FinalRead): number {
  if (isComplete) return Number.POSITIVE_INFINITY
  return (offsets.at(-1) ?? -1) + 1
}

/** True when this fault changes the contents of this broker's disk. */
export function isDiskFault(span: FaultSpan, broker: number): boolean {
  return changesDisks(span) && new RegExp(`broker-${broker}(?!\\d)`).test(span.where)
}

/** Faults that replace a broker's disk with an empty or an old one. */
const OTHER_DISK: ReadonlySet<string> = new Set(['P13', 'P14'])

/** True when this fault gave the broker a different disk. */
export function hasOtherDisk(span: FaultSpan, broker: number): boolean {
  return OTHER_DISK.has(span.kind) && isDiskFault(span, broker)
}

function changesDisks({ kind }: Pick<FaultSpan, 'kind'>): boolean {
  const budget = faultKind(kind)?.budget
  return budget === 'corrupt' || budget === 'lossy'
}

/** An operation, or a span of time; without a client it stands for everything in that span. */
type Action = Pick<Operation, 'calledAtUs' | 'endedAtUs'> & { readonly client?: number }

/** True when a fault of one of these families (`K`, `N`) was active during the operation. */
export function isDuringFault({ faultSpans }: Evidence, deed: Action, families: string): boolean {
  for (const one of ofFamilies(faultSpans, families)) if (hasMet(one, deed)) return true
  return false
}

/** True when one of these faults (`K01`) was active during the operation. */
export function isDuring(
  { faultSpans }: Evidence,
  deed: Action,
  kinds: readonly string[],
): boolean {
  return faultSpans.some((one) => kinds.includes(one.kind) && hasMet(one, deed))
}

/** Faults on the requests of one client do not affect the others. */
function hasMet(span: FaultSpan, deed: Action): boolean {
  if (!overlaps(span, deed)) return false
  const client = clientIn(span)
  return client === undefined || deed.client === undefined || client === deed.client
}

/** The client whose connections a fault acts on; undefined when it is not about one client. */
function clientIn({ where }: FaultSpan): number | undefined {
  const [, client] = /\bclient-(\d+)/.exec(where) ?? []
  return client === undefined ? undefined : Number(client)
}

type FaultSpans = Evidence['faultSpans']

const sorted = new WeakMap<FaultSpans, Map<string, FaultSpans>>()

/** Grouped once per list: checkers ask for every operation of a run. */
function ofFamilies(faultSpans: FaultSpans, families: string): FaultSpans {
  const known = sorted.get(faultSpans) ?? new Map<string, FaultSpans>()
  sorted.set(faultSpans, known)
  let found = known.get(families)
  if (found === undefined) {
    found = faultSpans.filter(({ kind }) => families.includes(kind.charAt(0)))
    known.set(families, found)
  }
  return found
}

/** Network faults that deliver a request twice. */
const REPEATING = ['N07', 'N22']

/** True when a request may have been executed although its client got an error: by a fault, or a repeated delivery. */
export function mayBeDenied(evidence: Evidence, operation: Operation): boolean {
  return isDuringFault(evidence, operation, 'K') || isDuring(evidence, operation, REPEATING)
}

/** Faults, besides those of the network between brokers, that can keep a broker from learning that it was replaced. */
const HIDING = ['L02', 'L04', 'L08', 'L27', 'L30', 'P07', 'P08', 'T08']
/** A broker that waits for its disk receives nothing either, and may still wait after the fault is over. */
const STALLING = 'D02'
const STALLED_US = 15_000_000

/** The time to reconnect to its peers and read the latest decisions. */
const LEARNS_WITHIN_US = 3_000_000

/**
 * True when the broker that answered may have been isolated, or has just woken up: it does not know its successor yet,
 * and lacks what that one has received since. As in Apache Kafka.
 */
export function mayBeOfPast(
  { faultSpans }: Evidence,
  operation: Pick<Operation, 'calledAtUs' | 'endedAtUs'>,
): boolean {
  return faultSpans.some((span) => {
    const { kind, fromUs, untilUs = Number.POSITIVE_INFINITY } = span
    const isHidden = kind.startsWith('N') && clientIn(span) === undefined
    if (!isHidden && !HIDING.includes(kind) && kind !== STALLING) return false
    const goesOnUs = kind === STALLING ? STALLED_US : 0
    return overlaps({ fromUs, untilUs: untilUs + goesOnUs + LEARNS_WITHIN_US }, operation)
  })
}

/** Within this time, a coordinator is found and has loaded its groups. */
const LOADED_AFTER_US = 10_000_000

/** True when the coordinator may have changed meanwhile: a new one only knows what the log says. */
export function haveGroupsMoved(
  { elections }: Evidence,
  { calledAtUs, endedAtUs = 0 }: Pick<Operation, 'calledAtUs' | 'endedAtUs'>,
): boolean {
  return elections.some(
    ({ topic, atUs }) =>
      topic === OFFSETS_TOPIC && atUs <= endedAtUs && atUs > calledAtUs - LOADED_AFTER_US,
  )
}

/** Reads that return valid bytes from another place or time, which no checksum reveals. */
const MISREADS: readonly string[] = ['D11', 'D13']
/** Writes that permanently replace valid bytes with others. */
const MISPLACED = 'D10'
/** Reassigns partitions to other brokers. */
const MOVED = 'L13'

/** True when a disk may have overwritten a batch with another valid one: followers of such a log lack it too. */
export function mayBeMisplaced({ faultSpans }: Evidence): boolean {
  return faultSpans.some(({ kind }) => kind === MISPLACED)
}

/** True when disks may have returned wrong bytes during this poll. */
export function mayBeMisread(evidence: Evidence, poll: PollOperation): boolean {
  if (isDuring(evidence, poll, MISREADS)) return true
  return evidence.faultSpans.some(
    ({ kind, fromUs }) => kind === MISPLACED && overlaps({ fromUs, untilUs: undefined }, poll),
  )
}

/** `producer.id.expiration.ms` in all runs. */
const PRODUCERS_KEPT_MS = 86_400_000

/**
 * True when leaders may have expired an idempotent producer: after a day of silence it is unknown, and may start with
 * any sequence. Clocks that jump turn seconds into days.
 */
export function mayForgetProducers({ plan }: Evidence): boolean {
  return clocksApartMs(plan) >= PRODUCERS_KEPT_MS / 2
}

/** The largest possible difference between the wall clocks of a run: faults add up, and some jump repeatedly. */
function clocksApartMs({ faults, troubleMs }: Evidence['plan']): number {
  let apartMs = 0
  for (const { kind, params, forMs = troubleMs } of faults) {
    const { ms, gapMs } = params
    if (!kind.startsWith('T') || typeof ms !== 'number') continue
    apartMs += typeof gapMs === 'number' ? ms * (1 + forMs / gapMs) : ms
  }
  return apartMs
}

function overlaps(
  { fromUs, untilUs }: Pick<FaultSpan, 'fromUs' | 'untilUs'>,
  { calledAtUs, endedAtUs }: Pick<Operation, 'calledAtUs' | 'endedAtUs'>,
): boolean {
  return (
    fromUs <= (endedAtUs ?? Number.POSITIVE_INFINITY) &&
    calledAtUs <= (untilUs ?? Number.POSITIVE_INFINITY)
  )
}
