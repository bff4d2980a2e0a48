// What a system reports to its listeners.
import type { Blocker, SlowHandler } from './view.ts'

/** Something that went wrong, or was repaired. `name` and `id` are those of the actor. */
export type ActorEvent =
  /** A handler or hook threw; `isAsk` says whether an asker got the error too. */
  | {
      /** What happened. */
      readonly type: 'actorFailed'
      /** The name of the actor's definition. */
      readonly name: string
      /** The id of the actor. */
      readonly id: string
      /** The name of the handler or hook that threw, or 'import' for each failed attempt at the module. */
      readonly handler: string
      /** What the handler threw. */
      readonly error: unknown
      /** Whether an asker got the error too. */
      readonly isAsk: boolean
      /**
       * How many states in memory the failure has cost: the actor's own, and those of its children. Absent for none.
       */
      readonly lostStates?: number
    }
  /**
   * A tell was not finished: its actor had stopped, its mailbox was full and rejects, its arguments could not cross,
   * its actor's thread has died or cannot import its module, or the durable handler that sent it did not commit, or is
   * not known to have. With 'refused', its handler has thrown the `RefusalError` in `error`. With 'failed', an entity's
   * handler has thrown `error` in each attempt.
   */
  | {
      /** What happened. */
      readonly type: 'deadLetter'
      /** The name of the actor's definition, or of a broadcast whose message was on its way to a thread that died. */
      readonly name: string
      /** The id of the actor, or the key of that broadcast. */
      readonly id: string
      /** The name of the message that was not handled. */
      readonly message: string
      /** Why it happened. */
      readonly reason:
        | 'stopped'
        | 'full'
        | 'refused'
        | 'failed'
        | 'not-encodable'
        | 'not-loadable'
        | 'worker-died'
        | DropReason
      /** Present if the handler may have run, in part or whole, before its thread died or its stop timed out. */
      readonly outcome?: 'unknown'
      /** What the handler threw, or why the arguments could not cross or the module could not be imported. */
      readonly error?: unknown
    }
  /** A run of a workflow has failed and no caller has got that from `result()`, or it has made a likely mistake. */
  | {
      /** What happened. */
      readonly type: 'workflowFailed' | 'workflowWarning'
      /** The name of the workflow's kind of entity, such as `workflow.order`. */
      readonly name: string
      /** The id of the run. */
      readonly id: string
      /** What `result()` rejects with, or the warning. */
      readonly error: unknown
    }
  /**
   * The calls of one handler that took over 100 ms have added up to a second. Each thread reports a handler at most
   * once a minute. The jobs of pools do not count.
   */
  | (SlowHandler & {
      /** What happened. */
      readonly type: 'handlerSlow'
    })
  /**
   * For a second, 1,000 messages have waited at a sender for room in a mailbox. The event comes again each time that
   * their number has doubled.
   */
  | {
      /** What happened. */
      readonly type: 'mailboxGrowing'
      /** The name of the receiver's definition. */
      readonly name: string
      /** The id of the receiver. */
      readonly id: string
      /** The name of one of the first messages that wait at the sender. */
      readonly message: string
      /** How many messages of the sender's thread the actor or pool has not finished. */
      readonly waiting: number
    }
  /** The event loop of a worker thread has not turned for 10 s, so all actors of that thread wait. */
  | (Blocker & {
      /** What happened. */
      readonly type: 'workerBlocked'
      /** The number of the worker thread. */
      readonly worker: number
      /** How long it has been blocked, in milliseconds. */
      readonly blockedMs: number
      /** After how many milliseconds in all the thread is ended. It may be `Infinity`. */
      readonly limitMs: number
    })
  | (Blocker & {
      /** What happened. */
      readonly type: 'workerDied'
      /** The number of the worker thread. */
      readonly worker: number
      /** Why it happened. */
      readonly reason: string
      /** How many actors it had, without the children of its own actors. Their states in memory are lost. */
      readonly actors: number
      /** How many messages that its actors had sent were unfinished. They may be lost. */
      readonly unfinished: number
    })
  /** A worker thread that had died is running again, and its actors are starting. */
  | {
      /** What happened. */
      readonly type: 'workerRestarted'
      /** The number of the worker thread. */
      readonly worker: number
    }
  /** `close` ended the system while actors were still busy. */
  | {
      /** What happened. */
      readonly type: 'closeTimedOut'
      /** The timeout of `close`, or its default, in milliseconds. */
      readonly timeoutMs: number
      /** How many messages were still queued or being handled. */
      readonly dropped: number
      /** The actors that were busy, or whose hook `stop` had not finished, each as `name/id`. Absent for none. */
      readonly actors?: readonly string[]
      /** The names of the services whose `close` has not finished. Absent for none. */
      readonly services?: readonly string[]
    }

/** Why a held message was not sent: its handler's changes were not committed, or may not have been. */
export type DropReason = 'not-committed' | 'commit-unknown'

/** Whether an event says only that something is slow. Such events depend on the machine, and report no failure. */
export function isAboutSpeed({ type }: ActorEvent): boolean {
  return type === 'handlerSlow' || type === 'mailboxGrowing'
}
