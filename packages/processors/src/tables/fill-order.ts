// Which of two changes of a key counts, if processors have written them out of time order to a table without `history`.
// A filler takes the partitions of a backlog side by side, so the order of its outputs depends on its speed. Pure.
import type { Origin } from '../records/origin.ts'

/** The way that a record has come through the processors. Records with the same route have kept their order. */
export type Route = Pick<Origin, 'processor' | 'partition' | 'path'>

/** Versions share their routes to save memory, up to so many. */
const ROUTES_MAX = 4096

/** One for each table of a task. */
export class FillOrder {
  /** The named fillers that keep no state, and have no stage before them that does. */
  readonly stateless: Set<string> = new Set()
  readonly #routes = new Map<string, Route>()

  routeOf({ processor, partition, path }: Origin): Route {
    const name = `${processor} ${partition} ${path}`
    const known = this.#routes.get(name)
    if (known !== undefined) return known
    if (this.#routes.size >= ROUTES_MAX) this.#routes.clear()
    const route = { processor, partition, path }
    this.#routes.set(name, route)
    return route
  }

  /**
   * `log`: the record that was written later counts. `time`: each counts from its time. `unknown`: one task has sent
   * both, and the second may include the first, as a running total does.
   */
  between(first: Route | undefined, second: Route | undefined): 'log' | 'time' | 'unknown' {
    if (first === undefined || second === undefined) return 'log'
    if (first.processor !== second.processor || first.partition !== second.partition) return 'time'
    if (first.path === second.path) return 'log'
    return this.stateless.has(second.processor) ? 'time' : 'unknown'
  }
}
