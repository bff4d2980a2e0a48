// What transactions add to a Produce request: which batches their coordinator has to confirm, and how its errors are
// shown to each version of the client.
import { errorCodes, errorOf } from '@actorlog/protocol'
import type { ProduceRequest } from '@actorlog/protocol/client'
import { RecordBatch } from '@actorlog/records'
import { needsVerification } from '../coordinators/transaction-settings.ts'
import { isCoordinatorMissing } from '../partition/coordinator-check.ts'
import type { AppendAnswer, AppendRequest } from '../protocols/partition-protocol.ts'
import type { BrokerView } from '../view/broker-view.ts'

/** The first version that knows TRANSACTION_ABORTABLE. */
const ABORTABLE_FROM = 11
/** The first version whose producers leave it to brokers to add partitions (KIP-890). */
const IMPLICIT_FROM = 12

/** The error for transactional batches without a transactional id, or of several producers; NONE otherwise. */
export function transactionRefusal({ transactionalId, topicData }: ProduceRequest): number {
  let producerId: number | undefined
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) {
      if (records === null || !isTransactional(records)) continue
      if (transactionalId === null) return errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
      const own = RecordBatch.producerId(records, 0)
      producerId ??= own
      if (own !== producerId) return errorCodes.INVALID_PRODUCER_ID_MAPPING
    }
  }
  return errorCodes.NONE
}

/** What the partition has to ask the coordinator before it appends the records, if anything. */
export function verificationOf(
  transactionalId: string | null,
  records: Uint8Array | null,
  view: BrokerView,
  apiVersion: number,
): AppendRequest['transaction'] {
  if (transactionalId === null || records === null || !isTransactional(records)) return undefined
  const verifyOnly = apiVersion < IMPLICIT_FROM
  return needsVerification(view, verifyOnly)
    ? { type: 'verify', transactionalId, verifyOnly }
    : undefined
}

/** The answer, with an error of the coordinator replaced by one that this version of Produce can act on. */
export function verificationError(answer: AppendAnswer, apiVersion: number): AppendAnswer {
  const { errorCode } = answer
  if (errorCode === errorCodes.TRANSACTION_ABORTABLE && apiVersion < ABORTABLE_FROM) {
    const errorMessage = 'Partition was not added to the transaction'
    return { ...answer, errorCode: errorCodes.INVALID_TXN_STATE, errorMessage }
  }
  const isBusy = errorCode === errorCodes.CONCURRENT_TRANSACTIONS && apiVersion < IMPLICIT_FROM
  if (!isBusy && !isCoordinatorMissing(errorCode)) return answer
  // Every producer retries after this error, without looking for another leader.
  const errorMessage = `The transaction could not be verified: ${errorOf(errorCode).name}.`
  return { ...answer, errorCode: errorCodes.NOT_ENOUGH_REPLICAS, errorMessage }
}

function isTransactional(records: Uint8Array): boolean {
  return records.length >= RecordBatch.HEADER_BYTES && RecordBatch.isTransactional(records, 0)
}
