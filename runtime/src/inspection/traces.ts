// The running traces of one thread. The scheduler calls them only while there are some.
import type { Millis } from '@actorlog/io-interfaces'
import type { AnyRef } from '../actor.ts'
import type { Cell } from '../core/cell.ts'
import type { AnyMessage } from '../core/control.ts'
import type { ThreadCore } from '../core/thread-core.ts'
import { kindOf } from '../refs.ts'
import { matchesPattern } from './pattern.ts'
import type { TraceEntry, TraceFilter, TracePage } from './reports.ts'
import { summaryOf } from './summary.ts'

/** Messages beyond this many between two polls are only counted, which also bounds what a trace costs. */
const ENTRIES_MAX = 256
const VALUES_MAX = 64
/** A trace whose reader has gone without ending it ends after this time. */
const UNPOLLED_MS_MAX = 10_000

interface Trace {
  readonly filter: TraceFilter
  /** Whether the pattern selects an actor, decided at its first message. */
  readonly selects: WeakMap<Cell, boolean>
  entries: TraceEntry[]
  dropped: number
  polledAt: Millis
}

/** The path of an actor without the name of its thread. */
export function pathOf({ parts }: Cell, { node }: ThreadCore): string {
  return parts.path.slice(node.length + 1)
}

/** Records the messages of selected actors. */
export class Traces {
  readonly #core: ThreadCore
  readonly #traces = new Map<number, Trace>()

  constructor(core: ThreadCore) {
    this.#core = core
  }

  poll(id: number, filter: TraceFilter): TracePage {
    const known = this.#traces.get(id)
    const selects = known?.selects ?? new WeakMap()
    const polledAt = this.#core.doors.clock.now()
    this.#traces.set(id, { filter, selects, entries: [], dropped: 0, polledAt })
    this.#core.scheduler.trace(this.#record)
    return { entries: known?.entries ?? [], dropped: known?.dropped ?? 0 }
  }

  end(id: number): void {
    this.#traces.delete(id)
    if (this.#traces.size === 0) this.#core.scheduler.trace(undefined)
  }

  readonly #record = (to: AnyRef, message: AnyMessage): void => {
    const core = this.#core
    const cell = core.cellOf(to)
    if (cell === undefined) return
    for (const [id, trace] of this.#traces) {
      if (core.now - trace.polledAt > UNPOLLED_MS_MAX) this.end(id)
      else if (!this.#selects(trace, cell, message)) continue
      else if (trace.entries.length === ENTRIES_MAX) trace.dropped++
      else trace.entries.push(this.#entryOf(cell, message))
    }
  }

  #selects({ filter, selects }: Trace, cell: Cell, { type }: AnyMessage): boolean {
    if (filter.types?.includes(type) === false) return false
    let isSelected = selects.get(cell)
    if (isSelected === undefined) {
      const kind = this.#core.kinds.at(kindOf(cell.ref)).name
      isSelected = matchesPattern(filter.pattern, pathOf(cell, this.#core), kind)
      selects.set(cell, isSelected)
    }
    return isSelected
  }

  #entryOf(cell: Cell, message: AnyMessage): TraceEntry {
    // The reply address and the asker's own value say nothing to a reader.
    const { type, replyTo: _, carry: __, ...fields }: Envelope = message
    return {
      timestamp: this.#core.doors.clock.timestamp(),
      path: pathOf(cell, this.#core),
      type,
      fields: summaryOf(fields, VALUES_MAX),
    }
  }
}

interface Envelope extends AnyMessage {
  readonly replyTo?: unknown
  readonly carry?: unknown
}
