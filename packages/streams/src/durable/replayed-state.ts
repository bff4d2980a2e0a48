// The state of an actor with `apply` as recovery would find it. Snapshots are taken from this one rather than from the
// state that handlers see, so they equal a replay whatever else a handler has changed.
//
// A large state is not checked after every handler. So `apply` may put a value into it that cannot be stored, and the
// ask still succeeds. The actor then runs on without snapshots, with a warning.
import { isDeepStrictEqual } from 'node:util'
import { messageOf } from '@actorlog/runtime/actors'
import { warn } from '../cluster/thread-client.ts'
import { deserializeValue } from '../state/deserialize-value.ts'
import { serializeValue } from '../state/serialize-value.ts'
import { checkStorable } from '../state/storable.ts'
import type { Encoded } from './records.ts'

/** A larger state is checked less often than after each message, so that the check costs each about this much. */
const CHECKED_VALUES_PER_MESSAGE = 1000

/** A serialized state, and the events since. */
export class ReplayedState {
  readonly #label: string
  readonly #apply: (state: unknown, event: Encoded) => void
  /** Undefined once the events give a state that cannot be stored; the actor then goes on without snapshots. */
  #bytes: Uint8Array | undefined
  #events: Encoded[] = []
  #checksToSkip = 0
  #hasWarned = false
  #handlers = 0

  constructor(label: string, state: unknown, apply: (state: unknown, event: Encoded) => void) {
    this.#label = label
    this.#apply = apply
    this.#store(() => state)
  }

  /** Takes the events of a handler; throws if they have put something into its state that a snapshot cannot hold. */
  add(events: readonly Encoded[], live: unknown): void {
    if (this.#bytes === undefined) return
    if (this.#checksToSkip-- <= 0)
      this.#checksToSkip = Math.floor(checkStorable(live, this.#label) / CHECKED_VALUES_PER_MESSAGE)
    for (const event of events) this.#events.push(event)
  }

  /** Whether the handlers' state is what the events give. */
  equals(live: unknown): boolean {
    const bytes = this.#catchUp()
    if (bytes === undefined) return false
    try {
      const liveBytes = serializeValue(live)
      // Equal values may differ in the order of their fields.
      return (
        Buffer.compare(bytes, liveBytes) === 0 ||
        isDeepStrictEqual(deserializeValue(bytes), deserializeValue(liveBytes))
      )
    } catch {
      // It holds a value that cannot be stored, which the replayed state does not.
      return false
    }
  }

  /** Compares the states after 2, 4, 8, … handlers, since a handler that forgets `persist` leads to no snapshot. */
  handled(live: unknown): void {
    if (++this.#handlers > 1 && Number.isInteger(Math.log2(this.#handlers))) this.snapshot(live)
  }

  snapshot(live: unknown): Uint8Array | undefined {
    const bytes = this.#catchUp()
    if (bytes !== undefined && !this.#hasWarned && !this.equals(live)) {
      this.#hasWarned = true
      warn(
        `The state of ${this.#label} differs from what its events give, and a restart loses the difference. Change it only in 'apply', and there only by what the event holds.`,
      )
    }
    return bytes
  }

  #catchUp(): Uint8Array | undefined {
    const bytes = this.#bytes
    if (bytes === undefined || this.#events.length === 0) return bytes
    this.#store(() => {
      const state = deserializeValue(bytes)
      for (const event of this.#events.splice(0)) this.#apply(state, event)
      return state
    })
    return this.#bytes
  }

  #store(compute: () => unknown): void {
    try {
      const state = compute()
      checkStorable(state, this.#label)
      this.#bytes = serializeValue(state)
    } catch (error) {
      this.#bytes = undefined
      warn(
        `${this.#label} gets no snapshots, so its recovery replays more events: ${messageOf(error)}`,
      )
    }
  }
}
