// Holds the tells of a durable actor's handler until its changes are committed. All actors of a thread share their
// refs, so only the asynchronous context shows which handler is sending.

import { AsyncLocalStorage } from 'node:async_hooks'
import { fieldOf, isError } from '@actorlog/io-node/errors'
import type { DropReason } from '../api/events.ts'
import { discard, type Packed } from '../values/packed.ts'

/** A message that waits for a commit. */
export interface HeldMessage {
  readonly args?: Packed
  send(): void
  drop(reason: DropReason): void
}

const current = new AsyncLocalStorage<Outbox>()

/** The messages of one call of a handler or hook. */
export class Outbox {
  isOpen = true
  readonly #held: HeldMessage[] = []

  /** The outbox of the calling code. What a handler leaves running after its commit has none. */
  static current(): Outbox | undefined {
    const outbox = current.getStore()
    return outbox?.isOpen ? outbox : undefined
  }

  get count(): number {
    return this.#held.length
  }

  run<Result>(work: () => Result): Result {
    return current.run(this, work)
  }

  hold(message: HeldMessage): void {
    this.#held.push(message)
  }

  send(): void {
    for (const message of this.#close()) message.send()
  }

  drop(reason: DropReason): void {
    for (const message of this.#close()) message.drop(reason)
  }

  /** For a call whose messages were never meant to leave. They are no dead letters. */
  discard(): void {
    for (const { args } of this.#close()) discard(args)
  }

  #close(): HeldMessage[] {
    this.isOpen = false
    return this.#held.splice(0)
  }
}

export function dropReasonOf(error: unknown): DropReason {
  // Not `instanceof`: the journal may come from another copy of this library.
  const outcome = isError(error) ? fieldOf(error, 'outcome') : undefined
  return outcome === 'unknown' ? 'commit-unknown' : 'not-committed'
}
