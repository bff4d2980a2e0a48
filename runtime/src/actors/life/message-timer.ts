// A timer of `this.after` or `this.every`, whose message goes to the actor's own mailbox.
import type { Millis } from '@actorlog/io-interfaces'
import { Envelope, type Handler } from '../delivery/mailbox.ts'
import type { LoggedTimer } from '../delivery/undo-log.ts'
import type { PendingTimer } from '../scheduling/timers.ts'
import { pack } from '../values/packed.ts'
import type { Instance } from './instance.ts'

/** What a timer sends, and when. */
export interface TimerOrder {
  readonly message: string
  readonly handler: Handler
  readonly args: unknown
  readonly afterMs: Millis
  readonly repeats: boolean
}

/** It runs from its construction. */
export class MessageTimer implements LoggedTimer {
  readonly order: TimerOrder
  standsFor: LoggedTimer | undefined
  readonly #instance: Instance
  #pending: PendingTimer | undefined
  /** Counted, since a refusal takes back only the cancels of its own call. */
  #cancels = 0

  constructor(instance: Instance, order: TimerOrder) {
    this.#instance = instance
    this.order = order
    this.#start(order.afterMs)
    instance.undoLog?.setTimers.push(this)
  }

  get isCanceled(): boolean {
    return this.#cancels > 0
  }

  cancel(): void {
    if (this.standsFor !== undefined) return this.standsFor.cancel()
    this.#instance.undoLog?.canceledTimers.push(this)
    this.stop()
  }

  /** A cancel that no refusal takes back. */
  stop(): void {
    this.#cancels++
    this.#instance.cancelTimer(this.#pending)
  }

  /** Takes one cancel back. The timer keeps its time. */
  resume(): void {
    if (--this.#cancels > 0 || this.#pending === undefined) return
    this.#start(Math.max(0, this.#pending.dueAt - this.#instance.cell.endpoint.clock.now()))
  }

  #start(delayMs: Millis): void {
    this.#pending = this.#instance.startTimer(delayMs, () => this.#due(), this.order.repeats)
  }

  #due(): void {
    const { cell } = this.#instance
    const { message, args, repeats } = this.order
    const take = (wasStashed: boolean): Handler | undefined => this.#take(wasStashed)
    this.#pending = undefined
    if (cell.host.isClosing) return cell.missTimer()
    const own = { take, isTimer: true, isBackground: repeats }
    cell.enqueue(Envelope.own(message, own, pack(args, cell.endpoint.refs)))
  }

  #take(wasStashed: boolean): Handler | undefined {
    const { handler, afterMs, repeats } = this.order
    if (this.isCanceled || this.#instance.isOver || this.#instance.cell.host.isClosing)
      return undefined
    if (repeats && !wasStashed) this.#start(afterMs)
    return handler
  }
}
