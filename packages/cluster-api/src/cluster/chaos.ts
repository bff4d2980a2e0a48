// Fault injection. Each fault has a handle that ends it; leaving an `await using` block heals it.

import { inspect } from 'node:util'
import type { Cluster } from '@actorlog/broker'
import { ActorlogError } from '@actorlog/client'
import type { Fault, FaultLimits, FaultSpec } from '@actorlog/fault-injector'
import {
  brokerFault,
  type ClockFaults,
  clockFaults,
  type DiskFaults,
  diskFaults,
  type FaultOptions,
  type Faults,
  faultsOf,
  type LinkEnd,
  type LinkFaults,
  linkFaults,
  partitionFault,
  type RespondOptions,
  respondFault,
} from '@actorlog/fault-injector'
import { builtInClassOf } from '@actorlog/io-interfaces'

export type { Fault } from '@actorlog/fault-injector'

/** A cluster on one thread has no more brokers. */
const INDEX_MAX = 100

/** Injects faults into a cluster's brokers. */
export interface Chaos {
  /**
   * Like `kill -9`: data the broker had not written yet is lost. `heal` restarts it and resolves once it serves
   * requests; if that fails, as when its port has been taken, `heal` rejects and may be retried.
   */
  kill(broker: number | 'controller', limits?: Pick<FaultLimits, 'for'>): Promise<Fault>
  /** Freezes a broker: its connections stay open but silent. `heal` resumes it. */
  pause(broker: number | 'controller', limits?: Pick<FaultLimits, 'for'>): Promise<Fault>
  /** Resumes a paused broker, which heals its pause. */
  resume(broker: number): Promise<void>
  /**
   * Starts a broker that is down, or shuts one down cleanly and starts it again; resolves when it serves requests. That
   * heals the faults that kept it down or paused.
   */
  restart(broker: number): Promise<void>
  /** Drops all traffic between the two sets of brokers. Clients still reach both. */
  partition(
    side: readonly number[],
    other: readonly number[],
    limits?: Pick<FaultLimits, 'for'>,
  ): Promise<Fault>
  /**
   * Injects any fault of the catalogue, written as in a scenario file; resolves when it is in effect. Errors have a
   * `code`: INVALID_ARGUMENT, SIMULATION_ONLY, UNKNOWN_BROKER, or UNKNOWN_TARGET if nobody has the role.
   */
  inject(spec: FaultSpec): Promise<Fault>
  /** The link between two brokers, or between a broker and all clients. */
  link(a: LinkEnd, b: LinkEnd): LinkFaults<Promise<Fault>>
  /** Returns the faults of this broker's disk, such as `full()` and `slow()`. */
  disk(broker: number): DiskFaults<Promise<Fault>>
  /** Returns the faults of this broker's wall clock, such as `skew()`. */
  clock(broker: number): ClockFaults<Promise<Fault>>
  /** Answers requests of an API, such as `Produce`, with an error instead of executing them. */
  respond(api: string, options: RespondOptions): Promise<Fault>
  /** The active faults, oldest first. */
  list(): Fault[]
  /** Heals all faults. */
  healAll(): Promise<void>
}

/** Injects faults into brokers in this process. */
export class ClusterChaos implements Chaos {
  readonly #cluster: Cluster
  readonly #faults: Faults

  constructor(cluster: Cluster, options: FaultOptions) {
    this.#cluster = cluster
    this.#faults = faultsOf(cluster, options)
  }

  async kill(broker: number | 'controller', limits?: Pick<FaultLimits, 'for'>): Promise<Fault> {
    if (broker !== 'controller') this.#expect(broker, ['running', 'paused'])
    return await this.#begin('kill', brokerFault('kill', broker), limits)
  }

  async pause(broker: number | 'controller', limits?: Pick<FaultLimits, 'for'>): Promise<Fault> {
    if (broker !== 'controller') this.#expect(broker, ['running'])
    return await this.#begin('pause', brokerFault('pause', broker), limits)
  }

  async resume(broker: number): Promise<void> {
    this.#stateOf(broker)
    await this.#cluster.resume(broker)
  }

  async restart(broker: number): Promise<void> {
    this.#stateOf(broker)
    await this.#cluster.restart(broker)
  }

  async partition(
    side: readonly number[],
    other: readonly number[],
    limits?: Pick<FaultLimits, 'for'>,
  ): Promise<Fault> {
    for (const broker of [...side, ...other]) this.#stateOf(broker)
    const both = side.find((broker) => other.includes(broker))
    if (both !== undefined) throw invalid(`broker ${both} cannot be on both sides`)
    return await this.#begin('partition', partitionFault(side, other), limits)
  }

  inject(spec: FaultSpec): Promise<Fault> {
    return this.#faults.inject(spec)
  }

  link(a: LinkEnd, b: LinkEnd): LinkFaults<Promise<Fault>> {
    return linkFaults(a, b, (spec) => this.inject(spec))
  }

  disk(broker: number): DiskFaults<Promise<Fault>> {
    return diskFaults(broker, (spec) => this.inject(spec))
  }

  clock(broker: number): ClockFaults<Promise<Fault>> {
    return clockFaults(broker, (spec) => this.inject(spec))
  }

  async respond(api: string, options: RespondOptions): Promise<Fault> {
    return await this.inject(respondFault(api, options))
  }

  list(): Fault[] {
    return this.#faults.list()
  }

  healAll(): Promise<void> {
    return this.#faults.healAll()
  }

  /**
   * As with the commands, a fault with a role or a limit is one of the catalogue, which looks up the role and
   * reports its end.
   */
  #begin(
    name: 'kill' | 'pause' | 'partition',
    spec: FaultSpec,
    limits: FaultLimits | undefined,
  ): Promise<Fault> {
    const limited = { ...knownLimits(name, limits), ...spec }
    const isPlain = limited.for === undefined && spec.target !== 'controller'
    return this.#faults.inject(limited, isPlain ? { name } : undefined)
  }

  #expect(broker: number, states: readonly string[]): void {
    const state = this.#stateOf(broker)
    if (!states.includes(state)) throw invalid(`broker ${broker} is ${state}`)
  }

  #stateOf(broker: number): string {
    const found = [...this.#cluster.brokers, ...this.#cluster.controllers].find(
      ({ id }) => id === broker,
    )
    if (found !== undefined) return found.state
    const hint = "; give a broker's id as a number, or aim at a role with inject({ kind, target })"
    throw invalid(`unknown broker ${broker}${typeof broker === 'number' ? '' : hint}`)
  }
}

/** A limit that is ignored would leave the fault on for good. */
function knownLimits(method: string, given: FaultLimits | undefined): FaultLimits {
  // `ids.map(kill)` passes an index.
  if (given === undefined || given === null || (typeof given === 'number' && given < INDEX_MAX))
    return {}
  const isOptions = typeof given === 'object' && builtInClassOf(given) === undefined
  const { for: duration, ...others } = isOptions ? given : { for: undefined, given }
  if (Object.keys(others).length > 0)
    throw invalid(
      `chaos.${method}() does not take ${inspect(duration === undefined ? given : others, { depth: 0 })}. To limit the fault, pass an object such as { for: '5s' }.`,
    )
  return duration === undefined ? {} : { for: duration }
}

function invalid(message: string): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', message)
}
