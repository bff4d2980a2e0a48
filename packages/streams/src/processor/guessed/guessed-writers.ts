// The processors that write to an input which does not name them. They are guessed from the headers of its records,
// and timeouts stand in for the writers that have sent nothing yet. So a record can be late here, unlike in
// `declared/`. This folder keeps the chains of earlier releases working, and gets no further rule.
import type { Input, Task } from '../../engine/program/program.ts'
import type { Origin } from '../records/origin.ts'
import type { ProcessorSettings } from '../settings.ts'
import { Upstream } from './upstream.ts'
import type { StoredUpstream } from './upstream-time.ts'

/** By the name of each processor. */
export type StoredGuesses = Readonly<Record<string, StoredUpstream>>

/** The records of further processors count like those of any producer. */
const UPSTREAM_MAX = 32

/** For one partition of one input. */
export class GuessedWriters {
  readonly all: Upstream[] = []
  readonly #settings: ProcessorSettings
  readonly #task: Task
  readonly #input: Input

  constructor(settings: ProcessorSettings, task: Task, input: Input, stored: StoredGuesses) {
    this.#settings = settings
    this.#task = task
    this.#input = input
    const named = settings.filledBy.get(input.topic.name)?.names ?? []
    for (const [name, each] of Object.entries(stored))
      if (!named.includes(name)) this.#add(name, each)
  }

  get stored(): StoredGuesses {
    return Object.fromEntries(this.all.map(({ name, times }) => [name, times.stored]))
  }

  /** Whether a writer has more to come, so that the input is not idle. */
  get isWaiting(): boolean {
    return this.all.some(({ times, isCircular }) => times.isWaiting && !isCircular)
  }

  /** How far time will come without a further record for the writers. */
  get reachableTime(): number {
    return Math.min(...this.all.map(({ times }) => times.reachable))
  }

  /** Takes the next record. `sourceTime` is how far its source has come. Doing so again changes nothing. */
  see(origin: Origin, timestampMs: number, time: number, sourceTime: number): void {
    const upstream =
      this.all.find(({ name }) => name === origin.processor) ??
      this.#add(origin.processor, { time: sourceTime, hasWindows: false })
    upstream?.times.see(origin, origin.time ?? timestampMs, time)
    upstream?.hurry()
  }

  /** Returns whether anything that is stored or passed on has changed. */
  step(streamTime: number): boolean {
    let hasChanged = false
    for (const upstream of this.all) hasChanged = upstream.step(streamTime) || hasChanged
    return hasChanged
  }

  /** The stream time, or a later time that a silent writer has reached. */
  raise(streamTime: number): number {
    let time = streamTime
    for (const { times } of this.all) time = Math.max(time, times.floor)
    return time
  }

  /** This time, as far as the writers have come. */
  cap(given: number): number {
    let time = given
    for (const { times, isCircular } of this.all) if (!isCircular) time = Math.min(time, times.time)
    return time
  }

  #add(name: string, stored: StoredUpstream): Upstream | undefined {
    if (this.all.length === UPSTREAM_MAX) return undefined
    const place = { task: this.#task, input: this.#input, name, writers: this.all }
    const upstream = new Upstream(this.#settings, place, stored)
    this.all.push(upstream)
    return upstream
  }
}
