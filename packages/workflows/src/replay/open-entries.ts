// The entries of a run that have not ended, in sets that spare a message going through them all. Pure.
import { type Call, signalsOf } from '../function/calls.ts'
import type { Entry } from '../store/records.ts'

/** An entry that has not ended, and the call that waits for it. */
export interface OpenEntry {
  readonly entry: Entry
  readonly call: Call
}

/** Kept for as long as the function is. */
export class OpenEntries {
  /** By number. */
  readonly all: Map<number, OpenEntry> = new Map()
  readonly steps: Set<OpenEntry> = new Set()
  /** All but the receives and conditions that have lost a race. */
  readonly active: Set<OpenEntry> = new Set()
  /** The receives with a `lastSerial`. */
  readonly overdue: Set<OpenEntry> = new Set()
  /** By `callId`, how many entries the journal has that the code has not called. It may yet count up to those. */
  readonly leftOut: Map<string, number> = new Map()
  /** The active receives, by the names of their signals. */
  readonly #receives = new Map<string, Set<OpenEntry>>()
  readonly #byCall = new Map<Call, OpenEntry>()

  of(call: Call): OpenEntry | undefined {
    return this.#byCall.get(call)
  }

  add(open: OpenEntry): void {
    this.all.set(open.entry.number, open)
    this.#byCall.set(open.call, open)
    if (open.call.type === 'step') this.steps.add(open)
    if (open.entry.lastSerial !== undefined) this.overdue.add(open)
    this.update(open.call)
  }

  delete(open: OpenEntry): void {
    this.all.delete(open.entry.number)
    this.#byCall.delete(open.call)
    this.steps.delete(open)
    this.overdue.delete(open)
    this.#setActive(open, false)
  }

  /** The call has lost a race, or is waited for again. */
  update(call: Call): void {
    const open = this.of(call)
    const pauses = call.type === 'receive' || call.type === 'condition'
    if (open !== undefined) this.#setActive(open, !(pauses && call.hasLost))
  }

  isReceiving(name: string): boolean {
    return this.#receives.has(name)
  }

  /**
   * Of several, the first that was called after the latest outcome, as the function may have left the others behind.
   */
  receiveOf(name: string): OpenEntry | undefined {
    let best: OpenEntry | undefined
    for (const open of this.#receives.get(name) ?? []) {
      const { after, number } = best?.entry ?? { after: -1, number: 0 }
      if ((open.entry.after - after || number - open.entry.number) > 0) best = open
    }
    return best
  }

  #setActive(open: OpenEntry, isActive: boolean): void {
    const change = isActive ? 'add' : 'delete'
    this.active[change](open)
    for (const name of signalsOf(open.call)) {
      const receives = this.#receives.get(name) ?? new Set()
      receives[change](open)
      if (receives.size === 0) this.#receives.delete(name)
      else this.#receives.set(name, receives)
    }
  }
}
