// The limit on the wait for an async handler or hook.

import { ActorError } from '../../errors.ts'
import { discardUnsent } from '../values/handles.ts'
import { codeOf } from '../values/thrown.ts'
import type { Endpoint } from './endpoint.ts'

/** A handler has not settled in time. It is still running, so its instance cannot go on. */
export class HandlerTimeout extends ActorError {
  constructor(handler: string, timeoutMs: number, option = 'handlerTimeout') {
    super(
      'ACTOR_HANDLER_TIMEOUT',
      `'${handler}' did not settle within ${timeoutMs} ms. If it needs longer, raise '${option}'.`,
    )
  }
}

/** Gets what the handler has thrown, or undefined if it has returned. */
export type SettledLate = (failure: { readonly error: unknown } | undefined) => void

/** Keeps the end of the chain of promises behind the handler that it waits for. */
export interface Awaiter {
  noteAwaited(awaited: Promise<void>, interrupt: (error: unknown) => void): void
}

/** Settles as `result` does, or rejects with a HandlerTimeout; then `settledLate` is told how `result` settles. */
export function withDeadline<Result>(
  { asks, handlerTimeoutMs }: Pick<Endpoint, 'asks' | 'handlerTimeoutMs'>,
  handler: string,
  result: PromiseLike<Result>,
  settledLate: SettledLate = () => {},
  awaiter?: Awaiter,
): Promise<Result> {
  return new Promise((resolve, rejectWait) => {
    let isLate = false
    let isRejected = false
    const reject = (error: unknown): void => {
      isRejected = true
      rejectWait(error)
    }
    // As an ask, so that all waits of the thread share one timer, which ends with the system. Nobody replies.
    const { number } = asks.open('', handler, handlerTimeoutMs, reject, (error) => {
      isLate = codeOf(error) === 'ACTOR_ASK_DEADLINE'
      if (isLate) reject(new HandlerTimeout(handler, handlerTimeoutMs))
    })
    const awaited = Promise.resolve(result).then(
      (value) => {
        asks.take(number)
        if (isRejected) discardUnsent(value)
        if (isLate) settledLate(undefined)
        else resolve(value)
      },
      (error: unknown) => {
        asks.take(number)
        if (isLate) settledLate({ error })
        else reject(error)
      },
    )
    awaiter?.noteAwaited(awaited, reject)
  })
}

export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function'
}
