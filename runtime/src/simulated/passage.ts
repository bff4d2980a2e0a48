// A message between two nodes of a simulation, and its fate.
import type { AnyMessage } from '../core/control.ts'

/** A message as it is about to leave. */
export interface Passage {
  readonly from: string
  readonly to: string
  /** `control` carries the runtime's own messages: watches, terminations, failed asks. */
  readonly lane: 'data' | 'control'
  /** The message of an actor; undefined for replies and control messages. */
  readonly message: AnyMessage | undefined
  /** The ask that a message belongs to, or that a reply answers; 0 for neither. */
  readonly ask: number
}

/** How many copies arrive, after what delay, and whether they may overtake earlier messages. */
export interface PassageFate {
  readonly copies: 0 | 1 | 2
  readonly delayMs: number
  readonly mayOvertake?: boolean
  /** The extra delay of the second copy, regardless of other messages. Default 0. */
  readonly againAfterMs?: number
  /** The number of the fault whose healing ends the delay. */
  readonly fault?: number
}
