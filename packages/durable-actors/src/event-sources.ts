// The time and chance of `apply`. Its clocks show a time that is stored with the event.
import type { Reading, ReplayedSources } from '@actorlog/io-node/sources'
import { callWithSources } from '@actorlog/io-node/sources'
import type { JournalSettings } from './replay.ts'

/** One for each event that is applied. */
export class EventSources implements ReplayedSources {
  readonly hasOwnDate = true
  /** A new event gets its time when `apply` first reads a clock, so other events need not store one. */
  time: number | undefined
  /** The first call that has drawn a random value. */
  draw: string | undefined
  readonly #clock: { timestamp(): number } | undefined

  /** Takes the time of a stored event, or the clock for a new one. */
  constructor(time: number | undefined, clock?: { timestamp(): number }) {
    this.time = time
    this.#clock = clock
  }

  /** Returns what `apply` returns. */
  call(apply: JournalSettings['apply'], state: unknown, event: unknown): unknown {
    return apply && callWithSources(this, apply, state, event)
  }

  read(reading: Reading): number | undefined {
    if (reading === 'random') return this.drawn('Math.random()')
    this.time ??= this.#clock && Math.floor(this.#clock.timestamp())
    return this.time
  }

  uuid(call: string): undefined {
    return this.drawn(call)
  }

  drawn(call: string): undefined {
    this.draw ??= call
  }
}
