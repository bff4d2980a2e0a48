// V10: with the timing 'fast', a dynamic member is gone soon after its client has closed all of its connections, or
// has died. Checked only while no fault acts but those that kill and pause clients.
import type { Checker, Evidence } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import {
  connectionsOf,
  freelyClosedAtUs,
  type MemberFacts,
  memberFacts,
  memberName,
} from './member-facts.ts'

const US_PER_MS = 1_000
/** Besides the time that the end of the connection takes to reach the broker. */
const GONE_US = 2_000_000
/** A slow delivery takes this many times the longest usual one. */
const SLOW_FACTOR = 10
/** For this long after a fault or an outage, a coordinator may take a closed connection for its consequence. */
const SETTLED_US = 5_000_000
const OF_CLIENTS = ['U01', 'U02']

/** A group does not wait for the session of a member whose process is gone. */
export const disconnectedMember: Checker = {
  id: 'V10',
  name: 'disconnected-member',
  promise:
    'with the timing fast, a dynamic member is removed within 2 s after its client has closed all of its connections',
  check(evidence: Evidence): readonly Finding[] {
    if (evidence.plan.cluster.timing !== 'fast') return []
    return memberFacts(evidence.members, ({ instance }) => instance === null)
      .flatMap((facts) => findingsOf(evidence, facts))
      .slice(0, FINDINGS_MAX)
  },
}

function findingsOf(
  evidence: Evidence,
  { membership, possible, accepted }: MemberFacts,
): Finding[] {
  const { broker, member, end } = membership
  const first = accepted[0]
  // A coordinator that has not heard from a member knows none of its connections.
  if (first === undefined) return []
  const connections = connectionsOf(possible.filter((one) => one.member === member)).filter(
    (connection) => connection.end === undefined || connection.end.atUs >= first.arrivedAtUs,
  )
  const closedAtUs = Math.max(
    ...connections.map((connection) => freelyClosedAtUs(connection) ?? Number.POSITIVE_INFINITY),
  )
  const travelUs = SLOW_FACTOR * evidence.plan.cluster.network.delayMsMax * US_PER_MS
  const dueUs = closedAtUs + travelUs + GONE_US
  if (connections.length === 0 || (end?.atUs ?? evidence.endedAtUs) <= dueUs) return []
  if (isDisturbed(evidence, broker, { closedAtUs, dueUs })) return []
  const sentence =
    `broker ${broker} still had ${memberName(membership)} ` +
    `${Math.round((dueUs - closedAtUs) / US_PER_MS)} ms after its client had closed its last connection`
  return [{ checker: 'V10', sentence, atUs: dueUs, broker, operations: [] }]
}

function isDisturbed(
  { plan, faultSpans, members, healedAtUs }: Evidence,
  broker: number,
  { closedAtUs, dueUs }: { readonly closedAtUs: number; readonly dueUs: number },
): boolean {
  // A broker that is not healed stays down, and no fault records it.
  if (plan.healing.mode !== 'all' && dueUs >= healedAtUs) return true
  return [
    ...faultSpans.filter(({ kind }) => !OF_CLIENTS.includes(kind)),
    ...members.outages.filter((outage) => outage.broker === broker),
  ].some(({ fromUs, untilUs = dueUs }) => fromUs <= dueUs && untilUs >= closedAtUs - SETTLED_US)
}
