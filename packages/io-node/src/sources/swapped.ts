// Gives replayed code its own time and chance. `Date`, `performance.now` and `Math.random` are replaced only while such
// code runs: all other code calls them too often, and test runners tell their own fakes by identity.
import { performance } from 'node:perf_hooks'
import { inspect } from 'node:util'
import { replayedRandom } from './chance.ts'
import { replayedDate, replayedUptime } from './clocks.ts'
import { current, type ReplayedSources } from './current.ts'
import { overriding } from './overrides.ts'

const PERFORMANCE: { now(): number } = Object.getPrototypeOf(performance)
/** As with `--frozen-intrinsics`. */
const IS_FROZEN = Object.isFrozen(Math)

const uptimeFor = rememberingLast(replayedUptime)
const randomFor = rememberingLast(replayedRandom)
const dateFor = rememberingLast(replayedDate)

/** The sources of the synchronous call that is running. */
let ofCall: ReplayedSources | undefined
const findOfCall = (): ReplayedSources | undefined => ofCall

/**
 * For asynchronous code, between whose parts other code runs. `find` tells the two apart. Gives a function that
 * replaces the sources until its result is called.
 */
export function replacingSources(find: () => ReplayedSources | undefined): () => () => void {
  const hasOwnDate = (): boolean => current.find?.()?.hasOwnDate === true
  return overriding([
    [current, 'find', () => find],
    [Math, 'random', randomFor],
    [PERFORMANCE, 'now', uptimeFor],
    [globalThis, 'Date', dateFor, hasOwnDate],
    // For code that tests `value.constructor === Date`.
    [Date.prototype, 'constructor', dateFor, hasOwnDate],
    // Node takes a date whose `constructor` is an accessor for an `Object`.
    [Date.prototype, inspect.custom, (own?: unknown) => own ?? showDate, () => true],
  ])
}

/** Calls a synchronous function with these sources. It assigns each global by name, which is several times as fast. */
export function callWithSources<First, Second, Result>(
  sources: ReplayedSources,
  work: (first: First, second: Second) => Result,
  first: First,
  second: Second,
): Result {
  const { find } = current
  const outer = ofCall
  current.find = findOfCall
  ofCall = sources
  const RealDate = Date
  const { random } = Math
  const { now } = PERFORMANCE
  const { prototype } = RealDate
  const ownConstructor = prototype.constructor
  const date = dateFor(RealDate)
  // Otherwise the globals are replaced already, or cannot be.
  const swaps = date !== RealDate && !IS_FROZEN
  if (swaps) {
    globalThis.Date = date
    prototype.constructor = date
    Math.random = randomFor(random)
    PERFORMANCE.now = uptimeFor(now)
  }
  try {
    return work(first, second)
  } finally {
    current.find = find
    ofCall = outer
    if (swaps) {
      globalThis.Date = RealDate
      prototype.constructor = ownConstructor
      Math.random = random
      PERFORMANCE.now = now
    }
  }
}

function showDate(this: Date): string {
  return this.toJSON() ?? 'Invalid Date'
}

function rememberingLast<Value>(replace: (real: Value) => Value): (real: Value) => Value {
  let last: { real: Value; replacement: Value } | undefined
  return (real) => {
    if (last?.real !== real) last = { real, replacement: replace(real) }
    return last.replacement
  }
}
