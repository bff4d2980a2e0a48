// Coordinates the transactions of one partition of __transaction_state: `TransactionCoordinator` decides, this actor
// performs. Lives next to that partition's leader for one leader epoch, which is the coordinator epoch of its markers.
//
//   EndTxn ─▶ append Prepare… ─▶ replicated ─▶ reply, and markers to the leaders ─▶ all written ─▶ append Complete…

import { errorCodes } from '@actorlog/protocol'
import type { WriteTxnMarkersResponse } from '@actorlog/protocol/client'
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
  listTransactions,
  type Markers,
  TransactionCoordinator,
  type TransactionEffect,
  type TransactionResponse,
  type TransactionSettings,
} from '@actorlog/transactions'
import { shortened } from '../protocols/client-events.ts'
import { coordinatorCodec } from '../protocols/codecs.ts'
import type { CoordinatorProps } from '../protocols/coordinator-protocol.ts'
import { COORDINATOR_NAMES } from '../protocols/coordinators.ts'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import { gateAnswer, gateRequest } from '../protocols/gate-request.ts'
import type { PartitionFetched } from '../protocols/partition-protocol.ts'
import type { ProducerIdsProtocol } from '../protocols/producer-ids-protocol.ts'
import type { TransactionShardProtocol } from '../protocols/transaction-shard-protocol.ts'
import { type BrokerView, brokerApiOf, threadView } from '../view/broker-view.ts'
import { CoordinatorLog, type CoordinatorLogMessages, type OpenWrite } from './coordinator-log.ts'
import { MarkerRequests } from './marker-requests.ts'
import { TransactionLogReader, transactionBatch } from './transaction-log.ts'
import { TRANSACTION_WRITE_MS, transactionSettings } from './transaction-settings.ts'

/** A leader that is cut off never answers; its successor gets the markers after this long. */
const MARKERS_TIMEOUT_MS = TRANSACTION_WRITE_MS + 1_000
const ID_SHOWN_MAX = 255

type GateAnswer = ReturnType<GateProtocol['request']>

interface Own extends CoordinatorLogMessages {
  markersAnswered(message: GateAnswer & { readonly carry: MarkerRequests }): void
  allocated(message: ReturnType<ProducerIdsProtocol['allocate']>): void
  timerDue(message: object): void
  abortDue(message: object): void
  expiryDue(message: object): void
}
type Understood = TransactionShardProtocol & Own
type Waiter = ReplyTo<{ readonly response: TransactionResponse }>
type Effects = readonly TransactionEffect<Waiter>[]

/** One shard of transaction coordination. */
export class TransactionShardActor implements Actor<Understood> {
  readonly #props: CoordinatorProps
  readonly #view: BrokerView
  readonly #settings: TransactionSettings
  readonly #coordinator: TransactionCoordinator<Waiter>
  readonly #log: CoordinatorLog

  constructor(props: CoordinatorProps, view: BrokerView) {
    this.#props = props
    this.#view = view
    this.#settings = transactionSettings(view)
    this.#coordinator = new TransactionCoordinator(this.#settings)
    const reader = new TransactionLogReader((record) => this.#coordinator.replay(record))
    const readBytes = view.settings.number('transaction.state.log.load.buffer.size')
    this.#log = new CoordinatorLog(props, reader, readBytes)
  }

  receive(message: MessageOf<Understood>, context: Context<Understood>): void {
    this.#perform(this.#decide(message, context), context)
  }

  signal(signal: Signal<Understood>, context: Context<Understood>): void {
    if (signal.type === 'started') this.#log.readNext(context)
    else if (signal.type === 'stopping') this.#perform(this.#coordinator.unload(), context)
    else if (signal.type === 'askFailed') this.#perform(this.#askFailed(signal, context), context)
  }

  inspect(depth?: 'whole'): object {
    const { errorCode, transactions } = this.#coordinator
    const report = { broker: this.#view.brokerId, partition: this.#props.index, errorCode }
    if (depth === undefined) return report
    const all = Array.from(transactions, ([transactionalId, its]) => ({ transactionalId, ...its }))
    return { ...report, transactions: all }
  }

  #decide(message: MessageOf<Understood>, context: Context<Understood>): Effects {
    const coordinator = this.#coordinator
    switch (message.type) {
      case 'call':
        return coordinator.call(message.call, message.replyTo, context)
      case 'describe':
      case 'list':
        this.#answerQuery(message, context)
        return []
      case 'topicsDeleted':
        // Their markers count as written when it is their turn.
        return []
      case 'fetched':
        return this.#load(message, context)
      case 'retryDue':
        this.#log.readNext(context)
        return []
      case 'appended': {
        const { errorCode, endOffset, carry } = message
        if (errorCode === errorCodes.NONE) return coordinator.written(carry.write, context)
        // An end offset means that the batch is in the log, but was not replicated in time.
        return coordinator.writeFailed(
          carry.write,
          { errorCode, mayBeInLog: endOffset >= 0 },
          context,
        )
      }
      case 'markersAnswered':
        return this.#markersAnswered(message.carry, message, context)
      case 'allocated':
        return coordinator.producerIdAllocated(message.producerId, context)
      case 'timerDue':
        return coordinator.timerFired(context)
      case 'abortDue':
        this.#abortLater(context)
        return coordinator.abortTimedOut(context)
      case 'expiryDue':
        this.#expireLater(context)
        return coordinator.removeExpired(context)
      default:
        return message satisfies never
    }
  }

  #askFailed(
    { then, carry }: Signal<Understood> & { type: 'askFailed' },
    context: Context<Understood>,
  ): Effects {
    if (carry instanceof MarkerRequests) return this.#markersAnswered(carry, undefined, context)
    if (then === 'allocated') return this.#coordinator.producerIdAllocated(-1, context)
    if (then === 'appended') {
      const failure = { errorCode: errorCodes.REQUEST_TIMED_OUT, mayBeInLog: true }
      return this.#coordinator.writeFailed((carry as OpenWrite).write, failure, context)
    }
    this.#log.retryLater(context)
    return []
  }

  #perform(effects: Effects, context: Context<Understood>): void {
    for (const effect of effects) {
      switch (effect.type) {
        case 'append': {
          const { featureLevel } = this.#settings
          const batch = transactionBatch(effect.records, featureLevel, context.timestamp)
          this.#log.append(effect.write, batch, TRANSACTION_WRITE_MS, context)
          break
        }
        case 'reply':
          context.reply(effect.waiter, { response: effect.response })
          break
        case 'writeMarkers':
          this.#perform(
            this.#writeMarkers(effect.transactionalId, effect.markers, context),
            context,
          )
          break
        case 'allocateProducerId':
          context.ask(this.#view.rooms.producerIds, { type: 'allocate' }, 'allocated')
          break
        case 'timedOut':
          this.#props.log?.({
            timestamp: context.timestamp,
            level: 'warn',
            component: 'kafka.coordinator.transaction',
            event: 'transaction_timed_out',
            message: `the transaction of ${effect.transactionalId.slice(0, ID_SHOWN_MAX)} is aborted: it was open for more than its timeout of ${effect.timeoutMs} ms`,
            fields: { timeoutMs: effect.timeoutMs },
          })
          break
        case 'ended': {
          const transactionalId = shortened(effect.transactionalId)
          this.#view.report?.({ type: 'transactionEnded', transactionalId, ...effect.end })
          break
        }
        case 'startTimer':
          context.startTimer('deadline', effect.afterMs, { type: 'timerDue' })
          break
        default:
          effect satisfies never
      }
    }
  }

  #answerQuery(
    message: MessageOf<Understood> & { type: 'describe' | 'list' },
    context: Context<Understood>,
  ): void {
    const { errorCode, transactions } = this.#coordinator
    const isActive = errorCode === errorCodes.NONE
    if (message.type === 'describe') {
      const found = isActive ? transactions.get(message.transactionalId) : undefined
      context.reply(message.replyTo, { errorCode, transaction: found ?? null })
    } else {
      const listed = isActive
        ? listTransactions(transactions, message.filter, context.timestamp)
        : []
      context.reply(message.replyTo, { errorCode, transactions: listed })
    }
  }

  #load(fetched: PartitionFetched, context: Context<Understood>): Effects {
    const state = this.#log.fetched(fetched, context)
    if (state === 'loading') return []
    if (state === 'loaded') {
      this.#abortLater(context)
      this.#expireLater(context)
      return this.#coordinator.loaded(context)
    }
    context.count('transactions.unreadable')
    context.trace(`shard ${this.#props.index} ${state.fault}`)
    return this.#coordinator.unload()
  }

  #writeMarkers(id: string, markers: Markers, context: Context<Understood>): Effects {
    const view = this.#view
    const requests = new MarkerRequests(
      id,
      markers,
      this.#props.leaderEpoch,
      view.image,
      context.doors.omits,
    )
    const options = { timeoutMs: MARKERS_TIMEOUT_MS, carry: requests }
    for (const [leader, body] of requests.byLeader) {
      const broker = brokerApiOf(view, leader)
      if (broker === undefined) requests.answered(undefined)
      else
        context.ask(
          broker,
          gateRequest('writeTxnMarkers', view.brokerId, body),
          'markersAnswered',
          options,
        )
    }
    return this.#ifOver(requests, context)
  }

  #markersAnswered(
    requests: MarkerRequests,
    answer: GateAnswer | undefined,
    context: Context<Understood>,
  ): Effects {
    if (answer?.errorCode !== errorCodes.NONE) requests.answered(undefined)
    else requests.answered(gateAnswer('writeTxnMarkers', answer.parts) as WriteTxnMarkersResponse)
    return this.#ifOver(requests, context)
  }

  #ifOver(
    { isOver, transactionalId, done }: MarkerRequests,
    context: Context<Understood>,
  ): Effects {
    return isOver ? this.#coordinator.markersWritten(transactionalId, done, context) : []
  }

  #abortLater(context: Context<Understood>): void {
    const name = 'transaction.abort.timed.out.transaction.cleanup.interval.ms'
    context.startTimer('abort', this.#view.settings.number(name), { type: 'abortDue' })
  }

  #expireLater(context: Context<Understood>): void {
    const name = 'transaction.remove.expired.transaction.cleanup.interval.ms'
    context.startTimer('expiry', this.#view.settings.number(name), { type: 'expiryDue' })
  }
}

export const transactionShardKind: ActorKind<TransactionShardProtocol, CoordinatorProps> =
  actorKind<TransactionShardProtocol, CoordinatorProps>({
    name: COORDINATOR_NAMES.__transaction_state,
    create: (props, thread) => new TransactionShardActor(props, threadView.of(thread)),
    codec: coordinatorCodec,
  })
