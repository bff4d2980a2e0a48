// What a test of entities and processors is given, and what it can choose.

import type {
  AnyTopic,
  Client,
  ConsumedRecord,
  Duration,
  KeyOf,
  NewTopic,
  ValueOf,
} from '@actorlog/client'
import type { DateOrInstant } from '@actorlog/io-interfaces'
import type { ActorEvent, Interceptor, ServiceProvider } from '@actorlog/runtime/actors'
import type {
  EntityDefinition,
  ProcessorDefinition,
  StatefulSystem,
  WorkflowDefinition,
} from '@actorlog/stateful-system'

/** An entity, a workflow or a processor. */
export type Runnable =
  EntityDefinition | WorkflowDefinition<unknown, unknown, unknown> | ProcessorDefinition

/** A kind of fault that a test can meet. */
export type TestFault =
  'crash-client' | 'pause-client' | 'kill' | 'pause' | 'lost-answer' | 'lost-request'

/** Options of `withSystem`. */
export interface SystemTestOptions {
  /** The entities, workflows and processors that each process runs. */
  readonly run?: readonly Runnable[]
  /** As in `System.start`. All processes and seeds share a value; each process opens a service from its settings. */
  readonly services?: readonly ServiceProvider[]
  /** As in `System.start`. They need no `module` here. */
  readonly interceptors?: readonly Interceptor[]
  /** They exist before anything runs. */
  readonly topics?: readonly (AnyTopic | NewTopic | string)[]
  /** Runs the test once without faults, and then for each seed with faults of all kinds, or of these. */
  readonly faults?: boolean | readonly TestFault[]
  /** Kills the processes whenever a workflow has committed an outcome, so that each step follows a replay. */
  readonly crashBetweenSteps?: boolean
  /** The number of runs with faults. Default 5; `ACTORLOG_SEEDS` replaces it. */
  readonly seeds?: number
  /** The first seed. Default 1; `ACTORLOG_SEED` replaces it, and runs only that one. */
  readonly seed?: number
  /** When the clock of each run begins. Default: 1 January 2020. */
  readonly now?: DateOrInstant | number
  /** The number of simulated processes that run the definitions. The default is 1, or 2 with faults. */
  readonly processes?: number
  /** The number of brokers. The default is 1, or 3 with faults. */
  readonly brokers?: number
  /** As in `System.start`. The default is 30 s, or 5 min with faults. */
  readonly askTimeout?: Duration
  /** As in `System.start`. Default 5 min. */
  readonly handlerTimeout?: Duration
  /** As in `System.start`. */
  readonly stopOrder?: 'together' | 'reverse'
  /** A real directory, in which each simulated process leaves a new folder with its state. Default: in memory. */
  readonly stateDir?: string | URL
}

/** The argument of a test. Its functions can be destructured. */
export interface TestSystem {
  /** The test's own system, which no fault kills. It calls the entities that the other processes run. */
  readonly system: StatefulSystem
  /** The test's own client, for `producer()`, `consumer()` and `admin`. */
  readonly cluster: Client
  /** What `system.watch` has reported in all processes. */
  readonly events: readonly ActorEvent[]
  /** Waits until all that was sent is handled, lets this time pass, with the timers and retries that are due in it. */
  advance(duration: Duration): Promise<void>
  /** Waits until all that was sent is handled; gives the topic's committed records, partition by partition. */
  records(topic: string): Promise<ConsumedRecord<string | null, string | null>[]>
  records<T extends AnyTopic>(topic: T): Promise<ConsumedRecord<KeyOf<T>, ValueOf<T>>[]>
  /**
   * Kills the processes that run the definitions, and waits until new ones have taken over. The actors that the test
   * has spawned go on: stop and spawn a durable actor to test its recovery.
   */
  restart(options?: {
    /** The time that passes while no process runs. */
    readonly downFor?: Duration
    /** What the new processes run in place of the earlier definitions, as after a release or a rollback. */
    readonly run?: readonly Runnable[]
  }): Promise<void>
}

/** The body of a test. */
export type SystemTest = (test: TestSystem) => unknown
