// When appends are flushed to disk, and what waits for that. Kafka's two settings decide, and both are off by default:
// durability normally comes from replication.
//
//   flush.messages n ──▶ the append after which n are unsynced begins a flush at once, and waits for it
//   flush.ms 0       ──▶ group commit: a flush begins at the end of the turn, and all appends wait for it
//   flush.ms > 0     ──▶ so long after an append at the latest; nothing waits
//
// Slow syncs run in the background, so the thread serves other requests meanwhile. A log has one flush at a time: what
// is appended during one waits for the next.
import { LONG_MAX } from '@actorlog/bytes'
import type { TopicConfig } from '@actorlog/config'
import type { FileError } from '@actorlog/io-interfaces'
import type { BaseContext, Context, ReplyTo } from '@actorlog/runtime'
import type { Log, LogFlush } from '@actorlog/storage'
import { ThreadMeter } from '../view/thread-meter.ts'
import type { SyncQueue } from './sync-queue.ts'

/** While a disk stalls, clients time out and send again. Further answers are refused, with an error that they retry. */
const HELD_MAX = 65_536

/** Writing more than this takes even a quick disk a while, so it is never synced in place. */
const IN_PLACE_BYTES_MAX = 1024 * 1024

/** The messages that the partition sends itself, and passes to the methods of the same names. */
export interface Flushable {
  flushDue(message: object): void
  flushIntervalOver(message: object): void
  synced(message: { readonly error: FileError | undefined }): void
}

/** A reply that vouches for the records below `endOffset`. */
export interface Acknowledgement<Reply extends object> {
  readonly replyTo: ReplyTo<Reply>
  readonly reply: Reply
  readonly endOffset: number
  /** The reply if the disk fails: the caller waits for one either way. */
  readonly refusal: (reply: Reply) => Reply
}

interface Held {
  readonly replyTo: ReplyTo<object>
  readonly reply: object
  /** It leaves when the recovery point has reached this offset. */
  readonly endOffset: number
  readonly refusal: (reply: never) => object
}

interface Running {
  readonly flush: LogFlush
  readonly begunAt: number
  readonly fromOffset: number
}

/** The flushing of one replica's log. Methods that take an actor's own context may throw StorageError. */
export class Flushing {
  readonly #log: Log
  readonly #syncs: SyncQueue
  config: Pick<TopicConfig, 'flushMessages' | 'flushMs'>
  /** In the order in which they leave. */
  #held: Held[] = []
  /** Flushes go on until the log is durable up to here. */
  #wantedTo = 0
  /** Records below it are neither acknowledged nor shown to consumers before they are durable. */
  #owedTo = 0
  #running: Running | undefined
  #hasTimer = false

  constructor(log: Log, syncs: SyncQueue, config: Flushing['config']) {
    this.#log = log
    this.#syncs = syncs
    this.config = config
  }

  /** No sync is in flight, and no answer waits for one. */
  get isIdle(): boolean {
    return this.#running === undefined && this.#held.length === 0
  }

  /** The high watermark must not pass this offset yet. */
  get committableTo(): number {
    return this.#isDurableTo(this.#owedTo) ? Number.POSITIVE_INFINITY : this.#log.recoveryPoint
  }

  /** After a kill, the log may end with records that were never synced. They count as just appended. */
  opened(context: Context<Flushable>): void {
    if (this.#log.recoveryPoint < this.#log.endOffset) this.#plan(context)
  }

  /** The log has grown. */
  appended(context: Context<Flushable>): void {
    if (this.#plan(context) === 'now') this.flushDue(context)
  }

  /** Replies once the records are as durable as the settings demand, and after all replies that wait already. */
  reply<Reply extends object>(context: BaseContext, acknowledgement: Acknowledgement<Reply>): void {
    const { replyTo, reply, refusal } = acknowledgement
    const endOffset = Math.min(acknowledgement.endOffset, this.#owedTo)
    if (this.#held.length === 0 && this.#isDurableTo(endOffset)) context.reply(replyTo, reply)
    else if (this.#held.length >= HELD_MAX) context.reply(replyTo, refusal(reply))
    else this.#held.push({ replyTo: replyTo as ReplyTo<object>, reply, endOffset, refusal })
  }

  flushIntervalOver(context: Context<Flushable>): void {
    this.#hasTimer = false
    this.#wantedTo = Math.max(this.#wantedTo, this.#log.endOffset)
    this.flushDue(context)
  }

  /** Begins a flush, if one is wanted and none is running. */
  flushDue(context: Context<Flushable>): void {
    if (this.#running !== undefined || this.#isDurableTo(this.#wantedTo)) return
    const begunAt = context.doors.clock.now()
    this.#running = { flush: this.#log.beginFlush(), begunAt, fromOffset: this.#log.recoveryPoint }
    this.synced(undefined, context)
  }

  /** The running flush takes its next step. */
  synced(error: FileError | undefined, context: Context<Flushable>): void {
    const running = this.#running
    if (running === undefined) return
    const paths = running.flush.next(error)
    if (paths !== undefined) {
      const synced = context.device('synced', { isCompletion: true })
      const done = (outcome: FileError | undefined): void => void synced({ error: outcome })
      const isAwaited = !this.#isDurableTo(this.#owedTo)
      return isAwaited && this.#log.unflushed.sizeBytes <= IN_PLACE_BYTES_MAX
        ? this.#syncs.syncSoon(this.#log, paths, done)
        : this.#syncs.sync(paths, done)
    }
    this.#running = undefined
    const records = this.#log.recoveryPoint - running.fromOffset
    if (records > 0) {
      const meter = ThreadMeter.of(context)
      meter.flushMicroseconds.observe((context.doors.clock.now() - running.begunAt) * 1000)
      meter.flushRecords.observe(records)
    }
    if (!this.#isDurableTo(this.#wantedTo)) context.atTurnEnd({ type: 'flushDue' })
  }

  /** Sends the answers whose records are durable. */
  release(context: BaseContext): void {
    const waiting = this.#held.findIndex(({ endOffset }) => !this.#isDurableTo(endOffset))
    for (const { replyTo, reply } of this.#held.splice(
      0,
      waiting < 0 ? this.#held.length : waiting,
    ))
      context.reply(replyTo, reply)
  }

  /** The disk has failed, or the log is being removed: the answers held back will never be true. */
  refuse(context: BaseContext): void {
    this.#running = undefined
    this.#wantedTo = 0
    for (const { replyTo, reply, refusal } of this.#held.splice(0)) {
      context.reply(replyTo, refusal(reply as never))
    }
  }

  /** Decides when the unsynced records are flushed, and whether anything waits for that. */
  #plan(context: Context<Flushable>): 'now' | 'later' {
    const { flushMessages, flushMs } = this.config
    const { endOffset, recoveryPoint } = this.#log
    const isFull = endOffset - recoveryPoint >= flushMessages
    if (isFull || flushMs === 0) {
      this.#owedTo = endOffset
      this.#wantedTo = endOffset
    } else if (flushMs < LONG_MAX && !this.#hasTimer) {
      this.#hasTimer = true
      context.startTimer('flush', flushMs, { type: 'flushIntervalOver' })
    }
    if (!this.#isDurableTo(this.#wantedTo)) context.atTurnEnd({ type: 'flushDue' })
    return isFull ? 'now' : 'later'
  }

  /** Records that were truncated meanwhile need no sync. */
  #isDurableTo(offset: number): boolean {
    return this.#log.recoveryPoint >= Math.min(offset, this.#log.endOffset)
  }
}
