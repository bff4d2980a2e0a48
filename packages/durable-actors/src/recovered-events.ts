// The events that a recovery has applied. They may have put a constant into the state, which `apply` can tell from its
// copy in a snapshot. A second replay shows that, since only a constant is then in both states. Pure.
import { serializeChecking } from '@actorlog/stateful-engine/state'
import { ExactCopies } from './exact-copies.ts'
import { type Encoded, sizeOfEntries } from './records.ts'
import { bytesOf, type ReplaySettings, replayOn } from './replayed-state.ts'

/** What the events may take beyond twice the state, which is more than spaced snapshots leave. */
const SPARE_BYTES = 1024 * 1024

/** One for each recovery that applies events. */
export class RecoveredEvents {
  /** Undefined if that state cannot be stored. */
  readonly #before: Uint8Array | undefined
  /** Undefined once they are too many to keep. */
  #events: Encoded[] | undefined = []
  #bytesLeft: number

  /** Takes the state before the first event. */
  constructor(state: unknown) {
    this.#before = bytesOf(state)
    this.#bytesLeft = SPARE_BYTES + 2 * (this.#before?.length ?? 0)
  }

  add({ encoding, value, time }: Encoded): void {
    if (this.#events === undefined) return
    const event = { encoding, value: value && Buffer.from(value), time }
    this.#events.push(event)
    this.#bytesLeft -= sizeOfEntries([event])
    if (this.#bytesLeft < 0) this.#events = undefined
  }

  /** Whether the state may hold a constant of these events, or anything else that a snapshot does not keep. */
  mayHaveLeftConstant(live: unknown, settings: ReplaySettings): boolean {
    if (this.#before === undefined || this.#events === undefined) return true
    const copies = new ExactCopies()
    try {
      serializeChecking(replayOn(this.#before, this.#events, settings), copies.see)
      serializeChecking(live, copies.see)
      return !copies.areCertain
    } catch {
      // Nothing is known then.
      return true
    }
  }
}
