// One replica. Lives on the thread that placement picks, spawned by that thread's root; knows its own log and
// what the metadata says of its partition.
//
//   appends ──▶ validate ──▶ log: one write ──▶ readers are told ──▶ (acks=all) wait for the followers
//   fetch of a follower ──▶ its log reaches so far ──▶ high watermark ──▶ appends are answered
//   follow ◀── the leader's bytes, appended as they are

import { sometimes } from '@actorlog/assert'
import type { Uuid } from '@actorlog/bytes'
import type { PartitionImage } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { leaderEpochError, type PartitionState } from '@actorlog/replication'
import {
  type Actor,
  type ActorKind,
  type ActorRef,
  actorKind,
  type Context,
  type MessageOf,
  type ReplyTo,
  type Signal,
} from '@actorlog/runtime'
import { type Log, type RegionEvents, StorageError } from '@actorlog/storage'
import type { RemovedRecords } from '../protocols/client-events.ts'
import { partitionCodec } from '../protocols/codecs.ts'
import type {
  FetchPosition,
  LeaderNews,
  PartitionFetch,
  PartitionFetched,
  PartitionProtocol,
} from '../protocols/partition-protocol.ts'
import type { ReplicaReports } from '../protocols/report-protocols.ts'
import { type BrokerView, threadView } from '../view/broker-view.ts'
import { ThreadMeter } from '../view/thread-meter.ts'
import { refused } from './append-answers.ts'
import { isGroupable } from './append-group.ts'
import { clean, NOT_CLEANED } from './compacting.ts'
import type { CheckCarry, CheckMessages } from './coordinator-check.ts'
import { fetchPosition, follow, nowhere } from './following.ts'
import type { ProposalAnswer } from './isr-keeper.ts'
import {
  Leading,
  type LeadingMessages,
  type LeadingOptions,
  type ProposalCarry,
} from './leading.ts'
import { logConfig } from './log-config.ts'
import { findOffset, findSegmentOffsets } from './offset-search.ts'
import { type PartitionReport, partitionReport } from './partition-report.ts'
import { Readers } from './readers.ts'
import { nearerElsewhere, obstacle, read, unreadable } from './reading.ts'
import { type Regions, ReplicaLog } from './replica-log.ts'
import type { SyncQueue } from './sync-queue.ts'
import { type ThreadLogs, threadLogs } from './thread-logs.ts'
import { TransactionalAppends } from './transactional-appends.ts'
import { Trimming } from './trimming.ts'

/** Readers pull the data, so few messages wait: more than this means a client that does not stop. */
const MAILBOX_CAPACITY = 8192
const DUE_TIMER = 'due'

/** What a replica is started with. */
export interface PartitionProps {
  readonly topicId: Uuid
  readonly topicName: string
  readonly index: number
  readonly partition: PartitionImage
  /** Identifies its log to its thread's data directories. */
  readonly logId: number
  readonly reportTo: ActorRef<ReplicaReports>
}

/** What a replica takes from the thread it lives on. */
export interface PartitionThread {
  readonly view: BrokerView
  readonly logs: ThreadLogs
}

/** All that a replica and its helpers know for its lifetime. */
export interface ReplicaParts extends PartitionProps {
  readonly view: BrokerView
  readonly log: Log
  readonly syncs: SyncQueue
  /** A checkpoint has the log's recovery point and start when this returns. */
  readonly recoveryPointFell: () => void
}

type Closed = ReturnType<PartitionProtocol['close']>

interface Own extends PartitionProtocol, CheckMessages, LeadingMessages {
  proposalAnswered(message: ProposalAnswer & { readonly carry: ProposalCarry }): void
  due(message: object): void
  removalDue(message: object): void
  regionFailed(message: { readonly code: string }): void
}

/** One replica: it leads, follows, or waits for a leader. */
export class PartitionActor implements Actor<Own> {
  readonly #props: ReplicaParts
  readonly #readers: Readers
  #data: ReplicaLog | undefined
  #trimming: Trimming | undefined
  #partition: PartitionImage
  #leading: Leading | undefined
  /** Made for a leader's first batch of a transaction. */
  #transactional: TransactionalAppends | undefined
  /** Made for the first reader that takes regions. */
  #regionEvents: RegionEvents | undefined
  /** The timer of the leader's next check is set. */
  #isDueSet = false
  /** It was asked to close, and waits for the flush that is running. */
  #closing: ReplyTo<Closed> | undefined
  /** It no longer uses its log. */
  #isOver = false
  /** Its disk has failed: it is about to be removed. */
  #hasFailed = false

  constructor(props: PartitionProps, { view, logs }: PartitionThread) {
    const recoveryPointFell = (): void => logs.recoveryPointFell()
    const { topicId, topicName, index, partition, logId, reportTo } = props
    const log = logs.take(logId)
    // A spread would give each new topic's replicas another shape, and V8 would compile the hot path again.
    this.#props = {
      topicId,
      topicName,
      index,
      partition,
      logId,
      reportTo,
      view,
      log,
      syncs: logs.syncs,
      recoveryPointFell,
    }
    this.#partition = partition
    this.#readers = new Readers(this.#props)
  }

  signal(signal: Signal<Own>, context: Context<Own>): void {
    if (signal.type === 'started') {
      const config = this.#props.view.topicConfig(this.#props.topicName)
      this.#data = new ReplicaLog(this.#props.log, this.#props.syncs, context.arena, config)
      this.#data.flushing.opened(context)
      this.#trimming = new Trimming(this.#data)
      this.#beginEpoch(context)
    } else if (signal.type === 'askFailed' && signal.then === 'coordinatorAnswered') {
      this.#transactional?.answered(undefined, signal.carry as CheckCarry, context)
    } else if (signal.type === 'askFailed') {
      const answer = { response: undefined, errorCode: errorCodes.REQUEST_TIMED_OUT }
      this.#proposalAnswered(answer, signal.carry as ProposalCarry, context)
      this.#setDue(context)
    } else if (signal.type === 'stopping') {
      this.#leading?.refuseGroup(NOT_LEADER, context)
      this.#transactional?.resign(NOT_LEADER, context)
      this.#data?.forgetTail()
    }
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    if (message.type !== 'append' || !isGroupable(message)) this.#writeGroup(context)
    try {
      this.#decide(message, context)
      if (!this.#isDueSet) this.#setDue(context)
    } catch (error) {
      if (!(error instanceof StorageError)) throw error
      if (error.isOfOneBatch) return this.#cannotRead(message, error, context)
      this.#goOffline(error, context)
      this.#refuse(message, errorCodes.KAFKA_STORAGE_ERROR, context)
    }
    if (this.#closing !== undefined) this.#closeIfIdle(this.#closing, context)
  }

  inspect(depth?: 'whole'): PartitionReport {
    const [props, partition, leading] = [this.#props, this.#partition, this.#leading]
    const [isOver, hasFailed] = [this.#isOver, this.#hasFailed]
    return partitionReport(
      { props, partition, data: this.#log(), leading, isOver, hasFailed },
      depth,
    )
  }

  #writeGroup(context: Context<Own>): void {
    try {
      this.#leading?.writeGroup(context)
    } catch (error) {
      if (!(error instanceof StorageError)) throw error
      this.#goOffline(error, context)
    }
  }

  #goOffline(error: StorageError, context: Context<Own>): void {
    sometimes('replica.offline')
    this.#hasFailed = true
    this.#reportFailure(error, context)
    this.#log().flushing.refuse(context)
    this.#resign(errorCodes.KAFKA_STORAGE_ERROR, context)
  }

  #decide(message: MessageOf<Own>, context: Context<Own>): void {
    const { log } = this.#log()
    switch (message.type) {
      case 'append':
        if (this.#leading === undefined) return this.#refuse(message, NOT_LEADER, context)
        if (message.transaction === undefined || message.records === null) {
          return this.#leading.append(message, message.replyTo, context)
        }
        this.#transactional ??= new TransactionalAppends(this.#props, (request, now) =>
          this.#leading?.append(request, request.replyTo, now),
        )
        return this.#transactional.append(message, message.records, context)
      case 'coordinatorAnswered':
        return this.#transactional?.answered(message, message.carry, context)
      case 'deleteRecords':
        if (this.#leading === undefined) return this.#refuse(message, NOT_LEADER, context)
        return this.#leading.deleteRecords(message, message.replyTo, context)
      case 'fetch':
        try {
          return context.reply(message.replyTo, this.#fetch(message, context))
        } finally {
          this.#log().endRead()
        }
      case 'acknowledge':
        return this.#leading?.acknowledged(message, context)
      case 'follow':
        return this.#follow(message, message.replyTo, context)
      case 'position':
        return this.#tellPosition(message.replyTo, context)
      case 'findOffset':
        return context.reply(
          message.replyTo,
          findOffset(message, {
            log,
            isLeader: this.#leading !== undefined,
            leaderEpoch: this.#partition.leaderEpoch,
            epochStartOffset: this.#leading?.epochStartOffset ?? 0,
          }),
        )
      case 'segmentOffsets':
        return context.reply(
          message.replyTo,
          findSegmentOffsets(message, log, this.#leading !== undefined, context.timestamp),
        )
      case 'endOffsetForEpoch':
        return context.reply(message.replyTo, this.#endOffsetForEpoch(message))
      case 'producers':
        return context.reply(message.replyTo, { errorCode: 0, producers: log.producers() })
      case 'metadataChanged':
        return this.#metadataChanged(message.partition, message.topicConfigChanged, context)
      case 'brokerChanged':
        return this.#leading?.brokerChanged(message, context)
      case 'proposalAnswered':
        return this.#proposalAnswered(message, message.carry, context)
      case 'due':
        return this.#due(context)
      case 'groupDue':
        return
      case 'flushDue':
        this.#log().flushing.flushDue(context)
        return this.#flushed(context)
      case 'flushIntervalOver':
        return this.#log().flushing.flushIntervalOver(context)
      case 'synced':
        this.#log().flushing.synced(message.error, context)
        return this.#flushed(context)
      case 'retain': {
        if (message.expiresProducers) log.expireProducers(context.timestamp)
        const removed = this.#trimming?.retain(context, message.countsFromArrival)
        if (removed !== undefined) {
          this.#readers.startMoved(context)
          this.#reportRemoved(removed)
        }
        return context.reply(message.replyTo, { logStartOffset: log.logStartOffset })
      }
      case 'clean': {
        const answer = clean(message, this.#log(), context)
        if (message.order === 'swap') this.#trimming?.segmentsDropped(context)
        if (message.order === 'swap' || message.order === 'finish')
          context.tell(this.#props.reportTo, { type: 'compacted' })
        if (message.order === 'finish' && message.removed?.records) {
          const offsets = { from: log.logStartOffset, to: message.endOffset }
          this.#reportRemoved({ cause: 'compaction', ...offsets, ...message.removed })
        }
        return context.reply(message.replyTo, answer)
      }
      case 'removalDue':
        return this.#trimming?.removeDropped(context)
      case 'regionFailed':
        // Handled as the failure of any other read.
        throw new StorageError(message.code, log.folder)
      case 'remove':
        context.stop(context.self)
        this.#isOver = true
        this.#resign(message.errorCode, context)
        this.#readers.leadershipChanged(context)
        this.#log().flushing.refuse(context)
        return log.close(false)
      case 'close':
        this.#closing = message.replyTo
        return this.#resign(NOT_LEADER, context)
      default:
        return message satisfies never
    }
  }

  /** Followers trim their logs too, but consumers read the leader's. */
  #reportRemoved(removed: RemovedRecords): void {
    const { view, topicId, topicName: topic, index: partition } = this.#props
    if (this.#leading !== undefined)
      view.report?.({ type: 'recordsRemoved', topicId, topic, partition, ...removed })
  }

  #log(): ReplicaLog {
    return this.#data as ReplicaLog
  }

  #fetch(fetch: PartitionFetch, context: Context<Own>): PartitionFetched {
    const replica = {
      data: this.#log(),
      partition: this.#partition,
      isLeader: this.#leading !== undefined,
    }
    const refusal = obstacle(fetch, replica)
    if (refusal !== undefined) return refusal
    // The follower's progress counts before its read: others may be waiting for it.
    if (fetch.replicaId >= 0) this.#leading?.followerFetched(fetch, context)
    const { brokerId } = this.#props.view
    const nearest = this.#leading?.nearestReplica(fetch) ?? brokerId
    if (nearest !== brokerId) return nearerElsewhere(nearest, replica)
    const result = read(fetch, replica, this.#regionsFor(fetch, context))
    // Also a reader that never waits: its session reads this partition again only when it is notified.
    if (result.sizeBytes < Math.max(1, fetch.minBytes ?? 1)) this.#readers.watch(fetch)
    else if (result.caughtUpOffset >= 0) this.#readers.caughtUp(fetch)
    if (result.sizeBytes === 0) this.#leading?.foundNothing(fetch, result, context)
    return result
  }

  /** The connections are on the first thread, so a replica on another one lends its regions. */
  #regionsFor(fetch: PartitionFetch, context: Context<Own>): Regions | undefined {
    if (fetch.regionBytesMin === undefined || fetch.replicaId >= 0) return undefined
    if (this.#props.view.thread.index !== 0) return 'lent'
    if (this.#regionEvents !== undefined) return this.#regionEvents
    const meter = ThreadMeter.of(context)
    const failed = context.device('regionFailed')
    this.#regionEvents = {
      transferred: (sizeBytes) => {
        meter.sendfileBytes += sizeBytes
      },
      failed: (code) => void failed({ code }),
    }
    return this.#regionEvents
  }

  #follow(news: LeaderNews, replyTo: ReplyTo<FetchPosition>, context: Context<Own>): void {
    if (this.#leading === undefined && this.#closing === undefined) this.#takeOver(news, context)
    this.#tellPosition(replyTo, context)
  }

  /** The position acknowledges everything below it. */
  #tellPosition(replyTo: ReplyTo<FetchPosition>, context: Context<Own>): void {
    const { log, flushing } = this.#log()
    const reply = fetchPosition(log, this.#partition.leaderEpoch)
    flushing.reply(context, { replyTo, reply, endOffset: log.endOffset, refusal: unsaved })
  }

  /** The recovery point may have advanced. */
  #flushed(context: Context<Own>): void {
    this.#leading?.followFlushing(context)
    this.#log().flushing.release(context)
  }

  #takeOver(news: LeaderNews, context: Context<Own>): void {
    const { log, flushing } = this.#log()
    const { endOffset, highWatermark, logStartOffset, recoveryPoint } = log
    const { firstDirtyOffset } = log.compaction
    follow(this.#props, this.#partition, news, context)
    const isOtherwise = log.compaction.firstDirtyOffset !== firstDirtyOffset
    const isDirtyAgain = isOtherwise && firstDirtyOffset !== undefined
    const isLower = log.recoveryPoint < recoveryPoint || log.logStartOffset < logStartOffset
    if (isLower || isDirtyAgain) this.#props.recoveryPointFell()
    else if (isOtherwise) context.tell(this.#props.reportTo, { type: 'compacted' })
    this.#trimming?.segmentsDropped(context)
    if (log.endOffset > endOffset) flushing.appended(context)
    const hasMoved =
      endOffset !== log.endOffset ||
      highWatermark !== log.highWatermark ||
      logStartOffset !== log.logStartOffset
    if (hasMoved) this.#readers.boundsMoved(context)
  }

  #endOffsetForEpoch(ask: { readonly currentLeaderEpoch: number; readonly leaderEpoch: number }) {
    const none = { leaderEpoch: -1, endOffset: -1 }
    const errorCode = leaderEpochError(ask.currentLeaderEpoch, this.#partition.leaderEpoch)
    if (errorCode !== errorCodes.NONE) return { errorCode, ...none }
    if (this.#leading === undefined) return { errorCode: NOT_LEADER, ...none }
    const { epoch, endOffset } = this.#log().log.endOffsetForEpoch(ask.leaderEpoch)
    return { errorCode: errorCodes.NONE, leaderEpoch: epoch, endOffset }
  }

  #metadataChanged(next: PartitionImage, isConfigNew: boolean, context: Context<Own>): void {
    if (isConfigNew) {
      const { view, topicName } = this.#props
      const config = view.topicConfig(topicName)
      this.#log().config = config
      this.#log().log.config = logConfig(config, view)
      this.#leading?.minInsyncReplicasChanged(config.minInsyncReplicas, context)
    }
    if (next.partitionEpoch < this.#partition.partitionEpoch) return
    const isNewEpoch = next.leaderEpoch !== this.#partition.leaderEpoch
    this.#partition = next
    if (isNewEpoch) this.#beginEpoch(context)
    else this.#leading?.partitionChanged(next, stateOf(next), context)
  }

  #beginEpoch(context: Context<Own>): void {
    const isLeader = this.#partition.leader === this.#props.view.brokerId
    if (isLeader && this.#closing === undefined) this.#lead(context)
    else this.#resign(errorCodes.NOT_LEADER_OR_FOLLOWER, context)
    this.#readers.leadershipChanged(context)
  }

  #lead(context: Context<Own>): void {
    const props = this.#props
    const { controller } = props.view.rooms
    const options: LeadingOptions = {
      props,
      data: this.#log(),
      readers: this.#readers,
      state: stateOf(this.#partition),
      propose: (request, carry) =>
        context.ask(controller, { type: 'decide', request }, 'proposalAnswered', { carry }),
    }
    this.#leading = new Leading(options, context, this.#leading)
    this.#setDue(context)
  }

  /** With nothing pending there is nothing to check: the next message sets the timer again. */
  #setDue(context: Context<Own>): void {
    if (this.#isDueSet || this.#leading?.needsTimer !== true) return
    this.#isDueSet = true
    context.startTimer(DUE_TIMER, this.#leading.dueAfterMs, { type: 'due' })
  }

  #resign(errorCode: number, context: Context<Own>): void {
    const leading = this.#leading
    if (leading === undefined) return
    this.#leading = undefined
    this.#isDueSet = false
    context.cancelTimer(DUE_TIMER)
    leading.resign(errorCode, context)
    this.#transactional?.resign(errorCode, context)
    this.#transactional = undefined
  }

  #due(context: Context<Own>): void {
    this.#isDueSet = false
    this.#leading?.due(context)
  }

  #proposalAnswered(answer: ProposalAnswer, carry: ProposalCarry, context: Context<Own>): void {
    if (this.#leading?.leaderEpoch !== carry.leaderEpoch) return
    this.#leading.proposalAnswered(answer, context)
  }

  /** Its thread's root closes the log afterwards. */
  #closeIfIdle(replyTo: ReplyTo<Closed>, context: Context<Own>): void {
    const { log, flushing } = this.#log()
    if (!flushing.isIdle) return
    this.#closing = undefined
    this.#isOver = true
    context.reply(replyTo, { endOffset: log.endOffset, highWatermark: log.highWatermark })
    context.stop(context.self)
  }

  #reportFailure({ code, folder }: StorageError, context: Context<Own>): void {
    const { topicId, index, reportTo } = this.#props
    const failure = { code, path: folder }
    context.tell(reportTo, {
      type: 'replicaFailed',
      topicId,
      index,
      replica: context.self,
      failure,
    })
  }

  /** Bit rot: as in Apache Kafka, only requests for the damaged records fail; all others are served as before. */
  #cannotRead(message: MessageOf<Own>, error: StorageError, context: Context<Own>): void {
    if (error.code === 'RECORD_TOO_LARGE') {
      return this.#refuse(message, errorCodes.INVALID_RECORD, context)
    }
    sometimes('replica.rotten')
    context.count('log.rotten')
    context.trace(`cannot be read: ${error.message}`)
    const { CORRUPT_MESSAGE, UNSUPPORTED_COMPRESSION_TYPE } = errorCodes
    this.#refuse(
      message,
      error.code === 'CORRUPT' ? CORRUPT_MESSAGE : UNSUPPORTED_COMPRESSION_TYPE,
      context,
    )
  }

  /** The request cannot be served here: each kind is refused in its own shape. */
  #refuse(message: MessageOf<Own>, errorCode: number, context: Context<Own>): void {
    const { leader: leaderId, leaderEpoch } = this.#partition
    const none = { leaderEpoch: -1, endOffset: -1 }
    switch (message.type) {
      case 'append':
        return context.reply(message.replyTo, refused(errorCode, { leaderId, leaderEpoch }))
      case 'fetch':
        return context.reply(message.replyTo, unreadable(errorCode))
      case 'segmentOffsets':
        return context.reply(message.replyTo, { errorCode, offsets: [] })
      case 'findOffset': {
        const nothing = { timestamp: -1, offset: -1, leaderEpoch: -1 }
        return context.reply(message.replyTo, { errorCode, ...nothing })
      }
      case 'endOffsetForEpoch':
        return context.reply(message.replyTo, { errorCode, ...none })
      case 'deleteRecords':
        return context.reply(message.replyTo, { errorCode, lowWatermark: -1 })
      case 'producers':
        return context.reply(message.replyTo, { errorCode, producers: [] })
      case 'retain':
        return context.reply(message.replyTo, { logStartOffset: -1 })
      case 'clean':
        return context.reply(message.replyTo, NOT_CLEANED)
      case 'close':
        // Answered as soon as no flush is running.
        return
      case 'follow':
      case 'position':
        return context.reply(message.replyTo, nowhere(errorCode))
      default:
        message satisfies { readonly type: string; readonly replyTo?: undefined }
    }
  }
}

const NOT_LEADER = errorCodes.NOT_LEADER_OR_FOLLOWER

function unsaved(): FetchPosition {
  return nowhere(errorCodes.KAFKA_STORAGE_ERROR)
}

function stateOf(partition: PartitionImage): PartitionState {
  const { replicas, isr, leaderEpoch, partitionEpoch, recovering } = partition
  return { replicas, isr, leaderEpoch, partitionEpoch, recovering }
}

export const partitionKind: ActorKind<PartitionProtocol, PartitionProps> = actorKind<
  PartitionProtocol,
  PartitionProps
>({
  name: 'partition',
  create: (props, thread) =>
    new PartitionActor(props, { view: threadView.of(thread), logs: threadLogs.of(thread) }),
  codec: partitionCodec,
  mailbox: { capacity: MAILBOX_CAPACITY },
  // Its log is the truth, and after a bug in its keeper the broker must not go on: it recovers from disk.
  supervision: { onFailure: 'escalate' },
})
