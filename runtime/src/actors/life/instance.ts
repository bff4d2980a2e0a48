// One instance of an actor, from a start to the next failure or the stop: its state, and all that ends with it.
import type { Millis } from '@actorlog/io-interfaces'
import { ActorError } from '../../errors.ts'
import { labelOf } from '../api/address.ts'
import type { StopReason } from '../api/stop-reason.ts'
import type { AnyDefinition, Behavior } from '../definitions/definition.ts'
import type { HandlerCall } from '../delivery/handler-call.ts'
import type { UndoLog } from '../delivery/undo-log.ts'
import type { StateGuard } from '../guards/state-guard.ts'
import type { PendingTimer } from '../scheduling/timers.ts'
import type { ActorWatches } from './actor-watches.ts'
import type { Cell } from './cell.ts'
import { HandlerContext } from './handler-context.ts'
import * as intercepted from './intercepted/on-demand.ts'

const TIMERS_MAX = 65_536

/** One instance. */
export class Instance {
  readonly cell: Cell
  readonly definition: AnyDefinition
  /** Those of the definition, within their interceptors. */
  readonly handlers: Behavior['on']
  /** `this` of its handlers. */
  readonly context: HandlerContext = new HandlerContext(this)
  readonly beganAt: Millis
  state: unknown
  guard: StateGuard | undefined
  /** The owner of the state, for the guard. A durable actor is the same owner in all its instances. */
  holder: unknown = this
  /** From the end of the hook `start` until the hook `stop` is called. */
  isStarted = false
  /** Why it ends, once that is decided. */
  reason: StopReason | undefined
  /** It stops, and has waited long for a child. */
  hasLateChild = false
  watches: ActorWatches | undefined
  /** Each with whether it repeats. */
  #timers: Map<PendingTimer, boolean> | undefined
  #controller: AbortController | undefined
  /** Set once `signal` has aborted for the end of the system. It serves the handlers that still run. */
  #lateController: AbortController | undefined

  constructor(cell: Cell, definition: AnyDefinition) {
    this.cell = cell
    this.definition = definition
    // Only an actor with interceptors calls `handlersOn`, since the first call loads the interceptors' code.
    const { on, interceptors = cell.endpoint.interceptors } = definition.behavior
    this.handlers =
      interceptors === undefined ? on : intercepted.handlersOn(cell.endpoint, definition)
    this.beganAt = cell.endpoint.runQueue.now
  }

  get isOver(): boolean {
    return this.cell.instance !== this
  }

  /** Defined only for the code of a durable actor's running handler. */
  get undoLog(): UndoLog | undefined {
    return this.isOver ? undefined : this.cell.commits?.undoLogOf(this.cell.currentCall)
  }

  /** The call that the running code belongs to. */
  get call(): HandlerCall | undefined {
    const { aside, currentCall } = this.cell
    return this.isOver ? undefined : (aside?.work.callOf(currentCall) ?? currentCall)
  }

  get signal(): AbortSignal {
    const late = this.#lateController
    if (late !== undefined && this.call !== undefined) return late.signal
    this.#controller ??= new AbortController()
    if (this.isOver || late !== undefined) this.#controller.abort(this.endedError())
    return this.#controller.signal
  }

  /** Ends the work that waits for `signal`. The actor still handles messages, which get another signal. */
  abortSignal(): void {
    this.#lateController ??= new AbortController()
    this.cell.aside?.forgetWork()
    this.#controller?.abort(this.endedError())
  }

  /** Whether it has a timer that fires once. */
  get hasSingleTimer(): boolean {
    return this.#timers?.values().some((repeats) => !repeats) === true
  }

  /** Undefined if the instance has ended. */
  startTimer(delayMs: Millis, due: () => void, repeats = false): PendingTimer | undefined {
    if (this.isOver) return undefined
    this.#timers ??= new Map()
    if (this.#timers.size === TIMERS_MAX)
      throw new ActorError(
        'ACTOR_OVERLOADED',
        `${labelOf(this.cell.parts.address)} has ${TIMERS_MAX} timers already.`,
      )
    const timer = this.cell.endpoint.runQueue.timers.start(delayMs, () => {
      this.#timers?.delete(timer)
      due()
    })
    this.#timers.set(timer, repeats)
    return timer
  }

  cancelTimer(timer: PendingTimer | undefined): void {
    if (timer !== undefined && this.#timers?.delete(timer))
      this.cell.endpoint.runQueue.timers.cancel(timer)
  }

  /** Resolves after a delay, unless the instance ends first. */
  pause(delayMs: Millis): Promise<void> {
    return new Promise((resolve) => this.startTimer(delayMs, resolve))
  }

  /** Cancels what the instance has started. */
  end(): void {
    for (const timer of this.#timers?.keys() ?? []) this.cancelTimer(timer)
    this.watches?.end()
    this.#controller?.abort(this.endedError())
    this.#lateController?.abort(this.endedError())
  }

  endedError(): ActorError {
    return new ActorError(
      'ACTOR_DEAD',
      `This instance of ${labelOf(this.cell.parts.address)} has ended.`,
    )
  }
}
