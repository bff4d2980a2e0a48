// Assembles brokers from their configuration, and a cluster from brokers.

export { awaitMetadata } from './await-metadata.ts'
export { Cluster, type ClusterEvent } from './cluster.ts'
export { type ClusterOptions, effectiveProperties, syncProperties } from './cluster-options.ts'
export type { ClusterSummary } from './cluster-summary.ts'
export type { BrokerMeasures, Counters } from './counters.ts'
export { describeEvent, type ToldEvent } from './describe-event.ts'
export { groupedHost } from './grouped-host.ts'
export type { Activity, ActivitySpan, SeenWait } from './history/activity.ts'
export type { Recording } from './history/cluster-history.ts'
export { closingCauseOf } from './history/event-runs.ts'
export type {
  History,
  HistoryEvent,
  HistoryEventOf,
  MemberRemoval,
} from './history/history-event.ts'
export type { HistoryOptions } from './history/recorder.ts'
export { HomesError } from './homes.ts'
export { brokerOf, ClusterHooks } from './hooks/cluster-hooks.ts'
export type { Answers, PlainCallFate } from './hooks/protocol.ts'
export type { Host } from './host.ts'
export type {
  ActorCrash,
  ActorInfo,
  ActorListing,
  ActorListOptions,
  ActorState,
  ActorTrace,
  ActorTraceOptions,
  ClusterActors,
  ThreadInfo,
  TracedMessage,
} from './inspection/reports.ts'
export type { ListenerAddresses } from './listeners.ts'
export type { Measures, ThreadMeasures } from './measures.ts'
export type { BrokerState } from './member.ts'
export type {
  AddBrokerOptions,
  BrokerAddress,
  RemoveBrokerOptions,
} from './membership/membership.ts'
export { OperationError } from './operation-error.ts'
export { type OwnedFiles, ownedFiles } from './owned-files.ts'
export { OwnedSockets } from './owned-sockets.ts'
export type { ShutdownFailure } from './shutdown-failures.ts'
export { StartError } from './start-error.ts'
export { type LocalCluster, type LocalClusterOptions, startLocal } from './start-local.ts'
export { startThreads, type ThreadsOptions } from './start-threads.ts'
export { nodeOfThread } from './thread-count.ts'
export { unenforcedWarnings } from './unenforced.ts'
