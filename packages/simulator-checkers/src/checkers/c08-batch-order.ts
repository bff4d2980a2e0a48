// C08: the records of one send are in the log in the order in which they were given.
import type { Checker, Evidence } from './checker.ts'
import { isDamaged } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf, type PartitionLedger } from './ledger.ts'

/** The order within one send; duplicates have no order (C05). */
export const batchOrder: Checker = {
  id: 'C08',
  name: 'int-send-order',
  promise: 'the records of one send keep their order in the log',
  check(evidence: Evidence): readonly Finding[] {
    return ledgersOf(evidence)
      .filter((ledger) => !isDamaged(evidence, ledger))
      .flatMap(reversed)
      .slice(0, FINDINGS_MAX)
  },
}

function reversed(ledger: PartitionLedger): Finding[] {
  const findings: Finding[] = []
  const twice = new Set(ledger.repeats.map(([{ record }]) => record?.send))
  for (const { send, records } of ledger.batches) {
    if (records.length < 2 || twice.has(send)) continue
    const sights = records.flatMap(({ sight }) => sight ?? [])
    const at = sights.findIndex(
      (sight, i) => i > 0 && sight.offset <= (sights[i - 1]?.offset ?? -1),
    )
    const [before, after] = [sights[at - 1], sights[at]]
    if (before === undefined || after === undefined) continue
    findings.push({
      checker: 'C08',
      sentence:
        `one send had ${before.value} before ${after.value}, but in ${nameOf(ledger)} ` +
        `they are at offsets ${before.offset} and ${after.offset}`,
      atUs: send.endedAtUs ?? 0,
      topic: ledger.topic,
      partition: ledger.partition,
      offset: after.offset,
      operations: [send.index],
    })
  }
  return findings
}
