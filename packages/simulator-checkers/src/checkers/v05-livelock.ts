// V05: when nothing is wrong, leaders stay and groups keep their generations.
import type { Checker, Evidence } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { assignmentsOf } from './generations.ts'
import { nameOf } from './ledger.ts'

/** New epochs or generations per minute; clients may leave, and preferred leaders may be restored. */
const CHANGES_PER_MINUTE_MAX = 6
const US_PER_MINUTE = 60_000_000

/** A number that only grows, and when it was seen. */
interface Seen {
  readonly atUs: number
  readonly value: number
  readonly operation: number
}

/** Nothing keeps changing without a reason. */
export const livelock: Checker = {
  id: 'V05',
  name: 'no-livelock',
  promise: 'in a healthy cluster, leaders and group generations do not keep changing',
  check(evidence: Evidence): readonly Finding[] {
    const fromUs = evidence.wellAtUs
    const minutes = Math.max(1, (evidence.endedAtUs - fromUs) / US_PER_MINUTE)
    const findings: Finding[] = []
    for (const [name, seen] of seenOf(evidence, fromUs)) {
      const first = seen[0] as Seen
      const last = seen.reduce((most, one) => (one.value > most.value ? one : most), first)
      const changes = last.value - first.value
      if (changes <= CHANGES_PER_MINUTE_MAX * minutes) continue
      findings.push({
        checker: 'V05',
        sentence: `${name} went from ${first.value} to ${last.value} after the cluster had to be healthy`,
        atUs: last.atUs,
        operations: [first.operation, last.operation],
      })
    }
    return findings.slice(0, FINDINGS_MAX)
  },
}

function seenOf(evidence: Evidence, fromUs: number): Map<string, Seen[]> {
  const seen = new Map<string, Seen[]>()
  const note = (name: string, one: Seen) => {
    const known = seen.get(name)
    if (known === undefined) seen.set(name, [one])
    else known.push(one)
  }
  for (const one of evidence.operations) {
    if (one.f !== 'metadata' || one.outcome !== 'ok' || one.calledAtUs < fromUs) continue
    for (const told of one.partitions) {
      const at = { atUs: one.endedAtUs as number, value: told.leaderEpoch, operation: one.index }
      note(`the leader epoch of ${nameOf(told)}`, at)
    }
  }
  for (const [group, assigned] of assignmentsOf(evidence))
    for (const { calledAtUs, endedAtUs, generation, index } of assigned)
      if (calledAtUs >= fromUs)
        note(`the generation of ${group}`, {
          atUs: endedAtUs as number,
          value: generation,
          operation: index,
        })
  return seen
}
