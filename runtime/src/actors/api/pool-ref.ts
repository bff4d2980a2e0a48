// What the ref of a pool has beyond that of an actor.
import { invalid } from './options.ts'
import type { AnyMessages, Ref } from './ref.ts'

/** The jobs that one thread has sent to a pool. */
export interface PoolStats {
  /** The jobs that wait for a member. */
  readonly queued: number
  /** The jobs that a member has taken, and has not finished. */
  readonly running: number
  /** The jobs that have ended, also those that have failed or were given up. */
  readonly completed: number
}

/** The ref of a pool. Its own `ask` and `tell` go to any free member. */
export interface PoolRef<Messages = AnyMessages> extends Ref<Messages> {
  /** Sends to all members. An ask resolves with their answers in the order of the members, as `Promise.all` does. */
  readonly broadcast: Pick<Ref<FromAll<Messages>>, 'ask' | 'tell' | 'with'>
  /** The member for this key. It is the same on every thread, after restarts, and even if that member has stopped. */
  route(key: string | number | bigint): Ref<Messages>
  /** Counts the jobs that the calling thread has sent. */
  stats(): PoolStats
}

/** Whether a ref, such as the result of `lookup`, is a pool's. TypeScript then knows it as a `PoolRef`. */
export function isPool<Messages>(ref: Ref<Messages> | undefined): ref is PoolRef<Messages> {
  if (ref instanceof Promise) throw invalid('isPool() was given a promise. Await it first.')
  return typeof ref === 'object' && ref !== null && 'route' in ref
}

type FromAll<Messages> = 0 extends 1 & Messages
  ? Messages
  : {
      [Name in keyof Messages]: Messages[Name] extends (...args: infer Args) => infer Reply
        ? (...args: Args) => Reply[]
        : never
    }
