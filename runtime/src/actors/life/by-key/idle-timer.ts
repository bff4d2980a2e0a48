// Stops an actor by key that has been idle for its `idleTimeout`. A message only notes its time, and sets no timer.
// The decision takes a turn of the actor, so it sees every message that has arrived before it.
import type { Millis } from '@actorlog/io-interfaces'
import { limitOf } from '../../api/options.ts'
import type { AnyDefinition } from '../../definitions/definition.ts'
import { Envelope } from '../../delivery/mailbox.ts'
import type { PendingTimer } from '../../scheduling/timers.ts'
import type { Cell } from '../cell.ts'

/** A timer without a delay would never leave a busy actor's thread any rest. */
const PAUSE_MS_MIN = 1

/** One for each actor by key with an `idleTimeout`. */
export class IdleTimer {
  /** When the actor last had work. */
  activeAt: Millis
  readonly #cell: Cell
  readonly #idleMs: Millis
  #pending: PendingTimer | undefined

  /** Undefined if the definition has no limit. */
  static of(cell: Cell, { behavior }: AnyDefinition): IdleTimer | undefined {
    const idleMs = limitOf(behavior.idleTimeout ?? Number.POSITIVE_INFINITY, 'idleTimeout')
    return Number.isFinite(idleMs) ? new IdleTimer(cell, idleMs) : undefined
  }

  private constructor(cell: Cell, idleMs: Millis) {
    this.#cell = cell
    this.#idleMs = idleMs
    this.activeAt = cell.endpoint.clock.now()
    this.#lookAfter(idleMs)
  }

  cancel(): void {
    if (this.#pending !== undefined) this.#cell.endpoint.runQueue.timers.cancel(this.#pending)
  }

  #lookAfter(delayMs: Millis): void {
    const { timers } = this.#cell.endpoint.runQueue
    this.#pending = timers.start(Math.max(delayMs, PAUSE_MS_MIN), () => this.#look())
  }

  #look(): void {
    const cell = this.#cell
    if (cell.host.isClosing || this.#waitsLonger()) return
    const take = (): undefined => {
      if (cell.host.isClosing || this.#waitsLonger() || cell.instance === undefined) return
      cell.instance.reason = { type: 'idle' }
      cell.requestStop()
    }
    cell.enqueue(Envelope.own('idleTimeout', { take, isBackground: true }))
  }

  /** If the actor is not idle yet, this sets the next look. */
  #waitsLonger(): boolean {
    const cell = this.#cell
    const leftMs = hasWork(cell)
      ? this.#idleMs
      : this.activeAt + this.#idleMs - cell.endpoint.clock.now()
    if (leftMs > 0) this.#lookAfter(leftMs)
    return leftMs > 0
  }
}

/** The ticks of `every` are no work, or an actor with such a timer would never stop. */
function hasWork(cell: Cell): boolean {
  const { mailbox, currentCall, instance } = cell
  if (currentCall !== undefined && currentCall.envelope.own?.isBackground !== true) return true
  for (let each = mailbox.first; each !== undefined; each = each.next)
    if (each.own?.isBackground !== true) return true
  return (
    (cell.children?.size ?? 0) > 0 ||
    cell.subscriber?.hasSubscriptions === true ||
    (cell.aside?.count ?? 0) > 0 ||
    instance?.hasSingleTimer === true
  )
}
