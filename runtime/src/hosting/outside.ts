// Callers outside the actor system: their asks and watches are promises. The outside has thread number 0 and hosts no
// actors.
import { Due, type Millis, TimerHeap } from '@actorlog/io-interfaces'
import type { AnyRef, AskFailure } from '../actor.ts'
import type { AskEnvelope } from '../core/control.ts'
import { ActorError, type ActorErrorCode } from '../errors.ts'
import { threadOf } from '../refs.ts'

const CODES: Readonly<Record<AskFailure, ActorErrorCode>> = {
  deadline: 'ACTOR_ASK_DEADLINE',
  dead: 'ACTOR_DEAD',
  overloaded: 'ACTOR_OVERLOADED',
}
const REASONS: Readonly<Record<AskFailure, string>> = {
  deadline: 'No answer came in time.',
  dead: 'The actor is gone.',
  overloaded: 'The mailbox of the actor, or the link to it, is full.',
}

interface OutsideAskParts {
  readonly target: AnyRef
  readonly method: number
  readonly deadline: Millis
  readonly signal: AbortSignal | undefined
}

interface Waiting {
  readonly target: AnyRef
  readonly settle: (outcome: Outcome) => void
}

type Outcome = { readonly value: unknown } | { readonly error: unknown }

/** Asks and watches from outside. */
export class Outside {
  readonly #asks = new Map<number, Waiting>()
  readonly #watches = new Map<number, Waiting>()
  readonly #due = new TimerHeap<number>()
  #next = 1
  /** The number of asks and watches that have ended. */
  settled = 0

  /** The number of pending asks and watches. */
  get waiting(): number {
    return this.#asks.size + this.#watches.size
  }

  get nextDueAt(): Millis {
    return this.#due.nextDueAt
  }

  /** Registers an ask: returns its envelope, and the promise of its answer. */
  ask(parts: OutsideAskParts): {
    readonly envelope: AskEnvelope
    readonly answer: Promise<unknown>
  } {
    const { target, method, deadline, signal } = parts
    const ask = this.#next++
    const answer = this.#wait(signal, (settle) => {
      const due = new Due(deadline, ask)
      this.#asks.set(ask, { target, settle })
      this.#due.add(due)
      return () => {
        this.#asks.delete(ask)
        if (due.place >= 0) this.#due.remove(due)
      }
    })
    return { envelope: { replyTo: { ask, method }, deadline }, answer }
  }

  /** Registers a watch: returns the ref that watches, and a promise that resolves when the actor has stopped. */
  watch(
    target: AnyRef,
    signal: AbortSignal | undefined,
  ): {
    readonly watcher: AnyRef
    readonly end: Promise<void>
  } {
    const number = this.#next++
    const end = this.#wait(signal, (settle) => {
      this.#watches.set(number, { target, settle })
      return () => this.#watches.delete(number)
    })
    return { watcher: number as AnyRef, end: end.then(() => undefined) }
  }

  /** False if the ask is no longer pending. */
  answered(ask: number, reply: object): boolean {
    const waiting = this.#asks.get(ask)
    waiting?.settle({ value: reply })
    return waiting !== undefined
  }

  failed(ask: number, reason: AskFailure): void {
    this.#asks.get(ask)?.settle({ error: new ActorError(CODES[reason], REASONS[reason]) })
  }

  terminated(watcher: AnyRef): void {
    this.#watches.get(watcher)?.settle({ value: undefined })
  }

  threadLost(thread: number): void {
    for (const [ask, { target }] of [...this.#asks])
      if (threadOf(target) === thread) this.failed(ask, 'dead')
    for (const { target, settle } of [...this.#watches.values()])
      if (threadOf(target) === thread) settle({ value: undefined })
  }

  expire(now: Millis): void {
    for (let ask = this.#due.take(now); ask !== undefined; ask = this.#due.take(now))
      this.failed(ask, 'deadline')
  }

  /** The system has closed: watches resolve, asks reject. */
  close(): void {
    const error = new ActorError('ACTOR_SYSTEM_CLOSED', 'The system was closed.')
    for (const { settle } of [...this.#asks.values()]) settle({ error })
    for (const { settle } of [...this.#watches.values()]) settle({ value: undefined })
  }

  #wait(
    signal: AbortSignal | undefined,
    begin: (settle: (outcome: Outcome) => void) => () => void,
  ): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const settle = (outcome: Outcome): void => {
        this.settled++
        end()
        signal?.removeEventListener('abort', abort)
        if ('error' in outcome) reject(outcome.error)
        else resolve(outcome.value)
      }
      const end = begin(settle)
      const abort = (): void => settle({ error: signal?.reason })
      if (signal?.aborted === true) abort()
      else signal?.addEventListener('abort', abort)
    })
  }
}
