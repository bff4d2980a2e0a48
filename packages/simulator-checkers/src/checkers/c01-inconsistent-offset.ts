// C01: an offset has one value, for every reader and at any time.
import type { Checker, Evidence } from './checker.ts'
import { isExcused } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf, type PartitionLedger, type Sight } from './ledger.ts'
import { ackedBy } from './passed-over.ts'

/** The record at an offset never changes. Values that nobody sent belong to C06, and the final read to C03. */
export const inconsistentOffset: Checker = {
  id: 'C01',
  name: 'inconsistent-offset',
  promise: 'every reader finds the same record at an offset',
  check(evidence: Evidence): readonly Finding[] {
    return ledgersOf(evidence)
      .flatMap((ledger) => [...disputed(evidence, ledger), ...mistold(evidence, ledger)])
      .slice(0, FINDINGS_MAX)
  },
}

function disputed(evidence: Evidence, ledger: PartitionLedger): Finding[] {
  return ledger.conflicts
    .filter(([first, second]) => first.record !== undefined && second.record !== undefined)
    .filter(([{ offset }]) => !isExcused(evidence, ledger, offset))
    .map(([first, second]) => {
      const said = `one reader found ${first.value}, another found ${second.value}`
      const readers = [first.reader, second.reader].filter((reader) => reader >= 0)
      return finding(evidence, ledger, second, said, readers)
    })
}

/** A reader has found something other than the producer was told; disagreements between readers are handled above. */
function mistold(evidence: Evidence, ledger: PartitionLedger): Finding[] {
  if (ledger.final !== undefined) return []
  const findings: Finding[] = []
  const isDisputed = new Set(ledger.conflicts.map(([{ offset }]) => offset))
  for (const [offset, [send, value]] of ackedBy(ledger)) {
    const sight = ledger.at.get(offset)
    if (sight?.record === undefined || sight.value === value || isDisputed.has(offset)) continue
    if (isExcused(evidence, ledger, offset)) continue
    const said = `${value} of client ${send.client} was acknowledged there, but a reader found ${sight.value}`
    findings.push(finding(evidence, ledger, sight, said, [send.index, sight.reader]))
  }
  return findings
}

function finding(
  { operations, endedAtUs }: Evidence,
  { topic, partition }: PartitionLedger,
  { offset, reader }: Sight,
  said: string,
  shown: readonly number[],
): Finding {
  return {
    checker: 'C01',
    sentence: `${nameOf({ topic, partition })} offset ${offset}: ${said}`,
    atUs: operations[reader]?.endedAtUs ?? endedAtUs,
    topic,
    partition,
    offset,
    operations: shown,
  }
}
