// C12: offsets that readers get nothing for are accounted for by the log.
import type { Checker, Evidence, StoredReplica } from './checker.ts'
import { isCompacted, isExcused, storedLeaderOf } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf, type PartitionLedger } from './ledger.ts'
import { ackedBy, hasOf } from './passed-over.ts'

/** Per final read: longer holes add no information. */
const HOLES_MAX = 10_000

/** Holes are control batches; records read before belong to C02, acknowledged ones to C03. Needs the leader's log. */
export const offsetHole: Checker = {
  id: 'C12',
  name: 'offset-hole',
  promise: 'every offset from log start to log end returns a record, or belongs to a control batch',
  check(evidence: Evidence): readonly Finding[] {
    return ledgersOf(evidence)
      .filter(({ topic }) => !isCompacted(evidence, topic))
      .flatMap((ledger) => ofLedger(evidence, ledger))
      .slice(0, FINDINGS_MAX)
  },
}

function ofLedger(evidence: Evidence, ledger: PartitionLedger): Finding[] {
  const { topic, partition, final, at } = ledger
  const leader = storedLeaderOf(evidence, ledger)
  if (final === undefined || !final.isComplete || leader === undefined) return []
  const start = Math.max(final.logStartOffset, leader.logStartOffset)
  if (final.endOffset - start <= final.offsets.length) return []
  const has = hasOf(final)
  const acked = ackedBy(ledger)
  const findings: Finding[] = []
  for (let offset = start; offset < Math.min(final.endOffset, start + HOLES_MAX); offset++) {
    if (has(offset) || at.has(offset) || acked.has(offset)) continue
    const wrong = wrongAt(leader, offset)
    if (wrong === undefined || isExcused(evidence, ledger, offset)) continue
    const sentence = `readers receive nothing at ${nameOf(ledger)} offset ${offset}: ${wrong}`
    const atUs = evidence.endedAtUs
    findings.push({ checker: 'C12', sentence, atUs, topic, partition, offset, operations: [] })
    if (findings.length === FINDINGS_MAX) break
  }
  return findings
}

function wrongAt({ broker, batches }: StoredReplica, offset: number): string | undefined {
  const batch = batches.find((one) => one.baseOffset <= offset && offset <= one.lastOffset)
  if (batch === undefined) return `the log of broker ${broker} has a gap there`
  return batch.isControl ? undefined : `broker ${broker} has a batch there, but does not return it`
}
