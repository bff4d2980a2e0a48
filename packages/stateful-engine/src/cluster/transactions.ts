// Transactional producers as actors and processors use them.
import {
  ActorlogError,
  type Client,
  type Duration,
  type Producer,
  type Transaction,
} from '@actorlog/client'
import { type ActorOutcome, invalid, millisOf } from '@actorlog/runtime/actors'

// Readers wait for the open transaction of a dead process until its successor starts, or this time has passed.
export const TRANSACTION_TIMEOUT_MS = 10_000
export const DELIVERY_TIMEOUT_MS = 30_000
const TIMEOUT_MS_MAX = 2 ** 31 - 1

/** A transaction that is committed, or why not. After a failure, recover with a new producer. */
export type Transacted<Result> =
  | { readonly outcome: 'committed'; readonly result: Result }
  | { readonly outcome: ActorOutcome; readonly error: unknown }

/** Checks the option `transactionTimeout`. */
export function transactionTimeoutOf(timeout: Duration = TRANSACTION_TIMEOUT_MS): number {
  const ms = Math.ceil(millisOf(timeout, 'transactionTimeout'))
  if (ms > 0 && ms <= TIMEOUT_MS_MAX) return ms
  throw invalid(
    "'transactionTimeout' lies between 1 ms and the brokers' transaction.max.timeout.ms.",
  )
}

/** A producer that fences the earlier ones with this id when it is initialized. */
export function transactionalProducer(
  client: Client,
  transactionalId: string,
  timeoutMs: number = TRANSACTION_TIMEOUT_MS,
): Producer {
  return client.producer({
    transactionalId,
    // A broker would give a deleted topic of ours its defaults.
    allowAutoTopicCreation: false,
    // A refused record would abort each transaction of its partition.
    allowExpiredTimestamps: true,
    transactionTimeout: timeoutMs,
    deliveryTimeout: Math.max(DELIVERY_TIMEOUT_MS, timeoutMs),
  })
}

/** Commits what `write` sends. Never rejects. */
export async function transact<Result>(
  producer: Producer,
  write: (transaction: Transaction) => Promise<Result>,
): Promise<Transacted<Result>> {
  let transaction: Transaction | undefined
  let result: Result
  try {
    transaction = await producer.transaction()
    result = await write(transaction)
  } catch (error) {
    // Nobody asks for a commit, so the transaction is aborted sooner or later even if this request fails.
    await transaction?.abort().catch(() => {})
    return { outcome: 'not-written', error }
  }
  try {
    await transaction.commit()
    return { outcome: 'committed', result }
  } catch (error) {
    const isAborted = error instanceof ActorlogError && error.outcome === 'aborted'
    return { outcome: isAborted ? 'not-written' : 'unknown', error }
  }
}

/** Closes a producer without waiting: with its brokers down that takes as long as its delivery timeout. */
export function discard(producer: Producer | undefined): void {
  // Each of its writes reports its own outcome.
  producer?.close().catch(() => {})
}
