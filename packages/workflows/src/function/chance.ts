// Lets a replay change what a function reads that differs each time: the monotonic clocks in a run without
// `hasStrictRules`, and in a run without `rules` also `Date` and `Math.random`.
import type { Reading } from '@actorlog/io-node/sources'

/** 37 days and 13.3 hours, so that the day, the hour and the minute all differ. */
const SHIFT_MS = 3_244_687_000

/** What is read, and what it gives in place of the real value. */
export type Distortion = [Reading, (real: number, reads: number) => number]

const earlier = (real: number): number => real - 11 * SHIFT_MS
const later = (real: number, reads: number): number => real + (reads + 1) * SHIFT_MS

/** Other values for a replay. */
export const DISTORTIONS: readonly Distortion[] = [
  ['date', earlier],
  ['date', later],
  ['random', () => 0],
  ['random', () => 1 - Number.EPSILON],
  ['uptime', earlier],
  ['uptime', later],
]
