// The client's access to the outside world. With Node's doors it speaks TCP; with in-memory or simulated ones the same
// client runs unchanged inside one process or a simulation.

import type { Clock, Random, Sockets } from '@actorlog/io-interfaces'

/** Everything the client needs from its environment. */
export interface ClientDoors {
  /** The source of the time. */
  readonly clock: Clock
  /** The source of random numbers. */
  readonly random: Random
  /** Opens the client's connections. @internal */
  readonly sockets: Pick<Sockets, 'connect'>
  /** Runs `due` once after `afterMs` (0: after the current turn); the returned function cancels it. */
  timer(afterMs: number, due: () => void): () => void
  /** The time of a system's actors, if it is not the client's: a test's skips move only theirs. @internal */
  readonly actorTime?: Pick<ClientDoors, 'clock' | 'timer'>
  /** Reports a setting without effect, or an event that no hook takes. Default: an ActorlogWarning of the process. */
  readonly warn?: (message: string, code?: string) => void
}
