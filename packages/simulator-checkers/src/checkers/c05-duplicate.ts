// C05: a record of an idempotent producer is in the log once, however often it was sent.
import type { Checker, Evidence } from './checker.ts'
import { isExcused, mayForgetProducers } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf } from './ledger.ts'
import { startOf } from './passed-over.ts'

/** No duplicates from idempotent producers; without idempotence, a retry may write twice. */
export const duplicate: Checker = {
  id: 'C05',
  name: 'duplicate',
  promise: 'a record of an idempotent producer is in the log only once',
  check(evidence: Evidence): readonly Finding[] {
    if (mayForgetProducers(evidence)) return []
    const findings: Finding[] = []
    for (const ledger of ledgersOf(evidence)) {
      const { topic, partition, repeats } = ledger
      const startOffset = startOf(ledger)
      for (const [first, second] of repeats) {
        // Once its records are deleted, a producer is unknown to replicas that load the log from there.
        if (Math.min(first.offset, second.offset) < startOffset) continue
        const send = second.record?.send
        if (send?.session === undefined || findings.length === FINDINGS_MAX) continue
        const offsets = [first.offset, second.offset]
        // Records that were lost with a wiped disk may be written again by a retry.
        if (offsets.some((offset) => isExcused(evidence, send, offset))) continue
        const readers = [first.reader, second.reader].filter((reader) => reader >= 0)
        findings.push({
          checker: 'C05',
          sentence:
            `${second.value} of idempotent producer ${send.session} is in ` +
            `${nameOf(send)} twice, at offsets ${offsets.join(' and ')}`,
          atUs: evidence.operations[second.reader]?.endedAtUs ?? evidence.endedAtUs,
          topic,
          partition,
          offset: second.offset,
          operations: [...new Set([send.index, ...readers])],
        })
      }
    }
    return findings
  },
}
