// Replaces properties of global objects for as long as anything needs that.

/** `replace` is given the property's present value. */
export type Override = readonly [
  owner: object,
  key: string,
  // biome-ignore lint/suspicious/noExplicitAny: each replacement states the type of its own property.
  replace: (original: any) => unknown,
]

/** Gives a function that applies the overrides. They are taken back when all of its results have been called. */
export function overriding(overrides: readonly Override[]): () => () => void {
  let users = 0
  let originals: unknown[] = []
  let replacements: unknown[] = []
  const restore = (): void => {
    if (--users > 0) return
    // A test may have put its own fake there meanwhile.
    for (const [at, [owner, key]] of overrides.entries())
      if (Reflect.get(owner, key) === replacements[at]) Reflect.set(owner, key, originals[at])
  }
  return () => {
    if (users++ > 0) return restore
    originals = overrides.map(([owner, key]) => Reflect.get(owner, key))
    replacements = overrides.map(([, , replace], at) => replace(originals[at]))
    for (const [at, [owner, key]] of overrides.entries()) Reflect.set(owner, key, replacements[at])
    return restore
  }
}
