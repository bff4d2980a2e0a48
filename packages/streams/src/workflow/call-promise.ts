// The promise of a call of `this`. It knows when it has lost a race, so that a receive then leaves signals to others.
//
// `Promise.race` passes the same two callbacks to `then` of all its promises. Once one has been called, the race is
// decided. Any other use of the promise counts as a wait, so in doubt a receive takes its signal.

type Callback<Value, Result> = ((value: Value) => Result | PromiseLike<Result>) | null | undefined

/** The callbacks of combinators that have been called. */
const called = new WeakSet<object>()

/** A native promise for `await` and the combinators. */
export class CallPromise extends Promise<unknown> {
  readonly #races: object[][] = []
  /** Reads of `constructor`: `await` and `then` make one, and a combinator makes two. */
  #reads = 0

  static {
    // With any other constructor, a combinator would wrap the promise and hide its callbacks.
    Object.defineProperty(CallPromise.prototype, 'constructor', {
      get(this: object) {
        if (#reads in this) this.#reads++
        return Promise
      },
    })
  }

  constructor(executor: (resolve: (value: unknown) => void) => void) {
    super(executor)
    // The function may await it only after something else, and the journal shows the error in any case.
    this.catch(() => {})
    this.#reads = 0
  }

  /** Whether only combinators have waited for it, and all are decided. A later wait makes it false again. */
  get hasLost(): boolean {
    const races = this.#races
    if (races.length === 0 || this.#reads !== 2 * races.length) return false
    return races.every((callbacks) => callbacks.some((callback) => called.has(callback)))
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise.
  override then<Value = unknown, Caught = never>(
    onValue?: Callback<unknown, Value>,
    onError?: Callback<unknown, Caught>,
  ): Promise<Value | Caught> {
    if (!onValue || !onError || !isBuiltIn(onValue)) return super.then(onValue, onError)
    this.#races.push([onValue, onError])
    return super.then(noting(onValue), noting(onError))
  }
}

/** A user's callback may be shared by promises that do not race. */
function isBuiltIn(callback: (value: unknown) => unknown): boolean {
  return callback.name === '' && `${callback}`.endsWith('{ [native code] }')
}

function noting<Result>(callback: (value: unknown) => Result): (value: unknown) => Result {
  return (value) => {
    called.add(callback)
    return callback(value)
  }
}
