// When appends are flushed to disk, and which answers wait for that. Kafka's two settings decide, and both are off by
// default: durability normally comes from replication.
//
//   flush.messages n ──▶ the append after which n are unsynced syncs at once, before it is answered
//   flush.ms 0       ──▶ group commit: one sync at the end of the turn, then the answers of the whole turn
//   flush.ms > 0     ──▶ so long after an append at the latest; answers do not wait
import { LONG_MAX } from '@actorlog/bytes'
import type { TopicConfig } from '@actorlog/config'
import type { BaseContext, Context, ReplyTo } from '@actorlog/runtime'
import type { Log } from '@actorlog/storage'
import { ThreadMeter } from '../view/thread-meter.ts'

/** The message that the partition sends itself, and answers by calling `flush`. */
export interface Flushable {
  flushDue(message: object): void
}

interface Held {
  readonly replyTo: ReplyTo<object>
  readonly reply: object
  /** The reply if the disk fails: the caller waits for one either way. */
  readonly refusal: (reply: never) => object
}

/** The flushing of one replica's log. */
export class Flushing {
  readonly #log: Log
  config: Pick<TopicConfig, 'flushMessages' | 'flushMs'>
  #held: Held[] = []
  /** Answers wait for the flush at the end of the turn. */
  #isOwed = false
  #hasTimer = false

  constructor(log: Log, config: Flushing['config']) {
    this.#log = log
    this.config = config
  }

  /** The log has grown. Throws StorageError when it must be flushed immediately and cannot. */
  appended(context: Context<Flushable>): void {
    const { flushMessages, flushMs } = this.config
    if (this.#log.endOffset - this.#log.recoveryPoint >= flushMessages) return this.#sync(context)
    if (flushMs === 0) {
      this.#isOwed = true
      context.atTurnEnd({ type: 'flushDue' })
    } else if (flushMs < LONG_MAX && !this.#hasTimer) {
      this.#hasTimer = true
      context.startTimer('flush', flushMs, { type: 'flushDue' })
    }
  }

  /** Replies once everything appended so far is as durable as the settings demand. */
  reply<Reply extends object>(
    context: BaseContext,
    replyTo: ReplyTo<Reply>,
    reply: Reply,
    refusal: (reply: Reply) => Reply,
  ): void {
    if (this.#isOwed) this.#held.push({ replyTo: replyTo as ReplyTo<object>, reply, refusal })
    else context.reply(replyTo, reply)
  }

  /** At the end of the turn, or of the interval. Throws StorageError; then call `refuse`. */
  flush(context: BaseContext): void {
    this.#hasTimer = false
    this.#sync(context)
    for (const { replyTo, reply } of this.#take()) context.reply(replyTo, reply)
  }

  /** The disk has failed: the answers held back are no longer true. */
  refuse(context: BaseContext): void {
    for (const { replyTo, reply, refusal } of this.#take()) {
      context.reply(replyTo, refusal(reply as never))
    }
  }

  #sync(context: BaseContext): void {
    const records = this.#log.endOffset - this.#log.recoveryPoint
    if (records <= 0) return
    const { clock } = context.doors
    const begunAt = clock.now()
    this.#log.flush()
    const meter = ThreadMeter.of(context)
    meter.flushMicroseconds.observe((clock.now() - begunAt) * 1000)
    meter.flushRecords.observe(records)
  }

  #take(): readonly Held[] {
    const held = this.#held
    this.#held = []
    this.#isOwed = false
    return held
  }
}
