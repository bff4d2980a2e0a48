// Serves ShareFetch and ShareAcknowledge for the partitions that this broker leads: `SharePartitionManager` decides,
// this actor performs. One per broker, on the thread of the connections. It keeps nothing that a restart could lose:
// members then open new sessions, and the state is read from the share coordinators again.
import { errorCodes } from '@actorlog/protocol'
import type { ShareFetchResponseInput } from '@actorlog/protocol/client'
import { CONSUMER_ID } from '@actorlog/replication'
import {
  type Actor,
  type ActorKind,
  actorKind,
  type Context,
  type MessageOf,
  type ReplyTo,
  type Signal,
} from '@actorlog/runtime'
import {
  type DeadLetterEffect,
  type PartitionHandle,
  type ShareEffect,
  SharePartitionManager,
  type StateResult,
  stateResult,
} from '@actorlog/share-groups'
import type { LogLine } from '@actorlog/telemetry'
import { shareFetchCodec } from '../protocols/codecs.ts'
import type { ControllerAnswer } from '../protocols/controller-protocol.ts'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import type { OffsetAnswer, PartitionFetched } from '../protocols/partition-protocol.ts'
import { PERSIST_ASK_MS, type ShareFetchProtocol } from '../protocols/share-protocols.ts'
import { type BrokerView, brokerApiOf } from '../view/broker-view.ts'
import { DeadLetterReports } from './dead-letter-reports.ts'
import {
  creationError,
  creationRequest,
  DEAD_LETTER_ASK_MS,
  produceError,
  produceRequest,
} from './dead-letter-requests.ts'
import { reportShareEvent } from './share-reports.ts'
import { shareBroker } from './share-view.ts'

const MAILBOX_CAPACITY = 16_384
/** Of ListOffsets, whose errors and special timestamps apply. */
const LIST_OFFSETS_VERSION = 7
const NOT_LEADER = {
  errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER,
  offset: -1,
  logStartOffset: -1,
  records: [],
  abortedTransactions: null,
}
const UNAVAILABLE = stateResult(errorCodes.COORDINATOR_NOT_AVAILABLE)
/** The message in which a replica's reply to each effect arrives. */
const REPLICA_REPLIES = {
  findOffset: 'found',
  readLog: 'read',
  readOriginals: 'originalsRead',
} as const

/** What the node gives this actor. */
export interface ShareFetchProps {
  readonly view: BrokerView
  readonly log: (line: LogLine) => void
}

interface Own extends ShareFetchProtocol {
  persisted(message: {
    readonly results: readonly StateResult[]
    readonly carry: PartitionHandle
  }): void
  found(message: OffsetAnswer & { readonly carry: PartitionHandle }): void
  read(message: PartitionFetched & { readonly carry: PartitionHandle }): void
  originalsRead(message: PartitionFetched & { readonly carry: PartitionHandle }): void
  topicCreated(message: ControllerAnswer & { readonly carry: PartitionHandle }): void
  produced(message: ReturnType<GateProtocol['request']> & { readonly carry: PartitionHandle }): void
  timerDue(message: object): void
}
type Waiter = ReplyTo<{ readonly response: ShareFetchResponseInput }>
type Effect = ShareEffect<Waiter>

/** The share sessions and share partitions of one broker. */
export class ShareFetchActor implements Actor<Own> {
  readonly #view: BrokerView
  readonly #manager: SharePartitionManager<Waiter>
  readonly #reports: DeadLetterReports

  constructor({ view, log }: ShareFetchProps) {
    this.#reports = new DeadLetterReports(view, log)
    this.#view = view
    this.#manager = new SharePartitionManager(shareBroker(view))
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    this.#perform(this.#decide(message, context), context)
  }

  signal(signal: Signal<Own>, context: Context<Own>): void {
    if (signal.type !== 'askFailed') return
    this.#perform(this.#failed(signal.then, signal.carry as PartitionHandle, context), context)
  }

  inspect(): object {
    const partitions = Array.from(this.#manager.partitions, ({ key, leaderEpoch, records }) => {
      return {
        ...key,
        leaderEpoch,
        startOffset: records.startOffset,
        ranges: records.ranges.length,
      }
    })
    return { broker: this.#view.brokerId, sessions: this.#manager.sessionCount, partitions }
  }

  #decide(message: MessageOf<Own>, context: Context<Own>): Effect[] {
    const manager = this.#manager
    switch (message.type) {
      case 'shareFetch': {
        const { request, connectionId, replyTo, isTopicAllowed } = message
        return manager.fetch(request, connectionId, replyTo, context, (topicId) => {
          const name = isTopicAllowed && this.#view.image.topics.get(topicId)?.name
          return name === undefined || isTopicAllowed?.(name) === true
        })
      }
      case 'shareAcknowledge':
        return manager.acknowledge(message.request, message.replyTo, context)
      case 'connectionClosed':
        return manager.connectionClosed(message.connectionId, context)
      case 'changed':
        return manager.logChanged(message, context)
      case 'persisted':
        return manager.stateAnswered(message.carry, message.results[0] ?? UNAVAILABLE, context)
      case 'found':
        return manager.offsetFound(message.carry, message, context)
      case 'read':
        return manager.logRead(message.carry, message, context)
      case 'originalsRead':
        return manager.originalsRead(message.carry, message, context)
      case 'topicCreated':
        return manager.deadLettersAnswered(message.carry, creationError(message), context)
      case 'produced':
        return manager.deadLettersAnswered(message.carry, produceError(message), context)
      case 'timerDue':
        return manager.timerFired(context)
      default:
        return message satisfies never
    }
  }

  #failed(then: string, handle: PartitionHandle, context: Context<Own>): Effect[] {
    if (then === 'persisted') return this.#manager.stateAnswered(handle, UNAVAILABLE, context)
    if (then === 'found') return this.#manager.offsetFound(handle, NOT_LEADER, context)
    if (then === 'originalsRead') return this.#manager.originalsRead(handle, NOT_LEADER, context)
    if (then === 'topicCreated' || then === 'produced')
      return this.#manager.deadLettersAnswered(handle, errorCodes.NETWORK_EXCEPTION, context)
    return this.#manager.logRead(handle, NOT_LEADER, context)
  }

  #perform(effects: Effect[], context: Context<Own>): void {
    // The list grows while it is read: a missing replica is reported at once, which has effects of its own.
    for (const effect of effects) {
      if (effect.type === 'reply') context.reply(effect.waiter, { response: effect.response })
      else if (effect.type === 'startTimer')
        context.startTimer('deadline', effect.afterMs, { type: 'timerDue' })
      else if (effect.type === 'callCoordinator') {
        const options = { carry: effect.handle, timeoutMs: PERSIST_ASK_MS }
        context.ask(
          this.#view.rooms.sharePersister,
          { type: 'persist', calls: [effect.call] },
          'persisted',
          options,
        )
      } else if (effect.type === 'reportDeadLetters') this.#reports.add(effect.report)
      else if (effect.type === 'reportStart' || effect.type === 'reportEnds')
        reportShareEvent(this.#view, effect)
      else if (effect.type === 'createDeadLetterTopic') {
        const message = { type: 'decide', request: creationRequest(effect.name) } as const
        const options = { carry: effect.handle, timeoutMs: DEAD_LETTER_ASK_MS }
        context.ask(this.#view.rooms.controller, message, 'topicCreated', options)
      } else if (effect.type === 'produceDeadLetters') {
        if (!this.#produce(effect, context))
          effects.push(...this.#failed('produced', effect.handle, context))
      } else if (!this.#askReplica(effect, context))
        effects.push(...this.#failed(REPLICA_REPLIES[effect.type], effect.handle, context))
    }
  }

  /** False if the leader is down. */
  #produce(
    effect: DeadLetterEffect & { type: 'produceDeadLetters' },
    context: Context<Own>,
  ): boolean {
    const leader = brokerApiOf(this.#view, effect.leaderId)
    if (leader === undefined) return false
    const options = { carry: effect.handle, timeoutMs: DEAD_LETTER_ASK_MS }
    context.ask(leader, produceRequest(this.#view.brokerId, effect), 'produced', options)
    return true
  }

  /** False if this broker has no replica of the partition. */
  #askReplica(
    effect: Effect & { type: keyof typeof REPLICA_REPLIES },
    context: Context<Own>,
  ): boolean {
    const replica = this.#view.partition(effect.topicId, effect.partition)
    if (replica === undefined) return false
    const { handle: carry, leaderEpoch: currentLeaderEpoch } = effect
    if (effect.type === 'findOffset') {
      const query = {
        apiVersion: LIST_OFFSETS_VERSION,
        timestamp: effect.timestamp,
        currentLeaderEpoch,
        readCommitted: false,
        replicaId: CONSUMER_ID,
      }
      context.ask(replica, { type: 'findOffset', ...query }, 'found', { carry })
      return true
    }
    const fetch = {
      type: 'fetch',
      replicaId: CONSUMER_ID,
      brokerEpoch: -1,
      currentLeaderEpoch,
      fetchOffset: effect.fetchOffset,
      lastFetchedEpoch: -1,
      logStartOffset: -1,
      maxBytes: effect.maxBytes,
      minBytes: effect.minBytes,
      minOneBatch: true,
      readCommitted: effect.readCommitted,
      isShareFetch: true,
    } as const
    context.ask(replica, fetch, REPLICA_REPLIES[effect.type], { carry })
    return true
  }
}

export const shareFetchKind: ActorKind<ShareFetchProtocol, ShareFetchProps> = actorKind<
  ShareFetchProtocol,
  ShareFetchProps
>({
  name: 'share-fetch',
  create: (props) => new ShareFetchActor(props),
  codec: shareFetchCodec,
  mailbox: { capacity: MAILBOX_CAPACITY },
})
