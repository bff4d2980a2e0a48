// What a package above the runtime needs to give actors a journal, or a connection that the main thread holds.

/** A function that other threads call by name; `from` is the caller's thread, 0 for the main one. */
export type Service = { serve(from: number, ...args: unknown[]): unknown }['serve']

/** One thread of a system. The main thread has number 0. */
export interface Thread {
  readonly index: number
  /** The `data` that the system was started with, as a structured clone. */
  readonly data: unknown
  /** Registers a service of this thread. */
  serve(name: string, service: Service): void
  /** Calls a service without waiting for it. Calls to one thread arrive in order. */
  notify(thread: number, name: string, ...args: unknown[]): void
  /** `listener` is called when another thread has died. */
  onThreadDied(listener: (thread: number) => void): void
  /** `close` is awaited when the system closes, after this thread's actors have stopped. */
  onClose(close: () => Promise<void>): void
}

/** Keeps the state of one actor across its instances. */
export interface Journal {
  /** The state that the journal holds, or `initial`. Called for each instance. */
  recover(initial: unknown): Promise<unknown>
  /** Applies an event of the current handler to the state. */
  persist(state: unknown, event: unknown): void
  /**
   * The current handler has succeeded. Returns a promise if its changes, or earlier ones, are not durable yet. A
   * rejection fails the instance; with the code ACTOR_FENCED it stops the actor.
   */
  commit(state: unknown): Promise<void> | undefined
  close(): Promise<void>
}

/** Opens the journal of one actor; `id` includes the ids of its ancestors. */
export type OpenJournal = (thread: Thread, id: string) => Journal

/** The thread of an actor, from its context. */
export function threadOf(context: object): Thread {
  return (context as { readonly thread: Thread }).thread
}
