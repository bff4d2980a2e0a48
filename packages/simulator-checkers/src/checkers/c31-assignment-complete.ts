// C31: the members of a stable group together own every partition of its topics.
import type { AssignedOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { assignmentsOf } from './generations.ts'
import { nameOf } from './ledger.ts'

/** No partition is without an owner in the last generation. Silent when the generation may have an unknown member. */
export const assignmentComplete: Checker = {
  id: 'C31',
  name: 'assignment-complete',
  promise: 'every partition of the topics of a stable group is assigned to a member',
  check(evidence: Evidence): readonly Finding[] {
    const findings: Finding[] = []
    for (const [group, assigned] of assignmentsOf(evidence)) {
      const generation = Math.max(...assigned.map((one) => one.generation))
      const last = assigned.filter((one) => one.generation === generation)
      if (hasUnknownMember(evidence, last) || hasSilentMember(evidence, last)) continue
      const owned = ownedIn(evidence, { group, generation })
      for (const place of wanted(evidence, assigned)) {
        if (owned.has(nameOf(place))) continue
        findings.push({
          checker: 'C31',
          sentence: `${nameOf(place)} is assigned to no member in generation ${generation} of group ${group}, its last one`,
          atUs: Math.max(...last.map(({ endedAtUs }) => endedAtUs as number)),
          ...place,
          operations: last.map(({ index }) => index),
        })
      }
    }
    return findings.slice(0, FINDINGS_MAX)
  },
}

/**
 * Includes members from before the group's first commit: a static member that returns later joins their generation.
 */
function ownedIn(
  { operations }: Evidence,
  { group, generation }: Pick<AssignedOperation, 'group' | 'generation'>,
): ReadonlySet<string> {
  const members = operations.filter(
    (one): one is AssignedOperation =>
      one.f === 'assigned' &&
      one.outcome === 'ok' &&
      one.group === group &&
      one.generation === generation,
  )
  return new Set(members.flatMap(({ partitions }) => partitions.map(nameOf)))
}

/** A member that joined at the same time or later, and never learned or never requested its assignment. */
function hasUnknownMember({ operations }: Evidence, last: readonly AssignedOperation[]): boolean {
  const { group, generation } = last[0] ?? {}
  const hasAbsentMember = operations.some(
    (one) =>
      one.f === 'claim' &&
      one.api === 'JoinGroup' &&
      one.group === group &&
      one.generation === generation,
  )
  if (hasAbsentMember) return true
  const firstEndUs = Math.min(...last.map(({ endedAtUs }) => endedAtUs as number))
  return operations.some(
    (one) =>
      one.f === 'assigned' &&
      one.group === group &&
      one.outcome !== 'ok' &&
      (one.endedAtUs ?? Number.POSITIVE_INFINITY) >= firstEndUs,
  )
}

/** A leaving member commits once more, so the coordinator may have heard from it this late. */
const LAST_WORDS_US = 5_000_000

/** A static member that leaves sends no LeaveGroup (KIP-345): it keeps its partitions until its session times out. */
function hasSilentMember(
  { plan, operations }: Evidence,
  last: readonly AssignedOperation[],
): boolean {
  const [first] = last
  const params = plan.workloads.find(({ id }) => id === first?.workload)?.params
  if (params?.['isStatic'] !== true) return false
  const keptUs = Number(params['sessionMs']) * 1_000 + LAST_WORDS_US
  const completeAtUs = Math.min(...last.map(({ endedAtUs }) => endedAtUs as number))
  return operations.some(
    (one) =>
      one.f === 'revoked' &&
      one.group === first?.group &&
      last.every(({ member }) => member !== one.member) &&
      one.calledAtUs <= completeAtUs &&
      completeAtUs <= one.calledAtUs + keptUs,
  )
}

function wanted(
  { plan }: Evidence,
  assigned: readonly AssignedOperation[],
): { readonly topic: string; readonly partition: number }[] {
  const names = new Set(assigned.flatMap(({ partitions }) => partitions.map(({ topic }) => topic)))
  return plan.topics
    .filter(({ name }) => names.has(name))
    .flatMap(({ name, partitions }) =>
      Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition })),
    )
}
