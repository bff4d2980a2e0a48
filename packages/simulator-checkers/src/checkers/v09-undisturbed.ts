// V09: a dead broker only costs the partitions that it led; all others keep their leaders, even if it was the active
// controller. Checked only while no other fault is active.
import type { Checker, Election, Evidence, FaultSpan } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'

/** The broker is killed, shut down, or loses power. */
const GONE = ['P01', 'P02', 'P03', 'L01']
/** No other fault may have ended within this time: its sessions could still be expiring. */
const SETTLED_US = 20_000_000
/** Requests that move no leader. */
const HARMLESS = [
  'CreateTopics',
  'DeleteTopics',
  'CreatePartitions',
  'DeleteRecords',
  'DeleteGroups',
]

/** A healthy leader is not replaced. */
export const undisturbed: Checker = {
  id: 'V09',
  name: 'undisturbed-leader',
  promise: 'when one broker goes down, partitions led by other brokers keep their leaders',
  check(evidence: Evidence): readonly Finding[] {
    const { plan, elections } = evidence
    // A broker that is not healed stays down, and no fault records it.
    if (plan.cluster.brokers < 3 || plan.healing.mode !== 'all') return []
    return elections
      .filter(({ leader, leaderBefore, isHome }) => {
        return leaderBefore >= 0 && leader !== leaderBefore && !isHome
      })
      .flatMap((election) => disturbed(evidence, election))
      .slice(0, FINDINGS_MAX)
  },
}

function disturbed(evidence: Evidence, election: Election): Finding[] {
  const { topic, partition, leaderBefore, atUs } = election
  const near = evidence.faultSpans.filter(
    ({ fromUs, untilUs = atUs }) => fromUs <= atUs && untilUs >= atUs - SETTLED_US,
  )
  const [gone, ...others] = near
  if (gone === undefined || others.length > 0 || !isOfOther(gone, leaderBefore)) return []
  if (isAskedFor(evidence, atUs)) return []
  const sentence =
    `${topic}-${partition} lost its healthy leader ${leaderBefore} ` +
    `when ${gone.fault} (${gone.kind}) hit ${gone.where}`
  return [{ checker: 'V09', sentence, atUs, topic, partition, operations: [] }]
}

function isOfOther({ kind, where }: FaultSpan, broker: number): boolean {
  const [, gone] = /^broker-(\d+)$/.exec(where) ?? []
  return GONE.includes(kind) && gone !== undefined && Number(gone) !== broker
}

/** Administrators may elect leaders and reassign partitions. */
function isAskedFor({ operations }: Evidence, atUs: number): boolean {
  return operations.some(
    (one) =>
      one.f === 'admin' &&
      !HARMLESS.includes(one.api) &&
      one.calledAtUs <= atUs &&
      (one.endedAtUs ?? atUs) >= atUs - SETTLED_US,
  )
}
