// Knows which promises a workflow's function still waits for. The decision on signals in the docs has the reasons.
//
// The promises of its calls are of a subclass, so the language reports each `await` and `then` to them. While the
// function runs, `Promise.race` and its three siblings report their arguments, and wait for them until they settle.
import { AsyncLocalStorage } from 'node:async_hooks'
import { overriding } from './overrides.ts'

type Callback<Value, Result> = ((value: Value) => Result | PromiseLike<Result>) | null | undefined
type Combinator = (this: unknown, inputs: Iterable<unknown>) => Promise<unknown>

/** What the combinators of one function have seen. */
export class Races {
  /** Promises of the user's own async functions that have lost, and still run. What they wait for is not known. */
  readonly losers: Set<Waits> = new Set()
  /** The promises that have settled since the last outcome. */
  readonly settled: Waits[] = []
  /** The results of combinators that were rejected. */
  readonly rejected: [Waits, error: unknown][] = []
  /** Whether the function has read the clock or `Math.random`. Only a test looks. */
  hasReadChance = false
  /** In a test's own replay: the value that the function gets in place of the real one. */
  distort: ((source: 'clock' | 'random', real: number) => number) | undefined
}

/** Those of the function whose code is running. */
export const currentRaces: AsyncLocalStorage<Races> = new AsyncLocalStorage()

/** The waits for one promise. */
export class Waits {
  /** Whether anything has ever waited for it. */
  wasAwaited = false
  isSettled = false
  /** It had lost when it settled. */
  wasLoser = false
  onChange: (() => void) | undefined
  #count = 0
  /** The promises that it waits for, unless it has lost. */
  #sources: Waits[] = []

  /** All that have waited for it no longer do. A new wait makes it false again. */
  get hasLost(): boolean {
    return this.wasAwaited && this.#count === 0
  }

  get isAwaited(): boolean {
    return this.#count > 0
  }

  waitFor(source: Waits): void {
    this.#sources.push(source)
    Waits.#change([source], 1)
    if (this.hasLost) Waits.#change([source], -1)
  }

  stopWaiting(): void {
    const sources = this.#sources
    this.#sources = []
    if (!this.hasLost) Waits.#change(sources, -1)
  }

  static #change(first: readonly Waits[], by: 1 | -1): void {
    const all = [...first]
    for (const each of all) {
      const before = each.hasLost
      each.#count += by
      each.wasAwaited = true
      if (before === each.hasLost) continue
      for (const source of each.#sources) all.push(source)
      each.onChange?.()
    }
  }
}

const waits = new WeakMap<object, Waits>()
const { then } = Promise.prototype

export function waitsOf(promise: object): Waits {
  const its = waits.get(promise) ?? new Waits()
  waits.set(promise, its)
  return its
}

/** The promise of a call, and all that `then` makes of it. */
export class CallPromise extends Promise<unknown> {
  /** Only the combinators below call it, and they do their own counting. */
  // biome-ignore lint/suspicious/noExplicitAny: it has to fit all signatures of `Promise.resolve`.
  static override resolve(value?: unknown): any {
    return value instanceof CallPromise ? uncounted(value) : Promise.resolve(value)
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise.
  override then<Value = unknown, Caught = never>(
    onValue?: Callback<unknown, Value>,
    onError?: Callback<unknown, Caught>,
  ): Promise<Value | Caught> {
    const following = <Result>(callback: Callback<unknown, Result>): Callback<unknown, Result> => {
      if (typeof callback !== 'function') return callback
      return (value) => {
        const result = callback(value)
        if (!(result instanceof CallPromise)) return result
        waitsOf(derived).waitFor(waitsOf(result))
        return uncounted<Result>(result)
      }
    }
    const derived: Promise<Value | Caught> = super.then(following(onValue), following(onError))
    waitsOf(derived).waitFor(waitsOf(this))
    return derived
  }
}

/** Has the callbacks called without counting as a wait. */
export function observe(
  promise: Promise<unknown>,
  onValue: (() => void) | undefined,
  onError: (error: unknown) => void,
): void {
  then.call(promise, onValue, onError)
}

/** Makes the combinators report, until its result is called. For all other code they stay as they are. */
export const watchCombinators: () => () => void = overriding(
  ['race', 'any', 'all', 'allSettled'].map((name) => [Promise, name, reporting]),
)

function reporting(combine: Combinator): Combinator {
  return function (given) {
    const races = currentRaces.getStore()
    if (races === undefined || this !== Promise || Object(given)[Symbol.iterator] === undefined)
      return combine.call(this, given)
    const inputs = [...given]
    const sources = inputs.flatMap((it) => (it instanceof Promise ? watched(it, races) : []))
    const result = combine.call(CallPromise, inputs)
    const own = waitsOf(result)
    for (const source of sources) own.waitFor(source)
    const rejected = (error: unknown): void => {
      own.stopWaiting()
      races.rejected.push([own, error])
    }
    observe(result, () => own.stopWaiting(), rejected)
    return result
  }
}

const observed = new WeakSet<object>()

function watched(input: Promise<unknown>, races: Races): Waits {
  const its = waitsOf(input)
  if (observed.has(input)) return its
  observed.add(input)
  const settled = (): void => {
    its.isSettled = true
    its.wasLoser = its.hasLost
    races.losers.delete(its)
    races.settled.push(its)
  }
  observe(input, settled, settled)
  if (Object.getPrototypeOf(input) !== Promise.prototype) return its
  its.onChange = () => {
    if (its.isSettled || !its.hasLost) return void races.losers.delete(its)
    races.losers.add(its)
    // So that a later `await` is seen.
    Object.setPrototypeOf(input, CallPromise.prototype)
  }
  return its
}

function uncounted<Value>(promise: Promise<unknown>): PromiseLike<Value> {
  // biome-ignore lint/suspicious/noThenProperty: it stands for the promise.
  return { then: then.bind(promise) }
}
