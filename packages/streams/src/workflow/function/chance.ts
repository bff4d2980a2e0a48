// Lets a replay see, and change, what a workflow's function reads of the clock and of `Math.random`.
import { overriding } from './overrides.ts'
import { currentRaces } from './waits.ts'

/** 37 days and 13.3 hours, so that the day, the hour and the minute all differ. */
const SHIFT_MS = 3_244_687_000

/** Other values for a replay: what is read, and what it gives in place of the real value. */
export const DISTORTIONS: readonly [string, (real: number, reads: number) => number][] = [
  ['clock', (real) => real - 11 * SHIFT_MS],
  ['clock', (real, reads) => real + (reads + 1) * SHIFT_MS],
  ['random', () => 0],
  ['random', () => 1 - Number.EPSILON],
]

/** Lets the reads be seen, until its result is called. */
export const watchChance: () => () => void = overriding([
  [Math, 'random', (random: () => number) => () => read('random', random())],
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

function read(source: 'clock' | 'random', real: number): number {
  const races = currentRaces.getStore()
  if (races === undefined) return real
  races.hasReadChance = true
  return races.distort?.(source, real) ?? real
}
