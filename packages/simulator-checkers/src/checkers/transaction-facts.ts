// What the checkers of transactions share: the operations of each workload, and when faults excuse them.
import type {
  CommittedReadOperation,
  InitOperation,
  TransactionOperation,
} from '../history/transaction-operations.ts'
import type { Evidence } from './checker.ts'
import { haveDisksCorrupted, mayBeMisplaced } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { byKey } from './timeline.ts'

const END_TXN = 26

/** The transactions of one workload, and what was read of them. */
export interface TransactionFacts {
  readonly inits: readonly InitOperation[]
  readonly transactions: readonly TransactionOperation[]
  readonly reads: readonly CommittedReadOperation[]
  /** The read of everything, if it was begun. */
  readonly final: CommittedReadOperation | undefined
  /** The first read that has returned each value or mark. */
  readonly seen: ReadonlyMap<string, CommittedReadOperation>
}

/** A finding of `checker` for each sentence that `judge` yields, with the operations that show it. */
export function judgeTransactions(
  checker: string,
  evidence: Evidence,
  judge: (
    facts: TransactionFacts,
  ) => Iterable<readonly [sentence: string, ...shown: { index: number }[]]>,
): Finding[] {
  const own = evidence.operations.filter(
    ({ f }) => f === 'init' || f === 'transaction' || f === 'committedRead',
  )
  const findings: Finding[] = []
  for (const [workload, operations] of byKey(own, (one) => one.workload)) {
    if (mayHaveLostRecords(evidence, workload)) continue
    const reads = operations.filter((one) => one.f === 'committedRead')
    const seen = new Map<string, CommittedReadOperation>()
    for (const read of reads.toReversed()) {
      for (const text of [...read.values, ...Object.values(read.marks)]) seen.set(text, read)
    }
    const inits = operations.filter((one) => one.f === 'init')
    const transactions = operations.filter((one) => one.f === 'transaction')
    const excused = transactions.filter((one) => mayBeEndedByCopy(evidence, one))
    const final = reads.find(({ isFinal }) => isFinal)
    for (const [sentence, ...shown] of judge({ inits, transactions, reads, final, seen })) {
      const indexes = shown.map(({ index }) => index)
      if (excused.some(({ index }) => indexes.includes(index))) continue
      const atUs = evidence.operations[Math.max(...indexes)]?.endedAtUs ?? evidence.endedAtUs
      findings.push({ checker, sentence, atUs, operations: indexes })
    }
  }
  return findings.slice(0, FINDINGS_MAX)
}

/** Whether the commit was acknowledged, or a reader has seen any part of the transaction. */
export function isCommitted(
  { outcome, values, mark }: TransactionOperation,
  { seen }: TransactionFacts,
): boolean {
  return (
    outcome === 'ok' ||
    values.some(({ value }) => seen.has(value)) ||
    (mark !== undefined && seen.has(mark))
  )
}

export function nameOf({ ordinal, transactionalId }: TransactionOperation): string {
  return `transaction ${ordinal} of ${transactionalId}`
}

/** In the old protocol, a late copy of an earlier EndTxn ends the open transaction, as in Apache Kafka (KIP-890). */
function mayBeEndedByCopy({ repeatedRequests }: Evidence, one: TransactionOperation): boolean {
  const openUntilUs = one.commitAtUs ?? one.endedAtUs ?? Number.POSITIVE_INFINITY
  return (
    one.isOldProtocol &&
    repeatedRequests.some(
      ({ from, apiKey, atUs }) =>
        apiKey === END_TXN &&
        from === `client-${one.client}` &&
        one.calledAtUs < atUs &&
        atUs < openUntilUs,
    )
  )
}

/** A transaction spans its topic and both internal ones: a loss in any of them may tear it. */
function mayHaveLostRecords(evidence: Evidence, workload: string): boolean {
  const topics = [`transacted-${workload}`, '__transaction_state', '__consumer_offsets']
  if (evidence.excused.some(({ topic }) => topics.includes(topic))) return true
  return haveDisksCorrupted(evidence, evidence.endedAtUs) || mayBeMisplaced(evidence)
}
