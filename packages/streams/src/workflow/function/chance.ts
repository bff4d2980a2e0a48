// Lets a replay see, and change, what a workflow's function reads of the clocks and of `Math.random`.
import { overriding } from './overrides.ts'
import { type ChanceSource, currentRaces } from './waits.ts'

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
]

/** Those for the monotonic clocks. They excuse a value, but fail no test, as tests of earlier releases have passed. */
export const UPTIME_DISTORTIONS: readonly Distortion[] = [
  ['uptime', earlier],
  ['uptime', later],
]

/** Lets the reads be seen, until its result is called. */
export const watchChance: () => () => void = overriding([
  [Math, 'random', (random: () => number) => () => read('random', random())],
  [
    Object.getPrototypeOf(performance),
    'now',
    (now: () => number) =>
      function (this: unknown) {
        return read('uptime', now.call(this))
      },
  ],
  [process, 'uptime', (uptime: () => number) => () => read('uptime', uptime())],
  [
    globalThis,
    'Date',
    (real: DateConstructor) => {
      const now = (): number => read('clock', real.now())
      return new Proxy(real, {
        get: (_, key) => (key === 'now' ? now : Reflect.get(real, key)),
        construct: (_, args, target) =>
          Reflect.construct(real, args.length > 0 ? args : [now()], target),
      })
    },
  ],
])

function read(source: ChanceSource, real: number): number {
  const races = currentRaces.getStore()
  if (races === undefined) return real
  races.hasReadChance = true
  return races.distort?.(source, real) ?? real
}
