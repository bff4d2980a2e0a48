// C71: in a consumer or streams group, a member's old epoch is good only for partitions that it has owned ever since.
import type { ClaimOperation } from '../history/operation.ts'
import { isHeartbeatExcused } from './c53-one-owner.ts'
import type { Checker, Evidence } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'

/** Once a heartbeat without the partition was accepted in a later epoch, a commit for it in an earlier one is not. */
export const revokedCommit: Checker = {
  id: 'C71',
  name: 'revoked-commit',
  promise: 'a member cannot commit with an old epoch for a partition that it has given up',
  check(evidence: Evidence): readonly Finding[] {
    const findings: Finding[] = []
    /** The last accepted heartbeats of each client, oldest first: the newest may have ended after a commit began. */
    const accepted = new Map<number, ClaimOperation[]>()
    for (const one of evidence.operations) {
      if (one.outcome !== 'ok') continue
      if (one.f === 'claim' && one.partitions !== undefined) {
        accepted.set(one.client, [...(accepted.get(one.client) ?? []).slice(-1), one])
      }
      if (one.f !== 'commit' || one.generation <= 0) continue
      const last = accepted.get(one.client)?.findLast((it) => (it.endedAtUs ?? 0) <= one.calledAtUs)
      if (last === undefined || last.generation <= one.generation) continue
      if (last.partitions?.some((place) => nameOf(place) === nameOf(one))) continue
      if (isHeartbeatExcused(evidence, last, one)) continue
      const { topic, partition, offset } = one
      findings.push({
        checker: 'C71',
        sentence: `member ${one.member} of group ${one.group} committed for ${nameOf(one)} in epoch ${one.generation}, although it had given it up by epoch ${last.generation}`,
        atUs: one.endedAtUs ?? 0,
        ...{ topic, partition, offset },
        operations: [last.index, one.index],
      })
    }
    return findings.slice(0, FINDINGS_MAX)
  },
}
