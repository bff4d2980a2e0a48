// The foundation of a simulated world's parts: virtual time, keyed randomness, and the hash of all events. Parts depend
// on nothing else of the simulation, so that each can be tested with a kernel of a few lines.
import type { Removal } from '@actorlog/chaos/world'
import type { Random } from '@actorlog/io-interfaces'
import type { Arrivals } from '@actorlog/runtime'

/** Virtual time and randomness. */
export interface Kernel {
  /** In whole µs since the start. */
  readonly nowUs: number
  /** Runs once after `afterUs` (a whole number, at least 0), behind everything already scheduled for that time. */
  plan(afterUs: number, run: () => void): Removal
  /** Plans what a fault may delay. */
  readonly arrivals: Arrivals
  /** The random stream for a key; always the same object. */
  random(key: string): Random
  /** Adds to the event hash whatever a part does without a message to an actor. */
  note(what: number, value: number): void
}
