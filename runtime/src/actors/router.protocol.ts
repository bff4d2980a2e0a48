// The one message between the threads of a system: a piece of a serialized batch of frames.
import type { ActorRef } from '../actor.ts'

type Int32 = number

/** What the router of a thread understands. */
export interface RouterProtocol {
  chunk(message: {
    /** The sender's thread, how often it has started, and its router. */
    readonly from: Int32
    readonly generation: Int32
    readonly router: ActorRef<RouterProtocol>
    readonly isLast: boolean
    readonly bytes: Uint8Array
  }): void
}
