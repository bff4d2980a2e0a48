// The one message between the threads of a system: a piece of a serialized batch of frames.

type Int32 = number

/** What the router of a thread understands. */
export interface RouterProtocol {
  chunk(message: {
    /** The sender's thread, and how often it has started. */
    readonly from: Int32
    readonly generation: Int32
    readonly isLast: boolean
    readonly bytes: Uint8Array
  }): void
}
