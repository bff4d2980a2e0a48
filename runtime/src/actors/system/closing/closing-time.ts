// The time of a closing system. Each step has the same time: the messages, each turn of the hooks `stop`, what those
// have sent, and the rest. Without a given timeout, that time begins anew whenever an accepted message finishes.
import type { Millis } from '@actorlog/io-interfaces'
import { TimeLimit } from '../../scheduling/time-limit.ts'
import type { Endpoint } from '../../thread/endpoint.ts'

/** After the timeout, a thread that does not answer within this time counts as blocked. */
export const ANSWER_MS = 250
/** What all steps together have beyond twice a given timeout. */
const EXTRA_MS = 1250

/** One for each system that closes. */
export class ClosingTime {
  stepMs: Millis
  readonly #endpoint: Endpoint
  /** Whether the first call of `close` has given a timeout. That of a later call only adds a limit. */
  readonly #isGiven: boolean
  #endsAt: Millis = Number.POSITIVE_INFINITY
  #step: TimeLimit | undefined

  constructor(endpoint: Endpoint, defaultMs: Millis, givenMs: Millis | undefined) {
    this.#endpoint = endpoint
    this.stepMs = givenMs ?? defaultMs
    this.#isGiven = givenMs !== undefined
    if (givenMs !== undefined) this.limit(givenMs)
  }

  get isOver(): boolean {
    return this.#endpoint.clock.now() > this.#endsAt
  }

  /** Resolves when the time of the latest step has passed. */
  get stepReached(): Promise<void> | undefined {
    return this.#step?.reached
  }

  /** A call of `close` has given a timeout. It limits each step, and all steps together have it twice. */
  limit(timeoutMs: Millis): void {
    const extraMs = timeoutMs === 0 ? 0 : EXTRA_MS
    this.stepMs = Math.min(this.stepMs, timeoutMs)
    this.#endsAt = Math.min(this.#endsAt, this.#endpoint.clock.now() + 2 * timeoutMs + extraMs)
    this.#step?.shorten(timeoutMs)
  }

  /** Runs a step, and gives false if its time passes first. Only a timeout of 0 shortens it below `leastMs`. */
  allows(
    step: (limit: TimeLimit) => Promise<unknown>,
    leastMs: Millis = ANSWER_MS,
  ): Promise<boolean> {
    const leftMs = this.#endsAt - this.#endpoint.clock.now()
    const timeMs = Math.min(this.stepMs && Math.max(this.stepMs, leastMs), leftMs)
    this.end()
    this.#step = new TimeLimit(
      this.#endpoint.doors,
      timeMs,
      this.#isGiven ? undefined : () => this.#leftAfterProgress(),
    )
    return this.#step.allows(step(this.#step))
  }

  end(): void {
    this.#step?.end()
  }

  #leftAfterProgress(): Millis {
    const { table, clock } = this.#endpoint
    // This thread may have been blocked, while other threads have finished its messages.
    this.#endpoint.receiveAll()
    return Math.min(table.progressAt + this.stepMs, this.#endsAt) - clock.now()
  }
}
