// `cluster.actors`: the actors that the brokers are made of, with the library's durations, handles and errors.

import type {
  ActorCrash,
  ActorInfo,
  ActorListing,
  ActorListOptions,
  ActorState,
  ActorTrace,
  ActorTraceOptions,
  ClusterActors,
} from '@actorlog/broker'
import { ActorlogError, type Duration, durationMs, refuseUnknownOptions } from '@actorlog/client'
import { rethrowForLibrary } from './operation-errors.ts'

/** A stalled actor. `heal` ends the stall early; so does leaving an `await using` block. */
export interface StalledActor extends ActorInfo, AsyncDisposable {
  /** Ends the stall, so that the actor gets its messages again. */
  heal(): Promise<void>
}

/**
 * The actors of a cluster's brokers. A pattern is a kind, or a path or the end of one, in which `*` stands for any
 * characters. `inspect`, `crash` and `stall` reject with UNKNOWN_ACTOR or AMBIGUOUS_ACTOR unless it selects just one.
 */
export class Actors {
  readonly #actors: ClusterActors

  constructor(actors: ClusterActors) {
    this.#actors = actors
  }

  /** The supervision trees, and the threads. A broker that is down or paused is listed without actors. */
  async list(options: ActorListOptions | string = {}): Promise<ActorListing> {
    const given = typeof options === 'string' ? { pattern: options } : options
    refuseUnknownOptions('actors.list', given, { pattern: true, broker: true, limit: true })
    return await this.#actors.list(given).catch(rethrowForLibrary)
  }

  /** A summary of an actor's state, without records, values of settings or credentials. */
  inspect(pattern: string): Promise<ActorState> {
    return this.#actors.inspect(pattern).catch(rethrowForLibrary)
  }

  /** Fails an actor as if it had thrown. A coordinator restarts alone; a partition or controller with its broker. */
  crash(pattern: string): Promise<ActorCrash> {
    return this.#actors.crash(pattern).catch(rethrowForLibrary)
  }

  /** Gives an actor no messages for a while (default 10 s), so that its mailbox fills. Resolves when that begins. */
  async stall(pattern: string, duration: Duration = '10s'): Promise<StalledActor> {
    const forMs = Math.ceil(durationMs(duration))
    const actor = await this.#actors.stall(pattern, forMs).catch(rethrowForLibrary)
    const heal = async (): Promise<void> => {
      try {
        await this.#actors.stall(actor.path, 0).catch(rethrowForLibrary)
      } catch (error) {
        // A stall ends with its actor.
        if (!(error instanceof ActorlogError && error.code === 'UNKNOWN_ACTOR')) throw error
      }
    }
    return { ...actor, heal, [Symbol.asyncDispose]: heal }
  }

  /** The messages of the selected actors from `ready` on, summarized like states. */
  trace(pattern: string, options: ActorTraceOptions = {}): ActorTrace {
    refuseUnknownOptions('actors.trace', options, { types: true, limit: true, signal: true })
    const trace = this.#actors.trace(pattern, options)
    const ready = trace.ready.catch(rethrowForLibrary)
    // Awaiting it is optional: the loop throws the same error.
    ready.catch(() => {})
    return {
      ready,
      close: () => trace.close(),
      async *[Symbol.asyncIterator]() {
        await ready
        yield* trace
      },
    }
  }
}
