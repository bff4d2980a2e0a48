// The totals of one span's events, for the counts and the facts. Times are those of the wall clock, in ms.
import type { AssignedTopic, Place, Subject } from '@actorlog/actors'
import type { MemberRemoval } from './history-event.ts'

/** Since the history began, or since the last mark, with which a test begins. */
export type ActivitySpan = 'run' | 'mark'

/** The offsets from `from` up to but without `to`. Other records lie between these if `records` is less than that. */
export interface OffsetRun {
  readonly from: number
  readonly to: number
  readonly records: number
}

/** What one client has written to a partition. */
export interface Writing extends Place {
  readonly client: string
  readonly isCompacted: boolean
  records: number
  runs: readonly OffsetRun[]
  lastAt: number
}

/** What one connection, or one member of a share group, has fetched from a partition. */
export interface Reading extends Place {
  readonly client: string
  /** The consumer is from before the mark. */
  readonly isEarlier: boolean
  readonly group: string | undefined
  /** Its group is a share group, of which any member may get a record. */
  readonly isOfShareGroup?: boolean
  /** Undefined: it began at the beginning, or at an offset that it knew by itself. */
  readonly origin: 'end' | 'commit' | undefined
  /** When it looked its first offset up. */
  readonly at: number
  readonly firstAt: number
  /** When a request or a response last named the partition. */
  lastAt: number
  /** Its last response stopped at an open transaction. */
  isHeldBack: boolean
  /** -1 if it is not known, as for a share consumer whose group was reading already. */
  readonly firstOffset: number
  highWatermark: number
  /** Left out until it gets records. It has got no record outside these offsets, but perhaps not all inside. */
  sent?: { from: number; to: number; lastAt: number }
}

/** The offsets that a group was last sent again. */
export interface Repeat extends Place {
  readonly client: string
  readonly group: string
  readonly firstOffset: number
  readonly lastOffset: number
  /** As in the event `sent`. */
  readonly isRefetch: boolean
  /** How often the group has gone back in this partition. */
  readonly times: number
  readonly lastAt: number
}

/** The records of a topic that a share group has given up after this client's delivery. */
export interface Archiving extends Place {
  readonly client: string
  readonly group: string
  readonly cause: 'rejected' | 'delivery-limit'
  /** In all partitions. The partition and the offsets are those of the last time. */
  readonly records: number
  readonly firstOffset: number
  readonly lastOffset: number
  readonly lastAt: number
}

/** A client that has asked for a topic's metadata, or for its offsets. */
export interface Inquiry {
  readonly client: string
  readonly topic: string
  /** The group whose committed offset it has asked for. */
  readonly group?: string | undefined
}

/** A client that has asked for the records or an offset of a partition that does not exist. */
export interface MissedPartition extends Inquiry, Place {
  /** Of the topic, at that time. */
  readonly partitionCount: number
  readonly at: number
}

/** A topic that was created because a client asked for its metadata. */
export interface AutoCreation extends Omit<Place, 'partition'> {
  readonly client: string
  /** A topic of this name was deleted before. */
  readonly isAgain: boolean
  readonly at: number
}

/** What only the timing 'fast' has removed by then: records of a topic, or a member of a group. */
export type EarlyRemoval = { readonly at: number } & (
  | { readonly cause: 'retention' | 'compaction'; readonly topic: string }
  | { readonly cause: 'disconnected'; readonly group: string; readonly client: string }
)

/** The first offset that a partition still has, after records were deleted. */
export interface LogStart extends Place {
  offset: number
  /** The offset up to which DeleteRecords has deleted. */
  requestedOffset: number
}

/** A topic that existed. */
export interface KnownTopic {
  readonly topic: string
  /** When it was created; 0 if it existed at the mark. */
  readonly firstAt: number
}

/** When a connection that has not written last asked for all topics, as a consumer with a pattern does. */
export interface Listing {
  readonly client: string
  readonly at: number
}

/** A client has asked for the coordinator of a group. */
export interface Seeker {
  readonly client: string
  readonly group: string
}

/** A member of a group. Of a streams group, it has neither topics nor a subscription here. */
export interface GroupMember {
  readonly group: string
  readonly client: string
  /** The consumer is from before the mark. */
  readonly isEarlier?: boolean
  /** The topics of its last assignment; left out until it has an assignment. */
  topics?: readonly string[]
  /** The first partitions of that assignment. */
  partitions?: readonly AssignedTopic[]
  /** The topics that it last subscribed to; undefined if they are too many, cannot be read, or were not seen. */
  subscription?: readonly string[] | undefined
  /** The regular expression that a member of a consumer group has sent. */
  pattern?: string | undefined
  /** When it sent the JoinGroup that is not answered yet. */
  joiningSince?: number | undefined
  /** The coordinator has accepted it. */
  hasJoined?: boolean
  /** When it last got an assignment without partitions, after none or one with partitions. */
  idleSince?: number
  /** When it got partitions after that. */
  idleUntil?: number | undefined
  leftAt?: number | undefined
  removedAt?: number | undefined
  disconnectedAt?: number | undefined
}

/** A member that had outlived a mark, as a consumer that tests share does, and then left its group. */
export interface Departure {
  readonly group: string
  readonly client: string
  readonly topics: readonly string[]
}

/** What the brokers have seen of one transactional id; 0 stands for never. */
export interface Transactions {
  readonly transactionalId: string
  /** Of its last write. */
  client: string
  topic: string
  wroteAt: number
  committedAt: number
  abortedAt: number
}

/** The responses to one client that had the same error for the same subject. */
export interface Refusal extends Subject {
  readonly client: string
  readonly api: string
  readonly errorCode: number
  /** Of the last time. */
  reason: string | undefined
  /** The request came from a member that its coordinator had removed. */
  removal?: MemberRemoval | undefined
  times: number
  lastAt: number
}

/** When a client last got a response of this API without an error. */
export interface Success {
  readonly client: string
  readonly api: string
  lastAt: number
}

/** The connections that the broker has closed for one kind of fault. */
export interface Closing {
  /** Undefined: the connection had sent no readable request. */
  readonly client: string | undefined
  readonly fault: string
  readonly reason: string
  times: number
  lastAt: number
}

/** A time in which a client waited, and would not have with the timing 'fast', or with one broker. */
export type SeenWait = {
  readonly client: string
  readonly from: number
  readonly to: number
} /** A client closed only after an empty Fetch had ended. */ & (
  | { readonly of: 'fetch'; readonly broker: number }
  /** A member waited for its partitions. */
  | { readonly of: 'group' }
  /** A member slept before it left, as for a broker that has none of its partitions. */
  | { readonly of: 'idle-broker'; readonly fetchedBrokers: number }
)

/** A cluster since its start, or since a mark. Ignored clients and dead letters appear only in `otherWrites`. */
export interface Activity {
  /** The number of the mark; 0 for the start. */
  readonly mark: number
  readonly readAt: number
  /** Why events or entries are missing, if they are. */
  readonly gap: 'broker-down' | 'limit' | undefined
  readonly clients: readonly string[]
  readonly records: number
  /** The topics that clients have created, written or fetched. */
  readonly topics: readonly string[]
  /** The topics that have existed at any time. */
  readonly knownTopics: readonly KnownTopic[]
  /** The topics that clients have deleted. */
  readonly deletedTopics: readonly string[]
  /** The topics for which clients have committed offsets. */
  readonly committedTopics: readonly string[]
  /** The topics that exist now. */
  readonly existingTopics: readonly string[]
  /** The ids of the topics that ignored clients have written. */
  readonly otherWrites: readonly string[]
  readonly groups: readonly string[]
  readonly writings: readonly Writing[]
  readonly readings: readonly Reading[]
  readonly repeats: readonly Repeat[]
  readonly archivings: readonly Archiving[]
  /** The last for each topic. */
  readonly lookups: readonly Inquiry[]
  /** The last for each client and topic. */
  readonly missedPartitions: readonly MissedPartition[]
  readonly metadataRequests: readonly Inquiry[]
  /** The clients that have named any topic in Metadata, also on connections from before the mark. */
  readonly topicAskers: readonly string[]
  readonly autoCreations: readonly AutoCreation[]
  readonly earlyRemovals: readonly EarlyRemoval[]
  readonly logStarts: readonly LogStart[]
  readonly listings: readonly Listing[]
  readonly seekers: readonly Seeker[]
  readonly members: readonly GroupMember[]
  /** Also those from before the mark, until their group is deleted. */
  readonly departures: readonly Departure[]
  readonly transactions: readonly Transactions[]
  readonly refusals: readonly Refusal[]
  readonly successes: readonly Success[]
  readonly closings: readonly Closing[]
  /** A client has connected, and has not got as far as a request. */
  readonly hasStalls?: boolean
}
