// `producer.transaction(work)`: commits when the function returns, and aborts when it throws.

import { isInstance } from '@actorlog/io-node/errors'
import type { Deadline } from '../deadline.ts'
import type { CallOptions } from '../duration.ts'
import { ActorlogError } from '../errors.ts'
import { withOutcome } from '../outcome.ts'
import { type KafkaTransaction, mayBeCommitted } from './kafka-transaction.ts'
import type { Transaction } from './transaction.ts'

/** The application's part of a transaction. */
export type Work<T> = (tx: Transaction) => T | Promise<T>

/** Resolves only if the transaction is committed. `limit` ends the wait for `work`. */
export async function runTransaction<T>(
  tx: KafkaTransaction,
  work: Work<T>,
  limit: Deadline,
  options: CallOptions,
): Promise<T> {
  let result: T
  try {
    result = await limit.callback(() => work(tx), overdueError)
  } catch (error) {
    await tx[Symbol.asyncDispose]()
    // The function may have called `commit` itself.
    const isOverdue = isInstance(error, ActorlogError) && error.code === 'TRANSACTION_ABORTED'
    throw isOverdue && tx.outcome === 'unknown' ? mayBeCommitted(error) : error
  }
  try {
    await tx.commit(options)
    return result
  } catch (error) {
    await tx[Symbol.asyncDispose]()
    if (!isInstance(error, ActorlogError) || error.code === 'OUTCOME_UNKNOWN') throw error
    // The caller has no transaction on which to repeat the commit, and must not take the call for retriable.
    throw tx.outcome === 'unknown' ? mayBeCommitted(error) : withOutcome(error, 'aborted')
  }
}

function overdueError(): ActorlogError {
  const message = "the transaction's function did not finish within transactionTimeout"
  return new ActorlogError('TRANSACTION_ABORTED', message, { outcome: 'aborted' })
}
