// The timers of each key, and when its state expires. They are stored beside the state, and are rolled back with it.

import { bytesOf } from '@actorlog/io-node/byte-strings'
import { checkNoHiddenData, invalid } from '@actorlog/runtime/actors'
import {
  DueKeys,
  earliestAfter,
  skippedMs,
  type TimerRequest,
} from '@actorlog/stateful-engine/handlers'
import type { Store } from '@actorlog/stateful-engine/program'
import { decodeValue, deserializeValue, encodeValue } from '@actorlog/stateful-engine/state'
import type { TimerStep } from '../records/steps.ts'
import { OWN, parseSlot, type Slot, TIMERS } from '../records/windows.ts'
import type { ProcessorSettings } from '../settings.ts'
import { entriesOf, type KeyedState } from './keyed-state.ts'

/** A timer that is set. */
interface KeyTimer {
  readonly name: string
  readonly message: string
  /** Encoded, as the caller may go on to change them. */
  readonly args: string
  readonly intervalMs: number | undefined
  readonly dueAt: number
}

/** The entry of one key. */
export interface StoredTimers {
  /** The time of the key's last record; undefined without a state that expires. */
  usedAt: number | undefined
  /** The earliest first. */
  timers: KeyTimer[]
  serial: number
}

/** The handler of a timer that is running. */
export interface Setter {
  readonly message: string | undefined
  /** By the wall clock. */
  readonly beganAt: number
  readonly busyMs: number
}

const LATER = Number.POSITIVE_INFINITY
/** A record may have any timestamp, and a timer that repeats from 1970 on would never catch up. */
const MISSED_MAX = 100_000
const ADOPTED_PER_STEP = 1000

/** The timers of one partition. */
export class KeyTimers {
  /** A key that is blocked may be missing, or have an outdated time; `schedule` corrects that. */
  readonly due: DueKeys<string | null> = new DueKeys()
  readonly #settings: ProcessorSettings
  readonly #state: KeyedState
  /** The states that may be from before `expireAfter` was set. */
  #unchecked: Generator<[string, unknown]> | undefined
  /** The next interval of the timer that was taken last. */
  #repeated: KeyTimer | undefined

  /** With `wasExpiring`, every stored state has its expiry. */
  constructor(settings: ProcessorSettings, state: KeyedState, store: Store, wasExpiring: boolean) {
    this.#settings = settings
    this.#state = state
    for (const [id] of entriesOf(store, TIMERS))
      this.schedule(id === TIMERS ? null : id.slice(TIMERS.length + 1))
    if (settings.expireMs !== undefined && !wasExpiring) this.#unchecked = entriesOf(store, '')
  }

  /** Whether every state has its expiry. */
  get isExpiring(): boolean {
    return this.#settings.expireMs !== undefined && this.#unchecked === undefined
  }

  /**
   * Gives some of the states from before `expireAfter` their expiry. False once all have it. One that they have is
   * from before a rollback, and knows nothing of the records since.
   */
  adopt(now: number): boolean {
    if (this.#unchecked === undefined) return false
    for (let count = 0; count < ADOPTED_PER_STEP && this.#unchecked !== undefined; count++) {
      const { done, value } = this.#unchecked.next()
      if (done) this.#unchecked = undefined
      else if (!value[0].startsWith(OWN)) this.used(parseSlot(undefined, value[0]).key, now)
    }
    return true
  }

  schedule(key: string | null): void {
    this.due.set(key, this.next(key)?.at ?? LATER)
  }

  /** What is due first for a key. */
  next(key: string | null): TimerStep | undefined {
    const { usedAt = LATER, timers: [timer] = [] } = this.#find(key) ?? {}
    const expiresAt = usedAt + (this.#settings.expireMs ?? LATER)
    if (timer !== undefined && timer.dueAt <= expiresAt)
      return { kind: 'timer', queue: key, key, at: timer.dueAt, timer }
    if (expiresAt === LATER) return undefined
    return { kind: 'timer', queue: key, key, at: expiresAt, timer: undefined }
  }

  /** The first timer fires: it ends, or is set for its next interval. */
  take(key: string | null, now: number): { message: string; args: unknown[] } | undefined {
    this.#repeated = undefined
    const timer = this.#find(key)?.timers[0]
    if (timer === undefined) return undefined
    const { name, message, args, dueAt, intervalMs } = timer
    if (intervalMs === undefined) this.cancel(key, name)
    else {
      const intervals = Math.max(1, Math.floor((now - dueAt) / intervalMs) - MISSED_MAX)
      this.#repeated = { ...timer, dueAt: dueAt + intervals * intervalMs }
      this.#put(key, this.#repeated)
    }
    return { message, args: decodeValue(args) }
  }

  /** After the handler of the last timer. The partition could never make up for the intervals that it took. */
  finish(key: string | null, busyMs: number): void {
    const timer = this.#repeated
    if (timer?.intervalMs === undefined || busyMs < timer.intervalMs) return
    if (this.#find(key)?.timers.includes(timer) !== true) return
    this.#put(key, { ...timer, dueAt: timer.dueAt + skippedMs(timer.intervalMs, busyMs) })
  }

  /** Returns the timer's name. */
  set(key: string | null, now: number, request: TimerRequest, setter?: Setter): string {
    const { handlers, owner } = this.#settings
    const { delayMs, intervalMs, message } = request
    if (!handlers.has(message))
      throw invalid(`There is no handler '${message}' in 'on' of ${owner}.`)
    checkNoHiddenData(request.args, `The timer '${request.message}'`)
    const args = encodeValue(request.args)
    let dueAt = now + delayMs
    if (setter !== undefined) dueAt = Math.max(dueAt, earliestAfter(now, setter.busyMs))
    if (setter?.message === message && delayMs > 0)
      dueAt = Math.max(dueAt, setter.beganAt - MISSED_MAX * delayMs)
    const name = request.name ?? `#${dueAt}-${this.#find(key)?.serial ?? 0}`
    this.#put(key, { name, message, args, dueAt, intervalMs: intervalMs ?? undefined })
    return name
  }

  cancel(key: string | null, name: string): void {
    if (this.#find(key)?.timers.some((each) => each.name === name) !== true) return
    this.#change(key, (stored) => {
      stored.timers = stored.timers.filter((each) => each.name !== name)
    })
  }

  cancelAll(key: string | null): void {
    if (this.#find(key) === undefined) return
    this.#change(key, (stored) => {
      stored.timers = []
    })
  }

  /** The key's state was last used at this time; undefined if it has none any more. */
  used(key: string | null, usedAt: number | undefined): void {
    if (this.#settings.expireMs === undefined) return
    this.#change(key, (stored) => {
      stored.usedAt = usedAt && Math.max(usedAt, stored.usedAt ?? usedAt)
    })
  }

  /** The key has a state, which expires from this time on unless it has an expiry. */
  keep(key: string | null, now: number): void {
    if (this.#find(key)?.usedAt === undefined) this.used(key, now)
  }

  #put(key: string | null, timer: KeyTimer): void {
    this.#change(key, (stored) => {
      const timers = stored.timers.filter(({ name }) => name !== timer.name)
      timers.splice(timers.findLastIndex(({ dueAt }) => dueAt <= timer.dueAt) + 1, 0, timer)
      stored.timers = timers
      stored.serial++
    })
  }

  #change(key: string | null, change: (stored: StoredTimers) => void): void {
    const stored = this.#find(key) ?? { usedAt: undefined, timers: [], serial: 0 }
    change(stored)
    if (stored.usedAt === undefined && stored.timers.length === 0) this.#state.delete(slotOf(key))
    else this.#state.put(slotOf(key), stored)
    this.schedule(key)
  }

  #find(key: string | null): StoredTimers | undefined {
    return this.#state.find<StoredTimers>(slotOf(key))
  }
}

/** The encoded arguments of the timers in an entry that fire only once. */
export function singleTimerArgs(value: string): string[] {
  const { timers } = deserializeValue<StoredTimers>(bytesOf(value))
  return timers.flatMap(({ args, intervalMs }) => (intervalMs === undefined ? args : []))
}

function slotOf(key: string | null): Slot {
  return { id: key === null ? TIMERS : `${TIMERS}:${key}`, key, window: undefined, part: 0 }
}
