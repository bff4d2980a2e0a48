// Runs code with promises inside a simulation. Virtual time stops for each turn, until all the promise callbacks that
// follow from it have run; meanwhile the global timers and clocks are those of the process whose turn it is.
import { setImmediate } from 'node:timers'
import type { ClientDoors } from '@actorlog/client'
import { current } from '@actorlog/io-node/sources'
import { type TimerFunctions, timerFunctions } from '../../hosted/inside/virtual-timers.ts'

/** A process may begin in a turn, where `Date` is a proxy whose `now` would be taken for the original. */
const RealDate = Date

/** A global function, and its replacement during a turn. */
export type Override = readonly [owner: object, name: string, value: unknown]

/** Node's timer functions in a process with these doors. */
export function timersOf({ timer }: ClientDoors): TimerFunctions {
  const cancels = new Map<number, () => void>()
  let last = 0
  return timerFunctions({
    startTimer(afterMs, due) {
      const id = ++last
      const cancel = timer(afterMs, () => {
        cancels.delete(id)
        due()
      })
      cancels.set(id, cancel)
      return id
    },
    cancelTimer(id) {
      cancels.get(id)?.()
      cancels.delete(id)
    },
    // A simulated process ends only when it is killed.
    setReferenced() {},
  })
}

/** The globals of a process with these doors. */
export function overridesOf(
  doors: ClientDoors,
  warn: (warning: unknown) => void,
): readonly Override[] {
  const { clock, random } = doors
  return [
    ...Object.entries(timersOf(doors)).map(([name, value]): Override => [globalThis, name, value]),
    [Object.getPrototypeOf(performance), 'now', () => clock.now()],
    [RealDate, 'now', () => Math.floor(clock.timestamp())],
    [current, 'virtualClock', clock],
    [Math, 'random', () => random.next()],
    [process, 'emitWarning', warn],
  ]
}

/**
 * Schedules a turn; the caller must interrupt the simulation, which continues in a later immediate. Node runs all
 * promise callbacks between two adjacent immediates, and nothing else, so no other code sees the overrides.
 */
export function scheduleTurn(overrides: readonly Override[], work: () => void): void {
  let restore: () => void
  setImmediate(() => {
    restore = applyOverrides(overrides)
    work()
  })
  setImmediate(() => restore())
}

/** Replaces the globals, until the returned function is called. */
export function applyOverrides(overrides: readonly Override[]): () => void {
  const originals = overrides.map(([owner, name]) => Reflect.get(owner, name))
  for (const [owner, name, value] of overrides) Reflect.set(owner, name, value)
  return () => {
    for (const [at, [owner, name]] of overrides.entries()) Reflect.set(owner, name, originals[at])
  }
}
