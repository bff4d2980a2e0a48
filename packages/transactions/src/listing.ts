// Which transactions a ListTransactions request selects.
import { RE2JS, RE2JSException } from 're2js'
import type { Transaction } from './transaction.ts'

/** Compiling takes time in proportion to the length, on a thread that serves other requests. */
const PATTERN_LENGTH_MAX = 4096

/** An empty list, a negative duration or an empty pattern selects everything. */
export interface TransactionFilter {
  readonly states: readonly string[]
  readonly producerIds: readonly number[]
  /** Selects transactions that began longer ago than this. */
  readonly durationMs: number
  /** In RE2 syntax; it has to match the whole transactional id. */
  readonly idPattern: string
}

/** One entry of a list of transactions. */
export interface TransactionListing {
  readonly transactionalId: string
  readonly producerId: number
  readonly transactionState: string
}

/** Whether `listTransactions` accepts the pattern. */
export function isValidIdPattern(idPattern: string): boolean {
  if (idPattern.length > PATTERN_LENGTH_MAX) return false
  try {
    RE2JS.compile(idPattern)
    return true
  } catch (error) {
    if (error instanceof RE2JSException) return false
    throw error
  }
}

/** The transactions that pass all parts of the filter. */
export function listTransactions(
  transactions: ReadonlyMap<string, Transaction>,
  filter: TransactionFilter,
  timestamp: number,
): TransactionListing[] {
  if (transactions.size === 0) return []
  const states = new Set(filter.states)
  const producerIds = new Set(filter.producerIds)
  const pattern = filter.idPattern === '' ? undefined : RE2JS.compile(filter.idPattern)
  const listed: TransactionListing[] = []
  for (const [transactionalId, { producerId, state, startTimestamp }] of transactions) {
    if (states.size > 0 && !states.has(state)) continue
    if (producerIds.size > 0 && !producerIds.has(producerId)) continue
    if (filter.durationMs >= 0 && timestamp - startTimestamp <= filter.durationMs) continue
    if (pattern?.matches(transactionalId) === false) continue
    listed.push({ transactionalId, producerId, transactionState: state })
  }
  return listed
}
