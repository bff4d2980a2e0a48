// The timers of one partition. A timer that has fired keeps its entry until its message is done, so it can still be
// cancelled or replaced while that message waits.
import type { TraceHeaders } from '@actorlog/stateful-engine/cluster'
import { holdError } from '@actorlog/stateful-engine/handlers'
import type { Store } from '@actorlog/stateful-engine/program'
import {
  DUE,
  decodeTimer,
  encodeTimer,
  type Firing,
  namesIn,
  type StoredTimer,
  timerKey,
} from './records.ts'
import { Schedule } from './schedule.ts'
import { checkCron, nextTick } from './ticks.ts'

const FIRINGS_MAX = 256

/** A timer that has become due. */
interface Fired {
  readonly id: string
  readonly firing: Firing
  readonly dueAt: number
  readonly trace: TraceHeaders | undefined
}

/** Timers by entity and name. */
export class Timers {
  count: number
  readonly #store: Store
  readonly #schedule: Schedule

  constructor(store: Store, count: number) {
    this.count = count
    this.#store = store
    this.#schedule = new Schedule(store, DUE)
  }

  get nextAt(): number {
    return this.#schedule.nextAt
  }

  /** The timer, unless it was cancelled or replaced since it fired. Throws if it cannot be decoded. */
  current(id: string, { timer: name, serial }: Firing): StoredTimer | undefined {
    const timer = decodeTimer(this.storedOf(id, name))
    if (timer?.serial !== serial) return undefined
    try {
      if (timer.cron !== undefined) checkCron(timer.cron)
    } catch (error) {
      // The process that has set it knew the time zone.
      throw holdError('encoding', error)
    }
    return timer
  }

  /** Its encoded form; empty if there is none. */
  storedOf(id: string, name: string): string {
    return this.#store.get(timerKey(id, name))?.value ?? ''
  }

  set(id: string, name: string, timer: StoredTimer): void {
    const key = timerKey(id, name)
    this.#remove(key)
    this.#store.put(key, { value: encodeTimer(timer) })
    this.#schedule.add(timer.dueAt, timer.serial, key)
    this.count++
  }

  cancel(id: string, name: string): void {
    this.#remove(timerKey(id, name))
  }

  cancelAll(id: string): void {
    if (this.count === 0) return
    for (const [key] of this.#store.range(timerKey(id, ''), Number.POSITIVE_INFINITY))
      this.#remove(key)
  }

  /** Some of the timers that are due, the earliest first. */
  fire(time: number): Fired[] {
    return this.#schedule.takeEntries(time, FIRINGS_MAX).map(([dueAt, serial, key]) => {
      const [id, timer] = namesIn(key)
      return { id, firing: { timer, serial }, dueAt, trace: this.#get(key)?.trace ?? undefined }
    })
  }

  /** The message of a timer is done, after `busyMs`: it ends, or is set for its next tick. */
  finish(id: string, firing: Firing, busyMs: number, now: number): void {
    const timer = this.current(id, firing)
    if (timer === undefined) return
    const dueAt = nextTick(timer, busyMs, now)
    if (dueAt === undefined) this.cancel(id, firing.timer)
    else this.set(id, firing.timer, { ...timer, dueAt })
  }

  /** Undefined also if it cannot be decoded, which is its entity's trouble when it is due. */
  #get(key: string): StoredTimer | undefined {
    try {
      return decodeTimer(this.#store.get(key)?.value ?? '')
    } catch {
      return undefined
    }
  }

  #remove(key: string): void {
    if (this.#store.get(key) === undefined) return
    const timer = this.#get(key)
    if (timer !== undefined) this.#schedule.remove(timer.dueAt, timer.serial)
    this.#store.delete(key)
    this.count--
  }
}
