// Brokers as processes: everything that a signal, a scheduler or a power failure can do to them.
import type { PowerLoss } from '@actorlog/fault-effects'
import type { Random } from '@actorlog/io-interfaces'
import type { Removal } from './hook.ts'

export type { PowerLoss }

export type ProcessState = 'running' | 'starting' | 'paused' | 'down'

/** Every call takes a broker id, from 1, and returns false when it does not apply, such as killing a dead broker. */
export interface Processes {
  state(broker: number): ProcessState
  /** Like `kill -9`: written data remains, connections are reset. */
  kill(broker: number): boolean
  /** The machine loses power: `keeps` decides what remains of unsynced data. */
  powerFail(broker: number, keeps: PowerLoss, random: Random): boolean
  /** Shuts down gracefully; true when that has begun. */
  stop(broker: number): boolean
  /** Starts a broker that is down, with its disk as it is. */
  start(broker: number): boolean
  /** Like SIGSTOP: nothing runs, but the network still buffers data for it. */
  pause(broker: number): boolean
  resume(broker: number): boolean
  /** Makes everything take `factor` times as long. */
  slow(broker: number, factor: number): Removal
  /** Blocks it for this time: a garbage collection, a blocked event loop, a slow disk call. The world adds `fault`. */
  occupy(broker: number, ms: number, fault?: number): void
  /** Throws in an actor of this kind at its next message, unless removed before; undefined when the broker is down. */
  crashActor(broker: number, kind: string): Removal | undefined
  /** Makes the next starts of this broker fail, or abort at the n-th disk call. */
  failStart(broker: number, how: { readonly atDiskCall?: number }): Removal
}
