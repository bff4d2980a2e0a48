// What a thread counts beside the fields of its actors: the sums of those that have stopped, the calls of entities,
// processors and workflows, and the slow calls.
import type { Millis } from '@actorlog/io-interfaces'
import type { ActorEvent } from '../api/events.ts'
import type { SlowHandler } from '../api/view.ts'

/** A call that takes longer is slow. */
export const SLOW_MS = 100
/** Any call can be slow once, in a garbage collection or on a busy machine. So slow calls must add up to this. */
const REPORTED_SUM_MS = 1000
const REPORT_INTERVAL_MS = 60_000
/** A program may make definitions without end. The sums of the oldest are then forgotten. */
const ENTRIES_MAX = 10_000

/** The counts that only grow. */
export class Totals {
  handled = 0
  handlerMs = 0
  failures = 0
  restarts = 0
}

interface SlowCalls {
  longest: SlowHandler
  /** Since the last event. */
  recent: { longest: SlowHandler; sumMs: Millis } | undefined
  reportedAt: Millis
}

/** The counters of one thread. */
export class Counters {
  /** By the name of the definition. */
  readonly totals: Map<string, Totals> = new Map()
  readonly #slow = new Map<string, SlowCalls>()
  readonly #report: (event: ActorEvent) => void

  constructor(report: (event: ActorEvent) => void) {
    this.#report = report
  }

  get slowHandlers(): SlowHandler[] {
    return [...this.#slow.values()].map(({ longest }) => longest)
  }

  totalsOf(name: string): Totals {
    return this.totals.get(name) ?? added(this.totals, name, new Totals())
  }

  /** A call has taken longer than `SLOW_MS`. */
  countSlow(name: string, id: string, message: string, tookMs: Millis, now: Millis): void {
    const call = { name, id, message, calls: 1, longestMs: Math.round(tookMs) }
    const key = JSON.stringify([name, message])
    const known = this.#slow.get(key)
    const slow =
      known ??
      added(this.#slow, key, { longest: call, recent: undefined, reportedAt: -REPORT_INTERVAL_MS })
    slow.longest = joinSlow(known?.longest, call)
    const longest = joinSlow(slow.recent?.longest, call)
    slow.recent = { longest, sumMs: (slow.recent?.sumMs ?? 0) + tookMs }
    if (slow.recent.sumMs < REPORTED_SUM_MS || now - slow.reportedAt < REPORT_INTERVAL_MS) return
    slow.recent = undefined
    slow.reportedAt = now
    this.#report({ type: 'handlerSlow', ...longest })
  }
}

/** The slow calls of one handler, from two threads or times. */
export function joinSlow(first: SlowHandler | undefined, second: SlowHandler): SlowHandler {
  if (first === undefined) return second
  const longest = first.longestMs >= second.longestMs ? first : second
  return { ...longest, calls: first.calls + second.calls }
}

function added<Value>(map: Map<string, Value>, key: string, value: Value): Value {
  if (map.size === ENTRIES_MAX) map.delete(map.keys().next().value ?? '')
  map.set(key, value)
  return value
}
