// Once in each `idleTimeout`, looks at the ends of the logs, so that time passes where no record makes it.
import type { Task } from '@actorlog/stateful-engine/program'
import { topicOfSource, type Watermark } from '../records/watermark.ts'
import type { ProcessorSettings } from '../settings.ts'
import type { ReadAhead } from './read-ahead.ts'
import { listSourceEnds, type Source } from './source.ts'

/** What a check works on. */
export interface IdleParts {
  readonly task: Task
  readonly sources: readonly Source[]
  readonly watermark: Watermark
  readonly readAhead: ReadAhead
}

/** Asks the brokers beside the steps, and changes the times between two of them. */
export class IdleCheck {
  readonly #settings: ProcessorSettings
  readonly #parts: IdleParts
  /** Infinite while the brokers are asked. */
  #dueAt: number
  /** The ends of the sources, once the brokers have answered. */
  #listed: ReadonlyMap<string, bigint> | undefined

  constructor(settings: ProcessorSettings, parts: IdleParts) {
    this.#settings = settings
    this.#parts = parts
    this.#dueAt = parts.task.client.doors.clock.now()
  }

  /** Has the task woken for the next check. */
  schedule(): void {
    const { task } = this.#parts
    if (!Number.isFinite(this.#dueAt)) return
    task.wake(Math.max(1, this.#dueAt - task.client.doors.clock.now()))
  }

  /** Returns whether a time has moved. */
  step(): boolean {
    const { task } = this.#parts
    const now = task.client.doors.clock.now()
    const listed = this.#listed
    if (listed === undefined && now < this.#dueAt) return false
    this.#dueAt = now + this.#settings.idleMs
    this.#listed = undefined
    if (listed !== undefined) return this.#apply(listed)
    // Others take a source for idle by its offset, which must pass the transaction markers at the end of its log.
    for (const input of task.inputs) input.passMarkers()
    if (!this.#isNeeded()) return false
    this.#dueAt = Number.POSITIVE_INFINITY
    this.#listEnds().then(
      (ends) => {
        this.#listed = ends
        task.wake()
      },
      (error: unknown) => task.fail(error),
    )
    return false
  }

  /** A table is read now and then, before compaction removes its tombstones. An end may be a deposed leader's. */
  #isNeeded(): boolean {
    const { sources, watermark } = this.#parts
    if (this.#settings.tables.length > 0 || sources.length > 1) return true
    return (
      watermark.hasSourceAhead || sources.some(({ streamTime }) => streamTime.jump !== undefined)
    )
  }

  /** These ends include open transactions: a source with one is not idle. */
  async #listEnds(): Promise<Map<string, bigint>> {
    const { task, sources, readAhead } = this.#parts
    await readAhead.read(Number.NEGATIVE_INFINITY)
    return listSourceEnds(task, this.#settings, sources)
  }

  #apply(ends: ReadonlyMap<string, bigint>): boolean {
    const { task, sources, watermark, readAhead } = this.#parts
    const { repartition, clockSkewMs, writers } = this.#settings
    const latest = task.client.doors.clock.timestamp() + clockSkewMs
    const before = watermark.time
    let hasSettled = false
    for (const name of ends.keys()) watermark.expect(name)
    for (const source of sources) {
      const { input, streamTime, name } = source
      const { jump } = streamTime
      const isQuiet = input.position === source.checkedPosition
      source.checkedPosition = input.position
      if (jump !== undefined && isQuiet && input.hasReached(readAhead.endOf(input))) {
        streamTime.settleJump(latest)
        hasSettled ||= streamTime.jump === undefined
      }
      source.update()
      if (repartition !== undefined) continue
      watermark.moved(name, input.position, source.isWaiting)
      watermark.advance(name, source.time)
    }
    // A declared input is never idle: it moves its own time, when its writers have caught up.
    watermark.passIdle(ends, (source) => writers.has(topicOfSource(source)))
    return hasSettled || watermark.time > before
  }
}
