// Which transactions a ListTransactions request selects.
import type { Transaction } from './transaction.ts'

/** An empty list or a negative duration selects everything. */
export interface TransactionFilter {
  readonly states: readonly string[]
  readonly producerIds: readonly number[]
  /** Selects transactions that began longer ago than this. */
  readonly durationMs: number
}

/** One entry of a list of transactions. */
export interface TransactionListing {
  readonly transactionalId: string
  readonly producerId: number
  readonly transactionState: string
}

/** The transactions that pass all parts of the filter. */
export function listTransactions(
  transactions: ReadonlyMap<string, Transaction>,
  filter: TransactionFilter,
  timestamp: number,
): TransactionListing[] {
  const states = new Set(filter.states)
  const producerIds = new Set(filter.producerIds)
  const listed: TransactionListing[] = []
  for (const [transactionalId, { producerId, state, startTimestamp }] of transactions) {
    if (states.size > 0 && !states.has(state)) continue
    if (producerIds.size > 0 && !producerIds.has(producerId)) continue
    if (filter.durationMs >= 0 && timestamp - startTimestamp <= filter.durationMs) continue
    listed.push({ transactionalId, producerId, transactionState: state })
  }
  return listed
}
