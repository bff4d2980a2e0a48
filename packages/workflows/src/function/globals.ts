// Gives a workflow's function its own `Date`, `Math.random` and `randomUUID`. Only the asynchronous context tells the
// function from other code, which gets the real values.
import crypto from 'node:crypto'
import nodeModule from 'node:module'
import { inspect } from 'node:util'
import { PROCESS_DATE } from '@actorlog/io-node'
import { overriding } from './overrides.ts'
import { type ChanceSource, currentRaces } from './waits.ts'

/** By the `Date` that each stands for, as a test may have its own. */
const dates = new WeakMap<DateConstructor, DateConstructor>()
const uuidWrappers = new WeakSet<object>()

/** Until its result is called. So code outside workflows pays nothing, and finds the globals as it has left them. */
export const replaceDateAndRandom: () => () => void = overriding([
  [Math, 'random', (random: () => number) => () => read('random', random)],
  [globalThis, 'Date', dateFor, hasOwnClock],
  // For code that tests `value.constructor === Date`.
  [Date.prototype, 'constructor', dateFor, hasOwnClock],
  // Node takes a date whose `constructor` is an accessor for an `Object`.
  [Date.prototype, inspect.custom, (own?: unknown) => own ?? showDate, () => true],
])

/** For good, since a named import follows only `syncBuiltinESMExports`, which is slow. A test's mocks may undo it. */
export function replaceRandomUuid(): void {
  for (const owner of [crypto, crypto.webcrypto]) {
    if (uuidWrappers.has(owner.randomUUID)) continue
    // A proxy, so that a mock keeps its members.
    const wrapper = new Proxy(owner.randomUUID, {
      apply: (real, _, args) =>
        currentRaces.getStore()?.replayed?.uuid?.() ?? Reflect.apply(real, owner, args),
    })
    uuidWrappers.add(wrapper)
    // Not every runtime has that function.
    if (Reflect.set(owner, 'randomUUID', wrapper)) nodeModule.syncBuiltinESMExports?.()
  }
}

/** The value that the running code gets. */
export function read(source: ChanceSource, real: () => number): number {
  const races = currentRaces.getStore()
  if (races === undefined) return real()
  const replayed = races.replayed?.[source]
  if (replayed !== undefined) return replayed()
  races.hasReadChance = true
  return races.distort?.(source, real()) ?? real()
}

function hasOwnClock(): boolean {
  const races = currentRaces.getStore()
  return races?.replayed !== undefined || races?.distort !== undefined
}

function showDate(this: Date): string {
  return this.toJSON() ?? 'Invalid Date'
}

function dateFor(real: DateConstructor): DateConstructor {
  const known = dates.get(real)
  if (known !== undefined) return known
  const now = (): number => read('clock', () => real.now())
  const date = new Proxy(real, {
    get: (_, key) => (key === 'now' ? now : key === PROCESS_DATE ? real : Reflect.get(real, key)),
    apply: () => new real(now()).toString(),
    construct: (_, args, target) =>
      Reflect.construct(real, args.length > 0 ? args : [now()], target),
  })
  dates.set(real, date).set(date, date)
  return date
}
