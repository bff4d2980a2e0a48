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
export type { FaultInfo, FaultLimits, FaultSpec } from '@actorlog/live-chaos/live/fault'
export type { Actors, StalledActor } from './library/cluster/actors.ts'
export type { AddOptions, DrainOptions } from './library/cluster/broker-change-options.ts'
export type {
  AddedBroker,
  BrokerProgress,
  RemovedBroker,
} from './library/cluster/broker-changes.ts'
export type { DrainedBroker } from './library/cluster/broker-moves.ts'
export type { Chaos, Fault } from './library/cluster/chaos.ts'
export { Cluster } from './library/cluster/cluster.ts'
export type { ClusterOptions } from './library/cluster/cluster-options.ts'
export { ConnectedCluster } from './library/cluster/connected-cluster.ts'
export type { ClusterEvent } from './library/cluster/event-stream.ts'
export type { Until } from './library/cluster/until.ts'
export type { ResetOptions } from './library/operations/reset-options.ts'
export { codec, type RegistryCodecOptions } from './library/schemas/codec.ts'
export type { HttpAccess } from './server/serve.ts'
