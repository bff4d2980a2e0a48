// The doors of one node: those that the caller opens, with the system's as defaults.
import type { Clock, Files, Random, Sockets } from '@actorlog/io-interfaces'
import type { Doors } from '../context.ts'
import { ActorError } from '../errors.ts'

/** What a system provides for opening a node's doors. */
export interface GivenDoors {
  readonly clock: Clock
  /** A random stream for this start of this node. */
  readonly random: Random
  /** Runs a function later: as the next event of a simulation, or of the event loop. */
  readonly defer: (run: () => void, afterMs?: number) => void
  /** Runs a section that may block the thread for as long as a disk takes, without failing the heartbeat check. */
  readonly block: <Result>(section: () => Result) => Result
}

/**
 * Opens the doors of a node, once per start. Missing doors are the system's, or closed if it has none. A custom clock
 * may differ only in `timestamp`, because deadlines are compared across nodes by `now`.
 */
export type OpenDoors = (node: string, given: GivenDoors) => Partial<Doors>

/** The full set of doors. One that neither `open` nor the system provides throws ACTOR_NO_DOOR. */
export function doorsOf(node: string, given: GivenDoors, open: OpenDoors | undefined): Doors {
  const { clock, random } = given
  return { clock, random, files: shut('files'), sockets: shut('sockets'), ...open?.(node, given) }
}

function shut<Door extends Files | Sockets>(name: string): Door {
  const refuse = (): never => {
    throw new ActorError('ACTOR_NO_DOOR', `This system opens no '${name}': give it as 'doors'.`)
  }
  return new Proxy({} as Door, { get: () => refuse })
}
