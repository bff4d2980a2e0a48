// Values that exist once per thread, such as a cache that its actors read. They are how an actor gets what cannot be
// plain data, so that its props can be, and it can live on any thread.
import { ActorError } from './errors.ts'

/** Identifies one life of a thread to a `ThreadLocal`. In a system on one thread, each node has its own. */
export interface ThreadScope {
  readonly node: string
}

/** One value per thread. A thread's root actor sets it before it spawns those that read it. */
export class ThreadLocal<Value> {
  readonly #name: string
  readonly #values = new WeakMap<ThreadScope, Value>()

  constructor(name: string) {
    this.#name = name
  }

  set(thread: ThreadScope, value: Value): void {
    this.#values.set(thread, value)
  }

  /** Throws ACTOR_FAILED if the thread has none. */
  of(thread: ThreadScope): Value {
    const value = this.#values.get(thread)
    if (value !== undefined) return value
    throw new ActorError('ACTOR_FAILED', `The thread of '${thread.node}' has no ${this.#name}.`)
  }
}
