// C29: in one generation of a group, each partition has one owner.
import type { AssignedOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { assignmentsOf } from './generations.ts'
import { nameOf } from './ledger.ts'

/** No partition is assigned to two members of one generation. */
export const singleOwner: Checker = {
  id: 'C29',
  name: 'single-owner',
  promise: 'in each generation of a group, a partition is assigned to only one member',
  check(evidence: Evidence): readonly Finding[] {
    return [...assignmentsOf(evidence).values()].flatMap(sharedIn).slice(0, FINDINGS_MAX)
  },
}

function sharedIn(assigned: readonly AssignedOperation[]): Finding[] {
  const findings: Finding[] = []
  const owners = new Map<string, AssignedOperation>()
  for (const one of assigned) {
    for (const { topic, partition } of one.partitions) {
      const key = `${one.generation} ${nameOf({ topic, partition })}`
      const owner = owners.get(key)
      owners.set(key, one)
      if (owner === undefined || owner.member === one.member) continue
      findings.push({
        checker: 'C29',
        sentence:
          `generation ${one.generation} of group ${one.group} assigned ${nameOf({ topic, partition })} ` +
          `to both ${owner.member} and ${one.member}`,
        atUs: one.endedAtUs ?? 0,
        topic,
        partition,
        operations: [owner.index, one.index],
      })
    }
  }
  return findings
}
