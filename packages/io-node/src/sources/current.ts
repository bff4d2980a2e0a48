// Knows whose time and chance the running code gets: those of replayed code, of a simulation, or the real ones.
import crypto from 'node:crypto'
import type { Clock } from '@actorlog/io-interfaces'

/** 'date' is `Date`, 'wall' is each other clock that tells the time of day, and 'uptime' is each monotonic clock. */
export type Reading = 'date' | 'wall' | 'uptime' | 'random'

/** What code that is replayed gets in place of the real time and chance. Undefined stands for the real value. */
export interface ReplayedSources {
  /** Whether the code must see the replacement of the global `Date`. */
  readonly hasOwnDate: boolean
  /** A clock's time in ms, or a number for `Math.random`. `real` gives what other code would get. */
  read(reading: Reading, real: () => number): number | undefined
  uuid(call: string, version: 4 | 7): string | undefined
  /** The code has drawn a value that no replay can repeat. `call` is such as 'crypto.randomBytes()'. */
  drawn(call: string): void
}

/** What the replacements of Node's functions consult. */
export interface CurrentSources {
  /** Set only while replayed code may run, so that other code pays for one comparison. */
  find: (() => ReplayedSources | undefined) | undefined
  /** The time of the simulated process whose turn it is. */
  virtualClock: Clock | undefined
  /** By each wrapper that stays in place, the function that it wraps. */
  readonly originals: WeakMap<object, unknown>
}

const SHARED = Symbol.for('actorlog.currentSources')

/** All copies of this module share it. Jest loads one for each test file, and each would wrap `node:crypto` again. */
export const current: CurrentSources = Reflect.get(crypto, SHARED) ?? share()

function share(): CurrentSources {
  const value: CurrentSources = {
    find: undefined,
    virtualClock: undefined,
    originals: new WeakMap(),
  }
  Reflect.defineProperty(crypto, SHARED, { value })
  return value
}
