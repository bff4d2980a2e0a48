// The errors this library throws; their codes are never reused.
import { isError, stackOf, textOf } from '@actorlog/io-node/errors'

/** Stable error codes. */
export type ActorErrorCode =
  /** An ask was not answered in time. */
  | 'ACTOR_ASK_DEADLINE'
  /** The actor has stopped or failed for good, or its worker thread has ended. */
  | 'ACTOR_DEAD'
  /** Too many messages are waiting for an actor or an entity, or too many calls are open. */
  | 'ACTOR_OVERLOADED'
  /** In `@actorlog/runtime`: the system was started without this kind of actor. */
  | 'ACTOR_UNKNOWN_KIND'
  /** In `@actorlog/runtime`: the system does not have this node, or it is down. */
  | 'ACTOR_NO_SUCH_NODE'
  /** A running actor with the same parent already has this name. */
  | 'ACTOR_NAME_TAKEN'
  /** In `@actorlog/runtime`: a message was sent to another thread, but its kind has no codec. */
  | 'ACTOR_NO_CODEC'
  /** An argument, result or state is too large, or holds what cannot be copied, such as a function. */
  | 'ACTOR_NOT_ENCODABLE'
  /** The system is closed. */
  | 'ACTOR_SYSTEM_CLOSED'
  /** In `@actorlog/runtime`: the node was started without the I/O door that an actor asks for. */
  | 'ACTOR_NO_DOOR'
  /** A simulated test has used something real, such as `fetch`, a connection or a child process. */
  | 'ACTOR_REAL_WORLD'
  /** An actor failed: with `fail` or `escalate`, or because a handler threw the error that is the `cause`. */
  | 'ACTOR_FAILED'
  /** A handler has refused the message by throwing a `RefusalError`. */
  | 'ACTOR_REFUSED'
  /** A definition, an id or an option is not valid. */
  | 'ACTOR_INVALID_ARGUMENT'
  /** A call has made a mistake with a stored state, so nothing of the call is stored. */
  | 'ACTOR_INVALID_STATE'
  /** A worker thread cannot load the module of a definition, or does not find the definition in it. */
  | 'ACTOR_NOT_LOADABLE'
  /** A service has reported that it is broken, and is not yet open again. */
  | 'ACTOR_SERVICE_BROKEN'
  /** A newer instance of a durable actor has taken over its journal. */
  | 'ACTOR_FENCED'
  /** An async handler or hook did not settle within `handlerTimeout`, or a job within its pool's `jobTimeout`. */
  | 'ACTOR_HANDLER_TIMEOUT'
  /** The `cause` of a failure: the handler is not called, since worker threads keep dying in that call. */
  | 'ACTOR_FATAL_CALL'
  /** An ask from the handler of an actor or an entity would have waited for itself. */
  | 'ACTOR_DEADLOCK'
  /** The run of a workflow was cancelled. */
  | 'ACTOR_CANCELLED'
  /** A workflow has taken or stored a signal, and will not act on it. */
  | 'ACTOR_SIGNAL_LOST'
  /** `withSystem` has found that a step of a workflow sets a variable of its function, which a replay would lose. */
  | 'ACTOR_NOT_DETERMINISTIC'

/** What became of a message's changes: they are not in the journal and never will be, or they may have taken effect. */
export type ActorOutcome = 'not-written' | 'unknown'

/** Thrown by systems and contexts. `code` is stable; the message says what to do. */
export class ActorError extends Error {
  /** The name of the error's class. */
  override readonly name = 'ActorError'
  /** What went wrong. A code never changes its meaning. */
  readonly code: ActorErrorCode
  /**
   * What became of the message's changes. It is set when a write to a journal has failed, and when an ask got no
   * answer.
   */
  declare readonly outcome?: ActorOutcome

  constructor(
    code: ActorErrorCode,
    message: string,
    options?: ErrorOptions & { readonly outcome?: ActorOutcome },
  ) {
    super(message, options)
    this.code = code
    if (options?.outcome !== undefined) this.outcome = options.outcome
  }

  /** Whether the same call may succeed later, unchanged. */
  get retriable(): boolean {
    return this.code === 'ACTOR_ASK_DEADLINE' || this.code === 'ACTOR_OVERLOADED'
  }
}

/** An error with its stack as a string, so that it can cross threads. */
export function describeError(error: unknown): string {
  return (isError(error) ? stackOf(error) : undefined) ?? textOf(error)
}
