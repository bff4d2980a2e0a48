// Finds the transactions that are open in a partition although no coordinator will end them (KIP-664).

import { placeOf } from '../consumer/assigned.ts'
import type { TopicPartition } from '../consumer/consumer.ts'
import { ActorlogError } from '../errors.ts'
import { Calls } from './calls.ts'
import type { ProducerDescription, TransactionDescription } from './transaction-admin.ts'
import { describeProducers, describeTransaction, listTransactions } from './transaction-calls.ts'

/** A producer with an open transaction in a partition. */
export interface OpenTransaction extends ProducerDescription {
  readonly transactionStartOffset: bigint
}

/** An open transaction that its coordinator does not have. */
export interface HangingTransaction extends OpenTransaction {
  /** What the coordinator has of the producer. Undefined if its id has expired, or the client may not describe it. */
  readonly coordinated: TransactionDescription | undefined
}

/** The open transactions of these partitions. */
export async function openTransactions(
  calls: Calls,
  partitions: readonly TopicPartition[],
): Promise<OpenTransaction[]> {
  return (await describeProducers(calls, partitions)).filter(isOpen)
}

export function isOpen(producer: ProducerDescription): producer is OpenTransaction {
  return producer.transactionStartOffset !== undefined
}

/** Rejects unless all coordinators answer, since a silent one may know the transaction. */
export async function hangingTransactions(
  calls: Calls,
  place: TopicPartition,
): Promise<HangingTransaction[]> {
  const open = await openTransactions(calls, [place])
  if (open.length === 0) return []
  const described = await describeByProducerIds(
    calls,
    open.map((it) => it.producerId),
  )
  const suspects = open
    .map((it) => ({ ...it, coordinated: described.get(it.producerId) }))
    .filter((it) => !it.coordinated?.partitions.some((its) => placeOf(its) === placeOf(place)))
  if (suspects.length === 0) return []
  // A coordinator forgets a partition after it has written the marker, so one that has ended meanwhile is gone now.
  const still = await openTransactions(calls, [place])
  return suspects.filter((it) => still.some((each) => isSameTransaction(each, it)))
}

/**
 * Throws unless its coordinator shows that it will not end the transaction that starts at this offset. No age shows
 * that: the time of a last write is the timestamp of a record, which its producer chooses.
 */
export async function expectHanging(
  calls: Calls,
  { topic, partition, startOffset }: TopicPartition & { readonly startOffset: bigint },
): Promise<void> {
  const place = { topic, partition }
  const startsThere = (it: OpenTransaction): boolean =>
    it.transactionStartOffset === BigInt(startOffset)
  const hanging = (await hangingTransactions(calls, place)).find(startsThere)
  if (hanging?.coordinated !== undefined) return
  if (hanging !== undefined) {
    const message = `${topic}-${partition}: the transaction at offset ${startOffset} may be live, as no coordinator names producer ${hanging.producerId} to this client`
    const hint =
      'use a principal with Describe on all transactional ids. If it is refused too, the id has expired: add --force, or { force: true }'
    throw new ActorlogError('INVALID_ARGUMENT', message, { ...place, hint })
  }
  const isLive = (await openTransactions(calls, [place])).some(startsThere)
  const why = isLive
    ? `the transaction at offset ${startOffset} does not hang: its coordinator will end it`
    : `no open transaction starts at offset ${startOffset}`
  throw new ActorlogError('INVALID_ARGUMENT', `${topic}-${partition}: ${why}`, place)
}

/** Whether the producer has written nothing between the two descriptions. */
export function isSameTransaction(a: OpenTransaction, b: OpenTransaction): boolean {
  return (
    a.transactionStartOffset === b.transactionStartOffset &&
    a.producerId === b.producerId &&
    a.producerEpoch === b.producerEpoch &&
    a.lastSequence === b.lastSequence
  )
}

async function describeByProducerIds(
  calls: Calls,
  producerIds: readonly bigint[],
): Promise<Map<bigint, TransactionDescription>> {
  const failures: ActorlogError[] = []
  const partial = new Calls(calls.cluster, {
    timeout: calls.deadline.remainingMs,
    onUnavailable: (error) => failures.push(error),
  })
  const listed = await listTransactions(partial, { producerIds })
  if (failures[0] !== undefined && listed.length < producerIds.length) throw failures[0]
  const described = await Promise.all(
    listed.map(({ transactionalId }) => describeTransaction(calls, transactionalId)),
  )
  return new Map(described.map((it) => [it.producerId, it]))
}
