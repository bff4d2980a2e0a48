// The admin interface: topics, groups, the cluster. Calls go to any broker; those that a particular broker must answer
// (groups, quorum) are routed to it.

import type { DateOrInstant } from '@actorlog/io-interfaces'
import type { PartitionPosition, TopicPartition } from '../consumer/consumer.ts'
import type { CallOptions } from '../duration.ts'
import type { ActorlogError } from '../errors.ts'
import type { AnyTopic } from '../topic.ts'
import type { SecurityAdmin } from './security-admin.ts'
import type { TransactionAdmin } from './transaction-admin.ts'

/** A topic to create, described without codecs. */
export interface NewTopic {
  /** The name of the topic. */
  readonly name: string
  /** The number of partitions. The default is the broker's `num.partitions`. */
  readonly partitions?: number
  /** The number of replicas of each partition. The default is the broker's `default.replication.factor`. */
  readonly replicas?: number
  /** The settings of the topic under Kafka's names, such as `cleanup.policy`. */
  readonly config?: Readonly<Record<string, string | number | boolean>>
  /** Broker ids for each partition, the preferred leader first; replaces `partitions` and `replicas`. */
  readonly assignment?: readonly (readonly number[])[]
}

/** The properties of a created topic. */
export interface CreatedTopic {
  /** The name of the topic. */
  readonly name: string
  /** A UUID in Kafka's base64 form. */
  readonly id: string
  /** The number of partitions. */
  readonly partitions: number
  /** The number of replicas of a partition. */
  readonly replicas: number
  /** With `withConfig`: its settings, if the client may describe them. @internal */
  readonly config?: Readonly<Record<string, string | null>>
}

/** One entry of `listTopics`. */
export interface TopicListing {
  /** The name of the topic. */
  readonly name: string
  /** The id of the topic, a UUID in Kafka's base64 form. */
  readonly id: string
  /** Whether Kafka keeps the topic for itself, as it does `__consumer_offsets`. */
  readonly internal: boolean
  /** The number of partitions. */
  readonly partitions: number
  /** The number of replicas of a partition. */
  readonly replicas: number
}

/** One partition's leader, replicas and offsets. */
export interface PartitionDescription {
  /** The number of the partition, from 0. */
  readonly partition: number
  /** The id of the broker that leads the partition, or -1 if it has no leader at the moment. */
  readonly leader: number
  /** The epoch of the leader, which grows with each change of leader. */
  readonly leaderEpoch: number
  /** The ids of the brokers that have a replica, with the preferred leader first. */
  readonly replicas: readonly number[]
  /** The ids of the brokers whose replica is in sync with the leader. */
  readonly isr: readonly number[]
  /** The ids of the brokers whose replica is offline. */
  readonly offlineReplicas: readonly number[]
  /** The first offset in the log. It is undefined if the partition has no leader, or with `offsets: false`. */
  readonly logStartOffset: bigint | undefined
  /** The offset after the last record that all in-sync replicas have. It is undefined when `logStartOffset` is. */
  readonly highWatermark: bigint | undefined
}

/** A topic with its partitions, in order. */
export interface TopicDescription {
  /** The name of the topic. */
  readonly name: string
  /** The id of the topic, a UUID in Kafka's base64 form. */
  readonly id: string
  /** Whether Kafka keeps the topic for itself, as it does `__consumer_offsets`. */
  readonly internal: boolean
  /** The partitions, in the order of their numbers. */
  readonly partitions: readonly PartitionDescription[]
}

/** How many records there are, in a topic or in one of its partitions. */
export interface RecordTotal {
  /** The number of records. It is undefined if a partition has no leader, or its leader does not respond. */
  readonly records: bigint | undefined
  /** Present if there may be fewer: the log was too long to read it all, or a transaction is open. */
  readonly isRecordsUpperBound?: true
}

/** The offsets of a partition from `from` to before `to`, all within its log. @internal */
export interface RecordRange extends TopicPartition {
  readonly from: bigint
  readonly to: bigint
}

/** Of the offsets from `from` to before `to`, those whose transaction was aborted or is open. @internal */
export interface TransactionStates {
  readonly from: bigint
  readonly to: bigint
  readonly runs: readonly {
    readonly from: bigint
    readonly to: bigint
    readonly state: 'aborted' | 'open'
  }[]
}

/** The result of `countRecords` for one topic. */
export interface TopicRecordCount extends RecordTotal {
  /** The name of the topic. */
  readonly topic: string
  /** The count of each partition, in the order of their numbers. */
  readonly partitions: readonly RecordTotal[]
}

/** A broker and its client-facing address. */
export interface BrokerDescription {
  /** The id of the broker. */
  readonly id: number
  /** The host that clients connect to. */
  readonly host: string
  /** The port that clients connect to. */
  readonly port: number
  /** The rack of the broker, or null if it has none. */
  readonly rack: string | null
}

/** The cluster's id, brokers and controller (-1: unknown). */
export interface ClusterDescription {
  /** The id of the cluster, or null if the broker does not report one. */
  readonly clusterId: string | null
  /** The id of the broker that is reported as the controller, or -1 if none is known. */
  readonly controllerId: number
  /** The brokers that clients can use. */
  readonly brokers: readonly BrokerDescription[]
}

/** One setting, its value, and the level at which it is set. */
export interface ConfigDescription {
  /** The name of the setting. */
  readonly name: string
  /** The value as text. It is null for a sensitive setting. */
  readonly value: string | null
  /** Kafka's name: DYNAMIC_TOPIC_CONFIG, DEFAULT_CONFIG, … */
  readonly source: string
  /** Whether the setting cannot be changed while the cluster runs. */
  readonly readOnly: boolean
  /** Whether the value is a secret, which the broker does not return. */
  readonly sensitive: boolean
  /** Why an actorlog broker ignores the setting. It is absent if the setting has an effect. */
  readonly withoutEffect?: string
  /** With the option `synonyms`: the settings that give it a value, the strongest first. @internal */
  readonly synonyms?: readonly Pick<ConfigDescription, 'name' | 'value' | 'source'>[]
}

/** A change that the controller has committed. @internal */
export type MetadataChange =
  | {
      readonly type: 'settings'
      readonly resource: ConfigResource
      readonly changes: readonly ConfigChange[]
    }
  | {
      readonly type: 'created' | 'deleted'
      readonly topic: string
      readonly id: string | undefined
    }
  | { readonly type: 'partitions'; readonly topic: string; readonly count: number }

/** Which brokers show a change. @internal */
export interface ChangeVisibility {
  /** Whether at least one broker does. */
  readonly isShown: boolean
  /** That broker's description, after a change of settings. */
  readonly settings: readonly ConfigDescription[] | undefined
  /** The brokers whose last response lacked the change. */
  readonly lagging: readonly number[]
  /** The first error of a read. */
  readonly failure: unknown
}

/** Only groups of the consumer protocol have epochs of their own, and of their members. @internal */
export interface GroupEpochs {
  readonly groupEpoch: number | undefined
  readonly assignmentEpoch: number | undefined
  readonly members: readonly {
    readonly memberId: string
    readonly epoch: number
    readonly target: readonly TopicPartition[]
    readonly isUpgraded: boolean
  }[]
  readonly offsets: readonly (TopicPartition & { readonly leaderEpoch: number })[]
}

/** The owner of some settings. For a broker `name` is its id, or empty for the defaults of all brokers. */
export interface ConfigResource {
  /** Whether the settings are those of a topic, a broker, a group or a subscription to client metrics. */
  readonly type: 'topic' | 'broker' | 'group' | 'client-metrics'
  /** The name of the topic or group, or the id of the broker. An empty name means all brokers. */
  readonly name: string
}

/** A change to one setting. `append` and `subtract` apply to list settings; `delete` restores the default. */
export interface ConfigChange {
  /** The name of the setting. */
  readonly name: string
  /** Whether to set the value, return to the default, or add to or remove from a list. */
  readonly operation: 'set' | 'delete' | 'append' | 'subtract'
  /** The value to set, append or subtract. `delete` needs none. */
  readonly value?: string
}

/** The outcome of an election in one partition. */
export interface ElectedPartition extends TopicPartition {
  /** Whether the leader changed. It is false if the right broker already led, or if the election failed. */
  readonly elected: boolean
  /** Why the election failed, or undefined if it did not. */
  readonly error: ActorlogError | undefined
}

/** One entry of `listGroups`. */
export interface GroupListing {
  /** The name of the group. */
  readonly group: string
  /** What the members are, such as `consumer`, `share` or `connect`. */
  readonly protocolType: string
  /** Kafka's name of the group's state. It is empty if the broker does not report it. */
  readonly state: string
  /** The type of the group as the broker names it, such as `classic`, `consumer` or `share`. */
  readonly type: string
}

/** A group member and the partitions assigned to it. */
export interface MemberDescription {
  /** The id of the member within its group. */
  readonly memberId: string
  /** The `group.instance.id` of a static member, or null for any other. */
  readonly groupInstanceId: string | null
  /** The `client.id` of the member. */
  readonly clientId: string
  /** The address that the member connects from. */
  readonly clientHost: string
  /** The partitions that the member reads. */
  readonly assignment: readonly TopicPartition[]
}

/** A group's progress in one partition. */
export interface GroupOffset extends TopicPartition {
  /** The offset that the group has committed, or undefined if it has none. */
  readonly committed: bigint | undefined
  /** The end of the log. Like `lag`, it is undefined if the partition has no leader or no longer exists. */
  readonly logEndOffset: bigint | undefined
  /**
   * The records that the group has yet to process. Transaction markers, aborted records, and records that were deleted
   * or compacted away do not count; those of an open transaction do.
   */
  readonly lag: bigint | undefined
  /** The text that was committed with the offset, if any. */
  readonly metadata?: string
  /** Present if `lag` may include offsets without a record, as when the group is too far behind to read them all. */
  readonly isLagUpperBound?: true
}

/** Options of a call that asks several brokers. */
export interface PartialOptions extends CallOptions {
  /**
   * Makes the call return what can be had, and is called for each partition, group or broker that is missing from it.
   * The call then waits for a broker for half of its remaining time, and for 5 s at most.
   */
  readonly onUnavailable?: ((error: ActorlogError) => void) | undefined
}

/** Options of `describeGroups`. */
export interface DescribeGroupsOptions extends PartialOptions {
  /** With 'offsets' the lag is the distance to the end, as in Kafka's tools; nothing is read. Default 'records'. */
  readonly lag?: 'records' | 'offsets'
  /** Lists every partition of a group's topics; where nothing is committed, all records are lag. */
  readonly allPartitions?: boolean
  /** Called for each group that cannot be described, which is then left out instead of failing the call. */
  readonly onError?: (group: string, error: ActorlogError) => void
}

/** The offset from which a group continues in a partition. */
export interface GroupPosition extends TopicPartition {
  /** The offset of the next record that the group reads. */
  readonly offset: bigint
}

/** A group with its members and offsets. */
export interface GroupDescription {
  /** The name of the group. */
  readonly group: string
  /** `consumer` is a group of KIP-848, `streams` one of KIP-1071. */
  readonly type: 'classic' | 'consumer' | 'share' | 'streams'
  /** Kafka's name of the group's state, such as `Stable` or `Empty`. */
  readonly state: string
  /** What the members are, such as `consumer`, `share` or `connect`. */
  readonly protocolType: string
  /** The name of the assignor that distributes the partitions. */
  readonly protocol: string
  /** The id of the broker that coordinates the group. */
  readonly coordinator: number
  /** The current members. */
  readonly members: readonly MemberDescription[]
  /** The group's offset and lag in each partition. */
  readonly offsets: readonly GroupOffset[]
  /** Total lag over the partitions where it is known. */
  readonly lag: bigint
  /** Set if `lag` lacks that of a partition, which has no leader, or has records but no commit. */
  readonly isLagPartial?: true
}

/** A feature, which switches a protocol on for the whole cluster. */
export interface FeatureDescription {
  /** The name of the feature, such as `group.version`. */
  readonly name: string
  /** The level that is in use. With 0 the feature is off. */
  readonly level: number
  /** The lowest level that the brokers support. */
  readonly minLevel: number
  /** The highest level that the brokers support. */
  readonly maxLevel: number
}

/** The result of an offset lookup. */
export interface ListedOffset extends TopicPartition {
  /** The offset that was found, or undefined if no record matches. */
  readonly offset: bigint | undefined
  /** The timestamp of the record that was found, if the broker reports one. */
  readonly timestamp: Date | undefined
  /** The leader epoch at that offset, or -1 if it is not known. */
  readonly leaderEpoch: number
}

/** Deletes the records of a partition below an offset. */
export interface RecordDeletion extends TopicPartition {
  /**
   * The new log start offset; `undefined` is refused. Left out: the high watermark, and then the entry may have no
   * other field.
   */
  readonly before?: bigint | undefined
}

/** A partition's log start offset, the lowest among its live replicas. */
export interface LogStart extends TopicPartition {
  /** The first offset that is still in the log. */
  readonly logStartOffset: bigint
}

/** The replicas a partition should have, the preferred leader first. */
export interface PartitionTarget extends TopicPartition {
  /** The ids of the brokers that are to have the replicas. Null cancels a reassignment in progress. */
  readonly replicas: readonly number[] | null
}

/** A replica and the data directory to move it to. */
export interface ReplicaMove extends TopicPartition {
  /** The path of the data directory, as `LogDirectory` has it. */
  readonly path: string
}

/** One of a broker's data directories. */
export interface LogDirectory {
  /** The path of the directory on the broker's machine. */
  readonly path: string
  /** Whether the disk works. If it has failed, the state of its replicas is unknown. */
  readonly isOnline: boolean
  /** The size of the directory's disk, in bytes. */
  readonly totalBytes: number
  /** The free space on that disk, in bytes. */
  readonly freeBytes: number
  /** The replicas in the directory, with their sizes. */
  readonly replicas: readonly (TopicPartition & {
    /** The size of the replica's log, in bytes. */
    readonly sizeBytes: number
    /** The number of offsets by which this copy is behind. */
    readonly lag: number
    /** True for the copy that is being filled while the replica is still served from its old directory. */
    readonly isOnItsWay: boolean
  })[]
}

/** A reassignment in progress. */
export interface PartitionReassignment extends TopicPartition {
  /** All current replicas: the target ones, then those to be removed. */
  readonly replicas: readonly number[]
  /** The ids of the brokers that are getting a replica. */
  readonly addingReplicas: readonly number[]
  /** The ids of the brokers that lose their replica when the move is complete. */
  readonly removingReplicas: readonly number[]
}

/** The state of the controller quorum (KRaft). */
export interface QuorumDescription {
  /** The id of the active controller. */
  readonly leaderId: number
  /** The epoch of the active controller, which grows with each election. */
  readonly leaderEpoch: number
  /** The offset up to which the metadata log is committed. */
  readonly highWatermark: bigint
  /** The controllers, which elect the leader. */
  readonly voters: readonly QuorumReplica[]
  /** The nodes that copy the metadata log and have no vote. */
  readonly observers: readonly QuorumReplica[]
}

/** The progress of one replica of the metadata log. */
export interface QuorumReplica {
  /** The id of the node. */
  readonly replicaId: number
  /** The offset after the last record in its copy of the metadata log. */
  readonly logEndOffset: bigint
  /** When it last fetched. It is undefined if it never has, or if an old broker does not report it. */
  readonly lastFetchedAt: Date | undefined
  /** When it last had the leader's whole log, if the broker reports that. */
  readonly lastCaughtUpAt: Date | undefined
}

/** The versions of one API that a broker supports. */
export interface ApiVersionRange {
  /** The number of the API in Kafka's protocol. */
  readonly apiKey: number
  /** The name of the API, such as `Produce`. */
  readonly name: string
  /** The oldest version that the broker supports. */
  readonly minVersion: number
  /** The newest version that the broker supports. */
  readonly maxVersion: number
}

/**
 * Administers topics, groups and the cluster. Shares the client's connections, so there is nothing to close. Calls
 * fail with an ActorlogError whose `code` is Kafka's error name; in a call for several items, one failure does not
 * undo the others. Every call rejects an unknown option with INVALID_ARGUMENT.
 */
export interface Admin extends SecurityAdmin, TransactionAdmin {
  /**
   * Creates topics, and resolves with those that it created. A topic that exists is the error TOPIC_ALREADY_EXISTS,
   * unless `ifNotExists` is set.
   *
   * @example
   * ```ts
   * await cluster.admin.createTopics({ name: 'orders', partitions: 6 }, { ifNotExists: true })
   * ```
   */
  createTopics(
    topics: AnyTopic | NewTopic | readonly (AnyTopic | NewTopic)[],
    options?: CallOptions & {
      /** Skips a topic that exists, instead of failing. The default is false. */
      readonly ifNotExists?: boolean
      /** Checks the request and changes nothing. The default is false. */
      readonly validateOnly?: boolean
      /** Adds `config` to each result. @internal */
      readonly withConfig?: boolean
    },
  ): Promise<CreatedTopic[]>
  /** Deletes topics with all their records. */
  deleteTopics(names: readonly string[], options?: CallOptions): Promise<void>
  /** Raises the topic's partition count to `count`. */
  createPartitions(
    topic: string,
    count: number,
    options?: CallOptions & {
      /** The brokers of each new partition. By default the controller chooses them. */
      readonly assignment?: readonly (readonly number[])[]
    },
  ): Promise<void>
  /** Lists the topics, sorted by name. */
  listTopics(
    options?: CallOptions & {
      /** Includes internal topics such as `__consumer_offsets`. The default is false. */
      readonly internal?: boolean
    },
  ): Promise<TopicListing[]>
  /** Describes topics with their partitions. It fails with UNKNOWN_TOPIC_OR_PARTITION if one is missing. */
  describeTopics(
    names: readonly string[],
    options?: PartialOptions & {
      /** Whether to ask the leaders for the offsets of their logs. The default is true. */
      readonly offsets?: boolean
    },
  ): Promise<TopicDescription[]>
  /**
   * The records in topics, without transaction markers, aborted records, and those that were deleted or compacted
   * away. It reads up to about 16 MiB from each broker; an offset that it has not read counts as a record.
   */
  countRecords(topics: readonly string[], options?: PartialOptions): Promise<TopicRecordCount[]>
  /** Waits until every broker that responds shows the change, or until the timeout. @internal */
  awaitChange(change: MetadataChange, options?: CallOptions): Promise<ChangeVisibility>
  /** As `countRecords`, for at most one range of each partition. @internal */
  countRanges(ranges: readonly RecordRange[], options?: CallOptions): Promise<RecordTotal[]>
  /** As `countRanges`, for the records that a share group has finished, if its state can be read. @internal */
  countFinished(
    group: string,
    ranges: readonly RecordRange[],
    options?: CallOptions,
  ): Promise<RecordTotal[]>
  /** For the record at a position, and some after it. @internal */
  transactionStates(position: PartitionPosition, options?: CallOptions): Promise<TransactionStates>
  /** Returns the id of the cluster, its brokers and its controller. */
  describeCluster(options?: CallOptions): Promise<ClusterDescription>
  /** Returns the settings of a topic, a broker or a group, and where each value comes from. */
  describeConfigs(resource: ConfigResource, options?: CallOptions): Promise<ConfigDescription[]>
  /** @internal */
  describeConfigs(
    resource: ConfigResource,
    options: CallOptions & { readonly synonyms: boolean },
  ): Promise<ConfigDescription[]>
  /**
   * Changes settings of a topic, a broker or a group. It applies all changes or none; the error INVALID_CONFIG says
   * what is wrong.
   */
  alterConfigs(
    resource: ConfigResource,
    changes: readonly ConfigChange[],
    options?: CallOptions & {
      /** Checks the request and changes nothing. The default is false. */
      readonly validateOnly?: boolean
    },
  ): Promise<void>
  /** Lists the groups of the cluster. Groups without a coordinator are left out; `onUnavailable` tells of that. */
  listGroups(options?: PartialOptions): Promise<GroupListing[]>
  /**
   * Describes groups with their members, offsets and lag. It fails with GROUP_ID_NOT_FOUND if one is missing. A call
   * for one group without `onError` waits for its coordinator, even with `onUnavailable`.
   */
  describeGroups(
    groups: readonly string[],
    options?: DescribeGroupsOptions,
  ): Promise<GroupDescription[]>
  /** Commits offsets for a group without members; creates the group if it does not exist. */
  alterGroupOffsets(
    group: string,
    offsets: readonly GroupPosition[],
    options?: CallOptions,
  ): Promise<void>
  /** Sets the start offsets of a share group without members; creates the group if it does not exist. */
  alterShareGroupOffsets(
    group: string,
    offsets: readonly GroupPosition[],
    options?: CallOptions,
  ): Promise<void>
  /** Makes a share group without members forget these topics, so that share.auto.offset.reset applies again. */
  deleteShareGroupOffsets(
    group: string,
    topics: readonly string[],
    options?: CallOptions,
  ): Promise<void>
  /** Removes all members of a consumer group, static ones too. Those that are still running join again. */
  removeGroupMembers(group: string, options?: CallOptions): Promise<void>
  /**
   * Deletes committed offsets. It fails with GROUP_SUBSCRIBED_TO_TOPIC for a topic that a member reads, and deletes the
   * others.
   */
  deleteGroupOffsets(
    group: string,
    partitions: readonly TopicPartition[],
    options?: CallOptions,
  ): Promise<void>
  /** Returns the features of the cluster, with their current and supported levels. */
  describeFeatures(options?: CallOptions): Promise<FeatureDescription[]>
  /** Raises the levels of features, all or none: `{ 'group.version': 1 }`. */
  upgradeFeatures(
    levels: Readonly<Record<string, number>>,
    options?: CallOptions & {
      /** Checks the request and changes nothing. The default is false. */
      readonly validateOnly?: boolean
    },
  ): Promise<void>
  /** Deletes groups and their offsets, one by one; stops with NON_EMPTY_GROUP at the first that has members. */
  deleteGroups(groups: readonly string[], options?: CallOptions): Promise<void>
  /**
   * Returns for each partition the start or the end of its log, or the offset of the first record at or after a time.
   */
  listOffsets(
    partitions: readonly TopicPartition[],
    at:
      | 'earliest'
      | 'latest'
      | DateOrInstant
      | {
          /** Asks for the offset from which this many last records follow. They are read to find it. */
          readonly last: number
        },
    options?: PartialOptions & {
      /** With 'read_committed', the log ends before its first open transaction. */
      readonly isolation?: 'read_committed' | 'read_uncommitted'
      /** First asks the replicas who leads, for up to 1.5 s, because a replaced leader would name an old end. */
      readonly confirmLeaders?: boolean
    },
  ): Promise<ListedOffset[]>
  /** Deletes records permanently by advancing the log start offset; resolves with the new one. */
  deleteRecords(deletions: readonly RecordDeletion[], options?: CallOptions): Promise<LogStart[]>
  /** Starts or cancels reassignments; each is complete once `listReassignments` no longer lists it. */
  reassignPartitions(targets: readonly PartitionTarget[], options?: CallOptions): Promise<void>
  /** Lists the partitions that are being moved to other brokers. */
  listReassignments(options?: CallOptions): Promise<PartitionReassignment[]>
  /** Describes the data directories of one broker. */
  describeDirectories(broker: number, options?: CallOptions): Promise<LogDirectory[]>
  /** Moves replicas between the data directories of one broker; `describeDirectories` shows the progress. */
  moveReplicas(broker: number, moves: readonly ReplicaMove[], options?: CallOptions): Promise<void>
  /** Returns the state of the controller quorum, as the active controller reports it. */
  describeQuorum(options?: CallOptions): Promise<QuorumDescription>
  /**
   * Makes the preferred replica the leader, or with 'unclean' any live one, which may lose records. Default: all
   * partitions.
   */
  electLeaders(
    kind: 'preferred' | 'unclean',
    partitions?: readonly TopicPartition[],
    options?: CallOptions,
  ): Promise<ElectedPartition[]>
  /** The epochs of a consumer group, its members and its offsets. @internal */
  describeGroupEpochs(group: Pick<GroupDescription, 'group' | 'type'>): Promise<GroupEpochs>
  /** Silent brokers, a missing controller, and the partitions without a leader in this client's topics. @internal */
  findOutages(options?: CallOptions): Promise<(ActorlogError & { readonly broker?: number })[]>
  /** Returns the API versions that `broker` supports, or by default those of any broker. */
  apiVersions(broker?: number, options?: CallOptions): Promise<ApiVersionRange[]>
}
