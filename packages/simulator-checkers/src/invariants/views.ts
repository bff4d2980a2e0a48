// The state of actors as invariants see it: plain data, taken by `inspect` right after a message.

/** One replica on one broker. */
export interface ReplicaView {
  readonly broker: number
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  readonly role: 'leader' | 'follower' | 'none'
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  readonly logStartOffset: number
  readonly lastStableOffset: number
  readonly highWatermark: number
  readonly endOffset: number
  /** Everything below it is durable, as far as the replica knows. */
  readonly syncedOffset: number
  /** A leader's in-sync set according to the metadata, and the same with replicas that it has proposed to add. */
  readonly isr: readonly number[]
  readonly maximalIsr: readonly number[]
  readonly minInsyncReplicas: number
  readonly hasProposal: boolean
  /** Its log is closed: it serves nothing more. */
  readonly isOver: boolean
}

/** One voter of the quorum. */
export interface VoterView {
  readonly broker: number
  readonly role: 'leader' | 'follower' | 'prospective' | 'candidate' | 'unattached' | 'resigned'
  readonly epoch: number
  /** -1 when unknown. */
  readonly leaderId: number
  /** -1 when it has not voted in this epoch. */
  readonly votedFor: number
  /** The voters, as far as this one knows: administrators may change them. */
  readonly voters: readonly number[]
  readonly highWatermark: number
  readonly endOffset: number
  readonly syncedOffset: number
}

/** The committed metadata on one broker. */
export interface ImageView {
  readonly broker: number
  /** The offset after the last record in it. */
  readonly endOffset: number
  /** A text that is equal for equal images. */
  text(): string
  partitions(): Iterable<NamedPartition>
  registration(broker: number): BrokerTruth | undefined
  registrations(): Iterable<readonly [broker: number, BrokerTruth]>
}

/** What the metadata says of one partition. */
export interface PartitionTruth {
  /** -1 when there is none. */
  readonly leader: number
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly eligibleLeaderReplicas: readonly number[]
  /** A reassignment in progress: the replicas to add, which must all be in sync before any leaves, and to remove. */
  readonly addingReplicas: readonly number[]
  readonly removingReplicas: readonly number[]
  /** Its leader was elected uncleanly, and has not reported its recovery yet. */
  readonly recovering: boolean
}

/** A partition, with its metadata. */
export interface NamedPartition {
  readonly topic: string
  /** A topic recreated under the same name has another id. */
  readonly topicId: string
  readonly partition: number
  readonly truth: PartitionTruth
}

/** The metadata of one broker. A broker that is fenced or shutting down must not be in any in-sync set. */
export interface BrokerTruth {
  readonly epoch: number
  readonly fenced: boolean
  readonly inControlledShutdown: boolean
}

/** One shard of group coordination. */
export interface ShardView {
  readonly broker: number
  /** Of __consumer_offsets. */
  readonly partition: number
  readonly isActive: boolean
  readonly writesInFlight: number
  /** Groups and offsets, one per line: equal texts mean equal states. */
  alive(): string
  /** The same, replayed from the log on this broker; undefined when it has none. */
  replayed(): string | undefined
}

/** The replicas that one fetcher fetches, and from whom. */
export interface FetcherView {
  readonly broker: number
  readonly leaderId: number
  readonly followed: readonly { readonly topicId: string; readonly partition: number }[]
}

/** A follower or consumer that waits at a leader, having confirmed that it has everything below `fetchOffset`. */
export interface WaitingReadView {
  /** The leader's. */
  readonly broker: number
  readonly topicId: string
  readonly partition: number
  readonly session: number
  /** Changes with each request. */
  readonly sessionEpoch: number
  readonly fetchOffset: number
  /** The last one that it was sent; -2 when that was an error, or nothing yet; Infinity while the next is postponed. */
  readonly highWatermark: number
  /** False for consumers, which wait for records that are replicated and not part of an open transaction. */
  readonly readsToEnd: boolean
  /** The broker of a follower; negative for consumers. */
  readonly replicaId: number
}

/** What a broker still has in flight or in memory. */
export interface BrokerView {
  readonly broker: number
  readonly waitingAppends: number
  readonly proposals: number
  readonly clientFetches: number
  /** Fetch sessions that have ended. */
  readonly endedSessions: number
  /** The peer may have disappeared without closing them. */
  readonly connections: number
  /** Of the memory that requests and records arrive in. */
  readonly heldBytes: number
}

/** An append with acks=all that has no answer yet: the oldest one of its partition. */
export interface WaitingAppendView {
  readonly broker: number
  readonly topic: string
  readonly partition: number
  /** Its deadline. */
  readonly dueAtMs: number
}

/** The state of a log. */
export interface LogFacts {
  readonly startOffset: number
  readonly endOffset: number
  /** -1 when there is none. */
  readonly latestEpoch: number
  /** As a text: equal texts mean equal states. */
  readonly producers: string
}

/** A replica, next to what recovery would make of it if its broker crashed now. */
export interface ReopenedView {
  readonly alive: LogFacts
  readonly once: LogFacts
  readonly twice: LogFacts
  /** The producers according to the records alone. */
  readonly fromRecords: string
}

/** The header of one batch. */
export interface BatchView {
  readonly baseOffset: number
  readonly endOffset: number
  readonly leaderEpoch: number
  readonly crc: number
  /** Compaction has removed records from it, or has set a time at which its tombstones expire. */
  readonly isRewritten: boolean
}

/** The batches of one log, as they are on disk. */
export interface LogView {
  /** The epochs in the batches, and where each begins. */
  readonly epochs: readonly { readonly epoch: number; readonly startOffset: number }[]
  /** Of the whole batches in [from, to): equal when their bytes are. */
  hash(from: number, to: number): number
  /** The whole batches in [from, to). */
  batches(from: number, to: number): readonly BatchView[]
  /** Of the leader that wrote the record at `offset`; -1 when it is not here. */
  epochAt(offset: number): number
}
