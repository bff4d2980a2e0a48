// The actors that one thread watches. One watch for each actor serves all listeners of the thread.
import type { Address, Target } from '../api/address.ts'
import type { StopReason } from '../api/stop-reason.ts'
import { WATCH, WATCH_RESTARTS } from '../transport/frames.ts'
import type { Peers } from '../transport/peers.ts'
import type { ThreadTable } from '../transport/thread-table.ts'
import type { Packed } from '../values/packed.ts'

/** With `isEarly`, the last messages of that actor may not have arrived yet. */
export type Listener = (reason: StopReason, actor: Target, isEarly: boolean) => void

interface Watch extends Target {
  readonly stopped: Set<Listener>
  restarted?: Set<Listener>
  /** The reason if its thread does not know the actor. */
  absence: StopReason['type']
}

/** The watches of one thread. */
export class Watches {
  /** Called before the listeners. The main thread hears of each actor without a parent, also without a watch. */
  onTerminated: ((key: string) => void) | undefined
  readonly #peers: Peers
  readonly #errorIn: (thrown: Packed) => unknown
  readonly #watches = new Map<string, Watch>()

  constructor(peers: Peers, errorIn: (thrown: Packed) => unknown) {
    this.#peers = peers
    this.#errorIn = errorIn
  }

  /**
   * Calls `stopped` once all actors of an address have stopped; the returned function cancels that. `delayed` may hold
   * back the news of each.
   */
  add(
    { targets }: Address,
    stopped: (reason: StopReason) => void,
    delayed: (listener: Listener) => Listener = (listener) => listener,
  ): () => void {
    let left = targets.length
    const listener = delayed((reason) => {
      if (--left === 0) stopped(reason)
    })
    const sets = targets.map((target) => this.#watchOf(target).stopped.add(listener))
    return () => {
      for (const listeners of sets) listeners.delete(listener)
    }
  }

  /** Calls `restarted` whenever an actor of the address has started again; the returned function cancels that. */
  addForRestarts({ targets }: Address, restarted: Listener): () => void {
    const sets = targets.map((target) => {
      const watch = this.#watchOf(target)
      if (watch.restarted === undefined)
        this.#peers.at(target.worker).send([WATCH_RESTARTS, target.key, false])
      watch.restarted ??= new Set()
      return watch.restarted.add(restarted)
    })
    return () => {
      for (const listeners of sets) listeners.delete(restarted)
    }
  }

  /** Whether the news of this key's end is still to come. */
  has(key: string): boolean {
    return this.#watches.has(key)
  }

  restarted(
    key: string,
    type: StopReason['type'] | undefined,
    isEarly: boolean,
    thrown: Packed,
  ): void {
    const watch = this.#watches.get(key)
    if (watch?.restarted === undefined) return
    const reason = this.#reasonOf(type ?? watch.absence, thrown)
    for (const listener of watch.restarted) listener(reason, watch, isEarly)
  }

  terminated(
    key: string,
    type: StopReason['type'] | undefined,
    isEarly: boolean,
    thrown: Packed,
  ): void {
    this.onTerminated?.(key)
    const watch = this.#watches.get(key)
    if (watch === undefined) return
    this.#watches.delete(key)
    const reason = this.#reasonOf(type ?? watch.absence, thrown)
    for (const listener of watch.stopped) listener(reason, watch, isEarly)
  }

  /** The thread's next start knows which of its actors have come back. An orderly end is no restart of theirs. */
  threadDied(thread: number, isOrderly: boolean): void {
    for (const [key, watch] of this.#watches) {
      if (watch.worker !== thread) continue
      if (!isOrderly) watch.absence = 'worker-died'
      this.#peers.at(thread).send([WATCH, key])
      if (watch.restarted !== undefined)
        this.#peers.at(thread).send([WATCH_RESTARTS, key, !isOrderly])
    }
  }

  close(): void {
    for (const key of [...this.#watches.keys()]) this.terminated(key, 'closed', false, undefined)
  }

  #reasonOf(type: StopReason['type'], thrown: Packed): StopReason {
    return thrown === undefined ? { type } : { type, error: this.#errorIn(thrown) }
  }

  #watchOf({ worker, key }: Target): Watch {
    let watch = this.#watches.get(key)
    if (watch === undefined) {
      watch = { worker, key, stopped: new Set(), absence: 'unknown' }
      this.#watches.set(key, watch)
      this.#peers.at(worker).send([WATCH, key])
    }
    return watch
  }
}

/** What `behindMessages` uses of its thread. */
export interface WatchingThread {
  readonly index: number
  readonly table: ThreadTable
  call(thread: number, label: string, name: string, ...args: unknown[]): Promise<unknown>
}

/**
 * Holds news back until what its actor had sent is in the mailbox of the actor with the key `watcher`, or without a key
 * in every mailbox. `life/last-messages.ts` has the other end.
 */
export function behindMessages(
  thread: WatchingThread,
  watcher: string | undefined,
  listener: Listener,
): Listener {
  return (reason, actor, isEarly) => {
    const { worker, key } = actor
    const passOn = (): void => listener(reason, actor, false)
    const mayBeUnderWay =
      watcher === undefined && worker !== thread.index && thread.table.underWayOf(worker) > 0
    if (!isEarly && !mayBeUnderWay) return passOn()
    // If the call fails, the thread or the system has ended, and no further message will come.
    thread.call(worker, 'the system', 'lastMessages', key, watcher).then(passOn, passOn)
  }
}
