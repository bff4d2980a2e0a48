// The events of a cluster's history. Their fields are those of `GET /v1/history`, and of `history` in `exec --json`.
import type { AssignedTopic, ClientEventOf } from '@actorlog/actors'

interface OfPartition {
  readonly topic: string
  /** A topic that is created again has another id, and other records at the same offsets. */
  readonly topicId: string
  readonly partition: number
}

interface Offsets extends OfPartition {
  readonly firstOffset: number
  readonly lastOffset: number
}

interface OfGroup {
  readonly group: string
}

/** Why a coordinator has removed a member. With 'replaced', another member has taken its `group.instance.id`. */
export interface MemberRemoval {
  readonly cause: ClientEventOf<'memberRemoved'>['cause'] | 'replaced'
  readonly timeoutMs?: number | undefined
}

interface Assignment extends OfGroup {
  /** Left out if the group's protocol names no partitions. It may have only the first of `partitionCount`. */
  readonly assignment: readonly AssignedTopic[] | undefined
  readonly partitionCount: number
  /** The topics that the member has subscribed to, and has no partition of. */
  readonly unassignedTopics: readonly string[]
}

/** The offsets are those of the share group's own topic. */
interface DeadLetters extends Offsets, OfGroup {
  readonly deadLetterTopic: string
  /** Less than the offsets if other records lie between. */
  readonly records: number
  readonly cause: ClientEventOf<'deadLettered'>['cause']
}

/** The records of a share group's deliveries that have ended alike. */
interface Deliveries extends Offsets, OfGroup {
  /** Less than the offsets if other records lie between. */
  readonly records: number
}

/** Each kind is explained in the manual's reference, under "The history". */
interface Kinds {
  'topic-created': {
    readonly topic: string
    readonly topicId: string
    readonly partitionCount: number
    readonly isAutoCreated: boolean
    /** A topic of this name was deleted since the last mark. */
    readonly isAgain: boolean
  }
  'topic-deleted': { readonly topic: string; readonly topicId: string }
  'partitions-added': { readonly topic: string; readonly partitionCount: number }
  written: Offsets & {
    /** Less than the offsets if other records or the markers of transactions lie between. */
    readonly records: number
    readonly transactionalId: string | undefined
    /** The leader has appended the records, but the producer got this error. */
    readonly error: string | undefined
    /** The producer has sent a batch again that the log had already. */
    readonly isDuplicate: boolean
  }
  /** A consumer has begun to fetch, or has gone on at another offset than the next. */
  positioned: OfPartition & {
    readonly offset: number
    readonly origin: 'commit' | 'end' | undefined
    readonly isFirst: boolean
  }
  sent: Offsets & {
    /** The group was sent these offsets before, and has committed them, or the consumer that got them is gone. */
    readonly isAgain: boolean
    /** A consumer that still runs was sent these offsets before. It may have dropped them unread. */
    readonly isRefetch: boolean
    /** The consumer was told of aborted records among them, and skips these. */
    readonly hasAborted: boolean
    /** The consumer takes records of transactions whether or not they commit. Not known of a large response. */
    readonly isReadUncommitted?: boolean | undefined
    /** The consumer has skipped no record between this offset and `firstOffset`. */
    readonly afterOffset: number
  }
  /** The history keeps this event only while the client has neither fetched the topic nor been assigned it. */
  'looked-up': {
    readonly topic: string
    readonly topicId: string
    readonly query: ClientEventOf<'lookedUp'>['query']
    /** The first answer for each partition, and the last if that differs. An offset is -1 if there is none. */
    readonly offsets: readonly {
      readonly partition: number
      readonly offset: number
      readonly lastOffset?: number
    }[]
  }
  acknowledged: Deliveries & { readonly outcome: 'accepted' | 'released' | 'rejected' }
  unacknowledged: Deliveries & { readonly cause: 'lock-expired' | 'session-closed' }
  /** The last delivery that the group allows has failed. The client is the member that had the records. */
  archived: Deliveries & { readonly deliveryCount: number }
  'held-back': OfPartition & { readonly offset: number }
  /** The history keeps this event only while the Fetch waits, or if it has waited long. */
  'below-minimum': OfPartition &
    Pick<ClientEventOf<'belowMinimum'>, 'offset' | 'bytes' | 'minBytes' | 'maxWaitMs'>
  'records-deleted': OfPartition & {
    readonly cause: 'retention' | 'compaction' | 'request'
    readonly firstOffset?: number
    readonly lastOffset: number
    /** Compaction removes only so many of the offsets. */
    readonly records?: number | undefined
    readonly setting?: string | undefined
    /** By a check that only the timing 'fast' makes. */
    readonly isEarly: boolean
  }
  /** The history keeps this event only while the member waits, or if it has waited long. */
  joining: OfGroup & { readonly isAgain: boolean; readonly reason: string | undefined }
  joined: Assignment
  /** `reason` is what the member has said when it asked to join again. */
  assigned: Assignment & { readonly reason?: string | undefined }
  left: OfGroup & {
    readonly isTemporary?: boolean | undefined
    readonly reason: string | undefined
    readonly byClient: string | undefined
    /** Both only if the member gave no reason, and got its last records a little over its rebalance timeout ago. */
    readonly sinceSentMs?: number
    readonly timeoutMs?: number
  }
  disconnected: OfGroup & { readonly timeoutMs?: number | undefined }
  removed: OfGroup & MemberRemoval
  committed: OfPartition &
    OfGroup & {
      readonly offset: number
      /** Of the first commit of the run. */
      readonly firstOffset: number
      /** Only if the commit has moved the group back. */
      readonly previousOffset: number | undefined
      readonly isByMember: boolean
      readonly transactionalId: string | undefined
    }
  'offset-deleted': OfPartition & OfGroup
  'share-offsets-deleted': OfGroup & { readonly topic: string }
  /** So many as `uncopied` have only headers, although the group copies records. */
  'dead-lettered': DeadLetters & { readonly uncopied: number }
  'dead-letters-failed': DeadLetters & { readonly reason: string }
  'group-deleted': OfGroup
  'transaction-ended': Pick<
    ClientEventOf<'transactionEnded'>,
    'transactionalId' | 'isCommitted' | 'cause' | 'timeoutMs'
  >
  refused: {
    readonly api: string
    readonly error: string
    readonly reason: string | undefined
    readonly transactionalId?: string | undefined
  }
  'schema-refused': { readonly request: string; readonly error: string; readonly reason: string }
  'connection-closed': { readonly fault: string; readonly reason: string }
  'connection-stalled': {
    readonly broker: number
    readonly stage: NonNullable<ClientEventOf<'opening'>['stage']>
    readonly isClosed: boolean
  }
  'metadata-unfollowed': { readonly broker: number; readonly address: string }
  fault: { readonly text: string }
  /** Events are missing here. With 'limit', later events may lack their group or their `isAgain`. */
  gap: {
    readonly cause: 'overflow' | 'broker-ended' | 'no-answer' | 'lost-answer' | 'limit'
    readonly broker?: number
    readonly events?: number
  }
}

/** What an event of any kind may have. */
interface Names {
  /** Left out: the cluster has done it, or the client is not known. */
  readonly client?: string | undefined
  /** Tells the members of one group apart that share a client id. It counts from 1. */
  readonly member?: number | undefined
  /** Tells the readers of a partition apart that share a client id, and have no known group. */
  readonly connection?: number | undefined
  readonly topic?: string | undefined
  /** In the events of a member: the topics that it has subscribed to. */
  readonly subscription?: readonly string[] | undefined
  readonly group?: string | undefined
  /** How often it has happened in a row; left out for once, and for a range of offsets. */
  readonly times?: number | undefined
}

/** An event without its times. */
export type Happening = {
  [Kind in keyof Kinds]: { readonly kind: Kind } & Names & Kinds[Kind]
}[keyof Kinds]

/** One event, or a run of like events. The times are those of its first and last, in ms since 1970. */
export type HistoryEvent = Happening & {
  readonly timestamp: number
  readonly lastTimestamp: number
}

export type HistoryEventOf<Kind> = Extract<HistoryEvent, { readonly kind: Kind }>

/** Adds to the history, at `at`, or else with the times of the broker's event that is being applied. */
export type Tell = (happening: Happening, at?: number) => void

/** The events of one span, oldest first. */
export interface History {
  readonly startedAt: number
  readonly events: readonly HistoryEvent[]
  /** How many earlier events of the span the history had no room for. */
  readonly dropped: number
}
