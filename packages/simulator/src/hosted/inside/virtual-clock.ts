// Makes all of a program's clocks show the simulation's time.
import { performance } from 'node:perf_hooks'
import { current, dateWith, wrapSources } from '@actorlog/io-node/sources'
import type { OutsideWorld } from './outside-world.ts'

const RealDate = Date

/** `Date` with another wall clock. */
export function virtualDate(now: () => number): DateConstructor {
  return dateWith(RealDate, now)
}

/** Replaces Node's clocks. */
export function installClock(world: OutsideWorld): void {
  const VirtualDate = virtualDate(() => Math.floor(world.timestamp))
  // Dates created through another date's constructor are virtual too.
  Object.defineProperty(RealDate.prototype, 'constructor', { value: VirtualDate })
  globalThis.Date = VirtualDate

  const beganAtMs = world.nowMs
  const elapsedMs = (): number => world.nowMs - beganAtMs
  Object.getPrototypeOf(performance).now = elapsedMs
  current.virtualClock = { now: elapsedMs, timestamp: () => world.timestamp }
  wrapSources()
}
