// The functions of one partition that stay in memory between messages. Each is as far as the store. One is suspended by
// dropping it, since a throw would run its compensation.
import { getHeapStatistics } from 'node:v8'
import type { LiveRun } from '../replay/replay.ts'
import type { RunState } from '../store/records.ts'

/** A replay of fewer outcomes costs about as much as a message does, so only the latest of such runs are kept. */
const LONG_OUTCOMES = 16
const SHORT_MAX = 64
/** What a function takes beside the values that it has got, and the share of the heap that a workflow's may take. */
const FUNCTION_BYTES = 8000
const HEAP_SHARE = 1 / 4

/** By the ids of their runs. */
export class KeptFunctions {
  readonly #all = new Map<string, LiveRun>()
  /** Those that wait, the oldest first, with their sizes. */
  readonly #short = new Map<string, number>()
  readonly #long = new Map<string, number>()
  readonly #bytesMax: number
  #bytes = 0

  constructor(partitions: number) {
    this.#bytesMax = (getHeapStatistics().heap_size_limit * HEAP_SHARE) / partitions
  }

  take(id: string): LiveRun | undefined {
    const live = this.#all.get(id)
    this.#all.delete(id)
    this.#bytes -= this.#short.get(id) ?? this.#long.get(id) ?? 0
    if (!this.#short.delete(id)) this.#long.delete(id)
    return live
  }

  /** One with steps to attempt is always kept. */
  keep(id: string, live: LiveRun, { outcomes, bytes }: RunState, hasSteps: boolean): void {
    this.#all.set(id, live)
    if (hasSteps) return
    const waiting = outcomes < LONG_OUTCOMES ? this.#short : this.#long
    waiting.set(id, FUNCTION_BYTES + bytes)
    this.#bytes += FUNCTION_BYTES + bytes
    for (const oldest of this.#short.keys()) {
      if (this.#short.size <= SHORT_MAX && this.#bytes <= this.#bytesMax) break
      this.take(oldest)
    }
    for (const oldest of this.#long.keys()) {
      if (this.#bytes <= this.#bytesMax) break
      this.take(oldest)
    }
  }
}
