// What a thread counts beside the fields of its actors: the sums of those that have stopped, the calls of entities,
// processors and workflows, and the slow calls.
import type { Clock, Millis } from '@actorlog/io-interfaces'
import type { ActorEvent } from '../api/events.ts'
import type { SlowHandler, SystemView } from '../api/view.ts'

/** A call that takes longer is slow. */
export const SLOW_MS = 100
/** Any call can be slow once, in a garbage collection or on a busy machine. So slow calls must add up to this. */
const REPORTED_SUM_MS = 1000
const REPORT_INTERVAL_MS = 60_000
/** A view has the actors that were slow within this time, and of each thread only the latest of them. */
const SHOWN_MS = 60_000
const SHOWN_MAX = 100
/** A program may make definitions without end. The sums of the oldest are then forgotten. */
const ENTRIES_MAX = 10_000

/** The counts that only grow. */
export class Totals {
  handled = 0
  handlerMs = 0
  failures = 0
  restarts = 0
}

type SlowActor = SystemView['slowHandlers'][number]

interface SlowCalls {
  /** Since the last event. */
  recent: { longest: SlowHandler; sumMs: Millis } | undefined
  reportedAt: Millis
}

/** The counters of one thread. */
export class Counters {
  /** By the name of the definition. */
  readonly totals: Map<string, Totals> = new Map()
  readonly #slow = new Map<string, SlowCalls>()
  /** By actor and handler, the latest last. `at` is by `clock.now()`. */
  readonly #slowActors = new Map<string, { readonly at: Millis; readonly calls: SlowActor }>()
  readonly #report: (event: ActorEvent) => void

  constructor(report: (event: ActorEvent) => void) {
    this.#report = report
  }

  slowHandlers(now: Millis): SlowActor[] {
    return [...this.#slowActors.values()]
      .filter(({ at }) => now - at < SHOWN_MS)
      .map(({ calls }) => calls)
  }

  totalsOf(name: string): Totals {
    return this.totals.get(name) ?? added(this.totals, name, new Totals())
  }

  /** A call has taken longer than `SLOW_MS`. */
  countSlow(
    name: string,
    id: string,
    message: string,
    tookMs: Millis,
    clock: Pick<Clock, 'now' | 'timestamp'>,
  ): void {
    const now = clock.now()
    const call = { name, id, message, calls: 1, longestMs: Math.round(tookMs) }
    const key = JSON.stringify([name, message])
    const slow =
      this.#slow.get(key) ??
      added(this.#slow, key, { recent: undefined, reportedAt: -REPORT_INTERVAL_MS })
    this.#noteActor(call, now, clock.timestamp())
    const longest = joinSlow(slow.recent?.longest, call)
    slow.recent = { longest, sumMs: (slow.recent?.sumMs ?? 0) + tookMs }
    if (slow.recent.sumMs < REPORTED_SUM_MS || now - slow.reportedAt < REPORT_INTERVAL_MS) return
    slow.recent = undefined
    slow.reportedAt = now
    this.#report({ type: 'handlerSlow', ...longest })
  }

  #noteActor(call: SlowHandler, at: Millis, lastAt: number): void {
    const key = JSON.stringify([call.name, call.id, call.message])
    const known = this.#slowActors.get(key)
    const earlier = known && at - known.at < SHOWN_MS ? known.calls : undefined
    this.#slowActors.delete(key)
    const calls = { ...joinSlow(earlier, call), lastAt: Math.round(lastAt), lastMs: call.longestMs }
    added(this.#slowActors, key, { at, calls }, SHOWN_MAX)
  }
}

/** The slow calls of one handler, from two times. */
function joinSlow(first: SlowHandler | undefined, second: SlowHandler): SlowHandler {
  if (first === undefined) return second
  const longest = first.longestMs >= second.longestMs ? first : second
  return { ...longest, calls: first.calls + second.calls }
}

/** Adds an entry, and forgets the oldest of a full map. */
export function added<Value>(
  map: Map<string, Value>,
  key: string,
  value: Value,
  max: number = ENTRIES_MAX,
): Value {
  if (map.size === max) map.delete(map.keys().next().value ?? '')
  map.set(key, value)
  return value
}
