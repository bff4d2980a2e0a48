// Which call the running code of an instance belongs to, while promises that it has deferred are pending. All calls
// share one `this`, so only the asynchronous context can tell them apart.
//
// Following a context slows down every promise of the thread. So a handler is marked only beside pending work, or if it
// has deferred a promise before. Its first promise has begun by the time of `defer`. But in `this.defer(work())`,
// JavaScript reads `this.defer` before it calls `work`, so the mark begins with that read. A promise from an earlier
// line stays without a mark.
import { AsyncLocalStorage } from 'node:async_hooks'
import type { HandlerCall } from '../delivery/handler-call.ts'
import type { ThreadTable } from '../transport/thread-table.ts'

const marks = new AsyncLocalStorage<HandlerCall | undefined>()
let pendingOnThread = 0

/** The pending work of one instance. */
export class DeferredWork {
  readonly #table: Pick<ThreadTable, 'countPlainWork'>
  readonly #calls = new WeakSet<HandlerCall>()
  /** The messages whose handlers have called `defer`, and whether any such call has left a promise pending. */
  readonly #messages = new Map<string, boolean>()
  #count = 0
  #isInMarkedCall = false
  #isInArgument = false
  #unmarked: HandlerCall | undefined

  constructor(table: Pick<ThreadTable, 'countPlainWork'>) {
    this.#table = table
  }

  needsMark(message: string): boolean {
    return this.#count > 0 || this.#messages.get(message) === true
  }

  /** Code without a mark may also be a callback of the running handler, as in an older queue, so that comes first. */
  callOf(running: HandlerCall | undefined): HandlerCall | undefined {
    const marked = marks.getStore()
    if (marked === undefined) return running ?? this.#unmarked
    return this.#calls.has(marked) ? marked : running
  }

  /** Marks all that `handler` begins. */
  run(call: HandlerCall, handler: () => unknown): unknown {
    this.#beginMarkedCall()
    return marks.run(call, handler)
  }

  /** The running handler has read `this.defer`. Marks what it begins from now on, if it has never deferred. */
  beginArgument(call: HandlerCall): void {
    if (this.#isInMarkedCall || this.#messages.has(call.message)) return
    this.#beginMarkedCall()
    this.#isInArgument = true
    marks.enterWith(call)
  }

  /** At the call of `defer`. After an await, Node may have put the mark on the context of an unrelated callback. */
  endArgument({ message }: HandlerCall): void {
    if (!this.#messages.has(message)) this.#messages.set(message, false)
    if (this.#isInArgument) marks.enterWith(undefined)
    this.#isInArgument = false
  }

  /** The running handler has ended, and may not have deferred anything. */
  leftCall(): void {
    if (!this.#isInMarkedCall) return
    this.#isInMarkedCall = this.#isInArgument = false
    if (--pendingOnThread === 0) marks.disable()
  }

  add(call: HandlerCall): void {
    if (this.#count++ === 0 && marks.getStore() !== call) this.#unmarked = call
    this.#messages.set(call.message, true)
    this.#calls.add(call)
    this.#table.countPlainWork(1)
    pendingOnThread++
  }

  settled(call: HandlerCall): void {
    if (this.#unmarked === call) this.#unmarked = undefined
    if (this.#calls.delete(call) && this.#count > 0) this.#release(1)
  }

  /** Nothing is added afterwards. */
  end(): void {
    this.leftCall()
    this.#release(this.#count)
  }

  #beginMarkedCall(): void {
    if (!this.#isInMarkedCall) pendingOnThread++
    this.#isInMarkedCall = true
  }

  #release(count: number): void {
    this.#count -= count
    this.#table.countPlainWork(-count)
    pendingOnThread -= count
    if (pendingOnThread === 0) marks.disable()
  }
}
