// One message while its handler runs: the signal of its caller, its time limit, and the one frame that answers it.
//
// The result of an async handler leaves a few promise reactions after its return. So if two handlers await the same
// promise, both go on before either result leaves. If the second then ends the thread, the ask of the first rejects
// with 'unknown' although its handler has finished.
import { assert } from '@actorlog/assert'
import type { Clock, Millis } from '@actorlog/io-interfaces'
import { fieldOf, itemsOf, messageOf } from '@actorlog/io-node/errors'
import { ActorError } from '../../errors.ts'
import { type Address, labelOf } from '../api/address.ts'
import type { ActorEvent } from '../api/events.ts'
import type { RefusalError } from '../api/refusal-error.ts'
import type { Contents } from '../guards/state-contents.ts'
import { inEmptyContext } from '../scheduling/async-context.ts'
import { DROPPED, type FailedHandler, type Frame, type Loss, STOP } from '../transport/frames.ts'
import type { Peer } from '../transport/peer.ts'
import type { Peers } from '../transport/peers.ts'
import { discard, type Packed } from '../values/packed.ts'
import { codeOf } from '../values/thrown.ts'
import type { Envelope } from './mailbox.ts'
import type { Outbox } from './outbox.ts'
import type { UndoLog } from './undo-log.ts'

/** What a call uses of its thread. */
export interface AnsweringThread {
  readonly clock: Clock
  readonly peers: Peers
  report(event: ActorEvent): void
  failureOf(window: number, ask: number, error: unknown, failed?: FailedHandler): Frame
}

/** What follows a handler that does not answer with its result. */
export interface Sequel {
  /** The handler has returned. */
  afterTurn(): void
  /** The handler has thrown, or its instance has ended. The actor answers. */
  cancel(): void
}

/** A tell that a full stash has refused with `error`. It is kept after all, unless its handler catches that error. */
export interface Surplus {
  readonly error: Error
  /** Gives the call its sequel. */
  accept(): void
  decline?(): void
}

/** How deep an error may have the reason of an abort among its causes. */
const CAUSES_MAX = 8
/** Libraries that do not pass on the signal's reason mark their own error so: Node and the web, and axios. */
const ABORT_CODES: readonly unknown[] = ['ABORT_ERR', 'ERR_CANCELED']
const END_CODES: readonly unknown[] = ['ACTOR_DEAD', 'ACTOR_SYSTEM_CLOSED']

/** Tells the sender of a message that no handler will finish it. */
export function drop({ from, window, ask, message, args }: Envelope, loss: Loss): void {
  discard(args)
  if (message !== STOP) from?.send([DROPPED, window, ask, message, loss])
}

/** Answers an ask with an error, and a tell with its credit. */
export function reject(
  endpoint: AnsweringThread,
  { from, window, ask }: Envelope,
  error: unknown,
  failed?: FailedHandler,
): void {
  if (ask === 0) from?.credit(window)
  else from?.sendNow(endpoint.failureOf(window, ask, error, failed))
}

/** What an asker gets for the error of a handler or hook. */
export function failureIn(actor: Address, handler: string, cause: unknown): ActorError {
  const text = `${labelOf(actor)} failed in '${handler}': ${messageOf(cause)}`
  return new ActorError('ACTOR_FAILED', text, { cause })
}

/** What an asker gets for a result that cannot be sent. */
export function refusedResult(actor: Address, message: string, cause: unknown): ActorError {
  const text = `The result of '${message}' of ${labelOf(actor)} was refused: ${messageOf(cause)}`
  return new ActorError('ACTOR_NOT_ENCODABLE', text)
}

/** Whether an error is that of an abort, has one among its causes, or is an AggregateError of nothing else. */
export function isCausedByAbort(
  error: unknown,
  isReason: (cause: unknown) => boolean,
  depth = 0,
): boolean {
  if (error === undefined || depth === CAUSES_MAX) return false
  const name = fieldOf(error, 'name')
  if (isReason(error) || name === 'AbortError' || ABORT_CODES.includes(codeOf(error))) return true
  const isCaused = (inner: unknown): boolean => isCausedByAbort(inner, isReason, depth + 1)
  const errors = itemsOf(fieldOf(error, 'errors')) ?? []
  return isCaused(fieldOf(error, 'cause')) || (errors.length > 0 && errors.every(isCaused))
}

/** Whether an error only says that an instance or the system has ended. */
export function isCausedByEnd(error: unknown): boolean {
  return isCausedByAbort(error, (cause) => END_CODES.includes(codeOf(cause)))
}

/** One call of a handler. */
export class HandlerCall {
  readonly message: string
  /** The end of the pool's `jobTimeout`, if it has one. Each turn of a stream has its own. */
  dueAt: Millis | undefined
  readonly args: unknown[]
  sequel: Sequel | undefined
  /** Only the call of a durable actor has it. */
  outbox: Outbox | undefined
  /** Likewise, from its first change to a timer, a watch or a child. */
  undoLog: UndoLog | undefined
  /** The state before the handler, if the guard compares this call. */
  before: Contents | undefined
  /**
   * Of a plain async handler. It is the trigger id of the timers and requests that the handler itself has made, but not
   * of those that follow from them, as in a stream. Following those would slow down every promise.
   */
  asyncId: number | undefined
  /** Ends the wait for an async handler with an error. */
  interrupt: ((error: unknown) => void) | undefined
  /** Takes an async handler out of the thread's table. */
  uncount: (() => void) | undefined
  /** An error of ours that ends the handler but is no failure of the actor, with the answer in its place. */
  refusal: { readonly error: Error; readonly answer: () => void } | undefined
  surplus: Surplus | undefined
  readonly #endpoint: AnsweringThread
  readonly #envelope: Envelope
  /** 'overdue' and 'cutOff': the sender has had the error of a time limit, and waits no more. */
  #phase: 'open' | 'overdue' | 'cutOff' | 'answered' = 'open'
  /** Made when the handler reads `callerSignal`. */
  #controller: AbortController | undefined

  constructor(endpoint: AnsweringThread, envelope: Envelope, args: unknown[]) {
    this.args = args
    this.#endpoint = endpoint
    this.#envelope = envelope
    this.message = envelope.message ?? ''
  }

  get envelope(): Envelope {
    return this.#envelope
  }

  /** Whether it is an ask whose asker waits no more. */
  get isAbandoned(): boolean {
    const { ask, deadline } = this.#envelope
    return ask !== 0 && (!this.isAwaited || deadline <= this.#endpoint.clock.now())
  }

  get isOverdue(): boolean {
    return this.#phase === 'overdue' || this.#phase === 'cutOff'
  }

  /** Whether a result would be sent. */
  get isAsk(): boolean {
    return this.#envelope.ask !== 0 && !this.isOverdue
  }

  /** Whether an asker still waits, as far as this thread can know. */
  get isAwaited(): boolean {
    return this.isAsk && !this.#isGivenUp && this.#envelope.from?.isDead === false
  }

  /** A handler that computes does not let the event loop run, so reading the signal looks for news. */
  get signal(): AbortSignal {
    if (this.#controller !== undefined) return this.#controller.signal
    const controller = new AbortController()
    this.#controller = controller
    const { signal } = controller
    let isLooking = false
    const look = (): boolean => {
      // `abort` reads `aborted` too.
      if (isLooking || isAborted(signal)) return isAborted(signal)
      isLooking = true
      if (this.#isGivenUp || this.hasPassedLimit) controller.abort()
      isLooking = false
      return isAborted(signal)
    }
    const throwIfAborted = (): void => {
      if (look()) throw signal.reason
    }
    // `AbortSignal.any` does not read `aborted`, so an earlier abort must show at once.
    look()
    return Object.defineProperties(signal, {
      aborted: { get: look },
      throwIfAborted: { value: throwIfAborted },
    })
  }

  get hasPassedLimit(): boolean {
    return this.isOverdue || (this.dueAt !== undefined && this.#endpoint.clock.now() >= this.dueAt)
  }

  isOf(from: Peer, ask: number): boolean {
    return this.#envelope.ask === ask && this.#envelope.from === from
  }

  /** The caller has given up. */
  abort(): void {
    this.#envelope.isAborted = true
    const controller = this.#controller
    if (controller !== undefined) inEmptyContext(() => controller.abort())
  }

  /** The caller still waits, but what the handler has left running is no longer needed. */
  abortSignal(): void {
    this.#controller ??= new AbortController()
    inEmptyContext(() => this.#controller?.abort())
  }

  /** Returns the error, for the caller to throw. */
  refuse(error: Error, answer: () => void): Error {
    this.refusal = { error, answer }
    return error
  }

  /** Whether the handler has thrown `error` because `callerSignal` told it to end. */
  hasObeyed(error: unknown): boolean {
    if (this.#phase === 'cutOff' && isCausedByEnd(error)) return true
    const signal = this.#controller?.signal
    if (signal === undefined || !isAborted(signal)) return false
    return isCausedByAbort(error, (cause) => cause === signal.reason)
  }

  // ---- the answer: it leaves at once, as the next handler may block the thread or end it ----

  reply(result: Packed): void {
    if (!this.#answers()) return discard(result)
    const envelope = this.#envelope
    const { from, window, ask } = envelope
    if (envelope.job?.answer(envelope, result) === true) return this.#endpoint.peers.flush(from)
    if (ask !== 0) return from?.reply(window, ask, result)
    from?.credit(window)
    // The credits of an actor's tells wait for each other. Each job of a pool holds a slot.
    if (window < 0) this.#endpoint.peers.flush(from)
  }

  /** The handler has thrown a `RefusalError`. A tell has no asker to get it, and becomes a dead letter. */
  rejectAsRefused({ name, id }: Address, error: RefusalError): void {
    const { message } = this
    if (this.#envelope.ask === 0)
      this.#endpoint.report({ type: 'deadLetter', name, id, message, reason: 'refused', error })
    this.reject(error)
  }

  reject(error: unknown, failed?: FailedHandler): void {
    if (this.#answers()) reject(this.#endpoint, this.#envelope, error, failed)
  }

  /** The handler has begun, and will give no result. */
  drop(reason: Loss['reason'], outcome: Loss['outcome'] = 'unknown'): void {
    if (!this.#answers()) return
    drop({ ...this.#envelope, args: undefined }, { reason, outcome })
    this.#endpoint.peers.flush()
  }

  /** Answers with the error of the time limit, although the handler may run on. */
  expire(error: unknown): void {
    this.reject(error)
    this.#phase = 'overdue'
    this.abort()
  }

  /** The same at the timeout of `close`. */
  cutOff(): void {
    this.drop('closed')
    this.#phase = 'cutOff'
    this.abort()
  }

  get #isGivenUp(): boolean {
    const { isAborted, ask, from } = this.#envelope
    return isAborted === true || (ask !== 0 && from?.hasAborted(ask) === true)
  }

  /** False if the sender has had its answer at the time limit. */
  #answers(): boolean {
    if (this.isOverdue) return false
    assert(this.#phase === 'open', 'a message is answered once')
    this.#phase = 'answered'
    return true
  }
}

function isAborted(signal: AbortSignal): boolean {
  return Reflect.get(AbortSignal.prototype, 'aborted', signal)
}
