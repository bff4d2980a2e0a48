// What the threads of a system say to each other. Frames are arrays, because a serializer writes no keys for them. A
// frame's packed value, if it has one, is its last item.
import type { ActorOutcome } from '../../errors.ts'
import type { DropReason } from '../api/events.ts'
import type { StopReason } from '../api/stop-reason.ts'
import type { Packed } from '../values/packed.ts'

export const MESSAGE = 0
export const REPLY = 1
export const FAILURE = 2
export const CREDIT = 3
export const CALL = 4
export const WATCH = 5
export const TERMINATED = 6
export const ABORT = 7
export const WAKE = 8
export const CLAIM = 9
export const ANSWERED = 10
export const DROPPED = 11
export const ASIDE = 12
export const ITEM = 13
export const DEMAND = 14
export const WATCH_RESTARTS = 15
export const RESTARTED = 16
export const ROOM = 17

/** The `message` that stops its receiver. */
export const STOP = null

/**
 * A message for an actor. `ask` is 0 for a tell. Each one takes a credit of the sender's `window`, and exactly one
 * frame returns it: a REPLY or a FAILURE for an ask that was handled, a CREDIT for such a tell, an ASIDE, or a DROPPED.
 */
export type MessageFrame = [
  type: typeof MESSAGE,
  key: string,
  window: number,
  ask: number,
  deadline: number,
  message: string | typeof STOP,
  args: Packed,
]

/** Why a message is dropped. 'given-up' is an ask whose caller has aborted it, or has reached its timeout. */
export interface Loss {
  readonly reason:
    | 'stopped'
    | 'full'
    | 'not-encodable'
    | 'not-loadable'
    | 'worker-died'
    | 'given-up'
    | 'closed'
    | DropReason
  /** 'unknown' if its handler may have begun. */
  readonly outcome: ActorOutcome
  /** The cause of a death, of a failed import, or of a value that could not cross. */
  readonly detail?: string | undefined
}

/** A handler whose failure was reported as one that its asker receives. */
export type FailedHandler = Readonly<Record<'name' | 'id' | 'handler', string>>

export type Frame =
  | MessageFrame
  | [type: typeof REPLY, window: number, ask: number, value: Packed]
  | [
      type: typeof FAILURE,
      window: number,
      ask: number,
      failed: FailedHandler | undefined,
      error: Packed,
    ]
  | [type: typeof CREDIT, window: number, count: number]
  | [type: typeof DROPPED, window: number, ask: number, message: string, loss: Loss]
  /** The oldest message of this window has left the mailbox. One of the frames above will end it, with `newWindow`. */
  | [type: typeof ASIDE, window: number, ask: number, newWindow: number, isSurplus: boolean]
  /** The stash of this actor, which has kept a surplus tell, is no longer full. */
  | [type: typeof ROOM, key: string]
  /** What the generator of this ask has yielded. `key` is that of its actor. */
  | [type: typeof ITEM, ask: number, key: string, value: Packed]
  /** The reader has room for so many further items. */
  | [type: typeof DEMAND, key: string, ask: number, count: number]
  /** Calls a service of the thread; answered like an ask, with window 0. */
  | [type: typeof CALL, ask: number, service: string, args: Packed]
  | [type: typeof WATCH, key: string]
  /** Follows a WATCH. With `hasDied`, the watch is older than the thread, so it has missed a restart. */
  | [type: typeof WATCH_RESTARTS, key: string, hasDied: boolean]
  /**
   * An actor has stopped, or a new instance of it has started. The reason is that of the instance that has ended, and
   * undefined for an actor that the thread no longer knows. With `isEarly`, the frame may overtake its last messages.
   */
  | [
      type: typeof TERMINATED | typeof RESTARTED,
      key: string,
      reason: StopReason['type'] | undefined,
      isEarly: boolean,
      error: Packed,
    ]
  /** The caller no longer waits for this ask. `key` is that of an actor or of a pool. */
  | [type: typeof ABORT, key: string, ask: number]
  /** The queue of this pool has a job. */
  | [type: typeof WAKE, pool: string]
  /** This member has taken a job, and waits for it as a MESSAGE. */
  | [type: typeof CLAIM, window: number, member: string]
  /** The list of answered jobs of this queue was empty, and no longer is. */
  | [type: typeof ANSWERED, queue: number]

/** How many items a generator may be ahead of its reader. */
export const STREAM_WINDOW = 16
