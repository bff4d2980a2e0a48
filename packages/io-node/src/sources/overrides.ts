// Replaces properties of global objects for as long as anything needs that.

/** `replace` is given the property's present value. Code for which `isSeen` gives false still gets that value. */
export type Override = readonly [
  owner: object,
  key: PropertyKey,
  // biome-ignore lint/suspicious/noExplicitAny: each replacement states the type of its own property.
  replace: (original: any) => unknown,
  isSeen?: () => boolean,
]

/** Gives a function that applies the overrides. They are taken back when all of its results have been called. */
export function overriding(overrides: readonly Override[]): () => () => void {
  let users = 0
  let undos: (() => void)[] = []
  const restore = (): void => {
    if (--users === 0) for (const undo of undos) undo()
  }
  return () => {
    if (users++ === 0) undos = overrides.map(apply)
    return restore
  }
}

/** Its result takes the override back, unless a test has put its own fake there meanwhile. */
function apply([owner, key, replace, isSeen]: Override): () => void {
  const original = Reflect.get(owner, key)
  const replacement = replace(original)
  if (isSeen === undefined) {
    Reflect.set(owner, key, replacement)
    return () => {
      if (Reflect.get(owner, key) === replacement) Reflect.set(owner, key, original)
    }
  }
  const before = Reflect.getOwnPropertyDescriptor(owner, key)
  const get = (): unknown => (isSeen() ? replacement : original)
  function set(this: object, value: unknown): void {
    Reflect.defineProperty(this, key, { value, writable: true, configurable: true })
  }
  Reflect.defineProperty(owner, key, { get, set, configurable: true })
  return () => {
    if (Reflect.getOwnPropertyDescriptor(owner, key)?.get !== get) return
    if (before === undefined) Reflect.deleteProperty(owner, key)
    else Reflect.defineProperty(owner, key, before)
  }
}
