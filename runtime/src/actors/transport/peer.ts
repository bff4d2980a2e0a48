// A thread as the actors of one thread reach it: another thread, or their own.
import type { Millis } from '@actorlog/io-interfaces'
import type { Packed } from '../values/packed.ts'
import type { Frame, STOP } from './frames.ts'

/** One start of a thread. */
export interface Peer {
  readonly index: number
  readonly isDead: boolean
  /** Changes with each frame that an answer must not overtake. */
  readonly sentCount: number
  /** Sends a message to an actor. `MessageFrame` explains the arguments. */
  deliver(
    key: string,
    window: number,
    ask: number,
    deadline: Millis,
    message: string | typeof STOP,
    args: Packed,
  ): void
  /** Answers an ask. The answer leaves at once. */
  reply(window: number, ask: number, value: Packed): void
  /** Returns the credit of a tell that was handled. */
  credit(window: number): void
  send(frame: Frame): void
  /** Sends a frame that must not depend on what this thread does next. It follows all frames so far, to any thread. */
  sendNow(frame: Frame): void
  /** Whether the peer has given up an ask, although the frame that says so has not been received yet. */
  hasAborted(ask: number): boolean
}
