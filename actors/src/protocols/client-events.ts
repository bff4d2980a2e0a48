// What a broker has done for its clients, as plain data. The owner of the cluster makes the history, the facts and the
// counts from these events. No event has a record's key or value.
import type { Removal } from '@actorlog/groups'
import type { DeadLetterReport, DeliveryEnd } from '@actorlog/share-groups'
import type { TransactionEnd } from '@actorlog/transactions'

/** Client ids, groups and transactional ids may have 32,767 bytes. */
const TEXT_MAX = 255

export function shortened(text: string): string {
  // A slice alone would keep the whole text in memory.
  return text.length <= TEXT_MAX ? text : [...text.slice(0, TEXT_MAX - 1), '…'].join('')
}

/** A member id begins with the client id, so its end tells more. */
export function shortMemberId(id: string): string {
  return id.length <= 64 ? id : [...id.slice(-64)].join('')
}

/** A partition of one life of a topic: a topic that is created again has another id. */
export interface Place {
  readonly topicId: string
  readonly topic: string
  readonly partition: number
}

/** The partitions that a member has of one topic. */
export interface AssignedTopic {
  readonly topic: string
  readonly partitions: readonly number[]
}

/** What a request was about. */
export interface Subject {
  readonly topic?: string | undefined
  readonly group?: string | undefined
  readonly transactionalId?: string | undefined
}

interface OfMember {
  readonly group: string
  /** Empty until the member has an id, and for a client that is no member. */
  readonly memberId: string
}

/** The offsets from `from` up to but without `to`. */
interface Offsets extends Place {
  readonly from: number
  to: number
}

/** The events of a connection, by type. A field that is not readonly changes while like events are merged. */
export interface ConnectionEventFields {
  asked: { readonly api: string }
  /** A response had no error. */
  served: { readonly api: string }
  refused: Subject & {
    readonly api: string
    readonly errorCode: number
    /** Of the last time. */
    reason: string | undefined
    readonly memberId: string | undefined
    times: number
  }
  /** `topics` is undefined for all topics. */
  askedForTopics: { readonly topics: readonly string[] | undefined }
  /** The client has asked for a change, which a response has confirmed or not yet. `topicChanged` is the evidence. */
  topicOrdered: {
    readonly topic: string
    readonly order: 'create' | 'auto-create' | 'delete' | 'add-partitions'
    readonly isConfirmed: boolean
  }
  /** Other records lie between these if `records` is less than the offsets. `at` is when the request arrived. */
  wrote: Offsets & {
    records: number
    readonly isCompacted: boolean
    /** Only if the batch itself is transactional. */
    readonly transactionalId: string | undefined
    /** Not 0: the leader has appended the records, but could not acknowledge them. */
    readonly errorCode: number
    /** The log had the batch already. */
    readonly isDuplicate: boolean
  }
  /** The client was told a group's committed offset, or an offset of the log. It is -1 if there is none. */
  lookedUp: Place & {
    readonly query: 'commit' | 'start' | 'end' | 'time' | 'other'
    /** Only with the query 'commit'. */
    readonly group: string | undefined
    readonly offset: number
  }
  /** The client has asked for the records or an offset of a partition that its topic does not have. */
  missedPartition: Place & {
    readonly partitionCount: number
    /** The group whose committed offset it has asked for. */
    readonly group: string | undefined
  }
  /** A Fetch is the connection's first of the partition, or does not go on from the last. */
  positioned: Place & {
    readonly offset: number
    readonly maxWaitMs: number
    /** The Fetch wants records, but does not wait for any. Consumers send such a Fetch beside a Fetch that is held. */
    readonly isExtra: boolean
    /** In a fetch session, the offset is still that of the last Fetch, although records were sent for it. */
    readonly isUnmoved: boolean
  }
  /** A Fetch waits although the partition has records for it. `bytes` counts those of all its partitions. */
  belowMinimum: Place & {
    readonly offset: number
    readonly bytes: number
    readonly minBytes: number
    readonly maxWaitMs: number
  }
  /** Metadata has named another address for this broker than that on which the connection has arrived. */
  advertised: {
    readonly address: string
    readonly peerHost: string | undefined
    readonly isForTopics: boolean
  }
  /** A Fetch or its response has named the partition. */
  polled: Place & {
    highWatermark: number
    /** The offset at which an open transaction has stopped the last response; -1 if none has. */
    readonly heldBackAt: number
  }
  /** A ShareFetch has asked for records, and its session has the partition. */
  sharePolled: Place & OfMember
  /** From the first record to the last, without the markers of transactions around them. */
  sent: Offsets & {
    /** Records of aborted transactions are among them, which the client drops. */
    readonly hasAborted: boolean
    /** Records of transactions are among them, and the client takes them whether or not they commit. */
    readonly isReadUncommitted?: boolean | undefined
    /** Some of the offsets that are markers of transactions. */
    readonly markers?: readonly number[] | undefined
    /** Of a share group. */
    readonly delivery?: OfMember & { readonly count: number }
  }
  committed: Place &
    OfMember & {
      readonly firstOffset: number
      offset: number
      readonly transactionalId: string | undefined
    }
  offsetDeleted: Place & { readonly group: string }
  shareOffsetsDeleted: { readonly group: string; readonly topic: string }
  recordsDeleted: Place & { readonly to: number }
  groupDeleted: { readonly group: string }
  /** The client has asked for a group's coordinator. */
  soughtGroup: { readonly group: string }
  /** JoinGroup has arrived, or the first heartbeat of another protocol was accepted. */
  joining: OfMember & {
    readonly protocol: 'classic' | 'consumer' | 'share' | 'streams' | 'other'
    readonly instanceId: string | null
    readonly reason: string | undefined
    /** Only if the member chooses it. */
    readonly sessionTimeoutMs?: number
    /** Most consumers send their `max.poll.interval.ms` here. */
    readonly rebalanceTimeoutMs?: number | undefined
    /** Only if the timing 'fast' would shorten it. */
    readonly heartbeatIntervalMs?: number | undefined
  }
  /** Fields that are left out have not changed. `topics` is null if they are too many, or cannot be read. */
  subscribed: OfMember & {
    readonly topics?: readonly string[] | null | undefined
    readonly pattern?: string | undefined
  }
  joinAnswered: OfMember & { readonly newMemberId: string; readonly errorCode: number }
  /** `assignment` is undefined if it names no partitions, as that of Connect or of a streams group. */
  assigned: OfMember & { readonly assignment: readonly AssignedTopic[] | undefined }
  heartbeat: OfMember
  /** The connection may be that of an administrator. */
  left: OfMember & {
    /** A static member keeps its partitions until it is back, or its session expires. */
    readonly isTemporary?: boolean
    readonly instanceId: string | null
    readonly reason: string | undefined
  }
  disconnected: {
    /** The cluster ends a connection when its broker stops, when it is idle, or as a fault. */
    readonly by: 'client' | 'cluster'
    /** The last Fetch, if it has waited in vain: how long it took, and how long ago it ended. */
    readonly emptyFetch: { readonly ms: number; readonly agoMs: number } | undefined
  }
}

/** What a leader has removed from its log. Compaction removes only `records` of the offsets. */
export interface RemovedRecords extends Omit<Offsets, keyof Place> {
  readonly cause: 'retention' | 'compaction'
  readonly records?: number
  /** The topic's setting that is the reason, with its value. */
  readonly setting?: string
  /** By a check that only the timing 'fast' makes. */
  readonly isEarly: boolean
}

/** What a broker awaits from a new connection: the TLS handshake, a first whole request, or the login. */
export type OpeningStage = 'tls' | 'request' | 'sasl'

/** The events that no connection causes, by type. */
export interface BrokerEventFields {
  /** The topics that existed when the broker began to report. */
  topicsFound: { readonly topics: readonly { readonly topic: string; readonly topicId: string }[] }
  /** Every broker reports this. A count of 0 stands for a topic that does not exist. */
  topicChanged: {
    readonly topic: string
    readonly topicId: string
    readonly partitionsBefore: number
    readonly partitions: number
  }
  recordsRemoved: Place & RemovedRecords
  /** A share group's dead letters of `records` of these offsets are written, or given up. */
  deadLettered: Offsets &
    Pick<DeadLetterReport, 'deadLetterTopic' | 'cause' | 'records' | 'uncopied' | 'failure'> & {
      readonly group: string
      readonly deadLetterTopicId: string | undefined
    }
  /** A leader has loaded a share partition for this member's ShareFetch. 'commit' is the group's stored start. */
  shareStarted: Place &
    OfMember & { readonly offset: number; readonly origin: 'end' | 'commit' | undefined }
  /** A member of a share group no longer holds `records` of these offsets. */
  deliveryEnded: Offsets &
    OfMember &
    Pick<DeliveryEnd, 'outcome' | 'deliveryCount'> & { readonly records: number }
  memberRemoved: OfMember & Removal
  transactionEnded: TransactionEnd & { readonly transactionalId: string }
  /** A new connection has reached a stage, or has ended in it. Without `stage`, other events tell the rest. */
  opening: {
    /** A connection gets its number after the TLS handshake. */
    readonly id: number | undefined
    readonly client: string | undefined
    readonly stage: OpeningStage | undefined
    readonly isClosed: boolean
  }
  /** The broker has closed a connection because of its client, which may not have sent its id. */
  connectionCut: {
    readonly client: string | undefined
    readonly fault: string
    readonly reason: string
  }
}

type Typed<Fields> = {
  [Type in keyof Fields]: { readonly type: Type } & Fields[Type]
}[keyof Fields]

/** Of the first and the last of the merged events, by the monotonic clock that all brokers share. */
export interface EventTimes {
  at: number
  lastAt: number
}

/** Who has sent the request. Connections are numbered in each life of a broker. */
export interface EventSender {
  readonly connection: number
  readonly client: string
}

export type ConnectionReport = Typed<ConnectionEventFields>
export type BrokerReport = Typed<BrokerEventFields>
export type ConnectionEvent = ConnectionReport & EventSender & EventTimes
export type ClientEvent = ConnectionEvent | (BrokerReport & EventTimes)
export type ClientEventOf<Type> = Extract<ClientEvent, { readonly type: Type }>

/** A broker's events since its last batch. */
export interface ClientEventBatch {
  /** The two clocks at the same moment. */
  readonly now: number
  readonly timestamp: number
  readonly events: readonly ClientEvent[]
  /** How many events the queue had no room for. */
  readonly dropped: number
  /** Further events from before `now` wait for the next batch. */
  readonly hasMore: boolean
}
