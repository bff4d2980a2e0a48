// Keeps the state of the share partitions of one partition of __share_group_state: `ShareCoordinator` decides, this
// actor performs. Lives next to that partition's leader, for one leader epoch.
//
//   started ─▶ read the log to its end ─▶ replicated ─▶ serve: decide ─▶ append ─▶ replicated ─▶ reply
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
import {
  decodeShareRecord,
  encodeShareRecord,
  ShareCoordinator,
  type ShareCoordinatorEffect,
  type StateResult,
} from '@actorlog/share-groups'
import { coordinatorCodec } from '../protocols/codecs.ts'
import type { CoordinatorProps } from '../protocols/coordinator-protocol.ts'
import { COORDINATOR_NAMES } from '../protocols/coordinators.ts'
import type { PartitionFetched, RecordsDeleted } from '../protocols/partition-protocol.ts'
import type { ShareCoordinatorProtocol } from '../protocols/share-protocols.ts'
import { threadView } from '../view/broker-view.ts'
import { CoordinatorLog, type CoordinatorLogMessages, type OpenWrite } from './coordinator-log.ts'
import type { GroupView } from './group-view.ts'
import { encodedBatch, RecordReplay } from './record-log.ts'

const MAILBOX_CAPACITY = 16_384

interface Own extends CoordinatorLogMessages {
  snapshotDue(message: object): void
  pruneDue(message: object): void
  pruned(message: RecordsDeleted): void
}
type Understood = ShareCoordinatorProtocol & Own
type Waiter = ReplyTo<{ readonly result: StateResult }>
type Effects = ShareCoordinatorEffect<Waiter>[]

/** The state from one load of the log until the next. */
interface Loaded {
  readonly coordinator: ShareCoordinator<Waiter>
  readonly replay: RecordReplay
  readonly log: CoordinatorLog
}

/** One shard of the share coordinator. */
export class ShareCoordinatorActor implements Actor<Understood> {
  readonly #props: CoordinatorProps
  readonly #view: GroupView
  #loaded: Loaded

  constructor(props: CoordinatorProps, view: GroupView) {
    this.#props = props
    this.#view = view
    this.#loaded = this.#empty()
  }

  receive(message: MessageOf<Understood>, context: Context<Understood>): void {
    this.#perform(this.#decide(message, context), context)
  }

  signal(signal: Signal<Understood>, context: Context<Understood>): void {
    const { coordinator, log } = this.#loaded
    if (signal.type === 'started') log.readNext(context)
    else if (signal.type === 'stopping') this.#perform(coordinator.unload(), context)
    else if (signal.type === 'askFailed' && signal.then === 'fetched') log.retryLater(context)
    else if (signal.type === 'askFailed' && signal.then === 'appended') {
      if ((signal.carry as OpenWrite).log !== log) return
      // Whether the batch is in the log is unknown: the state is loaded again.
      this.#perform(coordinator.unload(), context)
      this.#loaded = this.#empty()
      this.#loaded.log.readNext(context)
    }
  }

  inspect(): object {
    const { coordinator } = this.#loaded
    const { isActive } = coordinator
    const sharePartitions = [...coordinator.partitions].length
    return { broker: this.#view.brokerId, partition: this.#props.index, isActive, sharePartitions }
  }

  #decide(message: MessageOf<Understood>, context: Context<Understood>): Effects {
    const { coordinator, log } = this.#loaded
    switch (message.type) {
      case 'stateCall':
        return coordinator.call(message.call, message.replyTo, context.timestamp)
      case 'fetched':
        return message.carry === log ? this.#load(message, context) : []
      case 'retryDue':
        log.readNext(context)
        return []
      case 'appended': {
        const { errorCode, endOffset, carry } = message
        if (carry.log !== log) return []
        if (errorCode === errorCodes.NONE) return coordinator.written(endOffset, context.timestamp)
        return coordinator.writeFailed({ errorCode, isInLog: endOffset >= 0 }, context.timestamp)
      }
      case 'snapshotDue':
        this.#snapshotLater(context)
        return coordinator.snapshotColdPartitions(context.timestamp)
      case 'pruneDue':
        this.#pruneLater(context)
        return coordinator.prune()
      // The state is by topic id, so a new topic of the same name is not affected; the next snapshots drop it.
      case 'topicsDeleted':
      // After a failure, the next pruning deletes these records too.
      case 'pruned':
        return []
      default:
        return message satisfies never
    }
  }

  #perform(effects: Effects, context: Context<Understood>): void {
    const { settings } = this.#view
    for (const effect of effects) {
      if (effect.type === 'reply') {
        context.reply(effect.waiter, { result: effect.result })
        continue
      }
      const timeoutMs = settings.number('share.coordinator.write.timeout.ms')
      if (effect.type === 'prune') {
        const deletion = { type: 'deleteRecords', offset: effect.offset, timeoutMs } as const
        context.ask(this.#props.partition, deletion, 'pruned')
      } else {
        const codecId = settings.number('share.coordinator.state.topic.compression.codec')
        const batch = encodedBatch(effect.records.map(encodeShareRecord), {
          timestamp: context.timestamp,
          codecId,
        })
        this.#loaded.log.append(0, batch, timeoutMs, context)
      }
    }
  }

  #empty(): Loaded {
    const view = this.#view
    const coordinator = new ShareCoordinator<Waiter>({
      get updatesPerSnapshot() {
        return view.settings.number('share.coordinator.snapshot.update.records.per.snapshot')
      },
      get coldSnapshotIntervalMs() {
        return view.settings.number('share.coordinator.cold.partition.snapshot.interval.ms')
      },
      partitionCount: (topicId) => view.image.topics.get(topicId)?.partitions.length ?? 0,
    })
    const replay = new RecordReplay((bytes, offset) => {
      const record = decodeShareRecord(bytes)
      if (record !== undefined) coordinator.replay(record, offset)
    })
    const readBytes = view.settings.number('share.coordinator.load.buffer.size')
    return { coordinator, replay, log: new CoordinatorLog(this.#props, replay, readBytes) }
  }

  #load(fetched: PartitionFetched, context: Context<Understood>): Effects {
    const { coordinator, replay, log } = this.#loaded
    const state = log.fetched(fetched, context)
    if (state === 'loading') return []
    if (state === 'loaded') {
      coordinator.loaded(replay.nextOffset)
      this.#snapshotLater(context)
      this.#pruneLater(context)
      return []
    }
    context.count('share.unreadable')
    context.trace(`share coordinator ${this.#props.index} ${state.fault}`)
    return coordinator.unload()
  }

  #snapshotLater(context: Context<Understood>): void {
    const everyMs = this.#view.settings.number(
      'share.coordinator.cold.partition.snapshot.interval.ms',
    )
    context.startTimer('snapshot', everyMs, { type: 'snapshotDue' })
  }

  #pruneLater(context: Context<Understood>): void {
    const everyMs = this.#view.settings.number('share.coordinator.state.topic.prune.interval.ms')
    context.startTimer('prune', everyMs, { type: 'pruneDue' })
  }
}

export const shareCoordinatorKind: ActorKind<ShareCoordinatorProtocol, CoordinatorProps> =
  actorKind<ShareCoordinatorProtocol, CoordinatorProps>({
    name: COORDINATOR_NAMES.__share_group_state,
    create: (props, thread) => new ShareCoordinatorActor(props, threadView.of(thread)),
    codec: coordinatorCodec,
    mailbox: { capacity: MAILBOX_CAPACITY },
  })
