// What a deferred answer and a stream have in common: a call that stays open after its handler's turn.
import type { Address } from '../api/address.ts'
import type { Settings } from '../api/options.ts'
import type { HandlerCall, Sequel } from '../delivery/handler-call.ts'
import type { Envelope } from '../delivery/mailbox.ts'
import type { Endpoint } from '../thread/endpoint.ts'

/** What they use of their actor. */
export interface CallOwner {
  readonly endpoint: Endpoint
  readonly parts: { readonly key: string; readonly address: Address; readonly settings: Settings }
  readonly hasMissedTimer: boolean
  enqueue(envelope: Envelope): void
  /** The idle time of an actor by key begins anew. */
  noteActivity(): void
  /** Whether the running handler would get the very next turn of its thread. */
  mayKeepTurn(): boolean
  /** An error that no asker receives. */
  report(handler: string, error: unknown): void
}

/** What they tell `MessagesAside`. */
export interface OpenCalls {
  readonly owner: CallOwner
  /** Frees the message's place in the mailbox. */
  putAside(envelope: Envelope): void
  closed(open: OpenCall): void
}

/** A call that is answered later. */
export interface OpenCall extends Sequel {
  readonly call: HandlerCall
  /** Whether it ends without any further message, so that `close` waits for it. */
  readonly isAtWork: boolean
  /** Its caller has given up. */
  abort(): void
  /** Its reader has room for further items. */
  demand?(count: number): void
}
