// With the timing 'fast', how long the fetches of one connection wait while there is nothing to return. A consumer
// such as kafkajs closes, pauses, seeks and sends heartbeats only between two fetches, so a test waits for the fetch.
// The wait grows with the time since the connection's last records, which keeps an idle consumer cheap.
import type { FetchWaits } from '../protocols/fetch-protocol.ts'
import { ConsumerRests } from './consumer-rests.ts'
import { idleWaitMs } from './idle-wait.ts'

const WAIT_MS_MIN = 20
/** The wait rises quickly to this, so that each record costs only a few further fetches. */
const SHORT_WAIT_MS_MAX = 200

/** What a Fetch or ShareFetch asks for. */
interface AskedWait {
  readonly maxWaitMs: number
  readonly minBytes: number
}

/** Of the response to a Fetch or ShareFetch. The records are bytes, or a list of their parts. */
interface FetchedPartition {
  readonly errorCode?: number | undefined
  readonly records?: { readonly length: number } | null | undefined
}

interface FetchedTopic {
  readonly partitions?: readonly FetchedPartition[] | undefined
}

/** Of one connection. */
export class EmptyFetches {
  readonly #rests = new ConsumerRests()
  /** When the last response with records left, or else the first request arrived. */
  #activeAt: number | undefined
  /** When the first of the fetches that were answered early would have ended. */
  #dueAt = Number.NEGATIVE_INFINITY

  waitsOf({ maxWaitMs, minBytes }: AskedWait, now: number): FetchWaits {
    this.#activeAt ??= now
    this.#rests.asked(now)
    const idleMs = now - this.#activeAt
    const shortMs = Math.min(SHORT_WAIT_MS_MAX, Math.round(idleMs / 2))
    const emptyWaitMs = this.#rests.wouldRest(now)
      ? maxWaitMs
      : Math.max(WAIT_MS_MIN, shortMs, idleWaitMs(idleMs))
    if (minBytes <= 1) return { maxWaitMs, emptyWaitMs }
    // Records below `minBytes` leave at the deadline. If each early answer began a new one, they would leave later than
    // without the option.
    if (this.#dueAt <= now) this.#dueAt = now + maxWaitMs
    return { maxWaitMs: Math.min(maxWaitMs, Math.ceil(this.#dueAt - now)), emptyWaitMs }
  }

  answered(topics: readonly FetchedTopic[] | undefined, now: number): void {
    const isEmpty = !hasRecords(topics)
    // Most clients back off after an error.
    this.#rests.answered(isEmpty && !hasErrors(topics), now)
    if (isEmpty) return
    this.#activeAt = now
    this.#dueAt = Number.NEGATIVE_INFINITY
  }
}

function hasErrors(topics: readonly FetchedTopic[] = []): boolean {
  return topics.some(({ partitions = [] }) =>
    partitions.some(({ errorCode = 0 }) => errorCode !== 0),
  )
}

/** Whether the response to a Fetch or ShareFetch has any. */
export function hasRecords(topics: readonly FetchedTopic[] = []): boolean {
  return topics.some(({ partitions = [] }) =>
    partitions.some(({ records }) => (records?.length ?? 0) > 0),
  )
}
