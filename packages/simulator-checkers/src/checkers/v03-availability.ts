// V03, V04: while one broker is down, the others serve. Checked only when nothing else is wrong but slow links
// or starved machines, after the time that the cluster may take to notice and to elect, and for topics that stay
// available without one replica.

import type { Plan, TopicPlan } from '@actorlog/chaos/plan'
import type { SendOperation } from '../history/operation.ts'
import type { Checker, Evidence, FaultSpan } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'
import { settingOf } from './plan-settings.ts'
import { byKey } from './timeline.ts'

/** Faults that kill, stop or pause one broker, or fail its power. */
const GONE = ['P01', 'P02', 'P03', 'P07', 'L01']
const SESSION_TIMEOUT_MS = 9_000
/** Allowance beyond the session timeout: a new controller, which restarts that timeout, new leaders, new metadata. */
const ELECTION_MS = 6_000
/** Delayed links and slow or starved brokers, as far as a cluster must bear them: the most for each parameter. */
const BEARABLE: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  N04: { ms: 250, jitterMs: 50 },
  P09: { factor: 17 },
  R02: { factor: 17 },
  P08: { pausedMs: 400 },
}
/** More allowance under such a fault. */
const SLOW_ELECTION_MS = 15_000
/** How long nothing else must have been wrong before: by then each partition has its replicas in sync again. */
const SETTLED_US = 10_000_000
/** Fewer attempts prove nothing. */
const ATTEMPTS_MIN = 10
const US_PER_MS = 1_000

/** Each partition becomes available again in time. */
export const availability: Checker = {
  id: 'V03',
  name: 'bounded-unavailability',
  promise:
    'with one broker down, each partition is writable after session timeout and leader election',
  check: (evidence) =>
    stalls(evidence)
      .filter(({ partition }) => partition !== undefined)
      .map((stall) => finding('V03', stall))
      .slice(0, FINDINGS_MAX),
}

/** Some sends succeed despite a fault that must be tolerated. */
export const progress: Checker = {
  id: 'V04',
  name: 'progress-during-fault',
  promise: 'with one broker down, the cluster still accepts writes',
  check: (evidence) =>
    stalls(evidence)
      .filter(({ partition }) => partition === undefined)
      .map((stall) => finding('V04', stall))
      .slice(0, FINDINGS_MAX),
}

interface Stall {
  readonly span: FaultSpan
  readonly sends: readonly SendOperation[]
  /** Undefined when nothing at all succeeded. */
  readonly partition: string | undefined
}

const known = new WeakMap<Evidence, readonly Stall[]>()

/** Computed once per evidence, for both checkers. */
function stalls(evidence: Evidence): readonly Stall[] {
  const found = known.get(evidence) ?? stallsOf(evidence)
  known.set(evidence, found)
  return found
}

function stallsOf(evidence: Evidence): readonly Stall[] {
  const { plan, operations, faultSpans } = evidence
  const tolerant = new Set(
    plan.topics.filter((topic) => isTolerant(plan, topic)).map(({ name }) => name),
  )
  const session = Number(plan.cluster.properties['broker.session.timeout.ms'] ?? SESSION_TIMEOUT_MS)
  const graceUs = (noticeMs(plan) + session + ELECTION_MS) * US_PER_MS
  const all = operations.filter((one) => one.f === 'send' && tolerant.has(one.topic))
  return faultSpans.flatMap((span): Stall[] => {
    const others = faultSpans.filter((one) => one !== span)
    const slowness = others.find((one) => isBearable(plan, one))
    const fastUntilUs = aloneUntil(evidence, span, others)
    const slowUntilUs = aloneUntil(
      evidence,
      span,
      others.filter(({ fault }) => fault !== slowness?.fault),
    )
    const isSlow = fastUntilUs <= span.fromUs + graceUs
    const sinceUs = span.fromUs + graceUs + (isSlow ? SLOW_ELECTION_MS * US_PER_MS : 0)
    const untilUs = isSlow ? slowUntilUs : fastUntilUs
    if (untilUs <= sinceUs) return []
    const sends = all.filter(
      ({ calledAtUs, endedAtUs = untilUs }) => calledAtUs >= sinceUs && endedAtUs < untilUs,
    ) as SendOperation[]
    if (isStalled(sends)) return [{ span, sends, partition: undefined }]
    return [...byKey(sends, nameOf)]
      .filter(([, ofPartition]) => isStalled(ofPartition))
      .map(([partition, ofPartition]) => ({ span, sends: ofPartition, partition }))
  })
}

/** With Kafka's timing, the voters notice the death of the active controller only when their fetches time out. */
function noticeMs(plan: Plan): number {
  if (plan.cluster.timing !== 'kafka') return 0
  return Number(settingOf(plan, 'controller.quorum.fetch.timeout.ms'))
}

function isTolerant({ cluster }: Plan, { replicas, config }: TopicPlan): boolean {
  const key = 'min.insync.replicas'
  return replicas > Number(config[key] ?? cluster.properties[key] ?? 1)
}

function isBearable({ faults }: Plan, { fault, kind }: FaultSpan): boolean {
  const params = faults.find(({ id }) => id === fault)?.params
  const most = BEARABLE[kind]
  if (params === undefined || most === undefined) return false
  return Object.entries(most).every(([name, value]) => Number(params[name] ?? 0) <= value)
}

/** The end of the time in which one broker is down and nothing else is wrong; may equal its beginning. */
function aloneUntil(
  { plan, endedAtUs }: Evidence,
  span: FaultSpan,
  others: readonly FaultSpan[],
): number {
  const { fromUs, untilUs = endedAtUs } = span
  if (plan.cluster.brokers < 3 || !GONE.includes(span.kind)) return fromUs
  const isSettled = others.every(
    (one) => one.fromUs > fromUs || (one.untilUs ?? endedAtUs) < fromUs - SETTLED_US,
  )
  return isSettled
    ? Math.min(untilUs, ...others.map((one) => one.fromUs).filter((at) => at > fromUs))
    : fromUs
}

function isStalled(sends: readonly SendOperation[]): boolean {
  return sends.length >= ATTEMPTS_MIN && sends.every(({ outcome }) => outcome !== 'ok')
}

function finding(checker: string, { span, sends, partition }: Stall): Finding {
  const where = partition === undefined ? '' : ` to ${partition}`
  return {
    checker,
    sentence:
      `all ${sends.length} sends${where} failed while ${span.fault} (${span.kind}) affected ` +
      `${span.where}, even after the time for a leader election`,
    atUs: sends[0]?.calledAtUs ?? span.fromUs,
    operations: sends.slice(0, ATTEMPTS_MIN).map(({ index }) => index),
  }
}
