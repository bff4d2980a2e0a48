// The doors of users' actors in real time.
//
// A timer belongs to the clock that measures it. A test runner's fake timers leave that clock alone, so the actors
// keep Node's own timers. Whoever replaces the clock too, as a simulation does, gets the timers with it.
import { performance } from 'node:perf_hooks'
import timers from 'node:timers'
import type { Millis } from '@actorlog/io-interfaces'
import type { ActorDoors, DoorTimer } from '../actor-doors.ts'
import { openSharedClock } from './shared-clock.ts'

type Timeouts = Pick<typeof globalThis, 'setTimeout' | 'clearTimeout'>

const LOADED = { now: performance.now, setImmediate, nextTick: process.nextTick }
/** Fakes that are on while this module loads hide Node's own, and would never fire once their test has ended. */
const OWN_TIMEOUTS: Timeouts =
  timers.setTimeout.name === 'setTimeout'
    ? { setTimeout: timers.setTimeout, clearTimeout: timers.clearTimeout }
    : globalThis

class NodeTimer implements DoorTimer {
  readonly #timeout: NodeJS.Timeout
  readonly #clear: Timeouts['clearTimeout']

  constructor({ setTimeout, clearTimeout }: Timeouts, afterMs: Millis, due: () => void) {
    this.#timeout = setTimeout(due, afterMs)
    this.#clear = clearTimeout
  }

  cancel(): void {
    this.#clear.call(undefined, this.#timeout)
  }

  ref(): this {
    this.#timeout.ref()
    return this
  }

  unref(): this {
    this.#timeout.unref()
    return this
  }
}

/** The clocks of all threads have one origin, so a deadline may pass from one to another. */
export function nodeActorDoors(): ActorDoors {
  return {
    clock: openSharedClock(),
    timer: (afterMs, due) =>
      new NodeTimer(performance.now === LOADED.now ? OWN_TIMEOUTS : globalThis, afterMs, due),
    nextTurn: (work) => void setImmediate(work),
    allowsTicks: () => setImmediate === LOADED.setImmediate && process.nextTick === LOADED.nextTick,
    loopTimes: () => performance.eventLoopUtilization(),
  }
}
