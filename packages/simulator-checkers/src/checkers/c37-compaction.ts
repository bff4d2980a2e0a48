// C37: compaction removes old records of a key, and never its newest. A tombstone is removed after its retention time,
// and only after everything that it deletes.
//
//   the newest record of a key is there                        ──▶ as promised
//   it is not, nor is any older one, and a tombstone was due   ──▶ as promised: the key is deleted
//   it is not, and an older one is                             ──▶ an old value is back
import { isTombstone, keyOf } from '../history/record-key.ts'
import type { Checker, Evidence } from './checker.ts'
import { coveredTo, isCompacted, isExcused } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf, type PartitionLedger } from './ledger.ts'
import { ackedBy } from './passed-over.ts'
import { hasOneLog, keepsTombstones, lastTombstones } from './tombstones.ts'

/** An acknowledged record is there after healing, or a newer one of its key is, or the key was deleted. */
export const compaction: Checker = {
  id: 'C37',
  name: 'compaction',
  promise: 'compaction keeps the newest record of each key, and tombstones for delete.retention.ms',
  check(evidence: Evidence): readonly Finding[] {
    return ledgersOf(evidence)
      .filter(({ topic }) => isCompacted(evidence, topic))
      .flatMap((ledger) => ofLedger(evidence, ledger))
      .slice(0, FINDINGS_MAX)
  },
}

function ofLedger(evidence: Evidence, ledger: PartitionLedger): Finding[] {
  const { topic, partition, final } = ledger
  if (final === undefined) return []
  const newest = new Map<string, number>()
  for (const [at, value] of final.values.entries())
    newest.set(keyOf(value), final.offsets[at] as number)
  const due = keepsTombstones(evidence, topic) ? undefined : lastTombstones(ledger)
  const isAlone = hasOneLog(evidence, topic)
  const findings: Finding[] = []
  for (const [offset, [send, value]] of ackedBy(ledger)) {
    const key = keyOf(value)
    const found = newest.get(key) ?? -1
    if (found >= offset || offset < final.logStartOffset || offset >= coveredTo(final)) continue
    if (isExcused(evidence, ledger, offset)) continue
    const isDeleted = (due?.get(key) ?? -1) >= offset
    if (isDeleted && (found === -1 || !isAlone)) continue
    const what = isTombstone(value) ? `tombstone ${value}` : value
    const instead = found === -1 ? 'the key has no record' : `its newest record is at ${found}`
    findings.push({
      checker: 'C37',
      sentence: `${what} of key ${key} was acknowledged at ${nameOf(ledger)} offset ${offset}, but after healing ${instead}`,
      atUs: evidence.endedAtUs,
      topic,
      partition,
      offset,
      operations: [send.index],
    })
  }
  return findings
}
