// The doors through which users' actors reach time. They use no clock and no timer beside these.
import type { Clock, Millis } from '@actorlog/io-interfaces'

/** A timer that is set. It keeps its process alive until `unref`. */
export interface DoorTimer {
  cancel(): void
  ref(): this
  unref(): this
}

/** The time of one thread's actors. */
export interface ActorDoors {
  readonly clock: Clock
  /** Calls `due` once, after at least 1 ms. `afterMs` is at most `TIMER_MS_MAX`. */
  timer(afterMs: Millis, due: () => void): DoorTimer
  /** Calls `work` in a later turn of the event loop. */
  nextTurn(work: () => void): void
  /** Whether work may go on in a tick of Node. If not, whoever owns `nextTurn` decides when it runs. */
  allowsTicks(): boolean
  /** For how long the event loop has waited and worked so far. */
  loopTimes(): { readonly idle: Millis; readonly active: Millis }
}
