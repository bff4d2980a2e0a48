// The JSON that the console's routes send and its pages read.

/** A bigint on the server; in JSON a number, or a string if a double cannot hold it. */
export type Offset = bigint | number | string

/** Null while a broker that it depends on is unavailable. */
type Known = number | null

/** Text if the bytes are UTF-8. */
export type Bytes = string | { readonly base64: string } | null

/** A part of a longer list. */
export interface Page<Item> {
  readonly items: readonly Item[]
  /** The length of the whole list. */
  readonly total: number
  readonly pageSize: number
}

/** A value at a time, in wall-clock milliseconds. */
export type Sample = readonly [timestamp: number, value: number]

/** The last minutes of a system of actors. */
export interface SystemCharts {
  /** Messages per second. */
  readonly handled: readonly Sample[]
  readonly waiting: readonly Sample[]
  /** Of the busiest thread, in percent. */
  readonly load: readonly Sample[]
}

/** One broker on the map. */
export interface BrokerView {
  readonly id: number
  readonly host: string
  readonly port: number
  readonly state: string
  readonly leads: Known
  readonly replicas: Known
  /** Appended to the partitions that it leads. */
  readonly recordsPerSecond: number
}

/** The cluster as a whole. */
export interface Overview {
  /** Left out: it was started from the library. */
  readonly name: string | undefined
  /** The folder of the checkout that has started the cluster. */
  readonly checkout?: string | undefined
  /** Present if the console is only a client of the cluster: the flags that take a command there. */
  readonly externalFlags?: readonly string[]
  readonly controllerId: number
  readonly brokers: readonly BrokerView[]
  readonly topics: Known
  readonly partitions: Known
  readonly underReplicated: Known
  readonly offline: Known
  /** False: nothing has been measured yet, so each `recordsPerSecond` is unknown, and given as 0. */
  readonly hasRates: boolean
  /** Records per second. */
  readonly throughput: readonly Sample[]
}

/** A browser's proof that it has a registered key. Both fields are in base64. */
export interface SignedChallenge {
  readonly publicKey: string
  readonly signature: string
}

/** One line of the list of topics. */
export interface TopicSummary {
  readonly name: string
  readonly internal: boolean
  readonly partitions: number
  readonly replicas: number
  readonly underReplicated: number
  readonly offline: number
  readonly recordsPerSecond: number
}

/** A number of records; it is left out while a leader does not respond. */
export interface CountView {
  readonly records: Offset | undefined
  readonly isRecordsUpperBound?: true
}

/** The records of a topic, and of each of its partitions. */
export interface TopicCountView extends CountView {
  readonly topic: string
  readonly partitions: readonly CountView[]
}

/** The groups that read a topic, with their members and their lag in it. */
export interface TopicGroupsView {
  readonly groups: Page<GroupSummary>
  /** The groups that could not be described, as text; empty if there are none. */
  readonly unknown: string
}

/** A `.proto` file that the user has chosen. */
export interface ProtoFile {
  readonly name: string
  readonly text: string
}

/** A message by its full name, and the file that declares it. */
export interface ProtoMessage {
  readonly file: string
  readonly message: string
}

/** How a topic's keys and values are read as plain Protobuf. */
export interface ProtoChoice {
  readonly files: readonly ProtoFile[]
  readonly key?: ProtoMessage | undefined
  readonly value?: ProtoMessage | undefined
}

/** A new key or value. JSON is encoded by the subject, by the schema that it keeps, or else by `.proto` files. */
export type PartEdit =
  | { readonly text: string }
  | { readonly base64: string }
  | {
      readonly json: string
      readonly subject?: string | undefined
      readonly message?: string | undefined
      readonly keepsSchema?: boolean | undefined
    }
  | null

/** A record to write. A key or value that is left out stays as the original has it. */
export interface RecordWrite {
  readonly original?:
    | (Pick<RecordView, 'topic' | 'topicId' | 'partition'> & { readonly offset: string })
    | undefined
  readonly topic: string
  readonly partition?: number | undefined
  readonly key?: PartEdit | undefined
  readonly value?: PartEdit | undefined
  /** They replace those of the same names. */
  readonly headers: readonly (readonly [string, string])[]
  readonly removedHeaders?: readonly string[] | undefined
  readonly proto?: ProtoChoice | undefined
}

/** The subjects of a topic's keys and values, and others with its name. Without a registry it is empty. */
export interface TopicSubjects {
  readonly key?: string | undefined
  readonly value?: string | undefined
  readonly suggestions?: readonly string[]
}

/** One partition; it has no offsets while its leader does not respond. */
export interface PartitionView {
  readonly partition: number
  readonly leader: number
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly logStartOffset: Offset | undefined
  readonly highWatermark: Offset | undefined
}

/** One setting of a topic. */
export interface SettingView {
  readonly name: string
  readonly value: string | null
  /** Whether it is set on the topic itself. */
  readonly isOwn: boolean
}

/** A decoded key or value; a long one is cut off. */
export type DecodedView =
  /** `schemaId` is a GUID for a record that names its schema by one; plain Protobuf has none. */
  | {
      readonly schemaId: number | string | undefined
      readonly message: string | undefined
      /** The format that the user has chosen, such as `int64`; `json` is then plain text. */
      readonly format?: string | undefined
      readonly json: string
    }
  | { readonly error: string }

/** One version of a subject, and the numbers of all. */
export interface SubjectView {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly schemaType: string
  readonly schema: string
  readonly references: readonly {
    readonly name: string
    readonly subject: string
    readonly version: number
  }[]
  readonly versions: readonly number[]
  readonly compatibility: string
}

/** One record, with the fields of `consume --json`, and its decoded parts. */
export interface RecordView {
  readonly topic: string
  readonly partition: number
  readonly offset: Offset
  readonly timestamp: Offset
  readonly key: Bytes
  readonly value: Bytes
  readonly decodedKey?: DecodedView
  readonly decodedValue?: DecodedView
  readonly headers: readonly { readonly key: string; readonly value: Bytes }[]
  /** Left out: it is committed, or of no transaction. */
  readonly transaction?: 'aborted' | 'open' | 'unknown'
  /** Tells the record's topic from a later topic of the same name. */
  readonly topicId: string | undefined
}

/** The result of one bounded read, oldest record first. */
export interface RecordPage {
  readonly records: readonly RecordView[]
  /** Where the next read continues: an offset for each partition. */
  readonly cursor: Readonly<Record<string, string>>
  readonly hasMore: boolean
  /** From `newest`: whether records before the page are left. A request with a `cursor` looks only that far back. */
  readonly hasOlder?: boolean
  /** From `newest`: where the older page ends, as an offset for each partition. */
  readonly before?: Readonly<Record<string, string>>
  /** A request that has this id is refused once the topic was deleted and created again. */
  readonly topicId: string | undefined
  /** Records that were read, whether they matched or not. */
  readonly scanned: number
  /** What was left out, and why. */
  readonly notes: readonly string[]
}

/** One line of a search's response. Its figures count from the start of the request. */
export interface SearchUpdate extends Omit<RecordPage, 'hasMore' | 'hasOlder' | 'before'> {
  /** `full`: a page of matches was found. `stopped`: no records came. `partial`: a partition has no leader. */
  readonly state: 'searching' | 'full' | 'stopped' | 'partial' | 'complete'
  /** `records` has those since the last line, at most the newest 100 unless the request has `all`. */
  readonly matched: number
  /** Records whose key or value the filter could not decode, or not read as JSON. */
  readonly unparsed: number
  readonly partitions: number
  /** The offsets to search, and those of them that are left. */
  readonly offsets: number
  readonly offsetsLeft: number
}

/** How a group's offsets move. */
export interface SeekView {
  readonly partitions: number
  readonly moves: readonly {
    readonly topic: string
    readonly partition: number
    readonly from: Offset | undefined
    readonly to: Offset
    readonly skipped?: Offset
    readonly readAgain?: Offset
    readonly isUpperBound?: true
  }[]
  readonly warnings: readonly string[]
}

/** Bytes on disk. */
export interface SizeView {
  readonly sizeBytes: Known
  readonly isSizeLowerBound?: true
}

/** What fills the disks. */
export interface SizesView {
  readonly brokers: readonly (SizeView & { readonly id: number; readonly freeBytes: Known })[]
  readonly topics: readonly (SizeView & { readonly name: string })[]
}

/** One setting of a broker. */
export interface BrokerSettingView {
  readonly name: string
  readonly value: string | null
  readonly source: string
  readonly sensitive: boolean
}

/** As a line of `acl list --json`. */
export type AclView = Readonly<
  Record<
    'principal' | 'permission' | 'operation' | 'resourceType' | 'resourceName' | 'pattern' | 'host',
    string
  >
>

/** As a line of `user list --json`. */
export interface UserView {
  readonly user: string
  readonly credentials: readonly { readonly mechanism: string; readonly iterations: number }[]
}

/** As a line of `quota list --json`; null is the default for all. */
export interface QuotaView {
  readonly entity: Readonly<Partial<Record<'user' | 'clientId' | 'ip', string | null>>>
  readonly values: Readonly<Record<string, number>>
}

/** One line of the list of groups; it has no numbers while its coordinator does not respond. */
export interface GroupSummary {
  readonly group: string
  readonly type: string
  readonly state: string
  readonly members: number | undefined
  readonly lag: Offset | undefined | null
  /** The group has neither members nor offsets, so its lag of 0 says nothing. */
  readonly isLagUnknown?: true
  readonly isLagUpperBound?: true
  readonly blocked?: BlockedView | undefined
}

/** The blocked keys of the program that a group belongs to. Only a program that has some, or may have, gets one. */
export interface BlockedView {
  readonly type: 'processor' | 'entity' | 'workflow'
  readonly name: string
  readonly count: Known
  /** Such as `2 blocked keys`. */
  readonly text: string
}

/** A group with its members, its offsets and the history of its lag. */
export interface GroupView {
  readonly type: string
  readonly state: string
  readonly coordinator: number
  readonly lag: Offset | null
  readonly isLagUnknown?: true
  readonly isLagUpperBound?: true
  readonly blocked?: BlockedView | undefined
  readonly topics: readonly string[]
  /** The number of partitions without a committed offset. */
  readonly uncommitted: number
  readonly memberCount: number
  /** The first of them. */
  readonly members: readonly {
    readonly memberId: string
    readonly clientId: string
    readonly clientHost: string
    readonly assignment: string
  }[]
  readonly offsets: Page<{
    readonly topic: string
    readonly partition: number
    readonly committed: Offset | undefined
    readonly logEndOffset: Offset | undefined
    readonly lag: Offset | undefined
    readonly isLagUpperBound?: true
  }>
  readonly lagRecords: readonly Sample[]
  readonly lagSeconds: readonly Sample[]
  /** Of a share group that has a dead-letter topic, or whose settings cannot be read. */
  readonly deadLetters?:
    | { readonly topic: string; readonly copiesRecords: boolean }
    | { readonly unknown: string }
    | undefined
}

/** An open transaction. */
export interface TransactionView {
  readonly transactionalId: string
  readonly state: string
  readonly producerId: Offset
  readonly startedAt: number | undefined
  readonly partitions: string
}

/** One event of the timeline. */
export interface EventView {
  /** Counts from 1. */
  readonly id: number
  readonly type: string
  readonly timestamp: number
  readonly text: string
  readonly note: string | undefined
}

/** The latest events, oldest first, and the milliseconds that the brokers took for produce requests. */
export interface TimelineView {
  readonly events: readonly EventView[]
  /** The 99th percentile of each interval that had a request. */
  readonly latency: readonly Sample[]
  /** The median, at the same times. */
  readonly medianLatency: readonly Sample[]
}

/** What a kind of entity, or one of its partitions, has committed. */
export interface EntityFiguresView {
  readonly entities: Known
  readonly backlog: Known
  readonly waiting: Known
  readonly timers: Known
  readonly nextTimerAt: Known | undefined
  /** Those that nobody has retried or skipped. */
  readonly deadLetters: Known
}

/** Who runs a kind of entity or a processor. */
export interface OwnershipView {
  readonly partitions: number
  readonly owners: Known
  /** The partitions that no process runs. */
  readonly unowned: Known
}

/** The process that runs a partition; null if that is unknown. */
export type OwnerView = { readonly memberId: string; readonly host: string } | undefined | null

/** One line of the list of kinds. */
export interface EntityKindSummary extends EntityFiguresView, OwnershipView {
  readonly name: string
}

/** A kind of entity with its partitions. */
export interface EntityKindView {
  readonly summary: EntityKindSummary
  readonly partitions: Page<
    EntityFiguresView & {
      readonly partition: number
      readonly owner: OwnerView
    }
  >
}

/** Where a record is. */
export interface RecordAddress {
  readonly topic: string
  readonly partition: number
  readonly offset: Offset
}

/** A dead letter, which has an `offset`, or the message that holds up an entity or a key, which has a `sequence`. */
export interface FailureView {
  readonly id: string
  /** For a key that is no text: what its codec reads. */
  readonly decodedKey?: string | undefined
  readonly status: 'dead' | 'held' | 'retrying'
  readonly offset?: string
  readonly sequence?: number
  readonly since: number | undefined
  readonly attempts: number | undefined
  /** The message with its arguments, cut off if they are long. */
  readonly call: string
  /** Of a processor: the record of its input, and a record that has the failed value. */
  readonly record?: RecordAddress | undefined
  readonly valueAt?: RecordAddress | undefined
  /** What was ordered for it, and no process has carried out yet. */
  readonly pending?: 'retry' | 'skip' | undefined
  readonly error: string
}

/** What has failed in a kind or a processor, and nobody has dealt with. */
export interface FailuresView {
  readonly deadLetters: Known
  readonly blocked: Known
  /** The blocked messages come first. */
  readonly failures: Page<FailureView>
}

/** One entity. */
export interface EntityView extends StoredView {
  /** By the server's clock. */
  readonly readAt: number
  readonly partition: number
  readonly version: number | undefined
  readonly waiting: number
}

/** The figures of a processor, or of one of its partitions. */
export interface ProcessorFiguresView {
  readonly lag: Known
  readonly blockedKeys: Known
  /** The records behind blocked keys. */
  readonly waiting: Known
  readonly nextTimerAt: Known | undefined
}

/** One line of the list of processors. */
export interface ProcessorSummary extends ProcessorFiguresView, OwnershipView {
  readonly name: string
  /** Those that nobody has retried or skipped. */
  readonly deadLetters: Known
}

/** A processor with its partitions. */
export interface ProcessorView {
  readonly summary: ProcessorSummary
  readonly partitions: Page<
    ProcessorFiguresView & { readonly partition: number; readonly owner: OwnerView }
  >
}

/** One key of a processor. */
export interface ProcessorKeyView extends StoredView {
  /** By the server's clock. */
  readonly readAt: number
  /** Undefined if nothing is stored for it. */
  readonly partition: number | undefined
  /** The last error, if it is blocked. */
  readonly blocked: string | undefined
}

/** A state and its timers. The state and the timers' arguments are text, and long ones are cut off. */
export interface StoredView {
  readonly state: string | undefined
  readonly timerCount: number
  /** The first of them. */
  readonly timers: readonly {
    readonly name: string
    readonly message: string
    readonly args: string
    readonly dueAt: number
    readonly intervalMs: number | undefined
    readonly skipMissed?: boolean | undefined
    /** How it repeats, in words. */
    readonly schedule: string | undefined
  }[]
}

export type WorkflowRunStatus =
  'running' | 'waiting' | 'held' | 'completed' | 'failed' | 'cancelled' | 'notStarted'

/** A workflow, with the numbers of its runs. */
export interface WorkflowSummary {
  readonly name: string
  readonly counts: Readonly<Partial<Record<WorkflowRunStatus, Known>>>
}

/** A run in a list. */
export interface WorkflowRunSummary {
  readonly id: string
  readonly status: WorkflowRunStatus
  readonly isCancelling: boolean
  readonly startedAt: number | undefined
  readonly endedAt: number | undefined
  readonly stepCount: number
  readonly error: string | undefined
  /** In words; empty once it has ended. */
  readonly waitingFor: string
}

/** The runs with one status, or all. `counts` is always of all. */
export interface WorkflowRunsView {
  readonly counts: WorkflowSummary['counts']
  readonly runs: Page<WorkflowRunSummary>
}

/** A step, sleep, receive or child of a run. */
export interface WorkflowStepView {
  readonly type: string
  readonly name: string
  readonly status:
    | 'running'
    | 'retrying'
    | 'waiting'
    | 'completed'
    | 'timedOut'
    | 'failed'
    | 'cancelled'
    | 'abandoned'
  readonly startedAt: number
  readonly endedAt: number | undefined
  readonly dueAt: number | undefined
  readonly attempts: number
  /** The last attempts that have failed. */
  readonly errors: readonly {
    readonly attempt: number
    readonly startedAt: number
    readonly endedAt: number
    readonly error: string
  }[]
  readonly result: string | undefined
  readonly checkpoint: string | undefined
  readonly error: string | undefined
  readonly child: { readonly workflow: string; readonly id: string } | undefined
}

/** One run; its values are text, and long ones are cut off. */
export interface WorkflowRunView extends WorkflowRunSummary {
  readonly version: number
  readonly input: string
  readonly result: string | undefined
  readonly progress: string | undefined
  /** The step to look at, on whichever page it is. `number` counts from 1. */
  readonly failedStep:
    | { readonly number: number; readonly name: string; readonly error: string }
    | undefined
  readonly warnings: readonly string[]
  /** The names of those that it has not received, and of those that it waits for. */
  readonly signals: readonly string[]
  readonly awaitedSignals: readonly string[]
  /** Those that would have an effect. */
  readonly actions: readonly ('signal' | 'cancel' | 'retry')[]
  readonly steps: Page<WorkflowStepView>
  /** By the server's clock. */
  readonly now: number
}

/** One event of the history, or a run of like events. */
export interface HistoryRow {
  readonly kind: string
  readonly timestamp: number
  readonly subject: string
  readonly message: string
  readonly records: HistoryRecords | undefined
}

interface HistoryRecords {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  /** One offset, or the first and last of a range. */
  readonly offsets: readonly number[]
  readonly isTopicDeleted: boolean
}

/** The page History. */
export interface HistoryView extends Page<HistoryRow> {
  readonly dropped: number
  /** By the server's clock. */
  readonly now: number
  /** The latest names, as suggestions for the filters. */
  readonly names: Readonly<Record<'topic' | 'group' | 'client', readonly string[]>>
}
