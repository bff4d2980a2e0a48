export type {
  ActorCrash,
  ActorInfo,
  ActorListing,
  ActorState,
  ActorTrace,
  ThreadInfo,
  TracedMessage,
} from '@actorlog/broker'
export {
  type AcknowledgementResult,
  type Acl,
  type AclFilter,
  type AcquiredRecord,
  ActorlogError,
  type Admin,
  type BatchMetadata,
  type CallOptions,
  Client,
  type ClientEvent,
  type ClientOptions,
  type Codec,
  type ConsumedBatch,
  type ConsumedRecord,
  type Consumer,
  type ConsumerOptions,
  type Duration,
  type HandlerContext,
  type JsonCodecOptions,
  type Producer,
  type ProducerOptions,
  type RecordHandler,
  type RecordMetadata,
  type RetryOptions,
  type RunOptions,
  type SaslOptions,
  SendBatchError,
  type ShareConsumer,
  type ShareConsumerOptions,
  type Topic,
  type TopicPartition,
  type Transaction,
  type TransactionOffsets,
  topic,
} from '@actorlog/client'
export type { HttpAccess } from '@actorlog/http-api/serve'
export type { Actors, StalledActor } from '@actorlog/library/cluster/actors'
export type { AddOptions, DrainOptions } from '@actorlog/library/cluster/broker-change-options'
export type {
  AddedBroker,
  BrokerProgress,
  RemovedBroker,
} from '@actorlog/library/cluster/broker-changes'
export type { DrainedBroker } from '@actorlog/library/cluster/broker-moves'
export type { Chaos, Fault } from '@actorlog/library/cluster/chaos'
export { Cluster } from '@actorlog/library/cluster/cluster'
export type { ClusterOptions } from '@actorlog/library/cluster/cluster-options'
export { ConnectedCluster } from '@actorlog/library/cluster/connected-cluster'
export type { ClusterEvent } from '@actorlog/library/cluster/event-stream'
export type { Until } from '@actorlog/library/cluster/until'
export { codec, type RegistryCodecOptions } from '@actorlog/library/schemas/codec'
export type { FaultInfo, FaultLimits, FaultSpec } from '@actorlog/live-chaos/live/fault'
export type { ResetOptions } from '@actorlog/operations/reset-options'
