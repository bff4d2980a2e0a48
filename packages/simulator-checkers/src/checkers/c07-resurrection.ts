// C07: nothing appears later at an offset that was empty.
import type { Checker, Evidence } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'
import { passedOver } from './passed-over.ts'

/** No record appears below what readers have passed. */
export const resurrection: Checker = {
  id: 'C07',
  name: 'resurrection',
  promise: 'no record appears at an offset that readers have already found empty',
  check(evidence: Evidence): readonly Finding[] {
    return passedOver(evidence)
      .filter(({ meaning }) => meaning === 'resurrected')
      .slice(0, FINDINGS_MAX)
      .map(({ poll, offset, value, witnesses }) => ({
        checker: 'C07',
        sentence: `${nameOf(poll)} offset ${offset} was empty when it was read, but later held ${value}`,
        atUs: poll.endedAtUs ?? 0,
        topic: poll.topic,
        partition: poll.partition,
        offset,
        operations: [poll.index, ...witnesses],
      }))
  },
}
