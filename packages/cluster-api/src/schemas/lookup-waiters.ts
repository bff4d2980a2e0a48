// Ends a codec's lookups when nobody waits for them, so that they do not keep the process alive. Several clients may
// share a codec, so the closing of one is not enough.

import { ActorlogError, onAbort } from '@actorlog/client'

type Pending = Promise<void> | undefined

/** Those who wait for the lookups of one codec. */
export class LookupWaiters {
  #controller = new AbortController()
  #count = 0
  /** Many records wait for one lookup, and their client counts once. */
  readonly #signals = new WeakMap<Promise<void>, Set<AbortSignal | undefined>>()

  /** Aborts when the last one has left; the next one to wait gets a new signal. */
  get signal(): AbortSignal {
    if (this.#count > 0 && this.#controller.signal.aborted) this.#controller = new AbortController()
    return this.#controller.signal
  }

  /** The caller waits until the lookup that `begin` returns has ended, or until its `signal` aborts. */
  add(signal: AbortSignal | undefined, begin: () => Pending): Pending {
    this.#count += 1
    try {
      const lookup = begin()
      if (lookup !== undefined) this.#watch(lookup, signal)
      return lookup
    } finally {
      this.#count -= 1
    }
  }

  #watch(lookup: Promise<void>, signal: AbortSignal | undefined): void {
    const signals = this.#signals.get(lookup) ?? new Set()
    if (signals.has(signal)) return
    this.#signals.set(lookup, signals.add(signal))
    this.#count += 1
    const leave = (): void => {
      if (!signals.delete(signal)) return
      unlisten()
      this.#count -= 1
      if (this.#count === 0)
        this.#controller.abort(new ActorlogError('CLOSED', 'closed while a schema was looked up'))
    }
    const unlisten = onAbort(signal, leave)
    if (signal?.aborted) queueMicrotask(leave)
    lookup.then(leave, leave)
  }
}
