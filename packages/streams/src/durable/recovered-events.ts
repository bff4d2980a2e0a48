// The events that a recovery has applied. They may have put a constant into the state, which `apply` can tell from its
// copy in a snapshot. A second replay shows that, since only a constant is then in both states. Pure.
import { serializeChecking, serializeValue } from '../state/serialize-value.ts'
import { type Encoded, sizeOfEntries } from './records.ts'
import type { JournalSettings } from './replay.ts'
import { replayOn, sharingCheck } from './replayed-state.ts'

/** What the events may take beyond twice the state, which is more than spaced snapshots leave. */
const SPARE_BYTES = 1024 * 1024

/** One for each recovery that applies events. */
export class RecoveredEvents {
  readonly #before: Uint8Array
  /** Undefined once they are too many to keep. */
  #events: Encoded[] | undefined = []
  #bytesLeft: number

  /** Takes the state before the first event. */
  constructor(state: unknown) {
    this.#before = serializeValue(state)
    this.#bytesLeft = SPARE_BYTES + 2 * this.#before.length
  }

  add({ encoding, value }: Encoded): void {
    if (this.#events === undefined) return
    const event = { encoding, value: value && Buffer.from(value) }
    this.#events.push(event)
    this.#bytesLeft -= sizeOfEntries([event])
    if (this.#bytesLeft < 0) this.#events = undefined
  }

  /** Whether the state may still hold a constant of these events. */
  mayHaveLeftConstant(live: unknown, settings: JournalSettings): boolean {
    if (this.#events === undefined) return true
    let isShared = false
    const see = sharingCheck(() => (isShared = true))
    try {
      serializeChecking(replayOn(this.#before, this.#events, settings), see)
      serializeChecking(live, see)
      return isShared
    } catch {
      // Nothing is known then.
      return true
    }
  }
}
