// Transactional producers as actors and processors use them.
import type { Client, Producer, Transaction } from '@actorlog/client'

// Readers wait for the open transaction of a dead process until its successor starts, or this time has passed.
const TRANSACTION_TIMEOUT = '10s'
const DELIVERY_TIMEOUT = '30s'

/** A producer that fences the earlier ones with this id when it is initialized. */
export function transactionalProducer(client: Client, transactionalId: string): Producer {
  return client.producer({
    transactionalId,
    transactionTimeout: TRANSACTION_TIMEOUT,
    deliveryTimeout: DELIVERY_TIMEOUT,
  })
}

/** Commits what `write` sends. If this rejects, the outcome may be unknown: recover with a new producer. */
export async function transact<Result>(
  producer: Producer,
  write: (transaction: Transaction) => Promise<Result>,
): Promise<Result> {
  const transaction = await producer.transaction()
  const result = await write(transaction).catch(async (error: unknown) => {
    await transaction.abort().catch(() => {})
    throw error
  })
  await transaction.commit()
  return result
}

/** Closes a producer without waiting: with its brokers down that takes as long as its delivery timeout. */
export function discard(producer: Producer | undefined): void {
  producer?.close().catch(() => {})
}
