// Counts an actor's failures, and decides the back-off before its next instance or when to give up.
import { exponentialBackoffMs, type Millis, type Random } from '@actorlog/io-interfaces'
import type { RestartSupervision, Supervision } from './system.ts'

const BACKOFF_MS_MIN = 100
const BACKOFF_MS_MAX = 10_000
const JITTER = 0.2
const QUIET_MS = 10_000

/** The supervision of actors for which none is specified. */
export const DEFAULT_SUPERVISION: Supervision = { onFailure: 'restart' }

/** The recent failures of one actor. */
export class FailureHistory {
  #count: number
  #startedAt: Millis = 0

  /** `count` continues a history that another thread has begun. */
  constructor(count = 0) {
    this.#count = count
  }

  /** Failures since the last quiet period. */
  get count(): number {
    return this.#count
  }

  /** A new instance has started. The quiet period counts from here, so that a back-off does not count as quiet. */
  started(now: Millis): void {
    this.#startedAt = now
  }

  /** Records a failure. */
  failed(supervision: RestartSupervision, now: Millis): void {
    if (now - this.#startedAt >= (supervision.quietMs ?? QUIET_MS)) this.#count = 0
    this.#count++
  }

  isEnough(supervision: RestartSupervision): boolean {
    return this.#count > (supervision.restartsMax ?? Number.POSITIVE_INFINITY)
  }

  /** The back-off before the next instance. */
  backoffMs(supervision: RestartSupervision, random: Random): Millis {
    const { backoffMsMin = BACKOFF_MS_MIN, backoffMsMax = BACKOFF_MS_MAX } = supervision
    const pause = exponentialBackoffMs(backoffMsMin, this.#count - 1, backoffMsMax)
    return pause * (1 + (supervision.jitter ?? JITTER) * random.next())
  }
}
