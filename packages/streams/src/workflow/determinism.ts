// For `withSystem`: finds a function whose way depends on the clock or on `Math.random`. One that has read either is
// replayed with other values, and must make the same calls.
import { ActorError } from '@actorlog/runtime/actors'
import type { Changes } from './changes.ts'
import { overriding } from './overrides.ts'
import { type LiveRun, replay } from './replay.ts'
import { storedRunOf } from './turn.ts'
import { currentRaces, type Races } from './waits.ts'

/** 37 days and 13.3 hours, so that the day, the hour and the minute all differ. */
const SHIFT_MS = 3_244_687_000
/** Later values are real, or a loop that draws until it gets a certain one would never end. */
const DISTORTED_MAX = 100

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

/** While `watchChance` holds, and before the function's new calls are taken. Returns the error for the test. */
export async function checkDeterminism(
  changes: Changes,
  { execution }: LiveRun,
): Promise<ActorError | undefined> {
  if (!execution.races.hasReadChance) return undefined
  // The way may turn on a value long after it was read, but a replay for each outcome of a long run would take too long.
  const { outcomes } = changes.run.state
  if (outcomes > DISTORTED_MAX && outcomes % DISTORTED_MAX > 0 && !execution.end) return undefined
  const wayOf = ({ calls, end }: LiveRun['execution']): string =>
    `${[...calls.keys()]} ${end && ['error', 'next'].map((key) => key in end)}`
  const way = wayOf(execution)
  for (const [source, distorted] of DISTORTIONS) {
    let reads = 0
    const distort: Races['distort'] = (its, real) =>
      its === source && reads < DISTORTED_MAX ? distorted(real, reads++) : real
    const other = await replay(changes.run.settings, storedRunOf(changes), distort).catch(() => {})
    if (other && wayOf(other.execution) === way) continue
    const text = `The way of ${changes.label} depends on Date.now(), new Date() or Math.random(), so a replay after a crash can take another one. Use this.now and this.random(), or read the value in a step.`
    return new ActorError('ACTOR_NOT_DETERMINISTIC', text)
  }
  return undefined
}

const DISTORTIONS: readonly [string, (real: number, reads: number) => number][] = [
  ['clock', (real) => real - 11 * SHIFT_MS],
  ['clock', (real, reads) => real + (reads + 1) * SHIFT_MS],
  ['random', () => 0],
  ['random', () => 1 - Number.EPSILON],
]

function read(source: 'clock' | 'random', real: number): number {
  const races = currentRaces.getStore()
  if (races === undefined) return real
  races.hasReadChance = true
  return races.distort?.(source, real) ?? real
}
