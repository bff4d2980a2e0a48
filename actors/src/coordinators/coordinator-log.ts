// A coordinator's use of its partition: it reads the log to its end before it serves, and appends with acks=all.
//
//   load ─▶ read ─▶ replay ─▶ … ─▶ the end ─▶ replicated ─▶ loaded

import { sometimes } from '@actorlog/assert'
import { MalformedError } from '@actorlog/bytes'
import { exponentialBackoffMs } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import type { Context } from '@actorlog/runtime'
import type { CoordinatorProps } from '../protocols/coordinator-protocol.ts'
import type {
  AppendAnswer,
  AppendRequest,
  PartitionFetched,
  PartitionProtocol,
} from '../protocols/partition-protocol.ts'

/** Reads up to the end of the log, not only to the high watermark (Kafka's debugging consumer). */
const DEBUG_REPLICA_ID = -2
/** How often a partition is asked that does not lead, yet or any more: in the latter case the coordinator stops. */
const RETRY_MS = 100
/** Followers fetch a new leader's records within moments; if they are down, the interval grows up to RETRY_MS. */
const REPLICATION_MS = 10
/** A partition answers an append by its deadline; after this much more time, it never will. */
const GRACE_MS = 5_000

/** Replays the log into a coordinator's state. */
export interface LogReplay {
  /** Where to continue. */
  nextOffset: number
  /** Takes whole batches; returns what is wrong with them, or throws MalformedError. */
  read(bytes: Uint8Array): string | undefined
}

/** Comes back with the outcome of an append. One for another `log` is from before a reload, and is ignored. */
export interface OpenWrite {
  readonly log: CoordinatorLog
  readonly write: number
}

/** The messages that a coordinator receives for its log. */
export interface CoordinatorLogMessages {
  /** To be passed to `fetched`; a failure of this ask to `retryLater`. */
  fetched(message: PartitionFetched & { readonly carry: CoordinatorLog }): void
  /** To be answered with `readNext`. */
  retryDue(message: object): void
  /** After a failure of this ask, it is unknown whether the batch is in the log: the state must be loaded again. */
  appended(message: AppendAnswer & { readonly carry: OpenWrite }): void
}

/** How far the load is. An unreadable log must not be served: that would lose what it says. */
export type LoadState = 'loading' | 'loaded' | { readonly fault: string }

type LogContext = Context<CoordinatorLogMessages>

/** The log of one coordinator, from one load until the next. */
export class CoordinatorLog {
  readonly #props: CoordinatorProps
  readonly #replay: LogReplay
  readonly #readBytes: number
  #replicationWaits = 0

  /** `readBytes` is the most that one read returns. */
  constructor(props: CoordinatorProps, replay: LogReplay, readBytes: number) {
    this.#props = props
    this.#replay = replay
    this.#readBytes = readBytes
  }

  /** Begins or continues the load. */
  readNext(context: LogContext): void {
    const { partition, leaderEpoch } = this.#props
    const fetch = {
      type: 'fetch',
      replicaId: DEBUG_REPLICA_ID,
      brokerEpoch: -1,
      currentLeaderEpoch: leaderEpoch,
      fetchOffset: this.#replay.nextOffset,
      lastFetchedEpoch: -1,
      logStartOffset: -1,
      maxBytes: this.#readBytes,
      minOneBatch: true,
      readCommitted: false,
    } as const
    context.ask<PartitionProtocol, 'fetch', CoordinatorLog>(partition, fetch, 'fetched', {
      carry: this,
    })
  }

  retryLater(context: LogContext, afterMs: number = RETRY_MS): void {
    context.startTimer('retry', afterMs, { type: 'retryDue' })
  }

  fetched(fetched: PartitionFetched, context: LogContext): LoadState {
    const replay = this.#replay
    const { nextOffset } = replay
    const isCutOff = fetched.errorCode === errorCodes.OFFSET_OUT_OF_RANGE
    if (isCutOff && nextOffset < fetched.logStartOffset) {
      replay.nextOffset = fetched.logStartOffset
      this.readNext(context)
    } else if (fetched.errorCode !== errorCodes.NONE) {
      this.retryLater(context)
    } else if (fetched.sizeBytes > 0) {
      const fault = this.#read(fetched.records)
      if (fault !== undefined) return { fault: `at ${replay.nextOffset}: ${fault}` }
      if (replay.nextOffset > nextOffset) this.readNext(context)
      // The disk has returned an earlier batch, and may do so again.
      else this.retryLater(context)
    } else if (fetched.highWatermark < nextOffset) {
      // Unreplicated records would be lost with this leader, so no client may learn of them yet.
      sometimes('coordinator.unreplicated')
      this.retryLater(
        context,
        exponentialBackoffMs(REPLICATION_MS, this.#replicationWaits++, RETRY_MS),
      )
    } else return 'loaded'
    return 'loading'
  }

  /** Appends one batch; `write` identifies it in the outcome. */
  append(write: number, records: Uint8Array, timeoutMs: number, context: LogContext): void {
    const append = {
      type: 'append',
      records,
      acks: -1,
      timeoutMs,
      zstdAllowed: true,
      origin: 'coordinator',
    } as const
    this.send(write, append, context)
  }

  /** As `append`, for a message that the caller has made. */
  send(
    write: number,
    append: { readonly type: 'append' } & AppendRequest,
    context: LogContext,
  ): void {
    const { timeoutMs } = append
    const carry: OpenWrite = { log: this, write }
    const options = { timeoutMs: timeoutMs + GRACE_MS, carry }
    context.ask(this.#props.partition, append, 'appended', options)
  }

  #read(records: readonly Uint8Array[]): string | undefined {
    try {
      for (const bytes of records) {
        const fault = this.#replay.read(bytes)
        if (fault !== undefined) return fault
      }
      return undefined
    } catch (error) {
      if (error instanceof MalformedError) return error.message
      throw error
    }
  }
}
