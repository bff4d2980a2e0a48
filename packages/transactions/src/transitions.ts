// What each call does to a transactional id that has no other change under way. Functions of their arguments only.
//
//   Empty ──add──▶ Ongoing ──end, fence, timeout──▶ Prepare… ──markers──▶ Complete… ──add──▶ Ongoing
import { errorCodes } from '@actorlog/protocol'
import {
  type AddCall,
  type EndCall,
  failure,
  type InitCall,
  type TransactionResponse,
  type TransactionSettings,
  type VerifyCall,
} from './call.ts'
import {
  distinctPartitions,
  isPrepared,
  type ProducerEpoch,
  partitionsNotIn,
  type Transaction,
} from './transaction.ts'

/** The last epoch that a producer gets. One more is left for the markers that fence it. */
export const EPOCH_MAX = 32_766
/** The version from which the end of every transaction bumps the epoch. */
const EPOCH_PER_TRANSACTION = 2

/** A response and, if the call changes anything, the state to write before it is sent. */
export interface Transition {
  readonly next?: Transaction
  readonly response: TransactionResponse
}

/** A transition, or the need for an unused producer id to decide one. */
export type Decision = Transition | 'needsProducerId'

/** What a decision reads besides the call and the state. */
export interface Circumstances {
  readonly settings: TransactionSettings
  readonly timestamp: number
  /** An unused producer id, which the decision may take; -1 if there is none at hand. */
  readonly spareProducerId: number
}

/** Gives the producer its epoch, and fences all earlier ones. */
export function initProducerId(
  call: InitCall,
  current: Transaction | undefined,
  at: Circumstances,
): Decision {
  if (current === undefined) return withNewId(call, undefined, at)
  const isResuming = call.producerId !== -1
  const isBeforeOverflow =
    call.producerId === current.previousProducerId && call.producerEpoch >= EPOCH_MAX
  if (isResuming && call.producerId !== current.producerId && !isBeforeOverflow) {
    return refuse(errorCodes.PRODUCER_FENCED)
  }
  if (current.state === 'Ongoing') {
    const next = fence(current, at)
    if (next === 'needsProducerId') return next
    return { next, response: failure(errorCodes.CONCURRENT_TRANSACTIONS) }
  }
  const isCurrent = call.producerEpoch === current.producerEpoch
  if (isResuming && !isCurrent) {
    // The response to the last bump was lost, or the coordinator itself bumped the epoch at a timeout.
    if (call.producerEpoch !== current.lastProducerEpoch) return refuse(errorCodes.PRODUCER_FENCED)
    if (current.producerEpoch <= EPOCH_MAX) return grant(empty(call, current, at))
  }
  if (current.producerEpoch >= EPOCH_MAX) return withNewId(call, current, at)
  const bumped = { producerEpoch: current.producerEpoch + 1, lastProducerEpoch: call.producerEpoch }
  return grant(empty(call, { ...current, ...bumped }, at))
}

/** Adds partitions, which begins a transaction if none is ongoing. */
export function addPartitions(
  call: AddCall,
  current: Transaction | undefined,
  { timestamp }: Circumstances,
): Transition {
  if (current?.producerId !== call.producerId) return refuse(errorCodes.INVALID_PRODUCER_ID_MAPPING)
  if (call.producerEpoch !== current.producerEpoch || call.producerEpoch > EPOCH_MAX) {
    return refuse(errorCodes.PRODUCER_FENCED)
  }
  const isOngoing = current.state === 'Ongoing'
  if (isOngoing && partitionsNotIn(call.topics, current.topics).length === 0) {
    return { response: success(current) }
  }
  return grant({
    ...current,
    state: 'Ongoing',
    topics: distinctPartitions(isOngoing ? [...current.topics, ...call.topics] : call.topics),
    startTimestamp: isOngoing ? current.startTimestamp : timestamp,
    updateTimestamp: timestamp,
    transactionVersion: call.transactionVersion,
  })
}

/** Answered in any state: the partition itself notices a marker that overtakes the response. */
export function verifyPartitions(
  call: VerifyCall,
  current: Transaction | undefined,
): TransactionResponse {
  if (current?.producerId !== call.producerId)
    return failure(errorCodes.INVALID_PRODUCER_ID_MAPPING)
  if (call.producerEpoch !== current.producerEpoch) return failure(errorCodes.PRODUCER_FENCED)
  if (isPrepared(current)) return failure(errorCodes.CONCURRENT_TRANSACTIONS)
  const missing = partitionsNotIn(call.topics, current.state === 'Ongoing' ? current.topics : [])
  if (missing.length === 0) return success(current)
  return { ...failure(errorCodes.TRANSACTION_ABORTABLE), missing }
}

/** Decides the outcome of the transaction, or recognizes the retry of a call that did. */
export function endTransaction(
  call: EndCall,
  current: Transaction | undefined,
  at: Circumstances,
): Decision {
  if (current === undefined) return refuse(errorCodes.INVALID_PRODUCER_ID_MAPPING)
  const bumps = call.transactionVersion >= EPOCH_PER_TRANSACTION
  const isComplete = current.state === 'CompleteCommit' || current.state === 'CompleteAbort'
  const isSameOutcome = current.state === (call.committed ? 'CompleteCommit' : 'CompleteAbort')
  const repeated = isSameOutcome
    ? { response: success(current) }
    : refuse(errorCodes.INVALID_TXN_STATE)
  if (bumps && isPreviousEpoch(call, current)) {
    // If a producer of the old protocol has ended the last transaction, the current epoch is that producer's. Records
    // before `transaction.version` 1 do not tell.
    const wasBumped =
      current.transactionVersion >= EPOCH_PER_TRANSACTION || at.settings.featureLevel === 0
    const mayContinue = isComplete && wasBumped && current.producerEpoch <= EPOCH_MAX
    return mayContinue ? repeated : refuse(errorCodes.PRODUCER_FENCED)
  }
  if (call.producerId !== current.producerId) return refuse(errorCodes.INVALID_PRODUCER_ID_MAPPING)
  if (call.producerEpoch !== current.producerEpoch || call.producerEpoch > EPOCH_MAX) {
    return refuse(errorCodes.PRODUCER_FENCED)
  }
  if (current.state !== 'Ongoing') {
    if (!bumps) return repeated
    // A producer that does not know whether a write began a transaction may always abort.
    if (call.committed) return refuse(errorCodes.INVALID_TXN_STATE)
  }
  const next = prepare(current, call, at)
  return next === 'needsProducerId' ? next : { next, response: success(successorOf(next)) }
}

/** Aborts the ongoing transaction under a higher epoch, so that its producer can add nothing to it. */
export function fence(current: Transaction, at: Circumstances): Transaction | 'needsProducerId' {
  const bumps = at.settings.featureLevel >= EPOCH_PER_TRANSACTION
  const transactionVersion = bumps ? EPOCH_PER_TRANSACTION : 0
  const next = prepare(current, { committed: false, transactionVersion }, at)
  if (bumps || next === 'needsProducerId') return next
  return { ...next, producerEpoch: current.producerEpoch + 1, lastProducerEpoch: -1 }
}

/** All markers of the prepared transaction are written. */
export function complete(prepared: Transaction, timestamp: number): Transaction {
  const overflows = prepared.nextProducerId !== -1
  return {
    ...prepared,
    ...successorOf(prepared),
    previousProducerId: overflows ? prepared.producerId : prepared.previousProducerId,
    nextProducerId: -1,
    state: prepared.state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
    topics: [],
    updateTimestamp: timestamp,
  }
}

function prepare(
  current: Transaction,
  { committed, transactionVersion }: Pick<EndCall, 'committed' | 'transactionVersion'>,
  { timestamp, spareProducerId }: Circumstances,
): Transaction | 'needsProducerId' {
  const isOngoing = current.state === 'Ongoing'
  const prepared: Transaction = {
    ...current,
    state: committed ? 'PrepareCommit' : 'PrepareAbort',
    topics: isOngoing ? current.topics : [],
    startTimestamp: isOngoing ? current.startTimestamp : timestamp,
    updateTimestamp: timestamp,
    transactionVersion,
  }
  if (transactionVersion < EPOCH_PER_TRANSACTION) return prepared
  const overflows = current.producerEpoch >= EPOCH_MAX
  if (overflows && spareProducerId === -1) return 'needsProducerId'
  return {
    ...prepared,
    producerEpoch: current.producerEpoch + 1,
    lastProducerEpoch: current.producerEpoch,
    nextProducerId: overflows ? spareProducerId : -1,
  }
}

/** The id and epoch of the transaction after this prepared one. */
function successorOf({ producerId, producerEpoch, nextProducerId }: Transaction): ProducerEpoch {
  if (nextProducerId === -1) return { producerId, producerEpoch }
  return { producerId: nextProducerId, producerEpoch: 0 }
}

function isPreviousEpoch(call: ProducerEpoch, current: Transaction): boolean {
  if (call.producerId === current.producerId)
    return call.producerEpoch + 1 === current.producerEpoch
  const isLast = call.producerId === current.previousProducerId && call.producerEpoch === EPOCH_MAX
  return isLast && current.producerEpoch === 0
}

function withNewId(call: InitCall, current: Transaction | undefined, at: Circumstances): Decision {
  if (at.spareProducerId === -1) return 'needsProducerId'
  const producer = {
    producerId: at.spareProducerId,
    producerEpoch: 0,
    previousProducerId: current?.producerId ?? -1,
    lastProducerEpoch: current === undefined ? -1 : call.producerEpoch,
    transactionVersion: current?.transactionVersion ?? 0,
  }
  return grant(empty(call, producer, at))
}

function empty(
  { timeoutMs }: InitCall,
  producer: Pick<
    Transaction,
    keyof ProducerEpoch | 'previousProducerId' | 'lastProducerEpoch' | 'transactionVersion'
  >,
  { timestamp }: Circumstances,
): Transaction {
  return {
    producerId: producer.producerId,
    producerEpoch: producer.producerEpoch,
    previousProducerId: producer.previousProducerId,
    nextProducerId: -1,
    lastProducerEpoch: producer.lastProducerEpoch,
    timeoutMs,
    state: 'Empty',
    topics: [],
    startTimestamp: -1,
    updateTimestamp: timestamp,
    transactionVersion: producer.transactionVersion,
  }
}

function grant(next: Transaction): Transition {
  return { next, response: success(next) }
}

function refuse(errorCode: number): Transition {
  return { response: failure(errorCode) }
}

function success({ producerId, producerEpoch }: ProducerEpoch): TransactionResponse {
  return { errorCode: errorCodes.NONE, producerId, producerEpoch }
}
