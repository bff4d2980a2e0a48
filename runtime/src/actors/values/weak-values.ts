// A map that does not keep its values alive.

/** Forgets a key when its value has been collected. */
export class WeakValues<Value extends object> {
  readonly #values = new Map<string, WeakRef<Value>>()
  readonly #collected = new FinalizationRegistry<string>((key) => {
    if (this.get(key) === undefined) this.#values.delete(key)
  })

  get(key: string): Value | undefined {
    return this.#values.get(key)?.deref()
  }

  set(key: string, value: Value): void {
    this.#values.set(key, new WeakRef(value))
    this.#collected.register(value, key)
  }
}
