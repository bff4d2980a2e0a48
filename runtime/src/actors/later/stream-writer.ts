// Runs the generator of an `async *` handler. Its ask stays open, and each item is a frame before the answer.
//
// A turn of the actor ends at a `yield` if anything else waits, or if the reader has no room. The next turn is at the
// end of the mailbox. So a slow reader holds up no other message, and may ask the same actor within its loop. The job
// of a pool keeps its member instead.

import { type HandlerCall, refusedResult } from '../delivery/handler-call.ts'
import { Envelope, type Handler } from '../delivery/mailbox.ts'
import { ITEM, STREAM_WINDOW } from '../transport/frames.ts'
import { discardUnsent } from '../values/handles.ts'
import { discard, pack } from '../values/packed.ts'
import type { OpenCall, OpenCalls } from './open-call.ts'

/** The actor's side of a stream. */
export class StreamWriter implements OpenCall {
  readonly call: HandlerCall
  readonly isAtWork = true
  readonly #all: OpenCalls
  readonly #generator: AsyncGenerator<unknown, unknown>
  #credit = STREAM_WINDOW
  #isClosed = false
  #hasBegun = false
  /** Set while the reader has no room. */
  #resume: (() => void) | undefined

  constructor(call: HandlerCall, generator: AsyncGenerator<unknown, unknown>, all: OpenCalls) {
    this.call = call
    this.#generator = generator
    this.#all = all
  }

  /** One turn. After the last, the call has no sequel, and so the result answers it. */
  readonly step = async (): Promise<unknown> => {
    const { call } = this
    while (!this.#isOver) {
      const { done, value } = await this.#next()
      if (done === true) return this.#end(value)
      try {
        this.#send(value)
      } catch (cause) {
        discardUnsent(value)
        await this.#finish()
        const error = refusedResult(this.#all.owner.parts.address, call.message, cause)
        throw call.refuse(error, () => call.reject(error))
      }
      if (!this.#keepsTurn()) return undefined
    }
    await this.#finish()
    this.#leaveCall()
    // A result would tell a reader that has not yet seen its own timeout that the stream is whole.
    throw call.refuse(new Error('given up'), () => call.drop('given-up'))
  }

  /** All steps in one turn. */
  async runAsJob(): Promise<unknown> {
    this.call.signal.addEventListener('abort', () => this.demand(0))
    for (;;) {
      const result = await this.step()
      if (!this.#isClosed) await new Promise<void>((resolve) => this.#whenReady(resolve))
      if (this.#isClosed) return result
    }
  }

  afterTurn(): void {
    const { call } = this
    // An overdue message has returned its credit with its error.
    if (!call.isOverdue) this.#all.putAside(call.envelope)
    const take = (): Handler | undefined => (this.#isClosed ? undefined : this.step)
    this.#whenReady(() =>
      this.#all.owner.enqueue(Envelope.own(call.message, { take, resumes: call })),
    )
  }

  demand(count: number): void {
    this.#credit += count
    const resume = this.#resume
    this.#resume = undefined
    resume?.()
  }

  abort(): void {
    this.call.abort()
    this.demand(0)
  }

  cancel(): void {
    if (this.#isClosed) return
    this.#close()
    this.call.abortSignal()
    this.#finish().catch((error: unknown) => this.#all.owner.report(this.call.message, error))
  }

  get #isOver(): boolean {
    return this.call.isAbandoned || this.call.isOverdue
  }

  /** Runs the generator's `finally` blocks. */
  #finish(): Promise<IteratorResult<unknown>> {
    if (!this.#hasBegun) discard(this.call.envelope.args)
    return this.#generator.return(undefined)
  }

  /** Shows the handler's name to other threads while the generator runs, as it may block this one. */
  #next(): Promise<IteratorResult<unknown>> {
    const { endpoint, parts } = this.#all.owner
    this.#hasBegun = true
    try {
      endpoint.table.enterCall(parts.address, this.call, endpoint.clock.now())
      return this.#generator.next()
    } finally {
      endpoint.table.leaveCall()
    }
  }

  /** The first turn has one item, since its end frees the message's place in the mailbox. */
  #keepsTurn(): boolean {
    const { envelope } = this.call
    return envelope.isAside && this.#credit > 0 && !this.#isClosed && this.#all.owner.mayKeepTurn()
  }

  #end(result: unknown): unknown {
    this.#leaveCall()
    // The generator may have returned only because `callerSignal` showed the time limit.
    if (this.call.hasPassedLimit) {
      discardUnsent(result)
      this.call.signal.throwIfAborted()
    }
    return result
  }

  #leaveCall(): void {
    this.call.sequel = undefined
    this.#close()
  }

  #send(item: unknown): void {
    const { call } = this
    const { endpoint, parts } = this.#all.owner
    // The items of a tell have no reader.
    if (!call.isAsk || this.#isClosed) return discardUnsent(item)
    const { from, ask } = call.envelope
    from?.sendNow([ITEM, ask, parts.key, pack(item, endpoint.refs, 'result')])
    this.#credit--
  }

  #whenReady(resume: () => void): void {
    if (this.#credit > 0 || this.#isOver) resume()
    else this.#resume = resume
  }

  #close(): void {
    this.#isClosed = true
    this.#all.closed(this)
  }
}
