// The form in which the clocks and the sources of chance are listed.

// biome-ignore lint/suspicious/noExplicitAny: each replacement states the types of its own function.
export type AnyFunction = (this: any, ...args: any[]) => unknown

/** A function of Node that gives another value each time. */
export interface Source {
  /** Gives undefined in a runtime that lacks the object. */
  readonly owner: () => object | undefined
  readonly key: string
  /** The function is the property's getter. */
  readonly isGetter?: true
  /** The wrapper behaves as `real` does, unless replayed or simulated code calls it. */
  readonly wrap: (real: AnyFunction) => AnyFunction
}
