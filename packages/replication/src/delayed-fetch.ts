// Fetches that wait for news (the purgatory). The result of a read decides whether a fetch is answered or waits; a
// change in one of its partitions, or its deadline, triggers another read.
import { assert, sometimes } from '@actorlog/assert'
import { errorCodes } from '@actorlog/protocol'
import type { FetchFinding, FetchSession, FetchTarget } from './fetch-session.ts'
import { TransientMap } from './transient-map.ts'

/** Limits of a whole fetch. */
export interface FetchParams {
  readonly minBytes: number
  /** Maximum size of the response; if smaller than `minBytes`, it takes its place. */
  readonly maxBytes: number
  /** Monotonic time at which the fetch is answered with whatever is available. */
  readonly deadline: number
}

/** Result of reading one partition. */
export interface FetchRead {
  readonly target: FetchTarget
  readonly found: FetchFinding
}

/**
 * Whether to answer a fetch now. If not, it waits, and only partitions with news stay due in its session. A higher
 * high watermark is reported with the next records, or at the deadline: answering a follower for it alone would
 * double its fetches per append (KAFKA-9952).
 */
export function isAnswered(
  session: FetchSession,
  reads: readonly FetchRead[],
  { minBytes, maxBytes, deadline }: FetchParams,
  now: number,
): boolean {
  if (now >= deadline || session.size === 0) return true
  let sizeBytes = 0
  let hasMore = false
  for (const { target, found } of reads) {
    if (found.errorCode !== errorCodes.NONE || found.divergingEpoch.endOffset >= 0) return true
    if ((found.preferredReadReplica ?? -1) >= 0) return true
    const isAtLimit = found.isAtLimit === true && found.sizeBytes > 0
    // A follower that is behind would fall further behind with every wait. Apache Kafka lets it wait.
    if (isAtLimit && session.isPrivileged) return true
    // A read ends with a whole batch, below its limit. Kafka counts the limit, which may be all that `minBytes` asks.
    sizeBytes += Math.max(found.sizeBytes, isAtLimit ? target.want.partitionMaxBytes : 0)
    hasMore ||= found.isWithheld === true || found.endsSegment === true
  }
  if (sizeBytes >= Math.min(minBytes, maxBytes) || (hasMore && sizeBytes > 0)) return true
  for (const { target, found } of reads) session.looked(target, found)
  return false
}

interface Delayed<Waiter> {
  readonly waiter: Waiter
  readonly deadline: number
}

/** Waiting fetches by session: each session has one request at a time. */
export class DelayedFetches<Waiter> {
  readonly #delayed = new TransientMap<FetchSession, Delayed<Waiter>>()

  get count(): number {
    return this.#delayed.size
  }

  /** Sessions with a waiting fetch. */
  get sessions(): Iterable<FetchSession> {
    return this.#delayed.keys()
  }

  /** The earliest deadline; Infinity when no fetch waits. */
  get firstDeadline(): number {
    let first = Number.POSITIVE_INFINITY
    for (const { deadline } of this.#delayed.values()) first = Math.min(first, deadline)
    return first
  }

  delay(session: FetchSession, waiter: Waiter, deadline: number): void {
    assert(!this.#delayed.has(session), 'a session has one request at a time')
    this.#delayed.set(session, { waiter, deadline })
  }

  /** Takes the waiters of sessions that have news, to read again. */
  changed(sessions: Iterable<FetchSession>): Waiter[] {
    const woken: Waiter[] = []
    for (const session of sessions) {
      const waiter = this.take(session)
      if (waiter !== undefined) woken.push(waiter)
    }
    return woken
  }

  /** Takes the waiters whose deadline has passed: to be read again, and answered with whatever is found. */
  due(now: number): Waiter[] {
    const over: Waiter[] = []
    for (const [session, { waiter, deadline }] of this.#delayed) {
      if (deadline > now) continue
      sometimes('fetch.overdue')
      this.#delayed.delete(session)
      over.push(waiter)
    }
    return over
  }

  /** Removes and returns the waiter of this session, if any. */
  take(session: FetchSession): Waiter | undefined {
    const waiter = this.#delayed.get(session)?.waiter
    this.#delayed.delete(session)
    return waiter
  }
}
