// Keeps an unhandled rejection or an uncaught exception from ending a thread, and with it the work of all other actors.
// Only the asynchronous context shows whose error it is. Following that context slows down every promise of the thread,
// so the handlers of plain actors are not traced.

import { AsyncLocalStorage, triggerAsyncId } from 'node:async_hooks'
import { AssertionError } from '@actorlog/assert'
import type { Millis } from '@actorlog/io-interfaces'
import { isInstance } from '@actorlog/io-node/errors'
import { endThread } from '../../threads/end-thread.ts'
import { isRefusal } from '../api/refusal-error.ts'
import type { HandlerName } from '../api/view.ts'
import { SLOW_MS } from '../counters/counters.ts'
import type { Thread } from '../definitions/extension.ts'
import type { HandlerOrigin } from '../definitions/fatal-calls.ts'
import { inEmptyContext } from '../scheduling/async-context.ts'
import { isThenable } from './handler-deadline.ts'

type TracingThread = Pick<
  Thread,
  'report' | 'fatalCalls' | 'table' | 'counters' | 'clock' | 'onHandlerError'
>

/** A class, since V8 would pretenure a literal: see "Object literals on a record's path" in the architecture. */
class TracedCall {
  readonly thread: TracingThread
  readonly origin: HandlerOrigin
  readonly beganAt: Millis
  /** Set while the promise of the handler is pending. */
  reject: ((error: unknown) => void) | undefined = undefined

  constructor(thread: TracingThread, origin: HandlerOrigin) {
    this.thread = thread
    this.origin = origin
    this.beganAt = thread.clock?.now() ?? 0
  }

  threw(error: unknown): void {
    const hasFailed = !isRefusal(error)
    if (hasFailed) this.thread.onHandlerError?.(this.origin, error)
    this.count(hasFailed)
  }

  /** The handler has returned, thrown or settled. */
  count(hasFailed: boolean): void {
    const { counters, clock } = this.thread
    if (counters === undefined || clock === undefined) return
    const { origin } = this
    const now = clock.now()
    const tookMs = now - this.beganAt
    const totals = counters.totalsOf(origin.name)
    totals.handled++
    totals.handlerMs += tookMs
    if (hasFailed) totals.failures++
    if (tookMs > SLOW_MS) counters.countSlow(origin.name, origin.id, origin.handler, tookMs, clock)
  }
}

const current = new AsyncLocalStorage<TracedCall>()
/** Node warns if one of these gets a `catch` after all. */
const reported = new WeakSet<object>()
let isIntercepting = false
/** With --unhandled-rejections=strict, a rejection comes as an exception first, and may lose its context then. */
let announced: TracedCall | undefined

/**
 * Calls a handler. An exception in one of its callbacks rejects its promise, which might never settle otherwise. Any
 * other error that it leaves behind is reported as `actorFailed` and changes no outcome: the handler may yet await it.
 * Throws without calling it if the call keeps ending the thread (`fatal-calls.ts`).
 */
export function traceHandler(
  thread: TracingThread,
  origin: HandlerOrigin,
  work: () => unknown,
): unknown {
  if (!isIntercepting) intercept()
  const call = new TracedCall(thread, origin)
  const { fatalCalls, table } = thread
  let result: unknown
  table?.countRunningPartitionCalls(1)
  try {
    result = current.run(call, fatalCalls ? () => fatalCalls.run(origin, work) : work)
  } catch (error) {
    call.threw(error)
    throw error
  } finally {
    table?.countRunningPartitionCalls(-1)
  }
  if (!isThenable(result)) {
    call.count(false)
    return result
  }
  table?.countPendingPartitionCalls(1)
  return new Promise((resolve, reject) => {
    call.reject = reject
    const settle = (how: (value: unknown) => void) => (value: unknown) => {
      table?.countPendingPartitionCalls(-1)
      call.reject = undefined
      if (how === reject) call.threw(value)
      else call.count(false)
      how(value)
    }
    Promise.resolve(result).then(settle(resolve), settle(reject))
  })
}

/** The traced call that the running code belongs to. */
export function runningTracedCall(): (HandlerName & { readonly beganAt: Millis }) | undefined {
  const call = current.getStore()
  if (call === undefined) return undefined
  const { name, id, handler: message } = call.origin
  return { name, id, message, beganAt: call.beganAt }
}

/** What the actors of a thread know of an error that is not traced. */
interface PlainActors {
  interrupt(asyncId: number, error: unknown): boolean
  expects(error: unknown): boolean
}

/** For a worker. On the main thread, an error that is not traced may be the application's own. */
export function reportUntracedErrors(
  thread: Pick<Thread, 'index' | 'report'>,
  actors: PlainActors,
): void {
  const report = (handler: string, error: unknown): void => {
    // A bug of the library may have left any actor of the thread in disorder.
    if (isInstance(error, AssertionError)) endThread(error)
    // A callback that has thrown may have been the one to settle its handler's promise.
    if (handler === 'uncaughtException' && actors.interrupt(triggerAsyncId(), error)) return
    if (actors.expects(error)) return
    const id = `${thread.index}`
    thread.report({ type: 'actorFailed', name: 'worker', id, handler, error, isAsk: false })
  }
  process.on('unhandledRejection', (error) => report('unhandledRejection', error))
  // With --unhandled-rejections=strict, a rejection comes as both events.
  process.on('uncaughtException', (error, origin) => {
    if (origin === 'uncaughtException') report(origin, error)
  })
  // Without a listener, Node warns if a reported rejection gets a `catch` after all.
  process.on('rejectionHandled', () => {})
}

/**
 * Not listeners: their presence would keep the application's own errors from ending the process, and its listeners,
 * which often exit, would still get those of handlers.
 */
function intercept(): void {
  isIntercepting = true
  const { emit } = process
  Reflect.set(process, 'emit', function (this: unknown, ...args: [unknown, unknown, unknown]) {
    return takes(...args) || Reflect.apply(emit, this, args)
  })
}

function takes(event: unknown, error: unknown, detail: unknown): boolean {
  if (event === 'rejectionHandled') return reported.has(Object(error))
  if (event !== 'unhandledRejection' && event !== 'uncaughtException') return false
  const call = announced ?? current.getStore()
  announced = detail === 'unhandledRejection' ? call : undefined
  if (call === undefined) return false
  if (announced !== undefined) return true
  const { thread, origin, reject } = call
  if (event === 'unhandledRejection') reported.add(Object(detail))
  else if (reject !== undefined) {
    call.reject = undefined
    reject(error)
    return true
  }
  const { name, id, handler } = origin
  // What the system's listeners throw is not the handler's.
  inEmptyContext(() =>
    thread.report({ type: 'actorFailed', name, id, handler, error, isAsk: false }),
  )
  return true
}
