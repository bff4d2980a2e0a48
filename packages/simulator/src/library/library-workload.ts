// The shape of a workload that runs the library: the client, durable actors or processors, as users import them. It
// notes what the API has told it, and its checkers compare that with the logs.

import type { JsonFields, PlannedFault, TopicPlan } from '@actorlog/chaos/plan'
import type { WorkloadDescription } from '@actorlog/chaos/scenario'
import type { ClientDoors, ClientEvent } from '@actorlog/client'
import type { Address } from '@actorlog/io-interfaces'
import type { FaultSpan, Finding } from '@actorlog/simulator-checkers/checkers'
import type { Stage } from '../workloads/index.ts'
import type { CommittedLog, StoredCommit } from './logs/committed-log.ts'

/** An event that a process has received through `onEvent`. */
export interface Notice {
  readonly client: number
  readonly atUs: number
  readonly event: ClientEvent
}

/** The environment of such a workload. */
export interface LibraryStage extends Pick<Stage, 'openClient' | 'later' | 'random'> {
  /** The workload's id: the name of its group, and the prefix of its topics. */
  readonly id: string
  readonly nowUs: number
  readonly bootstrap: readonly Address[]
  /** Its topics, as they were created before it started. */
  readonly topics: readonly TopicPlan[]
  readonly properties: Readonly<Record<string, string>>
  readonly faultSpans: readonly FaultSpan[]
  readonly notices: Notice[]
  /** The offsets that its group has stored. */
  readonly commits: readonly StoredCommit[]
  logs(topic: string): readonly CommittedLog[]
  /** Whether a broker may still answer from this log: brokers learn of a deletion one by one. */
  isServed(log: CommittedLog): boolean
  /** By the committed metadata; 0 while the topic does not exist. */
  partitions(topic: string): number
  /** Gives a function that stops virtual time after the current event, for a turn of this process. */
  turns(
    client: number,
    doors: ClientDoors,
    warn: (warning: unknown) => void,
  ): (work: () => void) => void
  kill(client: number, forMs: number): void
  /** The process reaches no broker for so long. */
  cutOff(client: number, forMs: number): void
  tell(client: number, what: string): void
  /** A call has ended; `records` were acknowledged or read by it. */
  ended(f: 'send' | 'poll' | 'commit', outcome: 'ok' | 'fail' | 'info', records?: number): void
  /** The library has thrown this. */
  caught(error: unknown): void
  onClose(close: () => void): void
}

/** What a checker has found. */
export interface Violation extends Omit<Finding, 'checker' | 'operations'> {
  readonly checker: LibraryChecker
  /** Why no client could have avoided it; it is then counted, and not reported. */
  readonly excuse?: string | undefined
}

/** A promise of the library. */
export interface LibraryChecker {
  readonly id: string
  readonly name: string
  readonly promise: string
}

/** A running workload. */
export interface RunningLibraryWorkload {
  /** Performs one operation. While `isCalm`, it must neither disturb its processes nor change its topics. */
  operate(ordinal: number, isCalm: boolean): void
  /** No more operations follow. */
  hold?(): void
  /** What it still waits for, in words. */
  unsettled(): readonly string[]
  /** As for a `RunningWorkload`. */
  readonly progressAtUs?: number | undefined
  check(): readonly Violation[]
}

/** A fault that matters to a workload; its time is drawn. */
export type AimedFault = Pick<PlannedFault, 'kind' | 'target' | 'params'>

/** A topic at which the fault `late-retry` is aimed. */
export interface TrimmedTopic {
  readonly topic: string
  /** That fault's parameter: 'any' if the topic is written only in transactions. */
  readonly writes: 'any' | 'without-transaction'
}

/** A kind of workload that runs the library. `rate` is its operations per second. */
export interface LibraryKind<Params extends JsonFields = JsonFields>
  extends WorkloadDescription<Params> {
  /** A search draws it only if its name is given, so that the seeds of the default search keep their plans. */
  readonly isOnlyByName?: boolean
  /** The internal topics whose loss takes away what it was promised. */
  readonly stateTopics: readonly string[]
  topics(id: string, params: Params): readonly Omit<TopicPlan, 'replicas'>[]
  aimedFaults(id: string): readonly AimedFault[]
  /** The topic whose records it deletes once it has processed them, if any. */
  trimmed?(id: string, params: Params): TrimmedTopic | undefined
  start(stage: LibraryStage, params: Params): RunningLibraryWorkload
}
