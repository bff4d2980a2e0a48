// How far event time has come in one partition of an input that names its writers. Pure.
//
// The partitions of the writers send side by side, so the records' own times prove nothing. Two kinds of evidence do:
//
//   a promise    Each partition of each writer has committed that it sends nothing earlier any more.
//   a catch-up   The task had reached a time, and all that the chain's first topics had after that has come through.
//
// A promise is quick, but a partition without records never gives one. A catch-up passes such partitions. It is
// also the only evidence behind an entity, where the messages of a writer may wait after its promise. And it is
// the only one for an input with just `noWaitFor`, where it keeps the records that are already there from being late.
import type { NamedWay } from '@actorlog/stateful-engine/messages'
import { CLOSED, type Origin } from '../records/origin.ts'
import { type Frontiers, fastestOf, type Pending, promiseOf, type Stage } from './stages.ts'

/** What is stored of a `DeclaredTime`. */
export interface StoredDeclared {
  readonly time: number | null
  readonly others?: number | null | undefined
  readonly writers: readonly (readonly [name: string, ...highest: Times, isShifted: boolean])[]
}

/** What the rest of the task knows. */
export interface TaskTimes {
  /** The highest event time of its sources. */
  readonly reached: number
  /** The latest time that the clock makes believable. */
  readonly believable: number
}

/** The event time that a writer has given a record, and its event time here. */
type Times = readonly [theirs: number, ours: number]

const NEVER = Number.NEGATIVE_INFINITY
const LATER = Number.POSITIVE_INFINITY

/** What is known of one writer. */
class Writer {
  /** Of its records in this partition; undefined before the first. */
  highest: Times | undefined
  /** Whether a record has had another event time here than there, so that the writer's times mean nothing here. */
  isShifted = false
  /** The lowest promise of its partitions. */
  promise = NEVER
  /** By commits that were read before its partitions were counted. A partition that is added later begins here. */
  fastest = NEVER
  #stage: Stage | undefined
  /** By partition. */
  readonly #promises: number[] = []
  /** An earlier `highest`, which what is pending has not passed yet. */
  #awaited: Times | undefined

  see({ partition, path, frontier, isOvertaking }: Origin, theirs: number, ours: number): void {
    const { highest } = this
    if (highest === undefined || theirs > highest[0] || ours > highest[1])
      this.highest = [
        Math.max(theirs, highest?.[0] ?? NEVER),
        Math.max(ours, highest?.[1] ?? NEVER),
      ]
    this.isShifted ||= theirs !== ours
    if (this.#stage?.isDeclared !== true || isOvertaking || partition >= this.#promises.length)
      return
    const promise = path === CLOSED ? frontier : frontier - (this.#stage.resultDelayMs ?? 0)
    if (!(promise > (this.#promises[partition] ?? NEVER))) return
    this.#promises[partition] = promise
    this.#findLowest()
  }

  /** From now on the headers of its records count. */
  expect(stage: Stage, frontiers: Frontiers): void {
    this.#stage = stage
    this.fastest = Math.max(this.fastest, fastestOf(frontiers))
    while (this.#promises.length < Math.max(stage.partitions, frontiers.length))
      this.#promises.push(NEVER)
    this.#findLowest()
  }

  promised(stage: Stage, frontiers: Frontiers): void {
    for (const [at, before] of this.#promises.entries())
      this.#promises[at] = Math.max(before, promiseOf(stage, frontiers[at]))
    this.#findLowest()
  }

  /** Our time up to which its records have come, if none that is still to come has one of its times before `time`. */
  translate(time: number): number {
    const passed = [this.highest, this.#awaited].find((it) => it !== undefined && it[0] <= time)
    if (passed !== undefined || this.#awaited === undefined) this.#awaited = this.highest
    return passed?.[1] ?? NEVER
  }

  #findLowest(): void {
    this.promise = this.#promises.reduce((least, it) => Math.min(least, it), this.fastest)
  }
}

/** One for each such partition. */
export class DeclaredTime {
  /** No record is still to come with an earlier time. It never goes back. */
  time: number
  /** Whether the processor has a function `timestamp`. */
  readonly #hasOwnTime: boolean
  readonly #hasEntities: boolean
  readonly #writers: ReadonlyMap<string, Writer>
  /**
   * The highest time of the records that no named writer has sent; undefined without such a record. It is never
   * dropped: after any silence, their producer may again be up to `idleTimeout` behind the writers.
   */
  #others: number | undefined

  constructor({ names, entities }: NamedWay, hasOwnTime: boolean, stored: StoredDeclared) {
    this.time = stored.time ?? NEVER
    this.#hasOwnTime = hasOwnTime
    this.#hasEntities = entities.length > 0
    this.#others = stored.others ?? undefined
    this.#writers = new Map(names.map((name) => [name, new Writer()]))
    for (const [name, theirs, ours, isShifted] of stored.writers) {
      const writer = this.#writers.get(name)
      if (writer !== undefined) Object.assign(writer, { highest: [theirs, ours], isShifted })
    }
  }

  get stored(): StoredDeclared {
    const writers = [...this.#writers].flatMap(([name, { highest, isShifted }]) =>
      highest === undefined ? [] : [[name, ...highest, isShifted] as const],
    )
    return { time: this.time, others: this.#others, writers }
  }

  get isShifted(): boolean {
    for (const { isShifted } of this.#writers.values()) if (isShifted) return true
    return false
  }

  /** The writers whose times may differ from those of the function `timestamp`, and have no record here to show it. */
  get uncomparable(): string[] {
    if (!this.#hasOwnTime) return []
    return [...this.#writers].flatMap(([name, { highest }]) => (highest === undefined ? name : []))
  }

  /** Takes the next record. Doing so again changes nothing. */
  see(origin: Origin | undefined, timestampMs: number, time: number): void {
    const writer = origin && this.#writers.get(origin.processor)
    if (origin !== undefined && writer !== undefined)
      writer.see(origin, origin.time ?? timestampMs, time)
    else this.#others = Math.max(this.#others ?? time, time)
  }

  /**
   * The highest time of a record that its writer has reached itself. The guard against jumps does not confirm such a
   * time if a record from a slower partition of the writer happens to follow.
   */
  confirmed(believable: number): number {
    let time = NEVER
    for (const { highest, isShifted, fastest } of this.#writers.values()) {
      const own = highest === undefined || isShifted ? NEVER : Math.min(highest[1], fastest)
      if (own <= believable) time = Math.max(time, own)
    }
    return time
  }

  /** A writer has these partitions. */
  expect(stage: Stage, frontiers: Frontiers): void {
    this.#writers.get(stage.name)?.expect(stage, frontiers)
  }

  /** All that the writer had sent with these commits is taken. */
  promised(stage: Stage, frontiers: Frontiers): void {
    this.#writers.get(stage.name)?.promised(stage, frontiers)
  }

  /** Moves the time as far as the promises allow. */
  followPromises(streamTime: number, { reached, believable }: TaskTimes): void {
    if (this.#hasOwnTime || this.#hasEntities || this.#writers.size === 0) return
    let time = this.#others ?? LATER
    let isProven = true
    for (const { promise, highest, isShifted } of this.#writers.values()) {
      time = Math.min(time, isShifted ? NEVER : promise)
      // The writer's first record may yet show that it sets timestamps of its own.
      isProven &&= highest !== undefined
    }
    if (!isProven || time > believable) time = Math.min(time, Math.max(streamTime, reached))
    if (time > this.time) this.time = time
  }

  /**
   * The task had reached `time` before a catch-up, all of whose records are taken. `pending` is by writer. `proven` is
   * a time that another partition of the same input has reached, and that nothing pending can lie before. Returns what
   * keeps event time back.
   */
  caughtUp(
    time: number,
    pending: ReadonlyMap<string, Pending | undefined>,
    proven: number,
  ): Pending | undefined {
    let limit = time
    let cause: Pending | undefined
    for (const [name, writer] of this.#writers) {
      const first = pending.get(name)
      if (first === undefined) continue
      const isSame = !writer.isShifted && (writer.highest !== undefined || !this.#hasOwnTime)
      const own = Math.max(proven, isSame ? first.time : writer.translate(first.time))
      if (own < limit) [limit, cause] = [own, first]
    }
    this.time = Math.max(this.time, limit)
    return cause
  }
}
