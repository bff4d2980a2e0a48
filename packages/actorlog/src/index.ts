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
export type { Actors, StalledActor } from '@actorlog/cluster-api/cluster/actors'
export type { AddOptions, DrainOptions } from '@actorlog/cluster-api/cluster/broker-change-options'
export type {
  AddedBroker,
  BrokerProgress,
  RemovedBroker,
} from '@actorlog/cluster-api/cluster/broker-changes'
export type { DrainedBroker } from '@actorlog/cluster-api/cluster/broker-moves'
export type { Chaos, Fault } from '@actorlog/cluster-api/cluster/chaos'
export { Cluster } from '@actorlog/cluster-api/cluster/cluster'
export type { ClusterOptions } from '@actorlog/cluster-api/cluster/cluster-options'
export { ConnectedCluster } from '@actorlog/cluster-api/cluster/connected-cluster'
export type { ClusterEvent } from '@actorlog/cluster-api/cluster/event-stream'
export type { Until } from '@actorlog/cluster-api/cluster/until'
export { codec, type RegistryCodecOptions } from '@actorlog/cluster-api/schemas/codec'
export type { FaultInfo, FaultLimits, FaultSpec } from '@actorlog/fault-injector/fault'
export type { HttpAccess } from '@actorlog/http-api/serve'
export type { ResetOptions } from '@actorlog/operations/reset-options'
