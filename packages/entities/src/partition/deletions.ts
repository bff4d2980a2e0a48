// A deletion from outside an entity. It is a message, so it keeps its place behind the earlier ones. But none of those
// may block it: while it waits, they are given up instead of being held or retried.
import type { Store } from '@actorlog/stateful-engine/program'
import { decodeValue, encodeValue } from '@actorlog/stateful-engine/state'
import type { EntityContext } from '../handler/context.ts'
import type { Mail } from '../mailbox/mail.ts'
import type { Handler } from '../settings.ts'
import { deletionKey } from '../store/records.ts'

type Place = Pick<Mail, 'sequence' | 'time'>

/** Every kind has it. It is given no state, as that may be the very thing that this code cannot use. */
export const DELETION_HANDLER: Handler = {
  handle(this: EntityContext): void {
    this.delete()
  },
  retry: { attempts: 1, backoffMs: 0, isRetried: () => false },
  isReadOnly: false,
}

/** The last deletion that waits for each entity of a partition. */
export class Deletions {
  readonly #store: Store

  constructor(store: Store) {
    this.#store = store
  }

  add({ id, sequence, time }: Mail): void {
    this.#store.put(deletionKey(id), { value: encodeValue({ sequence, time } satisfies Place) })
  }

  /** The deletion is its entity's first message now. */
  reached({ id, sequence }: Mail): void {
    if ((this.#of(id)?.sequence ?? Number.POSITIVE_INFINITY) <= sequence)
      this.#store.delete(deletionKey(id))
  }

  /** Whether one waits behind the message. A timer that has gone ahead of it has a higher sequence. */
  isBehind({ id, sequence, time = 0 }: Mail): boolean {
    const deletion = this.#of(id)
    return deletion !== undefined && (sequence < deletion.sequence || time <= (deletion.time ?? 0))
  }

  #of(id: string): Place | undefined {
    const stored = this.#store.get(deletionKey(id))
    return stored && decodeValue<Place>(stored.value)
  }
}
