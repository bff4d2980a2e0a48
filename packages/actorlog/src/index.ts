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
export type {
  Actors,
  Chaos,
  ClusterEvent,
  ClusterOptions,
  Fault,
  StalledActor,
  Until,
} from '@actorlog/cluster-api'
export { Cluster, ConnectedCluster } from '@actorlog/cluster-api'
export type {
  AddedBroker,
  AddOptions,
  BrokerProgress,
  DrainedBroker,
  DrainOptions,
  RemovedBroker,
} from '@actorlog/cluster-api/brokers'
export { codec, type RegistryCodecOptions } from '@actorlog/cluster-api/schemas'
export type { FaultInfo, FaultLimits, FaultSpec } from '@actorlog/fault-injector'
export type { HttpAccess } from '@actorlog/http-api'
export type { ResetOptions } from '@actorlog/operations'
