// The time that a connection's actor spends on its client, for the quota `request_percentage`.
import type { Clock } from '@actorlog/io-interfaces'

/** Adds up the time between `begin` and `end`; waiting for records or replicas happens outside of those. */
export class HandlingTime {
  /** Set only between `begin` and `end`. */
  #clock: Clock | undefined
  #since = 0
  #ms = 0

  begin(clock: Clock): void {
    this.#clock = clock
    this.#since = clock.now()
  }

  /** Reads no clock without a `begin`. */
  end(): void {
    this.#count()
    this.#clock = undefined
  }

  /** The milliseconds since the last call, so what follows a response, such as its writing, counts with the next. */
  readonly take = (): number => {
    this.#count()
    const ms = this.#ms
    this.#ms = 0
    return ms
  }

  #count(): void {
    if (this.#clock === undefined) return
    const now = this.#clock.now()
    this.#ms += now - this.#since
    this.#since = now
  }
}
