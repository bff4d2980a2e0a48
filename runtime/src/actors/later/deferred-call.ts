// `this.defer()`: an answer that a later handler, or any other code of the thread, gives.

import { isRefusal } from '../api/refusal-error.ts'
import type { Deferred } from '../definitions/definition.ts'
import { failureIn, type HandlerCall, refusedResult } from '../delivery/handler-call.ts'
import { discardUnlessResent, discardUnsent } from '../values/handles.ts'
import { discard, type Packed, pack } from '../values/packed.ts'
import type { OpenCall, OpenCalls } from './open-call.ts'

/** The actor's side of a deferred answer. */
export class DeferredCall implements OpenCall {
  readonly call: HandlerCall
  isAtWork = false
  readonly #all: OpenCalls
  #phase: 'inTurn' | 'aside' | 'closed' = 'inTurn'
  /** An answer from within the handler waits for its end, since the handler may still throw. */
  #early: (() => void) | undefined
  #earlyResult: Packed

  constructor(call: HandlerCall, all: OpenCalls) {
    this.call = call
    this.#all = all
  }

  afterTurn(): void {
    this.#phase = 'aside'
    if (this.#early !== undefined) this.#answer(this.#early)
    else if (this.call.isAbandoned || this.call.isOverdue) this.abort()
    else this.#all.putAside(this.call.envelope)
  }

  abort(): void {
    if (this.#phase === 'aside') this.#answer(() => this.call.drop('given-up'))
    this.call.abort()
  }

  cancel(): void {
    if (this.#phase === 'inTurn') discard(this.#earlyResult)
    this.#phase = 'closed'
    this.#all.closed(this)
    this.call.abortSignal()
  }

  resolve(value: unknown): boolean {
    const { call } = this
    const { endpoint, parts } = this.#all.owner
    const isOpen = this.#isOpen
    if (!isOpen || !call.isAsk) discardUnlessResent(value, endpoint.doors)
    if (!isOpen) return false
    try {
      const packed = call.isAsk ? pack(value, endpoint.refs, 'result') : undefined
      if (this.#phase === 'inTurn') this.#earlyResult = packed
      this.#answer(() => call.reply(packed))
      return true
    } catch (cause) {
      discardUnsent(value)
      this.#answer(() => call.reject(refusedResult(parts.address, call.message, cause)))
      return false
    }
  }

  reject(error: unknown): boolean {
    if (!this.#isOpen) return false
    const { call } = this
    const { owner } = this.#all
    if (isRefusal(error)) {
      this.#answer(() => call.rejectAsRefused(owner.parts.address, error))
      return true
    }
    if (!call.isAsk) owner.report(call.message, error)
    this.#answer(() => call.reject(failureIn(owner.parts.address, call.message, error)))
    return true
  }

  get #isOpen(): boolean {
    return this.#phase !== 'closed' && this.#early === undefined && !this.call.isAbandoned
  }

  #answer(send: () => void): void {
    if (this.#phase === 'inTurn') this.#early = send
    else {
      this.#phase = 'closed'
      this.#all.closed(this)
      send()
    }
  }
}

/** The user's side. Its functions can be passed on as callbacks. */
export class DeferredAnswer implements Deferred<unknown> {
  readonly resolve: (value: unknown) => boolean
  readonly reject: (error: unknown) => boolean
  readonly #call: HandlerCall

  constructor(deferred: DeferredCall) {
    this.resolve = (value) => deferred.resolve(value)
    this.reject = (error) => deferred.reject(error)
    this.#call = deferred.call
  }

  get signal(): AbortSignal {
    return this.#call.signal
  }
}
