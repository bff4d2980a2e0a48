// The doors of the actors of a system whose cluster runs in virtual time.
import type { Clock, Millis } from '@actorlog/io-interfaces'
import type { ActorDoors } from '../../actor-doors.ts'

/** A turn takes a moment, so that an actor which keeps telling itself cannot stop time. */
const TURN_MS = 0.001

/** The clock and timers of a simulation, as a client has them. */
export interface SimulatedTime {
  readonly clock: Clock
  timer(afterMs: Millis, due: () => void): () => void
}

/** Code takes no virtual time, and no virtual timer keeps a process alive. */
export function simulatedDoors(time: SimulatedTime): ActorDoors {
  const { clock } = time
  return {
    clock,
    timer: (afterMs, due) => ({
      cancel: time.timer(Math.max(1, afterMs), due),
      ref() {
        return this
      },
      unref() {
        return this
      },
    }),
    nextTurn: (work) => void time.timer(TURN_MS, work),
    allowsTicks: () => false,
    loopTimes: () => ({ idle: clock.now(), active: 0 }),
  }
}
