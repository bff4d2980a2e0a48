// Inputs: the decoded requests of group coordination, with the context of their connection.

import type { Uuid } from '@actorlog/bytes'
import type { GroupConfig, KafkaVersion, Timing } from '@actorlog/config'
import type {
  AlterShareGroupOffsetsRequest,
  AlterShareGroupOffsetsResponseInput,
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponseInput,
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponseInput,
  CreateTopicsRequestCreatableTopic,
  DeleteGroupsRequest,
  DeleteGroupsResponseInput,
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponseInput,
  DescribeGroupsRequest,
  DescribeGroupsResponseInput,
  DescribeShareGroupOffsetsRequest,
  DescribeShareGroupOffsetsResponseInput,
  HeartbeatRequest,
  HeartbeatResponseInput,
  JoinGroupRequest,
  JoinGroupResponseInput,
  LeaveGroupRequest,
  LeaveGroupResponseInput,
  ListGroupsRequest,
  ListGroupsResponseInput,
  OffsetCommitRequest,
  OffsetCommitResponseInput,
  OffsetDeleteRequest,
  OffsetDeleteResponseInput,
  OffsetFetchRequest,
  OffsetFetchResponseInput,
  ShareGroupDescribeRequest,
  ShareGroupDescribeResponseInput,
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponseInput,
  StreamsGroupDescribeRequest,
  StreamsGroupDescribeResponseInput,
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponseInput,
  SyncGroupRequest,
  SyncGroupResponseInput,
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponseInput,
} from '@actorlog/protocol/client'

/** One marker of a WriteTxnMarkers request. */
export interface TxnMarkerRequest {
  readonly producerId: number
  readonly producerEpoch: number
  readonly committed: boolean
  readonly coordinatorEpoch: number
  readonly transactionVersion: number
}

/** The response to a StreamsGroupHeartbeat, and the internal topics that the caller has to create. */
export interface StreamsHeartbeatResult extends StreamsGroupHeartbeatResponseInput {
  readonly topicsToCreate?: readonly CreateTopicsRequestCreatableTopic[]
}

/** The requests of group coordination, by the name of their API. */
export interface GroupRequests {
  readonly joinGroup: JoinGroupRequest
  readonly syncGroup: SyncGroupRequest
  readonly heartbeat: HeartbeatRequest
  readonly leaveGroup: LeaveGroupRequest
  readonly consumerGroupHeartbeat: ConsumerGroupHeartbeatRequest
  readonly consumerGroupDescribe: ConsumerGroupDescribeRequest
  readonly shareGroupHeartbeat: ShareGroupHeartbeatRequest
  readonly shareGroupDescribe: ShareGroupDescribeRequest
  readonly describeShareGroupOffsets: DescribeShareGroupOffsetsRequest
  readonly alterShareGroupOffsets: AlterShareGroupOffsetsRequest
  readonly deleteShareGroupOffsets: DeleteShareGroupOffsetsRequest
  readonly streamsGroupHeartbeat: StreamsGroupHeartbeatRequest
  readonly streamsGroupDescribe: StreamsGroupDescribeRequest
  readonly offsetCommit: OffsetCommitRequest
  readonly offsetFetch: OffsetFetchRequest
  readonly offsetDelete: OffsetDeleteRequest
  readonly describeGroups: DescribeGroupsRequest
  readonly listGroups: ListGroupsRequest
  readonly deleteGroups: DeleteGroupsRequest
  readonly txnOffsetCommit: TxnOffsetCommitRequest
  readonly writeTxnMarker: TxnMarkerRequest
}

/** The response to each of them. */
export interface GroupResponses {
  readonly joinGroup: JoinGroupResponseInput
  readonly syncGroup: SyncGroupResponseInput
  readonly heartbeat: HeartbeatResponseInput
  readonly leaveGroup: LeaveGroupResponseInput
  readonly consumerGroupHeartbeat: ConsumerGroupHeartbeatResponseInput
  readonly consumerGroupDescribe: ConsumerGroupDescribeResponseInput
  readonly shareGroupHeartbeat: ShareGroupHeartbeatResponseInput
  readonly shareGroupDescribe: ShareGroupDescribeResponseInput
  readonly describeShareGroupOffsets: DescribeShareGroupOffsetsResponseInput
  readonly alterShareGroupOffsets: AlterShareGroupOffsetsResponseInput
  readonly deleteShareGroupOffsets: DeleteShareGroupOffsetsResponseInput
  readonly streamsGroupHeartbeat: StreamsHeartbeatResult
  readonly streamsGroupDescribe: StreamsGroupDescribeResponseInput
  readonly offsetCommit: OffsetCommitResponseInput
  readonly offsetFetch: OffsetFetchResponseInput
  readonly offsetDelete: OffsetDeleteResponseInput
  readonly describeGroups: DescribeGroupsResponseInput
  readonly listGroups: ListGroupsResponseInput
  readonly deleteGroups: DeleteGroupsResponseInput
  readonly txnOffsetCommit: TxnOffsetCommitResponseInput
  readonly writeTxnMarker: { readonly errorCode: number }
}

export type GroupApiName = keyof GroupRequests
export type GroupResponse = GroupResponses[GroupApiName]

/** One request of one API. */
export interface CallOf<A extends GroupApiName> {
  readonly api: A
  readonly apiVersion: number
  readonly clientId: string
  readonly clientHost: string
  readonly principal?: string | undefined
  readonly earlier?: Subscriber['earlier']
  /** Only if the coordinator will be told when this connection closes. */
  readonly connectionId?: number | undefined
  /** A random uuid as text, for the member id if this call creates a member. */
  readonly newMemberUuid: string
  readonly request: GroupRequests[A]
}

/** A request of any API. */
export type GroupCall = { [A in GroupApiName]: CallOf<A> }[GroupApiName]

/** The time of a call: `now` is monotonic and drives timers, `timestamp` is wall-clock time for records. */
export interface GroupTime {
  readonly now: number
  readonly timestamp: number
}

/** The topics of the cluster as far as offsets need them. */
export interface TopicDirectory {
  /** undefined for a topic that does not exist. */
  idOf(topicName: string): Uuid | undefined
  nameOf(topicId: Uuid): string | undefined
  /** 0 for a topic that does not exist. */
  partitionCount(topicName: string): number
  names(): Iterable<string>
  /** With an authorizer: whether a client may know of a topic. `version` then also changes with the ACLs. */
  readonly mayDescribe?: ((client: Subscriber, topicName: string) => boolean) | undefined
  /** Compared by identity: it is another value whenever a topic or a partition was created or deleted. */
  readonly version: unknown
}

/** The broker's settings for groups, read again for each decision. */
export interface GroupSettings {
  readonly sessionTimeoutMsMin: number
  readonly sessionTimeoutMsMax: number
  readonly initialRebalanceDelayMs: number
  /** Members of one group. */
  readonly membersMax: number
  /** In UTF-16 units, for the metadata text of a committed offset. */
  readonly offsetMetadataLengthMax: number
  readonly offsetsRetentionMs: number
  /** Members of one consumer group (KIP-848). */
  readonly consumerMembersMax: number
  /** Members of one share group (KIP-932). */
  readonly shareMembersMax: number
  /** Members of one streams group (KIP-1071). */
  readonly streamsMembersMax: number
  /** The names of the assignors that members may ask for; the first is the default. */
  readonly assignors: readonly string[]
  /** Whether a group with members may change from classic to consumer, and back. */
  readonly mayUpgrade: boolean
  readonly mayDowngrade: boolean
  readonly timing: Timing
  readonly kafkaVersion: KafkaVersion
  /** The settings of one group: its overrides on top of the broker's. */
  groupConfig(groupId: string): GroupConfig
}

/** The client on whose behalf a regular expression is matched. */
export interface Subscriber {
  readonly principal: string
  /** Its spellings in earlier releases, for the authorizer. */
  readonly earlier?: readonly { readonly principal: string; readonly grants: boolean }[] | undefined
  /** As Kafka stores it, with a slash in front. */
  readonly clientHost: string
}
