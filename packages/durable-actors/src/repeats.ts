// Decides which failures of a journal's requests are repeated, and paces the attempts.
import { ActorlogError } from '@actorlog/client'
import { exponentialBackoffMs } from '@actorlog/io-interfaces'
import type { Thread } from '@actorlog/runtime/actors'
import { doorsOfThread, isExpiredId, sleep } from '@actorlog/stateful-engine/cluster'

/** What an expired id or a transaction's timeout gives, and a new producer cures; and an error without a reason. */
const CURABLE: readonly string[] = [
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'INVALID_TXN_STATE',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'PRODUCER_FENCED',
  'TRANSACTION_ABORTABLE',
  'UNKNOWN_PRODUCER_ID',
  'UNKNOWN_SERVER_ERROR',
]
/** So many such errors in a row are a refusal, as of a write that always outlasts `transactionTimeout`. */
const CURES_MAX = 10
const PAUSE_MS_MIN = 10
const PAUSE_MS_MAX = 2000

/** The attempts at one write, confirmation or recovery. */
export class Repeats {
  /** Whether an attempt has found the transactional id expired. */
  hasExpiredId = false
  readonly #thread: Thread
  readonly #signal: AbortSignal
  #attempts = 0
  #cures = 0

  /** `signal` ends the attempts. */
  constructor(thread: Thread, signal: AbortSignal) {
    this.#thread = thread
    this.#signal = signal
  }

  /** Whether the last failure was one that is repeated without a limit. */
  get isOutage(): boolean {
    return this.#cures === 0
  }

  /** Counts a failed attempt, and says whether another may follow. */
  allows(error: unknown): boolean {
    const causes = clientErrorsIn(error)
    this.hasExpiredId ||= isExpiredId(error)
    if (this.#signal.aborted) return false
    if (causes.some(({ code }) => CURABLE.includes(code))) return ++this.#cures < CURES_MAX
    this.#cures = 0
    return causes.some(({ retriable, code }) => retriable || code === 'TIMED_OUT')
  }

  /** Resolves with false if the attempts were ended meanwhile. */
  async pause(): Promise<boolean> {
    const doors = doorsOfThread(this.#thread)
    const longestMs = exponentialBackoffMs(PAUSE_MS_MIN, this.#attempts++, PAUSE_MS_MAX)
    await sleep(doors, Math.ceil((longestMs * (1 + doors.random.next())) / 2))
    return !this.#signal.aborted
  }
}

/** An aborted transaction is not retriable itself, but its cause may be. */
function clientErrorsIn(error: unknown): ActorlogError[] {
  return error instanceof ActorlogError ? [error, ...clientErrorsIn(error.cause)] : []
}
