// C15: readers get nothing at or past the bound in the same answer: the high watermark, or with read_committed the last
// stable offset.
import type { Checker, Evidence } from './checker.ts'
import { isDuringFault, mayBeMisread } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf } from './ledger.ts'

/** An answer ends at the bound for its readers. */
export const stableOffset: Checker = {
  id: 'C15',
  name: 'lso-breach',
  promise:
    'a poll returns only records below the high watermark, or the last stable offset if read_committed',
  check(evidence: Evidence): readonly Finding[] {
    const findings: Finding[] = []
    for (const { polls } of ledgersOf(evidence)) {
      for (const poll of polls) {
        const last = poll.offsets.at(-1)
        const isCommitted = poll.isolation === 'committed'
        const bound = isCommitted ? poll.lastStableOffset : poll.highWatermark
        // An answer without records may not have the bound either.
        if (last === undefined || last < bound) continue
        if (isDuringFault(evidence, poll, 'K') || mayBeMisread(evidence, poll)) continue
        if (findings.length === FINDINGS_MAX) return findings
        findings.push({
          checker: 'C15',
          sentence:
            `a read_${poll.isolation} poll of ${nameOf(poll)} returned offset ${last}, ` +
            `although the ${isCommitted ? 'last stable offset' : 'high watermark'} was ${bound}`,
          atUs: poll.endedAtUs ?? 0,
          topic: poll.topic,
          partition: poll.partition,
          offset: last,
          operations: [poll.index],
        })
      }
    }
    return findings
  },
}
