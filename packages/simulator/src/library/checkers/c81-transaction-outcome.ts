// C81: what `commit` and `abort` have told their caller is true of the logs.
import type { FaultSpan } from '@actorlog/simulator-checkers/checkers'
import type { LibraryChecker, Violation } from '../library-workload.ts'
import {
  byValue,
  type CommittedLog,
  isVisible,
  placeText,
  type StoredCommit,
} from '../logs/committed-log.ts'
import { isAt, type Reported } from './c80-send-outcome.ts'
import { repeatedRequest } from './excuses.ts'

export const transactionOutcome: LibraryChecker = {
  id: 'C81',
  name: 'transaction-outcome',
  promise:
    'a transaction reported as committed takes effect whole and once, one reported as aborted not at all, and no other in part',
}

/** One transaction, as its caller has seen it. */
export interface ToldTransaction {
  readonly name: string
  readonly calledAtUs: number
  /** Its records, and where their sends have resolved. */
  readonly records: Map<string, Reported | undefined>
  /** The offset that it commits for the workload's group; no other transaction has the same. */
  groupOffset?: number
  isCommitCalled: boolean
  isCommitted: boolean
  /** The call or error code that has said that it is aborted. */
  abortedBy?: string
  endedAtUs?: number
}

/** The transactions of a workload, and what they are compared with. */
export interface TransactionEvidence {
  readonly transactions: readonly ToldTransaction[]
  readonly logs: readonly CommittedLog[]
  readonly commits: readonly StoredCommit[]
  readonly faultSpans: readonly FaultSpan[]
}

export function checkTransactions(evidence: TransactionEvidence): readonly Violation[] {
  const { transactions, logs, commits, faultSpans } = evidence
  const stored = byValue(logs)
  return transactions.flatMap((told) => {
    const found = (what: string, excuse?: string): Violation[] => {
      const atUs = told.endedAtUs ?? told.calledAtUs
      const sentence = `transaction ${told.name} ${what}`
      return [{ checker: transactionOutcome, sentence, atUs, excuse }]
    }
    const copies = [...told.records.keys()].flatMap((value) => stored.get(value) ?? [])
    const offsets = commits.filter(({ offset }) => offset === told.groupOffset)
    const visible = copies.find(({ record }) => isVisible(record))
    const effect = visible
      ? `${visible.record.value} is committed at ${placeText(visible)}`
      : offsets.some(isVisible) && 'its offset is committed'
    const repeated = repeatedRequest(faultSpans, told)
    if (effect && told.abortedBy !== undefined)
      return found(`was reported as aborted (${told.abortedBy}), but ${effect}`, repeated)
    if (effect && !told.isCommitCalled) return found(`was never committed, but ${effect}`, repeated)
    if (!effect && !told.isCommitted) return []
    const why = told.isCommitted ? 'was reported as committed' : `took effect (${effect})`
    // A marker may be missing: its topic was deleted, or its coordinator is still down.
    for (const [value, reported] of told.records) {
      const kept = (stored.get(value) ?? []).filter(({ record }) => record.status !== 'aborted')
      if (!kept.some((copy) => reported === undefined || isAt(copy, reported)))
        return found(`${why}, but ${value} is aborted, missing or at another offset`, repeated)
      if (kept.filter(({ log }) => log === kept[0]?.log).length > 1)
        return found(`${why}, and ${value} is stored twice`)
    }
    if (told.groupOffset !== undefined && offsets.every(({ status }) => status === 'aborted'))
      return found(`${why}, but its offset is not committed`, repeated)
    return []
  })
}
