// C72: a member stays in its group until it leaves, is replaced, or misses its session or rebalance timeout. Only the
// timing 'fast' removes a member sooner: a dynamic one, a second after its client has closed all of its connections.
import type { Checker, Evidence } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import {
  connectionsOf,
  freelyClosedAtUs,
  type MemberFacts,
  memberFacts,
  memberName,
} from './member-facts.ts'
import type { ConnectionSpan, MembershipEnd } from './membership-evidence.ts'

const US_PER_MS = 1_000
/** Brokers count in milliseconds. */
const ROUNDING_US = 1_000
/** The time that a member has to come back. */
const GRACE_US = 1_000_000
/** A pause of this length may be why a client has closed its connection, or why it could not come back. */
const LONG_PAUSE_US = 3_000_000

/** No member is removed early. */
export const keptMember: Checker = {
  id: 'C72',
  name: 'kept-member',
  promise:
    'a member is removed before its timeouts only if it has left, or with the timing fast if it is dynamic and its client has closed all of its connections',
  check(evidence: Evidence): readonly Finding[] {
    return memberFacts(evidence.members, ({ end }) => end?.how === 'removed')
      .flatMap((facts) => findingsOf(evidence, facts))
      .slice(0, FINDINGS_MAX)
  },
}

function findingsOf(evidence: Evidence, facts: MemberFacts): Finding[] {
  const { membership } = facts
  const { broker, end } = membership
  if (end === undefined || hasLeft(facts, end)) return []
  const earlyUs = dueUs(facts, end) - end.brokerUs
  if (earlyUs <= ROUNDING_US) return []
  const reason = reasonToStay(evidence, facts, end)
  if (reason === undefined) return []
  const sentence =
    `broker ${broker} removed ${memberName(membership)} ${Math.round(earlyUs / US_PER_MS)} ms ` +
    `before its timeout, although ${reason}`
  return [{ checker: 'C72', sentence, atUs: end.atUs, broker, operations: [] }]
}

/** Whether a request was under way that removes the member, or gives its instance id to another. */
function hasLeft({ membership, ofGroup }: MemberFacts, end: MembershipEnd): boolean {
  return ofGroup.some(({ kind, member, instance, answer, connection }) => {
    // A fault may execute a request for a second time, long after its answer.
    const isOver = (answer?.atUs ?? end.atUs) < end.atUs && connection.disturbedAtUs === undefined
    if (isOver) return false
    const isOfInstance = instance !== null && instance === membership.instance
    if (kind === 'leave') return member === membership.member || isOfInstance
    return kind === 'join' && isOfInstance && member !== membership.member
  })
}

/** The earliest time at which one of the member's timeouts can have ended. */
function dueUs({ membership, accepted }: MemberFacts, end: MembershipEnd): number {
  const renewedAtUs = accepted.findLast(({ kind }) => kind !== 'commit')?.arrivedAtUs ?? 0
  const sessionDueUs =
    Math.max(membership.fromUs, renewedAtUs) + membership.sessionTimeoutMs * US_PER_MS
  return Math.min(sessionDueUs, end.rebalanceDueUs ?? sessionDueUs)
}

/** Why its connections did not allow to remove the member; undefined if they did. */
function reasonToStay(
  evidence: Evidence,
  facts: MemberFacts,
  end: MembershipEnd,
): string | undefined {
  const { membership, possible, accepted } = facts
  if (evidence.plan.cluster.timing !== 'fast') return 'it has not left'
  if (membership.instance !== null) return 'it is a static member'
  const used = connectionsOf(accepted)
  for (const connection of used) {
    const reason = reasonOf(connection, facts, end)
    if (reason !== undefined) return reason
  }
  const closings = connectionsOf(possible)
    .flatMap((connection) => freelyClosedAtUs(connection) ?? [])
    .filter((atUs) => atUs <= end.atUs)
  if (closings.length === 0) return 'its client has not closed any of its connections'
  const closedAtUs = Math.max(
    Math.min(...closings),
    ...used.map((connection) => freelyClosedAtUs(connection) ?? 0),
  )
  if (end.brokerUs - closedAtUs < GRACE_US - ROUNDING_US)
    return `it had only ${Math.round((end.brokerUs - closedAtUs) / US_PER_MS)} ms to come back`
  const isAfterPause = evidence.members.outages.some(
    ({ broker, kind, fromUs, untilUs }) =>
      broker === membership.broker &&
      kind === 'paused' &&
      untilUs - fromUs > LONG_PAUSE_US &&
      untilUs <= end.atUs &&
      end.brokerUs - untilUs < GRACE_US - ROUNDING_US,
  )
  return isAfterPause ? 'the broker was paused while the member could have come back' : undefined
}

/** A connection that the member has not closed freely keeps it in the group, until it is back on another one. */
function reasonOf(
  connection: ConnectionSpan,
  { possible }: MemberFacts,
  { atUs }: MembershipEnd,
): string | undefined {
  const name = `connection ${connection.connection} of ${connection.client}`
  const { end } = connection
  if (end === undefined || end.atUs > atUs) return `${name} is open`
  if (freelyClosedAtUs(connection) !== undefined) return undefined
  const isBack = possible.some(
    (one) => one.connection !== connection && (one.answer?.atUs ?? atUs) >= end.atUs,
  )
  if (isBack) return undefined
  return end.by === 'client' ? `a fault had hit ${name}` : `the ${end.by} has ended ${name}`
}
