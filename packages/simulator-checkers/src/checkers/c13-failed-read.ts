// C13: records that a producer was told have failed are never read.
import type { Checker, Evidence } from './checker.ts'
import { mayBeDenied } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf } from './ledger.ts'

/** Nobody reads a failed send. One that may have reached the broker is no failure, but unknown (`info`). */
export const failedRead: Checker = {
  id: 'C13',
  name: 'aborted-read',
  promise: 'a record whose send has failed is never read',
  check(evidence: Evidence): readonly Finding[] {
    const findings: Finding[] = []
    for (const ledger of ledgersOf(evidence)) {
      for (const { record, reader, offset, value } of ledger.sights) {
        if (record?.send.outcome !== 'fail' || findings.length === FINDINGS_MAX) continue
        if (mayBeDenied(evidence, record.send)) continue
        const { client, error, index } = record.send
        findings.push({
          checker: 'C13',
          sentence:
            `client ${client} got ${error ?? 'an error'} for sending ${value}, ` +
            `but it was read at ${nameOf(ledger)} offset ${offset}`,
          atUs: evidence.operations[reader]?.endedAtUs ?? evidence.endedAtUs,
          topic: ledger.topic,
          partition: ledger.partition,
          offset,
          operations: [index, reader].filter((one) => one >= 0),
        })
      }
    }
    return findings
  },
}
