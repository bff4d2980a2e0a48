// Knows which promises a workflow's function still waits for. The decision on signals in the docs has the reasons.
//
// The promises of its calls settle in the same order as native ones, and report each `await` and `then`. While the
// function runs, `Promise.race` and its three siblings report their arguments, and wait for them until they settle.
import { AsyncLocalStorage } from 'node:async_hooks'
import type { Reading } from '@actorlog/io-node/sources'
import { overriding } from '@actorlog/io-node/sources'

type Callback<Value, Result> = ((value: Value) => Result | PromiseLike<Result>) | null | undefined
type Combinator = (this: unknown, inputs: Iterable<unknown>) => Promise<unknown>

/** What the combinators of one function have seen. */
export class Races {
  /** Promises of the user's own async functions that have lost, and still run. `replay/losers.ts` finds their calls. */
  readonly losers: Set<Waits> = new Set()
  /** How often one has become a loser. */
  losses = 0
  /** The arguments that have lost before they had settled, since this list was emptied. */
  readonly overtaken: Waits[] = []
  /** The promises that have settled since the last outcome. */
  readonly settled: Waits[] = []
  /** The results of combinators that were rejected. */
  readonly rejected: [Waits, error: unknown][] = []
  /** The errors of those, of steps, and of the handlers of signals. Node announces none of them as unhandled. */
  readonly errors: Map<Waits, unknown> = new Map()
  /** The calls of `Promise.race` and `Promise.any`. */
  count = 0
  /** While the function runs: what it gets in place of the real time and chance. */
  replayed: ReplayedGlobals | undefined
  /** Whether the function has read a real clock, or the real `Math.random`. */
  hasReadChance = false
  /** In a trial: the value that the function gets in place of the real one. */
  distort: ((source: Reading, real: number) => number) | undefined
}

/** The values that are the same in each replay. `drawn` is told of a draw that is not. */
export type ReplayedGlobals = Partial<Record<Reading, () => number>> & {
  uuid?: (version: 4 | 7) => string | undefined
  drawn?: (call: string) => void
}

/** Those of the function whose code is running. */
export const currentRaces: AsyncLocalStorage<Races> = new AsyncLocalStorage()

/** The waits for one promise. */
export class Waits {
  /** The number of waits that it has ever had. */
  total = 0
  /** It has a `catch` or a `finally`. */
  isCaught = false
  isSettled = false
  /** It had lost when it settled. */
  wasLoser = false
  /** The name of the signal that it has got. */
  signal: string | undefined
  /** As the result of `catch`, it waits for its sources only while something waits for it. */
  isPassive = false
  /** Those of the receive whose promise it is, or that `then` has made it of. */
  receive: Waits | undefined
  /** Of a receive: a `then` waits with a callback for its signal. */
  hasCallback = false
  /** Of a call: the function has been given its outcome. */
  hasOutcome = false
  onChange: (() => void) | undefined
  #count = 0
  #sources: Waits[] = []

  /** All that have waited for it no longer do. A new wait makes it false again. */
  get hasLost(): boolean {
    return this.total > 0 && this.#count === 0
  }

  /** Those that it was made of, and itself, have got these. */
  get signals(): string[] {
    const all = new Set<Waits>([this])
    for (const each of all) for (const source of each.#sources) all.add(source)
    return [...all].flatMap(({ signal }) => signal ?? [])
  }

  get #isIdle(): boolean {
    return this.#count === 0 && (this.total > 0 || this.isPassive)
  }

  waitFor(source: Waits): void {
    this.#sources.push(source)
    if (this.isPassive && this.total === 0) return
    Waits.#change([source], 1)
    if (this.hasLost) Waits.#change([source], -1)
  }

  stopWaiting(): void {
    const sources = this.#sources
    this.#sources = []
    if (!this.hasLost) Waits.#change(sources, -1)
  }

  /** A wait that never stops. */
  awaited(): void {
    Waits.#change([this], 1)
  }

  static #change(first: readonly Waits[], by: 1 | -1): void {
    const all = [...first]
    for (const each of all) {
      const before = each.#isIdle
      each.#count += by
      if (by === 1) each.total++
      if (before === each.#isIdle) continue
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

/** Which function of this file is using a promise, and so does its own counting. */
let user: 'then' | 'finally' | 'uncounted' | undefined

function as<Result>(its: typeof user, use: () => Result): Result {
  const before = user
  user = its
  try {
    return use()
  } finally {
    user = before
  }
}

/** The promise of a call, and all that `then` and the combinators make of it. */
export class CallPromise extends Promise<unknown> {
  static {
    // `await` asks for it. Any other answer would make it go on later than it does with a native promise.
    void Object.defineProperty(CallPromise.prototype, 'constructor', {
      get(this: object) {
        if (user === undefined) waitsOf(this).awaited()
        return Promise
      },
    })
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise.
  override then<Value = unknown, Caught = never>(
    onValue?: Callback<unknown, Value>,
    onError?: Callback<unknown, Caught>,
  ): Promise<Value | Caught> {
    if (user === 'uncounted') return super.then(onValue, onError)
    const following = <Result>(callback: Callback<unknown, Result>): Callback<unknown, Result> => {
      if (typeof callback !== 'function') return callback
      return (value) => {
        const result = callback(value)
        if (!(result instanceof CallPromise)) return result
        its.waitFor(waitsOf(result))
        return uncounted<Result>(result)
      }
    }
    const derived = as('then', () => super.then(following(onValue), following(onError)))
    const its = waitsOf(derived)
    its.isPassive = user === 'finally' || typeof onValue !== 'function'
    waitsOf(this).isCaught ||= its.isPassive
    its.waitFor(waitsOf(this))
    its.receive = waitsOf(this).receive
    if (its.receive !== undefined && !its.isPassive) its.receive.hasCallback = true
    return Object.setPrototypeOf(derived, CallPromise.prototype)
  }

  override finally(callback?: (() => void) | null): Promise<unknown> {
    return as('finally', () => super.finally(callback))
  }
}

/** Has the callbacks called without counting as a wait. */
export function observe(
  promise: Promise<unknown>,
  onValue: ((value: never) => unknown) | undefined | null,
  onError: ((error: unknown) => unknown) | undefined | null,
): Promise<never> {
  return as('uncounted', () => Reflect.apply(then, promise, [onValue, onError]))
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
    if (combine.name === 'race' || combine.name === 'any') races.count++
    const inputs = [...given]
    const sources = inputs.flatMap((it) => (it instanceof Promise ? watched(it, races) : []))
    const result = as('uncounted', () => combine.call(Promise, inputs))
    const own = waitsOf(result)
    for (const source of sources) own.waitFor(source)
    const rejected = (error: unknown): void => {
      own.stopWaiting()
      races.rejected.push([own, error])
      races.errors.set(own, error)
    }
    void observe(result, () => own.stopWaiting(), rejected)
    return Object.setPrototypeOf(result, CallPromise.prototype)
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
  void observe(input, settled, settled)
  const isOwn = Object.getPrototypeOf(input) === Promise.prototype
  const { onChange } = its
  its.onChange = () => {
    onChange?.()
    if (its.isSettled || !its.hasLost) return void races.losers.delete(its)
    if (!isOwn) return void races.overtaken.push(its)
    races.losers.add(its)
    races.losses++
    // So that a later `await` is seen.
    Object.setPrototypeOf(input, CallPromise.prototype)
  }
  return its
}

function uncounted<Value>(promise: Promise<unknown>): PromiseLike<Value> {
  // biome-ignore lint/suspicious/noThenProperty: it stands for the promise.
  return { then: (onValue, onError) => observe(promise, onValue, onError) }
}
