// C49: once everything has healed, every log can be read from its beginning to its end. A reader that gets neither
// records nor an error at some offset would wait there forever: everything behind it is as good as lost.
import type { Checker, Evidence } from './checker.ts'
import { haveDisksCorrupted, isExcused } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'

/** No reader gets stuck. Silent when the cluster has not settled, which V01 reports, and when disks have lied. */
export const unreadable: Checker = {
  id: 'C49',
  name: 'unreadable',
  promise: 'in a healthy cluster, every partition can be read from beginning to end',
  check(evidence: Evidence): readonly Finding[] {
    const { plan, unsettled, finalReads, endedAtUs } = evidence
    if (plan.healing.mode !== 'all' || unsettled.length > 0) return []
    if (haveDisksCorrupted(evidence, endedAtUs)) return []
    return (
      finalReads
        .filter(({ isComplete }) => !isComplete)
        // A disk that has lost the end of a segment leaves offsets without records before the next append.
        .filter((read) => !isExcused(evidence, read, read.endOffset))
        .slice(0, FINDINGS_MAX)
        .map(({ topic, partition, endOffset: offset }) => ({
          checker: 'C49',
          sentence: `${nameOf({ topic, partition })} could be read only up to offset ${offset}, and then returned nothing more`,
          atUs: endedAtUs,
          topic,
          partition,
          offset,
          operations: [],
        }))
    )
  },
}
