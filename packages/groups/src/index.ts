// Decisions of group coordination for one shard, which is one partition of __consumer_offsets.

export { txnOffsetCommitRefused } from './28-txn-offset-commit.ts'
export { heartbeatRefused } from './68-consumer-group-heartbeat.ts'
export { undescribedGroup } from './69-consumer-group-describe.ts'
export { shareHeartbeatRefused, shareHeartbeatRequestError } from './76-share-group-heartbeat.ts'
export { undescribedShareGroup } from './77-share-group-describe.ts'
export { streamsHeartbeatRefused } from './88-streams-group-heartbeat.ts'
export { undescribedStreamsGroup } from './89-streams-group-describe.ts'
export type {
  CallOf,
  GroupApiName,
  GroupCall,
  GroupRequests,
  GroupResponse,
  GroupResponses,
  GroupSettings,
  GroupTime,
  StreamsHeartbeatResult,
  TopicDirectory,
} from './call.ts'
export { CommittedState } from './committed-state.ts'
export { heartbeatRequestFault } from './consumer/heartbeat-request.ts'
export { topicMatcher } from './consumer/regular-expression.ts'
export { GroupCoordinator, type WriteFailure } from './coordinator.ts'
export type { GroupEffect, Removal, TransactionalWrite } from './effects.ts'
export { decodeGroupRecord, encodeGroupRecord, type GroupRecord } from './group-record.ts'
export { type ClosedBy, DISCONNECTED_GRACE_MS } from './member-connections.ts'
export type { MemberReport } from './member-report.ts'
export type { Fault } from './modern-group.ts'
export { refusal } from './refusal.ts'
export { streamsHeartbeatRequestFault } from './streams/heartbeat-request.ts'
export { StreamsStatus } from './streams/status.ts'
export { topicsOfSubtopology } from './streams/topology.ts'
