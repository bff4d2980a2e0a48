// Lists, inspects, crashes, stalls and traces the actors of one thread. It runs on that thread, between turns.
import { type Cell, Stall } from '../core/cell.ts'
import type { ThreadCore } from '../core/thread-core.ts'
import { ActorError } from '../errors.ts'
import { kindOf } from '../refs.ts'
import { matchesPattern } from './pattern.ts'
import type {
  ActorDetail,
  ActorEntry,
  Inspector,
  RingFill,
  ThreadListing,
  ThreadLoad,
  TraceFilter,
  TracePage,
} from './reports.ts'
import { type Json, summaryOf } from './summary.ts'
import { pathOf, Traces } from './traces.ts'

const STATE_VALUES_MAX = 2000
const TIMERS_SHOWN = 16

/** The inspector of one incarnation of a thread. */
export class ThreadInspector implements Inspector {
  readonly #core: ThreadCore
  readonly #rings: () => readonly RingFill[]
  readonly #traces: Traces

  constructor(core: ThreadCore, rings: () => readonly RingFill[] = () => []) {
    this.#core = core
    this.#rings = rings
    this.#traces = new Traces(core)
  }

  list(pattern: string, limit: number): ThreadListing {
    const actors: ActorEntry[] = []
    let matching = 0
    for (const cell of treeOf(this.#core.lifecycle.roots)) {
      if (!matchesPattern(pattern, pathOf(cell, this.#core), this.#kindOf(cell))) continue
      if (matching++ < limit) actors.push(this.#entryOf(cell))
    }
    return { actors, matching, total: this.#core.lifecycle.population, rings: this.#rings() }
  }

  load(): ThreadLoad {
    const kinds = new Map<string, { kind: string; actors: number; mailbox: number }>()
    for (const cell of treeOf(this.#core.lifecycle.roots)) {
      const kind = this.#kindOf(cell)
      const sums = kinds.get(kind) ?? { kind, actors: 0, mailbox: 0 }
      kinds.set(kind, sums)
      sums.actors++
      sums.mailbox += cell.mailbox.count
    }
    return { kinds: [...kinds.values()], rings: this.#rings() }
  }

  detail(path: string): ActorDetail | undefined {
    const cell = this.#find(path)
    if (cell === undefined) return undefined
    return {
      ...this.#entryOf(cell),
      onFailure: cell.parts.supervision.onFailure,
      children: cell.children?.size ?? 0,
      timers: [...(cell.timers?.keys() ?? [])].slice(0, TIMERS_SHOWN),
      state: stateOf(cell),
    }
  }

  crash(path: string): ActorEntry | undefined {
    const cell = this.#find(path)
    if (cell === undefined) return undefined
    const error = new ActorError('ACTOR_FAILED', `${path} was crashed on request`)
    this.#core.order({ task: 'fail', cell, error })
    return this.#entryOf(cell)
  }

  stall(path: string, durationMs: number): ActorEntry | undefined {
    const core = this.#core
    const cell = this.#find(path)
    if (cell === undefined) return undefined
    core.endStall(cell)
    if (durationMs > 0) {
      cell.stall = new Stall(cell, core.doors.clock.now() + durationMs)
      core.due.add(cell.stall.due)
      // A sleeping host sets its timer only after a turn.
      core.host.wake()
    }
    return this.#entryOf(cell)
  }

  endStalls(): void {
    for (const cell of treeOf(this.#core.lifecycle.roots)) this.#core.endStall(cell)
  }

  pollTrace(id: number, filter: TraceFilter): TracePage {
    return this.#traces.poll(id, filter)
  }

  endTrace(id: number): void {
    this.#traces.end(id)
  }

  #find(path: string): Cell | undefined {
    for (const cell of treeOf(this.#core.lifecycle.roots))
      if (pathOf(cell, this.#core) === path) return cell
    return undefined
  }

  #kindOf({ ref }: Cell): string {
    return this.#core.kinds.at(kindOf(ref)).name
  }

  #entryOf(cell: Cell): ActorEntry {
    const { parent } = cell.parts
    const isRestarting = !cell.isRunning && cell.life > 0
    return {
      path: pathOf(cell, this.#core),
      parent: parent === undefined ? null : pathOf(parent, this.#core),
      kind: this.#kindOf(cell),
      status: isRestarting ? 'restarting' : cell.stall === undefined ? 'running' : 'stalled',
      mailbox: cell.mailbox.count,
      mailboxCapacity: cell.capacity,
      received: cell.received,
      restarts: cell.life,
    }
  }
}

function* treeOf(cells: Iterable<Cell>): Generator<Cell> {
  for (const cell of cells) {
    if (cell.isGone) continue
    yield cell
    if (cell.children !== undefined) yield* treeOf(cell.children.values())
  }
}

/** An actor that is still starting may not be able to say; looking at it must not fail it. */
function stateOf({ instance }: Cell): Json {
  try {
    return summaryOf(instance?.inspect?.('whole'), STATE_VALUES_MAX)
  } catch {
    return '<not available>'
  }
}
