// A plan is everything a run depends on, as plain data: the same plan always gives the same run. It is drawn from a
// seed, written by a person in YAML or TypeScript, or reduced from a longer one by the shrinker.
import type { KafkaVersion, Timing } from '@actorlog/config'
import type {
  Aim,
  ApplicationPlan,
  DatabasePlan,
  DeclaredRole,
  Expectation,
  RequestOutput,
  ServicePlan,
  StorePlan,
  TotalPlan,
} from './application.ts'
import type { JsonFields } from './json.ts'
import type { Target } from './target.ts'

/** The version of the format. */
export const PLAN_VERSION = 1

/** The topic for groups' members, generations and offsets. */
export const OFFSETS_TOPIC = '__consumer_offsets'

/** One run: a cluster, its load, its faults, and when it must have recovered. */
export interface Plan {
  readonly version: typeof PLAN_VERSION
  readonly name: string
  /** The source of all randomness: any text. */
  readonly seed: string
  readonly cluster: ClusterPlan
  readonly topics: readonly TopicPlan[]
  readonly workloads: readonly WorkloadPlan[]
  readonly faults: readonly PlannedFault[]
  /** Virtual ms in which faults may begin; afterwards everything is healed. */
  readonly troubleMs: number
  readonly healing: HealingPlan
  /** Ids of the checkers and invariants for this run; absent means all that apply. */
  readonly checks?: readonly string[]
  /** What the user's application is for. */
  readonly expect?: readonly Expectation[]
  /** How many processes of it run at a time; absent: one. */
  readonly instances?: number
  /** Absent: there is one, whose command the run is given. */
  readonly applications?: readonly ApplicationPlan[]
  readonly services?: readonly ServicePlan[]
  /** Those that `expect` and the `http` workloads name. */
  readonly databases?: readonly DatabasePlan[]
  /** What is not checked in them: `table`, `table.column` or `table:count`. */
  readonly ignoreTables?: readonly string[]
  /** How often the slowest job writes to them, in ms. */
  readonly jobInterval?: number
  /** By the name of a topic or a table. */
  readonly roles?: Readonly<Record<string, DeclaredRole>>
  readonly stores?: readonly StorePlan[]
  readonly totals?: readonly TotalPlan[]
  /** Once the run without faults has shown them. */
  readonly requestOutputs?: readonly RequestOutput[]
  /** The names of findings that do not fail the run. */
  readonly accept?: readonly string[]
  /** Whether its crashes and pauses are repeated in widened windows; absent: live, and not in a simulation. */
  readonly search?: boolean
}

/** The brokers. */
export interface ClusterPlan {
  readonly brokers: number
  /** The number of dedicated controllers, which have the next ids; absent: every broker is one. */
  readonly controllers?: number
  /** Per broker; defaults to one. */
  readonly disks?: number
  /** Absent: one. No scenario sets it, and no seed draws it. */
  readonly threadsPerBroker?: number
  /**
   * The processing time of a node per message, in µs; absent: none. Messages that arrive meanwhile are delivered
   * together afterwards, as in a busy process.
   */
  readonly messageUs?: number
  /** Absent: 'default'. `properties` win over the settings that it stands for. */
  readonly timing?: Timing
  /** Absent: the newest. */
  readonly kafkaVersion?: KafkaVersion
  /** Broker properties, as in server.properties. */
  readonly properties: Readonly<Record<string, string>>
  /** Feature levels below those of a new cluster, such as `transaction.version` 0. */
  readonly features?: Readonly<Record<string, number>>
  /** By broker, starting with broker 1; empty when there are no racks. */
  readonly racks: readonly string[]
  readonly network: NetworkPlan
}

/** Ids of the quorum's voters: every broker, unless there are dedicated controllers. */
export function votersOf({ brokers, controllers = 0 }: ClusterPlan): readonly number[] {
  const first = controllers === 0 ? 1 : brokers + 1
  return Array.from({ length: controllers || brokers }, (_, at) => first + at)
}

/** The behavior of a link without faults: a random delay between these two for each delivery. */
export interface NetworkPlan {
  readonly delayMsMin: number
  readonly delayMsMax: number
  /** The share of deliveries that take up to ten times longer, from 0 to 1. */
  readonly slowRate: number
  /** The largest delivery of a byte stream; 0: as written. */
  readonly segmentBytesMax: number
}

/** A topic that exists before the workloads begin. */
export interface TopicPlan {
  readonly name: string
  readonly partitions: number
  readonly replicas: number
  readonly config: Readonly<Record<string, string>>
}

/**
 * A workload outside the catalogue: the user's own module, `params.module`, which gets `params.input`. Its operations
 * are not in the history.
 */
export const PROGRAM_WORKLOAD = 'program'

/** One workload: its kind and its parameters. */
export interface WorkloadPlan {
  /** Stays the same when others are removed, since its random stream depends on it. */
  readonly id: string
  /** A name of the catalogue of workloads. */
  readonly kind: string
  readonly params: JsonFields
  /** The operations to run, by ordinal; absent means all. Time passes as if the others were there. */
  readonly only?: readonly number[]
}

/** One fault. Recurring faults are listed once for each occurrence, so that each can be removed separately. */
export interface PlannedFault {
  /** Stays the same when others are removed, since its random stream depends on it. */
  readonly id: string
  /** An id from the catalogue of faults: P01, N04. */
  readonly kind: string
  readonly target: Target
  readonly params: JsonFields
  readonly when: When
  /** Heals after this time; absent: when all faults end, or never for faults that happen once. */
  readonly forMs?: number
  /** A crash or pause of the user's application waits for its next request of this kind. */
  readonly after?: Aim
  /** In the standard battery: the one input that it is aimed at. @internal */
  readonly input?: AimedInput
  /** A fault of the cluster waits so long for its first act, from which `forMs` counts. It is tried once. @internal */
  readonly waitMs?: number
}

/** One input that an idle application is given. @internal */
export interface AimedInput {
  /** The position of its kind among the kinds of records; absent: any. */
  readonly kind?: number
  /** Of a crash: after which of its calls, counted from 0. */
  readonly call?: number
  /** Of a crash: the input is the first of a batch, and the crash follows its last call. */
  readonly isFirstOfBatch?: boolean
  /** An outage ends before its time if the application gives the input up, or exits; a pause, at a takeover. */
  readonly isLasting?: boolean
  /** Once a call has failed, the next send to this topic is held back, and lost in a crash. */
  readonly heldTopic?: string
  /** The sends of one record are refused until the crash, while those of others pass. */
  readonly isRefused?: boolean
}

/** When a fault begins. */
export type When =
  | { readonly atMs: number }
  /** The n-th time that a marked place in the code is reached, counted from 1. */
  | { readonly place: string; readonly nth: number }
  /** The n-th operation of this kind with this outcome, counted from 1. */
  | { readonly operation: string; readonly outcome: 'ok' | 'fail' | 'info'; readonly nth: number }

/** How the cluster is healed at the end. */
export interface HealingPlan {
  /** `all`: every fault ends. `core`: a majority is healed, and the rest stays broken. */
  readonly mode: 'all' | 'core'
  /** The time after healing within which all liveness promises must hold. */
  readonly withinMs: number
}
