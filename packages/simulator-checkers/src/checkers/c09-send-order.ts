// C09: consecutive sends of an idempotent producer to a partition are in the log in the same order.
import type { SendOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { isDamaged } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf, type PartitionLedger, type SentRecord, type Sight } from './ledger.ts'

/** The order of an idempotent producer's sends is the order of the log. */
export const sendOrder: Checker = {
  id: 'C09',
  name: 'send-order',
  promise:
    'the records of an idempotent producer are in the log in the order in which they were sent',
  check(evidence: Evidence): readonly Finding[] {
    return ledgersOf(evidence)
      .filter((ledger) => !isDamaged(evidence, ledger))
      .flatMap(reversed)
      .slice(0, FINDINGS_MAX)
  },
}

function reversed({ batches, conflicts }: PartitionLedger): Finding[] {
  const findings: Finding[] = []
  /** Offsets on which readers disagree (C01) have no order. */
  const disputed = new Set(conflicts.map(([{ offset }]) => offset))
  const hasPlace = ({ sight }: SentRecord): boolean =>
    sight !== undefined && !disputed.has(sight.offset)
  /** The highest offset of all records sent so far, by session. */
  const furthest = new Map<string, Sight>()
  for (const { send, records } of batches) {
    const { session, outcome } = send
    if (session === undefined || outcome === 'fail') continue
    const [first, last] = [records.find(hasPlace)?.sight, records.findLast(hasPlace)?.sight]
    if (first === undefined || last === undefined) continue
    const before = furthest.get(session)
    if (before !== undefined && first.offset <= before.offset) {
      findings.push(finding(before, first, send))
      if (findings.length === FINDINGS_MAX) return findings
    }
    if (before === undefined || last.offset > before.offset) furthest.set(session, last)
  }
  return findings
}

function finding(before: Sight, after: Sight, later: SendOperation): Finding {
  const { topic, partition, session, index } = later
  const earlier = before.record?.send.index ?? index
  return {
    checker: 'C09',
    sentence:
      `producer ${session} sent ${before.value} before ${after.value}, but in ` +
      `${nameOf(later)} they are at offsets ${before.offset} and ${after.offset}`,
    atUs: later.endedAtUs ?? 0,
    topic,
    partition,
    offset: after.offset,
    operations: [earlier, index],
  }
}
