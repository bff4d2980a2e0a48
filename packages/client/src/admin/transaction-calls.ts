// Admin calls for transactions and the producers of partitions.

import { errorCodes } from '@actorlog/protocol'
import {
  describeProducersApi,
  describeTransactionsApi,
  listTransactionsApi,
  writeTxnMarkersApi,
} from '@actorlog/protocol/client'
import type { TopicPartition } from '../consumer/consumer.ts'
import { durationMs } from '../duration.ts'
import { ActorlogError } from '../errors.ts'
import { retrying } from '../retry.ts'
import { refusedTransaction, TransactionSession } from '../transactions/session.ts'
import type { Cluster } from '../wire/cluster.ts'
import { Coordinators, movesCoordinator } from '../wire/coordinators.ts'
import { askLeaders } from '../wire/leader-calls.ts'
import { expectNone, refused } from '../wire/refused.ts'
import type { Calls } from './calls.ts'
import type { MarkerType } from './log-batches.ts'
import { fromCoordinators } from './partial-results.ts'
import type {
  ProducerDescription,
  TransactionDescription,
  TransactionFilter,
  TransactionListing,
} from './transaction-admin.ts'

type ListFilter = TransactionFilter & { readonly producerIds?: readonly bigint[] }

/** The transactional ids of all brokers. */
export async function listTransactions(
  calls: Calls,
  filter: ListFilter,
): Promise<TransactionListing[]> {
  const lists = await fromCoordinators(calls, '__transaction_state', (id) =>
    listOf(calls.cluster, id, filter),
  )
  const byId = new Map(lists.flat().map((each) => [each.transactionalId, each]))
  return [...byId.values()].sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1))
}

async function listOf(
  cluster: Cluster,
  coordinator: number,
  { states = [], olderThan, pattern, producerIds = [] }: ListFilter,
): Promise<TransactionListing[]> {
  const link = cluster.link(coordinator)
  if (link === undefined) throw refused(errorCodes.COORDINATOR_NOT_AVAILABLE, {})
  const response = await link.call(listTransactionsApi, () => ({
    stateFilters: states,
    producerIdFilters: producerIds.map(Number),
    durationFilter: olderThan === undefined ? -1 : Math.ceil(durationMs(olderThan)),
    transactionalIdPattern: pattern ?? null,
  }))
  expectNone(response.errorCode, {})
  if (response.unknownStateFilters.length > 0) {
    const message = `unknown transaction state ${response.unknownStateFilters.join(', ')}`
    throw new ActorlogError('INVALID_ARGUMENT', message, {
      hint: 'use Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit or CompleteAbort',
    })
  }
  return response.transactionStates.map(({ transactionalId, transactionState, producerId }) => {
    return { transactionalId, state: transactionState, producerId: BigInt(producerId), coordinator }
  })
}

/** One transactional id, as its coordinator knows it. */
export function describeTransaction(
  { cluster, deadline }: Calls,
  transactionalId: string,
): Promise<TransactionDescription> {
  const coordinators = new Coordinators(cluster, 'transaction')
  return retrying(deadline, cluster, async () => {
    const request = { transactionalIds: [transactionalId] }
    const response = await coordinators.call(
      transactionalId,
      describeTransactionsApi,
      () => request,
    )
    const [found] = response.transactionStates
    const errorCode = found?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR
    if (movesCoordinator(errorCode)) coordinators.forget(transactionalId)
    if (found === undefined || errorCode !== 0) throw refusedTransaction(errorCode, transactionalId)
    return {
      transactionalId,
      state: found.transactionState,
      producerId: BigInt(found.producerId),
      coordinator: coordinators.brokerOf(transactionalId),
      producerEpoch: found.producerEpoch,
      timeoutMs: found.transactionTimeoutMs,
      startedAt: dateOf(found.transactionStartTimeMs),
      partitions: found.topics.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      ),
    }
  })
}

/** The producers of these partitions, as their leaders know them. */
export async function describeProducers(
  calls: Calls,
  partitions: readonly TopicPartition[],
): Promise<ProducerDescription[]> {
  const { cluster, deadline } = calls
  await calls.find(partitions)
  const found = await askLeaders(cluster, partitions, { deadline }, async (link, asked) => {
    const response = await link.call(describeProducersApi, () => ({
      topics: [...Map.groupBy(asked, (each) => each.topic)].map(([name, its]) => {
        return { name, partitionIndexes: its.map((each) => each.partition) }
      }),
    }))
    return response.topics.flatMap(({ name: topic, partitions: its }) =>
      its.map((each) => ({ ...each, topic, partition: each.partitionIndex })),
    )
  })
  return found.flatMap(({ topic, partition, activeProducers }) =>
    activeProducers.map(({ currentTxnStartOffset: start, ...producer }) => ({
      topic,
      partition,
      producerId: BigInt(producer.producerId),
      producerEpoch: producer.producerEpoch,
      lastSequence: producer.lastSequence,
      lastWrittenAt: dateOf(producer.lastTimestamp),
      coordinatorEpoch: producer.coordinatorEpoch,
      transactionStartOffset: start < 0 ? undefined : BigInt(start),
    })),
  )
}

/** Takes the id over as a new producer would, which aborts its transaction. */
export async function abortById(calls: Calls, transactionalId: string): Promise<void> {
  const { timeoutMs } = await describeTransaction(calls, transactionalId)
  await new TransactionSession(calls.cluster, transactionalId, timeoutMs).initialize(calls.deadline)
}

/** Ends the transaction that starts at an offset, in that partition alone. */
export async function endInPartition(
  calls: Calls,
  { topic, partition, startOffset }: TopicPartition & { readonly startOffset: bigint },
  outcome: MarkerType,
): Promise<void> {
  const at = { topic, partition }
  const producers = await describeProducers(calls, [at])
  const open = producers.find(({ transactionStartOffset: start }) => start === BigInt(startOffset))
  if (open === undefined) {
    const message = `${topic}-${partition}: no open transaction starts at offset ${startOffset}`
    throw new ActorlogError('INVALID_ARGUMENT', message, at)
  }
  await writeMarker(calls, open, outcome)
}

/** The marker has the epoch of the open records, so a partition that has had a later one refuses it. */
export async function writeMarker(
  { cluster, deadline }: Calls,
  open: ProducerDescription,
  outcome: MarkerType,
): Promise<void> {
  const { topic, partition } = open
  const at = { topic, partition }
  const marker = {
    producerId: Number(open.producerId),
    producerEpoch: open.producerEpoch,
    transactionResult: outcome === 'commit',
    topics: [{ name: topic, partitionIndexes: [partition] }],
    // Unknown if the partition has never had a marker of this producer.
    coordinatorEpoch: Math.max(0, open.coordinatorEpoch),
  }
  await askLeaders(cluster, [at], { deadline }, async (link) => {
    const { markers } = await link.call(writeTxnMarkersApi, () => ({ markers: [marker] }))
    const errorCode = markers[0]?.topics[0]?.partitions[0]?.errorCode
    return [{ ...at, errorCode: errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR }]
  })
}

function dateOf(timestamp: number): Date | undefined {
  return timestamp < 0 ? undefined : new Date(timestamp)
}
