// What members were told about the generations of their groups. An `assigned` that ended `ok` proves that its
// generation was complete: the coordinator answers SyncGroup only once the assignment is durable.
import type { AssignedOperation } from '../history/operation.ts'
import type { Evidence } from './checker.ts'
import { isForgotten } from './excuses.ts'
import { isSet } from './plan-settings.ts'
import { byKey, type Fact } from './timeline.ts'

/**
 * Successful assignments by classic group, in the order of the calls; without groups whose records were lost to faults.
 */
export function assignmentsOf(evidence: Evidence): Map<string, AssignedOperation[]> {
  const keptFromUs = groupsKeptFrom(evidence)
  const assigned = evidence.operations.filter(
    (one) =>
      one.f === 'assigned' &&
      one.isIncremental !== true &&
      one.outcome === 'ok' &&
      (one.endedAtUs as number) >= keptFromUs(one.group),
  )
  const groups = byKey(assigned as AssignedOperation[], ({ group }) => group)
  for (const group of groups.keys()) if (isForgotten(evidence, group)) groups.delete(group)
  return groups
}

/**
 * The periodic cleanup deletes a group without members and offsets, and its generations restart. From the first commit
 * on, the group is safe from it.
 */
function groupsKeptFrom({ plan, operations }: Evidence): (group: string) => number {
  if (!isSet(plan, 'offsets.retention.check.interval.ms')) return () => 0
  const kept = new Map<string, number>()
  for (const one of operations) {
    if (one.f !== 'commit' || one.outcome !== 'ok') continue
    const endedAtUs = one.endedAtUs as number
    kept.set(one.group, Math.min(endedAtUs, kept.get(one.group) ?? endedAtUs))
  }
  return (group) => kept.get(group) ?? Number.POSITIVE_INFINITY
}

/** When each generation was known to be complete, by group. */
export function generationFacts(evidence: Evidence): Map<string, Fact[]> {
  const facts = new Map<string, Fact[]>()
  for (const [group, assigned] of assignmentsOf(evidence))
    facts.set(
      group,
      assigned.map(({ endedAtUs, generation, index }) => ({
        endedAtUs: endedAtUs as number,
        floor: generation,
        operation: index,
      })),
    )
  return facts
}
