// Inputs and outputs of a transaction coordinator, as plain data.
import { utf8Length } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import type { ProducerEpoch, TopicPartitions, TransactionRecord } from './transaction.ts'

/** What the key of a record can hold. */
const ID_BYTES_MAX = 32_767

interface Call extends ProducerEpoch {
  readonly transactionalId: string
}

/** InitProducerId. The id and epoch are those that the producer has so far, or -1. */
export interface InitCall extends Call {
  readonly api: 'initProducerId'
  readonly timeoutMs: number
}

/** AddPartitionsToTxn or AddOffsetsToTxn; from a partition's leader, `transactionVersion` is 2. */
export interface AddCall extends Call {
  readonly api: 'addPartitions'
  readonly topics: readonly TopicPartitions[]
  readonly transactionVersion: number
}

/** Asks whether the partitions are part of the ongoing transaction (KIP-890). */
export interface VerifyCall extends Call {
  readonly api: 'verifyPartitions'
  readonly topics: readonly TopicPartitions[]
}

/** EndTxn; from version 5 of the request, `transactionVersion` is 2. */
export interface EndCall extends Call {
  readonly api: 'endTransaction'
  readonly committed: boolean
  readonly transactionVersion: number
}

export type TransactionCall = InitCall | AddCall | VerifyCall | EndCall

/** The response to any call, with the id and epoch to continue with; these are -1 after an error. */
export interface TransactionResponse extends ProducerEpoch {
  readonly errorCode: number
  /** With TRANSACTION_ABORTABLE for a verification: the partitions that are not in the transaction. */
  readonly missing?: readonly TopicPartitions[]
}

/** The end of a transaction, to be written to some of its partitions. */
export interface Markers extends ProducerEpoch {
  readonly committed: boolean
  readonly transactionVersion: number
  readonly topics: readonly TopicPartitions[]
}

/** An effect of a decision. Perform them in order. */
export type TransactionEffect<Waiter> =
  /** Write these records as one batch; report the result with `written` or `writeFailed`. */
  | {
      readonly type: 'append'
      readonly write: number
      readonly records: readonly TransactionRecord[]
    }
  | { readonly type: 'reply'; readonly waiter: Waiter; readonly response: TransactionResponse }
  /** Send these to the partitions' leaders, once; report the result with `markersWritten`. */
  | { readonly type: 'writeMarkers'; readonly transactionalId: string; readonly markers: Markers }
  /** Report the result with `producerIdAllocated`. */
  | { readonly type: 'allocateProducerId' }
  /** Tell the operator: this transaction is being aborted for its timeout. */
  | { readonly type: 'timedOut'; readonly transactionalId: string; readonly timeoutMs: number }
  /** For the history: the decision to commit or abort is replicated. */
  | { readonly type: 'ended'; readonly transactionalId: string; readonly end: TransactionEnd }
  /** Call `timerFired` after that time; replaces the previous timer. */
  | { readonly type: 'startTimer'; readonly afterMs: number }

/** How a transaction has ended. With 'new-producer', another producer has taken its id. */
export interface TransactionEnd {
  readonly isCommitted: boolean
  readonly cause: 'request' | 'timeout' | 'new-producer'
  readonly timeoutMs: number
}

/** The time of a call: `now` is monotonic and drives timers, `timestamp` is wall-clock time for records. */
export interface TransactionTime {
  readonly now: number
  readonly timestamp: number
}

/** The broker's settings for transactions, read again for each decision. */
export interface TransactionSettings {
  readonly timeoutMsMax: number
  readonly idExpirationMs: number
  /** How long a call waits for the previous change of its id before it gets CONCURRENT_TRANSACTIONS. */
  readonly concurrentWaitMs: number
  /** As in Kafka, only the partitions that a broker adds for a write (KIP-890) wait. Other calls are refused. */
  readonly refusesConcurrent?: boolean
  /** The pause before markers or records are written again. */
  readonly retryMs: number
  /** The cluster's `transaction.version`. */
  readonly featureLevel: number
}

/** A response that only reports an error. */
export function failure(errorCode: number): TransactionResponse {
  return { errorCode, producerId: -1, producerEpoch: -1 }
}

/** The error of a call that no coordinator would accept; NONE for any other. */
export function invalidCallError(call: TransactionCall, settings: TransactionSettings): number {
  if (call.transactionalId === '') return errorCodes.INVALID_REQUEST
  if (call.api !== 'initProducerId') return errorCodes.NONE
  // Bytes that are not UTF-8 grow when they are decoded.
  if (utf8Length(call.transactionalId) > ID_BYTES_MAX) return errorCodes.INVALID_REQUEST
  const isInRange = call.timeoutMs > 0 && call.timeoutMs <= settings.timeoutMsMax
  return isInRange ? errorCodes.NONE : errorCodes.INVALID_TRANSACTION_TIMEOUT
}
