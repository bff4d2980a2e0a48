// Writes the markers that a coordinator has skipped for the transactions of one transactional id.
//
// Apache Kafka skips a partition that has no leader, or that it does not know yet after a restart (KAFKA-20734). The
// records then stay open until the producer's next marker there, which ends them with the outcome of a later
// transaction. So a marker is written only with a proof, and nothing is sent behind records that lack one.

import type { Calls } from '../admin/calls.ts'
import {
  type HangingTransaction,
  isSameTransaction,
  type OpenTransaction,
  openTransactions,
} from '../admin/hanging-transactions.ts'
import { fetchBatches, type MarkerType } from '../admin/log-batches.ts'
import { describeTransaction, writeMarker } from '../admin/transaction-calls.ts'
import { placeOf } from '../consumer/assigned.ts'
import type { TopicPartition } from '../consumer/consumer.ts'
import { ActorlogError } from '../errors.ts'
import type { ProducerIdentity } from '../producer/outgoing-batch.ts'
import { backoffMs } from '../retry.ts'
import { isRefusedForGood } from '../wire/refused.ts'
import { lastingTransactions } from './crowded-partitions.ts'
import { reportHanging } from './hanging-reports.ts'
import { type CoordinatorState, outcomeAtCoordinator, outcomeInLog } from './outcome-proofs.ts'
import type { TransactionSession } from './session.ts'
import type { Finisher } from './stable-offset-watch.ts'

/** An open transaction is reported when it has been found so often, which takes about a second. */
const looksBeforeReport = 8
const foreignIdsMax = 1024

/** What proves outcomes, beside the coordinator. */
export interface Evidence {
  /** The last transaction that is known to be committed, for each partition by `placeOf`. */
  readonly commits: Map<string, ProducerIdentity>
  /** What the coordinator had at the last take-over that found an outcome there. */
  predecessor?: CoordinatorState
  /** A partition that each commit writes to, and no other transactional id. */
  readonly changelog: TopicPartition | undefined
  /** The partitions to be settled between two transactions, by `placeOf`. */
  readonly owed: Map<string, TopicPartition>
}

/** A transaction with a proven outcome, whose marker only the coordinator may write for this client. */
export interface OwedMarker extends TopicPartition {
  readonly outcome: MarkerType
}

/** For one producer. */
export class MarkerRepair {
  readonly #session: TransactionSession
  readonly #evidence: Evidence
  /** The other producer ids for which the changelog was searched in vain. */
  readonly #foreign = new Set<bigint>()

  constructor(session: TransactionSession, evidence: Evidence) {
    this.#session = session
    this.#evidence = evidence
  }

  /**
   * Resolves when no transaction of an earlier epoch is open in these partitions, but for those that it returns. It
   * reports one whose outcome is unknown, and waits for the operator.
   */
  async settle(calls: Calls, places: readonly TopicPartition[]): Promise<OwedMarker[]> {
    const { transactionalId } = this.#session
    for (let looks = 1; ; looks++) {
      const open = (await visibleTransactions(calls, places)).filter((it) => this.#isEarlier(it))
      if (open.length === 0) return []
      const described = await describeTransaction(calls, transactionalId).catch(unlessRefused)
      const owed: OwedMarker[] = []
      let finished = 0
      // Otherwise the coordinator is still writing markers.
      for (const each of described?.state.startsWith('Prepare') ? [] : open) {
        const { topic, partition, producerId, transactionStartOffset: offset } = each
        const outcome = await this.#outcomeOf(calls, each)
        if (outcome === undefined) {
          const report = { topic, partition, offset, producerId, transactionalId }
          if (looks >= looksBeforeReport) reportHanging(calls.cluster, report)
        } else if ((await tryMarker(calls, each, outcome)) === undefined) finished++
        else owed.push({ topic, partition, outcome })
      }
      if (finished + owed.length === open.length) return owed
      await calls.deadline.wait(backoffMs(looks, calls.cluster.doors.random))
    }
  }

  /** As `settle`, between two transactions. The coordinator writes what is owed, for a transaction without records. */
  async settleAll(calls: Calls, places: readonly TopicPartition[]): Promise<void> {
    const session = this.#session
    for (const { outcome, ...place } of await this.settle(calls, places)) {
      const attempts = { unanswered: 0, hasDoubtfulAnswer: false }
      await session.addPartitions([place], calls.deadline)
      await session.end(outcome === 'commit', calls.deadline, attempts)
      // In the old protocol, the epoch would be that of transactions with both outcomes.
      if (!session.hasEpochPerTransaction) await session.initialize(calls.deadline)
    }
  }

  /** As a `Finisher`. 'between-transactions': only `settleAll` can end it, in a new epoch. */
  async finish(
    calls: Calls,
    hanging: HangingTransaction,
  ): Promise<Awaited<ReturnType<Finisher>> | 'between-transactions'> {
    const session = this.#session
    const identity = identityOf(hanging)
    const isOwn = identity.producerId === session.identity.producerId
    if (isOwn && !this.#isEarlier(hanging)) {
      const isKnown = identity.producerEpoch === session.identity.producerEpoch
      return isKnown && this.#wasCommitted(hanging) ? 'between-transactions' : undefined
    }
    const outcome = await (isOwn
      ? this.#outcomeOf(calls, hanging)
      : this.#outcomeOfOther(calls, hanging))
    if (outcome === undefined) return undefined
    const refusedWith = await tryMarker(calls, hanging, outcome)
    if (refusedWith === undefined) return 'finished'
    return isOwn ? 'between-transactions' : { outcome, refusedWith }
  }

  #isEarlier({ producerId, producerEpoch }: OpenTransaction): boolean {
    const { identity } = this.#session
    return Number(producerId) === identity.producerId && producerEpoch < identity.producerEpoch
  }

  #wasCommitted(open: OpenTransaction): boolean {
    const last = this.#evidence.commits.get(placeOf(open))
    return last?.producerId === Number(open.producerId) && last.producerEpoch === open.producerEpoch
  }

  /** This id may have had the producer id before it expired or ran out of epochs. Or it is that of a sibling. */
  async #outcomeOfOther(
    calls: Calls,
    hanging: HangingTransaction,
  ): Promise<MarkerType | undefined> {
    const { coordinated } = hanging
    const { transactionalId, hasEpochPerTransaction } = this.#session
    if (coordinated === undefined) {
      if (this.#foreign.has(hanging.producerId)) return undefined
      const outcome = await this.#outcomeOf(calls, hanging)
      if (this.#foreign.size >= foreignIdsMax) this.#foreign.clear()
      if (outcome === undefined) this.#foreign.add(hanging.producerId)
      return outcome
    }
    // Of any other program it is unknown which protocol it uses, and so what its epochs mean.
    const family = transactionalId.slice(0, transactionalId.indexOf('/') + 1)
    if (family === '' || !coordinated.transactionalId.startsWith(family)) return undefined
    // In the old protocol, a late copy of the marker would end the sibling's next transaction.
    if (!hasEpochPerTransaction) return undefined
    const known = { ...coordinated, producerId: Number(coordinated.producerId) }
    const outcome = outcomeAtCoordinator(identityOf(hanging), known, true)
    if (outcome === undefined) return undefined
    const first = await firstBatchOf(calls, hanging)
    return first?.producerEpoch === hanging.producerEpoch || outcome === 'commit'
      ? outcome
      : undefined
  }

  /** The open records may be of several transactions, if several markers were skipped. */
  async #outcomeOf(calls: Calls, open: OpenTransaction): Promise<MarkerType | undefined> {
    const last = this.#wasCommitted(open)
      ? 'commit'
      : await this.#provenOutcome(calls, identityOf(open))
    if (last === undefined) return undefined
    const first = await firstBatchOf(calls, open)
    if (first?.producerEpoch === open.producerEpoch) return last
    const earlier = first && (await this.#provenOutcome(calls, first))
    // A producer goes on only after a commit.
    return (earlier ?? 'commit') === last ? last : undefined
  }

  async #provenOutcome(calls: Calls, of: ProducerIdentity): Promise<MarkerType | undefined> {
    const { hasEpochPerTransaction } = this.#session
    const { changelog, predecessor } = this.#evidence
    const outcome = outcomeAtCoordinator(of, predecessor, hasEpochPerTransaction)
    if (outcome !== undefined || changelog === undefined || !hasEpochPerTransaction) return outcome
    return await outcomeInLog(calls, changelog, of)
  }
}

/**
 * A topic is left out if the cluster refuses to name its producers: without Read on it, before Kafka 2.8, or behind a
 * proxy. `StableOffsetWatch` reports a wait there.
 */
async function visibleTransactions(
  calls: Calls,
  places: readonly TopicPartition[],
): Promise<OpenTransaction[]> {
  const open = await lastingTransactions(calls, places).catch(unlessRefused)
  if (open !== undefined) return open
  const byTopic = [...Map.groupBy(places, (it) => it.topic).values()]
  if (byTopic.length === 1) return []
  return (await Promise.all(byTopic.map((its) => visibleTransactions(calls, its)))).flat()
}

function unlessRefused(error: unknown): undefined {
  if (isRefusedForGood(error)) return undefined
  throw error
}

function identityOf({ producerId, producerEpoch }: OpenTransaction): ProducerIdentity {
  return { producerId: Number(producerId), producerEpoch }
}

/** Undefined if retention has deleted it. */
async function firstBatchOf(
  calls: Calls,
  { topic, partition, transactionStartOffset }: OpenTransaction,
): Promise<ProducerIdentity | undefined> {
  const from = Number(transactionStartOffset)
  try {
    return (await fetchBatches(calls, { topic, partition, from, bytesMax: 1 })).batches[0]
  } catch (error) {
    if (error instanceof ActorlogError && error.code === 'OFFSET_OUT_OF_RANGE') return undefined
    throw error
  }
}

/** Resolves with the error's code if the cluster takes no marker from this client. */
async function tryMarker(
  calls: Calls,
  open: OpenTransaction,
  outcome: MarkerType,
): Promise<string | undefined> {
  try {
    await writeMarker(calls, open, outcome)
    return undefined
  } catch (error) {
    if (!(error instanceof ActorlogError) || error.retriable) throw error
    // The partition has had a later write or marker of the producer.
    if (['INVALID_PRODUCER_EPOCH', 'TRANSACTION_COORDINATOR_FENCED'].includes(error.code)) {
      const still = await openTransactions(calls, [open])
      if (!still.some((it) => isSameTransaction(it, open))) return undefined
    }
    return error.code
  }
}
