// The time by which timers are due: how far a partition has come in the timestamps of its records. A timer waits for
// it, so that no timer overtakes a record that was stored in time, however late the process comes to both.
import { ActorlogError, type FetchedRecord } from '@actorlog/client'
import type { Task } from '@actorlog/stateful-engine/program'
import { EarlierStages } from '../declared/earlier-stages.ts'
import { WaitReports } from '../declared/wait-reports.ts'
import type { Origin } from '../records/origin.ts'
import { sourceName, type Watermark } from '../records/watermark.ts'
import type { ProcessorSettings } from '../settings.ts'
import { listSourceEnds, type Source } from './source.ts'

/** What is stored of a `RecordClock`. */
export interface StoredClock {
  readonly times: readonly (readonly [name: string, time: number])[]
}

/** What a clock looks at. */
export interface ClockParts {
  readonly task: Task
  readonly sources: readonly Source[]
  readonly watermark: Watermark
}

const NEVER = Number.NEGATIVE_INFINITY
/** The shortest pause between two questions to the brokers, however many timers are due. */
const PAUSE_MS = 50
const PATHS_MAX = 1000

/** One for each task that has timers. */
export class RecordClock {
  readonly #settings: ProcessorSettings
  readonly #parts: ClockParts
  /** By source; for the records of another processor, by their path. */
  readonly #times: Map<string, number>
  /** Undefined without `filledBy`. */
  readonly #declared: EarlierStages | undefined
  /** All records that were stored before this time are taken. */
  #reached = NEVER
  /** Where the sources ended after a time. */
  #ends: { readonly time: number; readonly offsets: ReadonlyMap<string, bigint> } | undefined
  #askAt = NEVER

  constructor(settings: ProcessorSettings, parts: ClockParts, stored: StoredClock | undefined) {
    this.#settings = settings
    this.#parts = parts
    this.#times = new Map(stored?.times)
    const { writers, entities } = settings.declaration
    if (writers.length === 0) return
    const reports = new WaitReports(settings, parts.task.client, true)
    this.#declared = new EarlierStages(settings, parts.task, { names: writers, entities }, reports)
  }

  get stored(): StoredClock {
    const { sources } = this.#parts.watermark
    return { times: [...this.#times].filter(([it]) => sources.has(it)) }
  }

  /** Takes the next record of a source, and returns its place among timers. Doing so again changes nothing. */
  see({ topic, partition, timestampMs: time }: FetchedRecord, origin: Origin | undefined): number {
    let name = sourceName(topic, partition)
    if (origin !== undefined)
      name += this.#times.size < PATHS_MAX ? ` ${origin.partition} ${origin.path}` : ' '
    // Entities overtake each other, so their records keep no order.
    const before = origin?.lineage ? 0 : (this.#times.get(name) ?? 0)
    // A record that was stored long after its timestamp may have others behind it that its timers must wait for.
    this.#reached = Math.min(this.#reached, Math.max(time || 0, before))
    // A wrong timestamp in the future would let timers overtake the records behind it.
    if (!(time > before && time <= this.#parts.task.client.doors.clock.timestamp())) return before
    this.#times.set(name, time)
    return time
  }

  /** Whether a timer for this time may fire. If it is due but may not, the task is woken when that may have changed. */
  hasPassed(time: number): boolean {
    if (time <= this.#reached) return true
    const { task, watermark } = this.#parts
    if (time > task.client.doors.clock.timestamp()) return false
    let slowest = Number.POSITIVE_INFINITY
    for (const name of watermark.sources.keys())
      slowest = Math.min(slowest, this.#times.get(name) ?? NEVER)
    if (this.#settings.writers.size === 0) this.#reached = Math.max(this.#reached, slowest)
    if (this.#ends !== undefined && this.#hasReached(this.#ends.offsets)) {
      this.#reached = Math.max(this.#reached, this.#ends.time)
      this.#ends = undefined
    }
    if (time <= this.#reached) return true
    if (this.#ends === undefined) this.#ask()
    return false
  }

  #hasReached(ends: ReadonlyMap<string, bigint>): boolean {
    const { sources, watermark } = this.#parts
    if (this.#settings.repartition === undefined)
      return sources.every(({ input, name }) => input.hasReached(ends.get(name) ?? 0n))
    return [...ends].every(([name, end]) => (watermark.sources.get(name)?.position ?? 0n) >= end)
  }

  #ask(): void {
    const { task } = this.#parts
    const { clock } = task.client.doors
    if (this.#askAt === Number.POSITIVE_INFINITY) return
    if (clock.now() < this.#askAt) return task.wake(this.#askAt - clock.now())
    this.#askAt = Number.POSITIVE_INFINITY
    this.#listEnds(clock.timestamp())
      .catch((error: unknown) => {
        // Timers wait until the brokers answer the next question.
        if (!(error instanceof ActorlogError)) task.fail(error)
      })
      .finally(() => {
        this.#askAt = clock.now() + PAUSE_MS
        task.wake()
      })
  }

  /** With `keyBy` every partition of the inputs is a source, so `Input.hasReachedTime` would not do. */
  async #listEnds(time: number): Promise<void> {
    const { task, sources } = this.#parts
    await this.#declared?.catchUp()
    this.#ends = { time, offsets: await listSourceEnds(task, this.#settings, sources) }
  }
}
