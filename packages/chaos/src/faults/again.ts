// Building blocks of several kinds of faults: actions that recur at random intervals, combined removals, and brokers
// that restart.
import type { Random } from '@actorlog/io-interfaces'
import type { Removal } from '../world/hook.ts'
import type { World } from '../world/world.ts'

/** Bounds of an interval in ms, both included. */
export interface Gap {
  readonly msMin: number
  readonly msMax: number
}

/** Calls `act` now, and then repeatedly after random gaps, until removed. */
export function again(world: World, random: Random, gap: Gap, act: () => void): Removal {
  let pending: Removal = () => {}
  const turn = () => {
    // Scheduled first: `act` may end the recurrence.
    pending = world.later(drawMs(random, gap), turn)
    act()
  }
  turn()
  return () => pending()
}

/** Turns something on and off after random gaps, starting with on; removing it turns it off. */
export function onAndOff(
  world: World,
  random: Random,
  gaps: { readonly on: Gap; readonly off: Gap },
  turnOn: () => Removal,
): Removal {
  let turnOff: Removal = () => {}
  let pending: Removal = () => {}
  const on = () => {
    turnOff = turnOn()
    pending = world.later(drawMs(random, gaps.on), off)
  }
  const off = () => {
    turnOff()
    pending = world.later(drawMs(random, gaps.off), on)
  }
  on()
  return () => {
    pending()
    turnOff()
  }
}

/** A whole number of ms. */
export function drawMs(random: Random, { msMin, msMax }: Gap): number {
  const least = Math.max(1, Math.round(msMin))
  return least + random.below(Math.max(0, Math.round(msMax) - least) + 1)
}

/** Calls all removals, the last one first. */
export function allOf(removals: readonly Removal[]): Removal {
  return () => {
    for (const removal of removals.toReversed()) removal()
  }
}

/** Starts those of the brokers that are down. */
export function startAll({ processes }: World, brokers: readonly number[]): void {
  for (const broker of brokers) {
    if (processes.state(broker) === 'down') processes.start(broker)
  }
}

/** Kills the brokers that are not down yet, and starts them all: what an impatient operator does. */
export function restartAll(world: World, brokers: Iterable<number>): void {
  for (const broker of brokers) {
    world.processes.kill(broker)
    startAll(world, [broker])
  }
}

/** The name of a broker on the network and among clocks. */
export function brokerParty(broker: number): string {
  return `broker-${broker}`
}
