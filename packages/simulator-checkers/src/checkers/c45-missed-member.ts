// C45: a group does not wait forever for a member that has joined but never sends SyncGroup, even if its heartbeats
// continue.
import type { ClaimOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { haveGroupsMoved, mayBeOfPast } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'

/** The coordinator may have been busy when the time was up. */
const SLACK_US = 2_000_000

/** A member without a SyncGroup is removed after the rebalance timeout: from then on its heartbeats are refused. */
export const missedMember: Checker = {
  id: 'C45',
  name: 'missed-member',
  promise: 'a group removes a member that has joined but never sends SyncGroup',
  check(evidence: Evidence): readonly Finding[] {
    const findings: Finding[] = []
    /** The last successful join of each client. */
    const joins = new Map<number, ClaimOperation>()
    for (const one of evidence.operations) {
      if (one.f !== 'claim' || one.outcome !== 'ok') continue
      if (one.patienceMs !== undefined) joins.set(one.client, one)
      const join = joins.get(one.client)
      if (join === undefined || one.api !== 'Heartbeat') continue
      const joinedAtUs = join.endedAtUs as number
      const lateUs = one.calledAtUs - joinedAtUs - (join.patienceMs as number) * 1_000
      if (lateUs < SLACK_US || mayHaveForgotten(evidence, join, one)) continue
      findings.push({
        checker: 'C45',
        sentence:
          `group ${one.group} still has member ${one.member} in generation ${one.generation}, ` +
          `although it has sent no SyncGroup for ${Math.round((one.calledAtUs - joinedAtUs) / 1_000)} ms`,
        atUs: one.endedAtUs as number,
        operations: [join.index, one.index],
      })
      if (findings.length === FINDINGS_MAX) break
    }
    return findings
  },
}

/**
 * No record says which members still have to sync: as in Apache Kafka, a new coordinator treats them like all others.
 * And a coordinator that was paused may process the heartbeat before its timers.
 */
function mayHaveForgotten(
  evidence: Evidence,
  { calledAtUs }: ClaimOperation,
  beat: ClaimOperation,
): boolean {
  return (
    haveGroupsMoved(evidence, { calledAtUs, endedAtUs: beat.endedAtUs }) ||
    mayBeOfPast(evidence, beat)
  )
}
