// C32: the generations of a group only grow.
import type { Checker, Evidence } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { assignmentsOf, generationFacts } from './generations.ts'
import { highestBefore } from './timeline.ts'

/** A member that joins after a generation is complete gets that generation or a later one. */
export const generationOrder: Checker = {
  id: 'C32',
  name: 'generation-order',
  promise: 'the generation of a group never decreases',
  check(evidence: Evidence): readonly Finding[] {
    const findings: Finding[] = []
    const facts = generationFacts(evidence)
    for (const [group, assigned] of assignmentsOf(evidence)) {
      const newest = highestBefore(facts.get(group) ?? [])
      for (const { calledAtUs, generation, member, endedAtUs, index } of assigned) {
        const before = newest(calledAtUs)
        if (before === undefined || before.floor <= generation) continue
        findings.push({
          checker: 'C32',
          sentence:
            `member ${member} of group ${group} joined generation ${generation}, ` +
            `although generation ${before.floor} was already complete`,
          atUs: endedAtUs ?? 0,
          operations: [before.operation, index],
        })
      }
    }
    return findings.slice(0, FINDINGS_MAX)
  },
}
