// One partition as a consumer reads it. Pure. Three positions advance through it, each behind the one before:
//
//   fetched ahead ──▶ delivered to the loop ──▶ done (what a commit may cover)

import type { Millis } from '@actorlog/io-interfaces'
import type { OffsetResetEvent } from '../events.ts'
import type { TopicPartition } from './consumer.ts'
import type { FetchedChunk } from './fetched-chunk.ts'

/** Where to start when no offset is known: an end of the log, or the first record at or after a timestamp. */
export type Reset = 'earliest' | 'latest' | { readonly timestamp: number }

/** A position that no longer exists. */
export interface LostPosition {
  readonly reason: OffsetResetEvent['reason']
  readonly offset: number
  /** The epoch of the leader that has refused the offset. That leader may have been deposed without knowing it. */
  readonly leaderEpoch?: number
  /** Of a recreated topic: records of the deleted one were done and not committed. */
  readonly hadUncommitted?: boolean
}

/** The progress of reading one partition. */
export class PartitionFlow implements TopicPartition {
  readonly topic: string
  readonly partition: number
  /** The topic id that the positions refer to; undefined until a broker has shown it, unless it was declared. */
  topicId: string | undefined
  /** Incremented when fetched data becomes void: answers of an older round are stale and dropped. */
  round = 0
  /** The next offset to fetch; undefined until it is looked up. */
  fetchOffset: number | undefined
  /** How to look it up; undefined: the committed offset, or the consumer's default. */
  reset: Reset | undefined
  /** Why it is looked up, if the application has not asked for that. */
  lost: LostPosition | undefined
  /** The epoch in which the record before `fetchOffset` was appended; -1: unknown. */
  fetchEpoch = -1
  /** The leader epoch for which `fetchOffset` was last verified to exist. */
  checkedEpoch = -1
  /** The next offset to deliver; undefined while unknown. */
  position: number | undefined
  /** The offset a commit may cover; undefined if there is nothing to commit. */
  doneOffset: number | undefined
  doneEpoch = -1
  /** The group's committed offset; -1: none, or unknown. */
  committedOffset = -1
  /** Not fetched before this time: the back-off after an error. */
  pausedUntil: Millis = 0
  failures = 0
  /** The leader that could not be reached, until a fetch succeeds or it is replaced; else -1. */
  unreachableLeader = -1
  /** Consecutive failures caused by damaged data. */
  damages = 0
  /** Fetched chunks that the loop has not consumed yet. */
  buffered = 0
  /** Whether the last response showed records behind `fetchOffset`, so that no broker would hold the next fetch. */
  isBehind = false
  /** Whether a lookup of its offset is in flight. */
  isAsking = false
  /** `onReached` is called when this offset is done. */
  awaitedOffset: number = Number.POSITIVE_INFINITY
  onReached: (() => void) | undefined = undefined
  /** Called when a round begins, so that the fetcher need not look at every flow to find those that have moved. */
  onRound: ((flow: PartitionFlow) => void) | undefined = undefined

  constructor(topic: string, partition: number) {
    this.topic = topic
    this.partition = partition
  }

  /** Starts reading at `offset`, of the topic with this id if that is known. */
  begin(offset: number, epoch = -1, topicId?: string): void {
    this.#nextRound()
    this.topicId = topicId
    this.fetchOffset = offset
    this.fetchEpoch = epoch
    // The committed record existed in that epoch; the current leader may never have had it.
    this.checkedEpoch = epoch
    this.position = offset
    this.doneOffset = offset
    this.doneEpoch = epoch
    this.reset = undefined
    this.lost = undefined
    this.buffered = 0
    if (offset >= this.awaitedOffset) this.onReached?.()
  }

  /** Continues from `offset` again; done records stay done. */
  rewind(offset: number): void {
    this.#nextRound()
    this.fetchOffset = offset
    this.position = offset
    this.buffered = 0
  }

  /** The log ends at `endOffset` after a truncation: discards what was read beyond it and continues there. */
  truncated(endOffset: number): void {
    this.#nextRound()
    this.position = Math.min(endOffset, this.position ?? endOffset)
    this.fetchOffset = this.position
    this.fetchEpoch = -1
    this.doneOffset = Math.min(endOffset, this.doneOffset ?? endOffset)
    this.buffered = 0
  }

  /** Discards the position; done records stay done until the new position is known. */
  restart(reset: Reset, lost?: LostPosition): void {
    this.#nextRound()
    this.fetchOffset = undefined
    this.position = undefined
    this.reset = reset
    this.lost = lost
    this.buffered = 0
  }

  /** Takes back a `restart`: another leader may have the lost offset. Records that are still open are not done. */
  regain(offset: number): void {
    this.rewind(offset)
    this.checkedEpoch = this.fetchEpoch
    this.reset = undefined
    this.lost = undefined
  }

  /** The partition is no longer read: what was fetched, or still is being fetched, is void. */
  abandon(): void {
    this.#nextRound()
    this.buffered = 0
  }

  /** The topic was recreated under the same name: all its records are new, and none is done. */
  beginAnew(offset: number = this.position ?? 0): void {
    const hadUncommitted = this.hasUncommitted || this.lost?.hadUncommitted === true
    this.restart('earliest', { reason: 'topic-recreated', offset, hadUncommitted })
    this.doneOffset = undefined
    this.committedOffset = -1
  }

  /** A chunk was fetched; the next fetch starts after it. */
  fetched(chunk: FetchedChunk): void {
    this.fetchOffset = chunk.endOffset()
    const epoch = chunk.lastLeaderEpoch()
    if (epoch >= 0) this.fetchEpoch = epoch
    this.buffered += 1
    this.failures = 0
    this.damages = 0
  }

  /** The loop is done with everything before `offset`. */
  done(offset: number, epoch: number): void {
    this.doneOffset = offset
    if (epoch >= 0) this.doneEpoch = epoch
    if (offset >= this.awaitedOffset) this.onReached?.()
  }

  get hasUncommitted(): boolean {
    return this.doneOffset !== undefined && this.doneOffset !== this.committedOffset
  }

  #nextRound(): void {
    this.round += 1
    this.isBehind = false
    this.onRound?.(this)
  }
}
