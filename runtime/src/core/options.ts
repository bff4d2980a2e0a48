// The options of a core, and types shared by its parts.
import type { AnyRef, Signal } from '../actor.ts'
import type { Doors, Memory } from '../context.ts'
import type { KindTable } from '../kinds.ts'
import type { RandomKey } from '../random/keyed-random.ts'
import type { Cell } from './cell.ts'
import type { AnyMessage, RoundTrip, ThreadHost } from './control.ts'

/** An actor that implements `inspect`. */
export interface Inspected {
  inspect(depth?: 'whole'): object
}

/** The options of a core. */
export interface ThreadCoreOptions {
  /** The thread number in its refs: 1 to 4095, and not that of a thread whose refs may still be in use. */
  readonly thread: number
  readonly node: string
  readonly kinds: KindTable
  /** `doors.clock.now()` is never negative and has the same origin on all threads of a system. */
  readonly doors: Doors
  readonly arena: Memory
  /** The random key of this start of the node, from which its actors' streams are derived. */
  readonly randomKey: RandomKey
  readonly host: ThreadHost
  readonly askTimeoutMs?: number
  readonly roundTrip?: RoundTrip
  /** Called with each message just before it is received. */
  readonly observe?: (to: AnyRef, message: AnyMessage) => void
  /** Called with each actor that implements `inspect`, just after it has received a message. */
  readonly witness?: ((kind: number, actor: Inspected) => void) | undefined
  /** True while actors of this kind must not receive messages; `releaseHeld` of the scheduler lets them continue. */
  readonly holds?: (kind: number) => boolean
  /** Picks the next of `count` runnable actors; by default the one that has waited longest. */
  readonly choose?: (count: number) => number
}

/** Work that must be done before the thread receives another message. */
export type Order =
  | { readonly task: 'start'; readonly cell: Cell; readonly life: number }
  | { readonly task: 'stop'; readonly cell: Cell }
  | { readonly task: 'fail'; readonly cell: Cell; readonly error: unknown }
  | {
      readonly task: 'signal'
      readonly cell: Cell
      readonly life: number
      readonly signal: Signal<never>
    }
