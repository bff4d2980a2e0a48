// Lets a replay change what a function reads that differs each time: the monotonic clocks, and in a run without `rules`
// also `Date` and `Math.random`.
import { read } from './globals.ts'
import { overriding } from './overrides.ts'
import type { ChanceSource } from './waits.ts'

/** 37 days and 13.3 hours, so that the day, the hour and the minute all differ. */
const SHIFT_MS = 3_244_687_000

/** What is read, and what it gives in place of the real value. */
export type Distortion = [ChanceSource, (real: number, reads: number) => number]

const earlier = (real: number): number => real - 11 * SHIFT_MS
const later = (real: number, reads: number): number => real + (reads + 1) * SHIFT_MS

/** Other values for a replay. */
export const DISTORTIONS: readonly Distortion[] = [
  ['clock', earlier],
  ['clock', later],
  ['random', () => 0],
  ['random', () => 1 - Number.EPSILON],
  ['uptime', earlier],
  ['uptime', later],
]

/** Lets the reads of the monotonic clocks be changed, until its result is called. */
export const watchUptime: () => () => void = overriding([
  [
    Object.getPrototypeOf(performance),
    'now',
    (now: () => number) =>
      function (this: unknown) {
        return read('uptime', () => now.call(this))
      },
  ],
  [process, 'uptime', (uptime: () => number) => () => read('uptime', uptime)],
])
