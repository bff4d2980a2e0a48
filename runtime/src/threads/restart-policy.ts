// Decides what happens after a thread dies: it stays down until started explicitly, or it restarts, immediately the
// first time and after a growing back-off if it keeps dying.
import { exponentialBackoffMs, type Millis } from '@actorlog/io-interfaces'

/** Whether and when a dead thread is restarted. */
export type RestartPolicy =
  | { readonly onDeath: 'stayDead' }
  | {
      readonly onDeath: 'restart'
      /** The pause before the second consecutive restart; the first has none. Default 100 ms. */
      readonly backoffMsMin?: number
      /** Default 10 s. */
      readonly backoffMsMax?: number
      /** After this time without a death the back-off starts over. Default 60 s. */
      readonly quietMs?: number
    }

const BACKOFF_MS_MIN = 100
const BACKOFF_MS_MAX = 10_000
const QUIET_MS = 60_000

/** Counts the deaths of one thread and computes the back-off after each. */
export class RestartClock {
  readonly #policy: RestartPolicy
  #deaths = 0
  #startedAt: Millis = 0

  constructor(policy: RestartPolicy) {
    this.#policy = policy
  }

  started(now: Millis): void {
    this.#startedAt = now
  }

  /** The pause before the next start; undefined if the thread stays down. */
  pauseAfterDeath(now: Millis): Millis | undefined {
    const policy = this.#policy
    if (policy.onDeath === 'stayDead') return undefined
    if (now - this.#startedAt >= (policy.quietMs ?? QUIET_MS)) this.#deaths = 0
    const doublings = this.#deaths++ - 1
    if (doublings < 0) return 0
    const { backoffMsMin = BACKOFF_MS_MIN, backoffMsMax = BACKOFF_MS_MAX } = policy
    return exponentialBackoffMs(backoffMsMin, Math.min(doublings, 20), backoffMsMax)
  }
}
