// Decisions of a partition's leader and followers: in-sync replicas, high watermark, truncation. And of fetches:
// sessions, waiting, and read bounds.
export {
  DelayedFetches,
  type FetchParams,
  type FetchRead,
  isAnswered,
} from './delayed-fetch.ts'
export { type DivergingLineage, type EpochEnd, type Lineage, lineage } from './divergence.ts'
export type { AppendVerdict, FollowerEffect, IsrProposal, LeaderEffect } from './effects.ts'
export {
  type FetchFinding,
  FetchSession,
  type FetchTarget,
  type FetchWant,
} from './fetch-session.ts'
export {
  type FetchContext,
  type FetchedTopic,
  FetchSessions,
  type OpenedFetch,
  type PartitionChange,
  type SessionRequest,
} from './fetch-sessions.ts'
export {
  foundOffset,
  isListable,
  type ListedOffset,
  type ListedQuery,
  type ListedReplica,
  ListedTimestamp,
  listOffset,
  type OffsetSearch,
} from './list-offsets.ts'
export {
  type FetchedFrom,
  type FollowerLog,
  followerEffects,
  type LeaderAnswer,
} from './partition-follower.ts'
export {
  type FollowerBroker,
  type FollowerFetch,
  type LeaderOptions,
  PartitionLeader,
  type PartitionState,
} from './partition-leader.ts'
export {
  preferredReadReplica,
  type ReadableReplica,
  type ReadPreference,
} from './preferred-replica.ts'
export {
  CONSUMER_ID,
  DEBUGGING_CONSUMER_ID,
  fetchOffsetError,
  type LogReader,
  leaderEpochError,
  type ReplicaOffsets,
  readBound,
} from './read-bounds.ts'
export {
  type FollowedPartition,
  type PlannedFetch,
  ReplicaFetchPlan,
} from './replica-fetch-plan.ts'
export { isThrottled, ReplicationQuota } from './replication-quota.ts'
export { type SegmentOffsets, type SegmentQuery, segmentOffsets } from './segment-offsets.ts'
export { TransientMap } from './transient-map.ts'
export {
  type DeletionAnswer,
  type DeletionVerdict,
  deletionOf,
  WaitingDeletions,
} from './waiting-deletions.ts'
