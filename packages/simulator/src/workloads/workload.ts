// The shape of a workload: clients that do something, record what they did, and can be asked to stop. One file per
// kind.

import type { Caller, ClientParts, Dialect } from '@actorlog/chaos/clients'
import type { JsonFields, TopicPlan, WorkloadPlan } from '@actorlog/chaos/plan'
import type { WorkloadDescription } from '@actorlog/chaos/scenario'
import type { Removal } from '@actorlog/chaos/world'
import type { Random } from '@actorlog/io-interfaces'
import type { FinalRead } from '@actorlog/simulator-checkers/checkers'
import type { History } from '@actorlog/simulator-checkers/history'

/** The environment of a workload. */
export interface Stage {
  readonly history: History
  readonly topics: readonly TopicPlan[]
  /** The number of brokers, whose ids start at 1. */
  readonly brokers: number
  /** The racks of the brokers, starting with the first; empty when there are none. */
  readonly racks: readonly string[]
  /** The brokers serve only the requests of Kafka 3.9. */
  readonly isKafka3?: boolean
  /** Opens a client of this workload, with its own number, network and clock. */
  openClient(dialect?: Dialect): ClientParts
  /** Gives a client another set of connections, which it can close separately. */
  openCaller(client: ClientParts): Caller
  /** Reports who coordinates a group, for faults that need to know. */
  coordinatorFound(group: string, broker: number): void
  /** False when a fault has damaged the log that this group's coordinator has to load. */
  isCoordinated(group: string): boolean
  /** False once a fault has taken data from any disk, or changed it. */
  areDisksIntact(): boolean
  /** Virtual time since the start, in ms. */
  readonly nowMs: number
  later(ms: number, due: () => void): Removal
  /** The random stream for this key, scoped to the workload: `op/17`, `client/3`. */
  random(key: string): Random
  /** Whether the plan includes this operation; its time passes either way. */
  wants(ordinal: number): boolean
}

/** A running workload. */
export interface RunningWorkload {
  /** The faults are over: clients continue to work, but none joins, leaves or changes the cluster any more. */
  calm(): void
  /** Starts nothing new. */
  hold(): void
  /** What is still wrong once everything is healed and quiet, in words. */
  unsettled(): readonly string[]
  /** When it last came closer to its end after `hold`, which it can only do so often. Its time counts from then. */
  progressAtUs?(): number | undefined
  /** Stops everything immediately. */
  close(): void
}

/** A kind of workload. */
export interface WorkloadKind<Params extends JsonFields = JsonFields>
  extends WorkloadDescription<Params> {
  start(stage: Stage, plan: WorkloadPlan & { readonly params: Params }): RunningWorkload
}

/** Any kind, as tables hold it. */
// biome-ignore lint/suspicious/noExplicitAny: a table holds kinds of all parameters.
export type AnyWorkloadKind = WorkloadKind<any>

/** Reads partitions to their ends after healing. */
export type ReadAll = (
  stage: Stage,
  done: (reads: readonly FinalRead[]) => void,
) => { close(): void }
