// Coordinates the groups of one partition of __consumer_offsets: `GroupCoordinator` decides, this actor performs. Lives
// next to that partition's leader, spawned by the node for one leader epoch and stopped with it. Its state is valid for
// that epoch; the partition's log outlives it.
//
//   started ─▶ read the log to its end ─▶ replicated ─▶ serve: decide ─▶ append ─▶ replicated ─▶ reply

import {
  type GroupCall,
  GroupCoordinator,
  type GroupEffect,
  type GroupRecord,
  type MemberReport,
} from '@actorlog/groups'
import { errorCodes } from '@actorlog/protocol'
import {
  type Actor,
  type ActorKind,
  actorKind,
  type Context,
  type MessageOf,
  type ReplyTo,
  type Signal,
} from '@actorlog/runtime'
import type { CheckCarry, CheckMessages } from '../partition/coordinator-check.ts'
import { markerAppend } from '../partition/marker-append.ts'
import { shortened, shortMemberId } from '../protocols/client-events.ts'
import { coordinatorCodec } from '../protocols/codecs.ts'
import type { CoordinatorProps } from '../protocols/coordinator-protocol.ts'
import { COORDINATOR_NAMES } from '../protocols/coordinators.ts'
import type { GroupShardProtocol } from '../protocols/group-shard-protocol.ts'
import type { PartitionFetched } from '../protocols/partition-protocol.ts'
import { PERSIST_ASK_MS } from '../protocols/share-protocols.ts'
import { type BrokerView, threadView } from '../view/broker-view.ts'
import { CoordinatorLog, type CoordinatorLogMessages, type OpenWrite } from './coordinator-log.ts'
import { batchOf, GroupLogReader } from './group-log.ts'
import { groupSettings, topicDirectory } from './group-view.ts'
import { type AskedCall, TransactionalCommits } from './transactional-commits.ts'
import { uuidText } from './uuid-text.ts'

interface Own extends CoordinatorLogMessages, CheckMessages {
  persisted(message: {
    readonly results: readonly { readonly errorCode: number }[]
    readonly carry: OpenWrite
  }): void
  timerDue(message: object): void
  tickDue(message: object): void
}
type Understood = GroupShardProtocol & Own
type Waiter = ReplyTo<{ readonly response: object }>

/** The state of a shard. */
export interface GroupShardReport {
  readonly broker: number
  /** Of __consumer_offsets. */
  readonly partition: number
  readonly isActive: boolean
  readonly writesInFlight: number
  /** A write that fails may take back a member's joining. */
  readonly failedWrites: number
  /** How often it has given up its state, to load it again. */
  readonly reloads: number
  /** Only if the report is asked for them. */
  readonly members?: readonly MemberReport[]
  /** Groups and offsets, as the smallest set of records that restores them; only in a whole report. */
  readonly records?: readonly GroupRecord[]
}

/** One shard of group coordination. */
export class GroupShardActor implements Actor<Understood> {
  readonly #props: CoordinatorProps
  readonly #view: BrokerView
  readonly #commits: TransactionalCommits
  #coordinator: GroupCoordinator<Waiter>
  #log: CoordinatorLog
  #failedWrites = 0
  #reloads = 0

  constructor(props: CoordinatorProps, view: BrokerView) {
    this.#props = props
    this.#view = view
    this.#commits = new TransactionalCommits(view, props.index)
    this.#coordinator = new GroupCoordinator(groupSettings(view), topicDirectory(view))
    this.#log = this.#newLog()
  }

  receive(message: MessageOf<Understood>, context: Context<Understood>): void {
    for (const effect of this.#decide(message, context)) this.#perform(effect, context)
  }

  inspect(depth?: 'whole' | 'members'): GroupShardReport {
    const { isActive, writesInFlight } = this.#coordinator
    const report = {
      broker: this.#view.brokerId,
      partition: this.#props.index,
      isActive,
      writesInFlight,
      failedWrites: this.#failedWrites,
      reloads: this.#reloads,
    }
    if (depth === 'members') return { ...report, members: [...this.#coordinator.members()] }
    return depth === undefined ? report : { ...report, records: [...this.#coordinator.records()] }
  }

  signal(signal: Signal<Understood>, context: Context<Understood>): void {
    if (signal.type === 'started') {
      this.#log.readNext(context)
    } else if (signal.type === 'stopping') {
      this.#commits.stop(context)
      this.#giveUp(context)
    } else if (signal.type === 'askFailed' && signal.then === 'coordinatorAnswered') {
      const calls = this.#commits.answered(undefined, signal.carry as CheckCarry, context)
      for (const effect of this.#call(calls, context)) this.#perform(effect, context)
    } else if (signal.type === 'askFailed' && signal.then === 'fetched') {
      this.#log.retryLater(context)
    } else if (signal.type === 'askFailed' && signal.then === 'appended') {
      this.#reload(signal.carry as OpenWrite, context)
    } else if (signal.type === 'askFailed' && signal.then === 'persisted') {
      this.receive({ type: 'persisted', results: [], carry: signal.carry as OpenWrite }, context)
    }
  }

  #decide(message: MessageOf<Understood>, context: Context<Understood>): GroupEffect<Waiter>[] {
    switch (message.type) {
      case 'call': {
        const asked = { call: callOf(message, context), waiter: message.replyTo }
        return this.#call(this.#commits.admit(asked, context), context)
      }
      case 'connectionClosed':
        return this.#coordinator.connectionClosed(message.connectionId, message.closedBy, context)
      case 'coordinatorAnswered':
        return this.#call(this.#commits.answered(message, message.carry, context), context)
      case 'topicsDeleted':
        return this.#coordinator.topicsDeleted(message.topics, context)
      case 'fetched':
        return message.carry === this.#log ? this.#load(message, context) : []
      case 'retryDue':
        this.#log.readNext(context)
        return []
      case 'appended':
        return message.carry.log === this.#log ? this.#outcome(message, context) : []
      case 'persisted': {
        if (message.carry.log !== this.#log) return []
        const codes = message.results.map(({ errorCode }) => errorCode)
        return this.#coordinator.shareStateAnswered(message.carry.write, codes, context)
      }
      case 'timerDue':
        return this.#coordinator.timerFired(context)
      case 'tickDue':
        this.#tickLater(context)
        return this.#coordinator.tick(context)
      default:
        return message satisfies never
    }
  }

  #call(calls: readonly AskedCall[], context: Context<Understood>): GroupEffect<Waiter>[] {
    return calls.flatMap(({ call, waiter }) => this.#coordinator.call(call, waiter, context))
  }

  #perform(effect: GroupEffect<Waiter>, context: Context<Understood>): void {
    switch (effect.type) {
      case 'append':
        this.#append(effect, context)
        break
      case 'reply':
        context.reply(effect.waiter, { response: effect.response })
        break
      case 'callShareCoordinator': {
        const options = {
          timeoutMs: PERSIST_ASK_MS,
          carry: { log: this.#log, write: effect.request },
        }
        context.ask(
          this.#view.rooms.sharePersister,
          { type: 'persist', calls: effect.calls },
          'persisted',
          options,
        )
        break
      }
      case 'memberRemoved': {
        const member = {
          group: shortened(effect.groupId),
          memberId: shortMemberId(effect.memberId),
        }
        this.#view.report?.({ type: 'memberRemoved', ...member, ...effect.removal })
        break
      }
      case 'startTimer':
        context.startTimer('deadline', effect.afterMs, { type: 'timerDue' })
        break
      default:
        effect satisfies never
    }
  }

  #newLog(): CoordinatorLog {
    const readBytes = this.#view.settings.number('offsets.load.buffer.size')
    return new CoordinatorLog(this.#props, new GroupLogReader(this.#coordinator), readBytes)
  }

  #load(fetched: PartitionFetched, context: Context<Understood>): GroupEffect<Waiter>[] {
    const state = this.#log.fetched(fetched, context)
    if (state === 'loading') return []
    if (state === 'loaded') {
      this.#tickLater(context)
      return this.#coordinator.loaded(context)
    }
    context.count('groups.unreadable')
    context.trace(`shard ${this.#props.index} ${state.fault}`)
    return this.#coordinator.unload(context)
  }

  #append(
    { write, records, transaction }: GroupEffect<Waiter> & { type: 'append' },
    context: Context<Understood>,
  ): void {
    const { settings } = this.#view
    const codecId = settings.number('offsets.topic.compression.codec')
    const timeoutMs = settings.number('offsets.commit.timeout.ms')
    const { timestamp } = context
    if (transaction?.marker === undefined) {
      this.#log.append(
        write,
        batchOf(records, { timestamp, codecId }, transaction),
        timeoutMs,
        context,
      )
    } else {
      const { marker, ...producer } = transaction
      this.#log.send(write, markerAppend({ ...producer, ...marker }, timestamp, timeoutMs), context)
    }
  }

  #outcome(
    { errorCode, endOffset, carry }: MessageOf<Understood> & { type: 'appended' },
    context: Context<Understood>,
  ): GroupEffect<Waiter>[] {
    if (errorCode === errorCodes.NONE) return this.#coordinator.written(carry.write, context)
    this.#failedWrites += 1
    // An end offset means that the batch is in the log, but was not replicated in time.
    const failure = { errorCode, isInLog: endOffset >= 0 }
    return this.#coordinator.writeFailed(carry.write, failure, context)
  }

  /** Whether the batch is in the log is unknown: the state is loaded again. */
  #reload({ log }: OpenWrite, context: Context<Understood>): void {
    if (log !== this.#log) return
    context.count('groups.reloaded')
    this.#reloads += 1
    this.#giveUp(context)
    const view = this.#view
    this.#coordinator = new GroupCoordinator(groupSettings(view), topicDirectory(view))
    this.#log = this.#newLog()
    this.#log.readNext(context)
  }

  #giveUp(context: Context<Understood>): void {
    for (const effect of this.#coordinator.unload(context)) this.#perform(effect, context)
    context.cancelTimer('deadline')
    context.cancelTimer('tick')
  }

  #tickLater(context: Context<Understood>): void {
    const everyMs = this.#view.settings.number('offsets.retention.check.interval.ms')
    context.startTimer('tick', everyMs, { type: 'tickDue' })
  }
}

function callOf(
  {
    api,
    apiVersion,
    clientId,
    clientHost,
    principal,
    earlier,
    connectionId,
    request,
  }: MessageOf<GroupShardProtocol> & {
    type: 'call'
  },
  context: Context<Understood>,
): GroupCall {
  const mayBeNew = api === 'joinGroup' && 'memberId' in request && request.memberId === ''
  const newMemberUuid = mayBeNew ? uuidText(context.random.bytes(16)) : ''
  // Java prints an address with a slash in front when there is no host name, and Kafka stores it so.
  const who = { clientId, clientHost: `/${clientHost}`, principal, earlier, connectionId }
  // The connection has decoded the request with its API's codec.
  return { api, apiVersion, ...who, newMemberUuid, request } as GroupCall
}

export const groupShardKind: ActorKind<GroupShardProtocol, CoordinatorProps> = actorKind<
  GroupShardProtocol,
  CoordinatorProps
>({
  name: COORDINATOR_NAMES.__consumer_offsets,
  create: (props, thread) => new GroupShardActor(props, threadView.of(thread)),
  codec: coordinatorCodec,
})
