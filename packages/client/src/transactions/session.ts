// A transactional producer's side of the protocol with its coordinator: its id and epoch, and the requests that begin,
// extend and end transactions. With `transaction.version` 2, brokers add partitions themselves and each transaction
// has its own epoch (KIP-890); otherwise the producer adds them first.

import { type Api, errorCodes } from '@actorlog/protocol'
import {
  addOffsetsToTxnApi,
  addPartitionsToTxnApi,
  apiVersionsApi,
  type DescribeTransactionsResponse,
  describeTransactionsApi,
  endTxnApi,
  initProducerIdApi,
  txnOffsetCommitApi,
} from '@actorlog/protocol/client'
import type { TopicPartition } from '../consumer/consumer.ts'
import type { Deadline } from '../deadline.ts'
import { ActorlogError } from '../errors.ts'
import type { ProducerIdentity } from '../producer/outgoing-batch.ts'
import { retrying } from '../retry.ts'
import type { BrokerLink } from '../wire/broker-link.ts'
import type { Cluster } from '../wire/cluster.ts'
import type { RequestFor } from '../wire/connection.ts'
import { Coordinators, mayFollowWrite, movesCoordinator } from '../wire/coordinators.ts'
import { clientSoftware } from '../wire/handshake.ts'
import { expectNone, refused } from '../wire/refused.ts'
import type { CoordinatorState } from './outcome-proofs.ts'
import type { TransactionOffsets } from './transaction.ts'
import { TransactionCompletion } from './transaction-completion.ts'

/** The last versions in which the producer adds partitions itself. */
const explicit = { addPartitions: 3, endTxn: 4, txnOffsetCommit: 4 }
const firstInitWithEpoch = 3
const firstCommitWithEpochs = 2
const firstCommitWithMember = 3
const none: ProducerIdentity = { producerId: -1, producerEpoch: -1 }

/** The requests that were sent to end one transaction in one way. */
export interface EndAttempts {
  /** Those without a response. They may still reach the coordinator. */
  unanswered: number
  /** Whether an error leaves open that one took effect. */
  hasDoubtfulAnswer: boolean
}

interface CoordinatorCall<R> {
  readonly deadline: Deadline
  readonly maxVersion?: number | undefined
  readonly codeOf: (response: R) => number
  /** Counts the attempts that may have taken effect. */
  readonly attempts?: EndAttempts
  /** Sends a request just ahead of each attempt, over the same connection. */
  readonly ahead?: ((link: BrokerLink) => void) | undefined
}

/** One producer's use of a transactional id. */
export class TransactionSession {
  readonly transactionalId: string
  /** Whether the cluster uses the protocol of KIP-890; known after `initialize`. */
  hasEpochPerTransaction = false
  identity: ProducerIdentity = none
  /** Whether a new producer id is refused: the id has expired then, and others may have used it meanwhile. */
  needsSameProducerId = false
  /** Set once another producer has, or may have, taken over the id; final. */
  fenced: ActorlogError | undefined
  /** What the coordinator had of the id before `takeOver`: false if nothing, undefined if that is unknown. */
  predecessor: CoordinatorState | false | undefined
  readonly completion: TransactionCompletion = new TransactionCompletion()
  readonly #cluster: Cluster
  readonly #timeoutMs: number
  readonly #coordinators: Coordinators
  readonly #groupCoordinators: Coordinators

  constructor(cluster: Cluster, transactionalId: string, timeoutMs: number) {
    this.#cluster = cluster
    this.transactionalId = transactionalId
    this.#timeoutMs = timeoutMs
    this.#coordinators = new Coordinators(cluster, 'transaction')
    this.#groupCoordinators = new Coordinators(cluster)
  }

  /** The first `initialize`, which also notes how the last transaction has ended, before the coordinator forgets it. */
  async takeOver(deadline: Deadline): Promise<void> {
    const request = { transactionalIds: [this.transactionalId] }
    const answers: Promise<DescribeTransactionsResponse | undefined>[] = []
    await this.initialize(deadline, (link) => {
      // InitProducerId reports a coordinator in trouble.
      answers.push(link.call(describeTransactionsApi, () => request).catch(() => undefined))
    })
    const all = (await Promise.all(answers)).flatMap((it) => it?.transactionStates ?? [])
    const last = all.findLast((it) => it.errorCode === 0 && it.transactionState !== 'Empty')
    const { producerId, producerEpoch } = this.identity
    // In the old protocol, a later transaction of that epoch may have been aborted since, which takes a further epoch.
    const isLast = this.hasEpochPerTransaction || producerEpoch === (last?.producerEpoch ?? 0) + 1
    if (last !== undefined && isLast) this.predecessor = { ...last, state: last.transactionState }
    // No partition has records of a new producer id.
    if (producerEpoch === 0 && producerId !== last?.producerId) this.predecessor ??= false
  }

  /** Gets a new epoch. The first call fences earlier producers; a later one fails if this one was fenced. */
  async initialize(deadline: Deadline, ahead?: (link: BrokerLink) => void): Promise<void> {
    const { transactionalId, identity } = this
    const { producerId, producerEpoch } = await this.#call(
      initProducerIdApi,
      (version) => ({
        transactionalId,
        transactionTimeoutMs: this.#timeoutMs,
        ...(version >= firstInitWithEpoch ? identity : {}),
      }),
      { deadline, ahead, codeOf: ({ errorCode }) => errorCode },
    )
    if (this.needsSameProducerId && producerId !== identity.producerId) {
      this.fenced ??= refusedTransaction(errorCodes.INVALID_PRODUCER_ID_MAPPING, transactionalId)
      throw this.fenced
    }
    this.identity = { producerId, producerEpoch }
    const { finalizedFeatures } = await this.#call(
      apiVersionsApi,
      (version) => (version >= 3 ? clientSoftware : {}),
      { deadline, codeOf: ({ errorCode }) => errorCode },
    )
    const feature = finalizedFeatures.find(({ name }) => name === 'transaction.version')
    this.hasEpochPerTransaction = (feature?.maxVersionLevel ?? 0) >= 2
  }

  async addPartitions(partitions: readonly TopicPartition[], deadline: Deadline): Promise<void> {
    const request = {
      v3AndBelowTransactionalId: this.transactionalId,
      v3AndBelowProducerId: this.identity.producerId,
      v3AndBelowProducerEpoch: this.identity.producerEpoch,
      v3AndBelowTopics: [...Map.groupBy(partitions, (each) => each.topic)].map(([name, its]) => {
        return { name, partitions: its.map((each) => each.partition) }
      }),
    }
    await this.#call(addPartitionsToTxnApi, () => request, {
      deadline,
      maxVersion: explicit.addPartitions,
      codeOf: ({ resultsByTopicV3AndBelow: topics }) =>
        topics
          .flatMap(({ resultsByPartition }) => resultsByPartition)
          .map(({ partitionErrorCode }) => partitionErrorCode)
          .find((code) => code !== 0 && code !== errorCodes.OPERATION_NOT_ATTEMPTED) ?? 0,
    })
    this.completion.completed()
  }

  async commitOffsets(given: TransactionOffsets, deadline: Deadline): Promise<void> {
    const { group, offsets, memberId = '', generation = -1, groupInstanceId = null } = given
    const whose = { transactionalId: this.transactionalId, ...this.identity, groupId: group }
    if (!this.hasEpochPerTransaction) {
      await this.#call(addOffsetsToTxnApi, () => whose, { deadline, codeOf: (it) => it.errorCode })
    }
    const member = { memberId, generationIdOrMemberEpoch: generation, groupInstanceId }
    const options = this.hasEpochPerTransaction ? {} : { maxVersion: explicit.txnOffsetCommit }
    await retrying(deadline, this.#cluster, async () => {
      const response = await this.#groupCoordinators.call(
        group,
        txnOffsetCommitApi,
        (version) => ({
          ...whose,
          ...(version >= firstCommitWithMember ? member : {}),
          topics: [...Map.groupBy(offsets, (each) => each.topic)].map(([name, its]) => ({
            name,
            partitions: its.map(({ partition, offset, leaderEpoch = -1, metadata = '' }) => ({
              partitionIndex: partition,
              committedOffset: Number(offset),
              committedLeaderEpoch: version >= firstCommitWithEpochs ? leaderEpoch : -1,
              committedMetadata: metadata,
            })),
          })),
        }),
        options,
      )
      for (const { name: topic, partitions } of response.topics) {
        for (const { partitionIndex: partition, errorCode } of partitions) {
          if (movesCoordinator(errorCode)) this.#groupCoordinators.forget(group)
          expectNone(errorCode, { group, topic, partition })
        }
      }
    })
  }

  /** May be repeated with the same outcome until it has succeeded. */
  async end(committed: boolean, deadline: Deadline, attempts: EndAttempts): Promise<void> {
    const request = { transactionalId: this.transactionalId, ...this.identity, committed }
    const { clock } = this.#cluster.doors
    let sentAt = clock.now()
    const timed = (): typeof request => {
      sentAt = clock.now()
      return request
    }
    const { producerId, producerEpoch } = await this.#call(endTxnApi, timed, {
      deadline,
      maxVersion: this.hasEpochPerTransaction ? undefined : explicit.endTxn,
      attempts,
      codeOf: ({ errorCode }) => errorCode,
    })
    if (producerId !== -1) this.identity = { producerId, producerEpoch }
    const link = this.#cluster.link(this.#coordinators.brokerOf(this.transactionalId))
    this.completion.answered(clock.now(), clock.now() - sentAt, link?.quickestAnswerMs ?? 0)
  }

  #call<Q, QI, R, RI>(
    api: Api<Q, QI, R, RI>,
    request: RequestFor<QI>,
    { deadline, maxVersion, codeOf, attempts, ahead }: CoordinatorCall<R>,
  ): Promise<R> {
    const id = this.transactionalId
    const options = maxVersion === undefined ? {} : { maxVersion }
    return retrying(deadline, this.#cluster, async () => {
      if (this.fenced !== undefined) throw this.fenced
      const counted: RequestFor<QI> = (version) => {
        // The connection may open after the call has ended, and with it the transaction.
        deadline.check()
        if (attempts !== undefined) attempts.unanswered += 1
        return request(version)
      }
      const response = await this.#coordinators.use(id, 'main', (link) => {
        ahead?.(link)
        return link.call(api, counted, options)
      })
      const errorCode = codeOf(response)
      if (attempts !== undefined) {
        attempts.unanswered -= 1
        // Apache Kafka also says this after its write, if it has begun to load its log again meanwhile.
        const isLoading = errorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS
        // A response that comes after the deadline is read by nobody else.
        attempts.hasDoubtfulAnswer ||= isLoading || mayFollowWrite(errorCode)
      }
      if (errorCode === errorCodes.NONE) return response
      if (movesCoordinator(errorCode)) this.#coordinators.forget(id)
      if (!isStaleEpoch(errorCode)) throw refusedTransaction(errorCode, id)
      this.fenced ??= fencedError(id)
      throw this.fenced
    })
  }
}

/** Whether the error says that the producer's epoch is no longer the current one. */
export function isStaleEpoch(errorCode: number | undefined): boolean {
  return errorCode === errorCodes.PRODUCER_FENCED || errorCode === errorCodes.INVALID_PRODUCER_EPOCH
}

/** The error for a coordinator's error code. */
export function refusedTransaction(errorCode: number, transactionalId: string): ActorlogError {
  const { message } = refused(errorCode, {})
  return refused(errorCode, {}, `transactional id ${transactionalId}: ${message}`)
}

function fencedError(transactionalId: string): ActorlogError {
  const why = 'a newer producer has taken it over, or its transaction timed out'
  return new ActorlogError('PRODUCER_FENCED', `transactional id ${transactionalId}: ${why}`, {
    errno: errorCodes.PRODUCER_FENCED,
    hint: 'close this producer; give each running producer its own transactionalId',
  })
}
