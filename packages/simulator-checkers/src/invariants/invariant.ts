// The shape of an invariant: a property that holds after every message, whatever goes wrong. One file per invariant.
import type { Finding } from '../checkers/finding.ts'
import type {
  BrokerView,
  FetcherView,
  ImageView,
  LogView,
  PartitionTruth,
  ReopenedView,
  ReplicaView,
  ShardView,
  VoterView,
  WaitingAppendView,
  WaitingReadView,
} from './views.ts'

/** A partition for as long as its topic lives: names are reused, ids are not. */
export interface PartitionPlace {
  readonly topicId: string
  readonly partition: number
}

/** The cluster as the invariants see it: the newest view of each actor, and what the harness itself remembers. */
export interface Scene {
  readonly nowMs: number
  /** `replica.lag.time.max.ms`. */
  readonly lagMsMax: number
  /** How long this broker's controller has been running without interruption since `sinceMs`. */
  awakeMs(broker: number, sinceMs: number): number
  /** Replicas of a partition on living brokers. */
  replicas(place: PartitionPlace): readonly ReplicaView[]
  /** Those that have changed in any way since the last sample. */
  changedReplicas(): Iterable<ReplicaView>
  /** Those that have received a message since the last sample. */
  changedShards(): Iterable<ShardView>
  fetchers(): Iterable<FetcherView>
  waitingReads(): Iterable<WaitingReadView>
  waitingAppends(): Iterable<WaitingAppendView>
  brokers(): Iterable<BrokerView>
  /** Of the quorum, alive or not. */
  readonly voters: readonly number[]
  /** The committed metadata of a partition, from the broker that has read most of it. */
  truth(place: PartitionPlace): PartitionTruth | undefined
  /** `min.insync.replicas` of its topic, as the replica's own broker knows it; undefined when the topic is gone. */
  minimumOf(view: ReplicaView): number | undefined
  /** The highest one that any leader ever had: consumers may have read up to it, and appends were acknowledged. */
  trueHighWatermark(place: PartitionPlace): number
  /** The log of a replica or voter, as it is on disk. */
  log(view: ReplicaView | VoterView): LogView
  /** Undefined in samples that skip it, because it is slow. */
  reopened(view: ReplicaView): ReopenedView | undefined
  /** The logs of one broker, a different one per sample: where they would end after a power loss. No faulty disks. */
  durable(): Iterable<DurableLog>
  /** Where the log of a replica or voter would end after a power failure. */
  durableEnd(view: ReplicaView | VoterView): number
  /** True if the topic's own settings have always demanded a sync before each answer. */
  syncsBeforeAnswers(place: PartitionPlace): boolean
  /** The vote that a voter would remember after a power failure; undefined when it never had one to remember. */
  durableVote(view: VoterView): Vote | undefined
  /** The logs of a stopped broker, if its disk has the marker of a clean shutdown; none otherwise. */
  leftBehind(broker: number): Iterable<LeftLog>
  /** True when replicas remove old records independently, each in its own time. */
  isCompacted(view: ReplicaView): boolean
  /** True when faults have forced this loss, or the configuration has allowed it. */
  isExcused(place: PartitionPlace, loss: Loss): boolean
  /** Asks for an early next sample, before a suspected violation can disappear. */
  lookSoon(): void
  /** True once a voter may have forgotten a vote or an acknowledgement: committed metadata may be lost. */
  readonly isQuorumForgetful: boolean
  /** True once faults may have removed synced data from this broker's disk: it forgets votes and commits. */
  isForgetful(broker: number): boolean
}

/** The offsets [fromOffset, toOffset) that an invariant misses. */
export interface Loss {
  readonly fromOffset: number
  readonly toOffset: number
  /**
   * The broker that lacks them, if it is enough that its own disk has lost them: until it is back and reports that, the
   * controller considers it in sync.
   */
  readonly lacking?: number
}

/** The result of background work, at the moment when it gets its final name. */
export interface ReplacedFile {
  readonly broker: number
  readonly path: string
  readonly isDurable: boolean
  /** The end of a compacted segment's records; 0 for other files. */
  readonly endOffset: number
  /** Undefined for files that belong to no partition. */
  readonly place: PartitionPlace | undefined
}

/** A region of a response, read once more as if its socket had been full until now. */
export interface RereadRegion {
  readonly broker: number
  readonly sent: Uint8Array
  /** Undefined if it cannot be read, although no disk call has failed. */
  readonly again: Uint8Array | undefined
}

/** A log, and its durable part. */
export interface DurableLog {
  readonly view: ReplicaView | VoterView
  readonly name: string
  readonly durableOffset: number
  /** Recovery would trust everything below it. */
  readonly trustedOffset: number
  /** What would remain. */
  readonly left: LogView
}

/** A log whose broker has closed it. */
export interface LeftLog {
  readonly name: string
  readonly endOffset: number
  /** Every record of it would survive a power failure. */
  readonly isDurable: boolean
}

/** A vote, and its epoch. */
export interface Vote {
  readonly epoch: number
  /** -1: none. */
  readonly votedFor: number
}

/** A record that was acknowledged. */
export interface Acknowledged extends PartitionPlace {
  readonly topic: string
  readonly lastOffset: number
}

/** The events that one invariant handles. All are optional; a view is valid until the next message to its actor. */
export interface InvariantWatch {
  /** After a message to this replica that has changed its view. */
  replica?(view: ReplicaView, before: ReplicaView | undefined): void
  voter?(view: VoterView, before: VoterView | undefined): void
  /** A broker has applied more committed metadata. */
  image?(view: ImageView): void
  /** A client has received the answer to an append with acks=all. */
  acknowledged?(at: Acknowledged): void
  /** The same with acks=1. */
  acknowledgedByLeader?(at: Acknowledged): void
  /** Background work is putting a file in the place of another. */
  replaced?(file: ReplacedFile): void
  reread?(region: RereadRegion): void
  /** An actor has received a message after it was stopped. */
  late?(actor: { readonly broker: number; readonly kind: string }): void
  /** A broker is down, with all its actors. */
  brokerGone?(broker: number): void
  /** From time to time, after healing, and at the end: for checks that take a scan. */
  sampled?(moment: SampleMoment): void
}

/** When the checks that take a scan are made. */
export type SampleMoment = 'now and then' | 'healed' | 'end'

/** A finding as an invariant reports it; the harness adds the rest. */
export type Breach = Omit<Finding, 'checker' | 'atUs' | 'operations'>

/** A property that always holds. */
export interface Invariant {
  /** `W03`, as in the catalogue. */
  readonly id: string
  readonly name: string
  readonly promise: string
  /** Begins to watch one run. */
  watch(scene: Scene, found: (breach: Breach) => void): InvariantWatch
}
