export { encodeHeaders, type HeadersPart, type RecordPart, sizeOfPart } from '@actorlog/records'
export type {
  Admin,
  ApiVersionRange,
  BrokerDescription,
  ClusterDescription,
  ConfigChange,
  ConfigDescription,
  ConfigResource,
  CreatedTopic,
  DescribeGroupsOptions,
  ElectedPartition,
  FeatureDescription,
  GroupDescription,
  GroupListing,
  GroupOffset,
  GroupPosition,
  ListedOffset,
  LogDirectory,
  LogStart,
  MemberDescription,
  MetadataChange,
  NewTopic,
  PartialOptions,
  PartitionDescription,
  PartitionReassignment,
  PartitionTarget,
  QuorumDescription,
  QuorumReplica,
  RecordDeletion,
  RecordTotal,
  ReplicaMove,
  TopicDescription,
  TopicListing,
  TopicRecordCount,
} from './admin/admin.ts'
export { expectGiven } from './admin/arguments.ts'
export { userDataOf } from './admin/group-descriptions.ts'
export type {
  Acl,
  AclFilter,
  AclOperation,
  AclResourceType,
  DelegationToken,
  Quota,
  QuotaEntity,
  ScramCredential,
  ScramUser,
  TopicAccess,
} from './admin/security-admin.ts'
export type {
  ProducerDescription,
  TransactionDescription,
  TransactionFilter,
  TransactionListing,
} from './admin/transaction-admin.ts'
export { Client } from './client.ts'
export { type Bootstrap, type ClientOptions, isTraced } from './client-options.ts'
export {
  bytesToDecode,
  type Codec,
  codec,
  copyForEncoding,
  encodeToText,
  textDecoderOf,
  withoutPrefixHeaders,
} from './codec.ts'
export type {
  ConsumedBatch,
  ConsumedRecord,
  Consumer,
  ConsumerOptions,
  PartitionPosition,
  StartOffset,
  TopicPartition,
} from './consumer/consumer.ts'
export { copiedHeaders, decodeKey, decodeValue } from './consumer/encoded-record.ts'
export { FetchedRecord } from './consumer/fetched-record.ts'
export { withGapListener } from './consumer/gap-listeners.ts'
export {
  type ProducerBatch,
  producerBatchesOf,
  withProducerBatches,
} from './consumer/producer-batches.ts'
export { batchesUpTo, type ReadOptions, readUpTo } from './consumer/read-up-to.ts'
export { type RecordReader, recordReaderOf, withRecordReader } from './consumer/record-reader.ts'
export type {
  HandlerContext,
  RecordHandler,
  RetryOptions,
  RunOptions,
} from './consumer/run-options.ts'
export { withSharedFetches } from './consumer/shared-fetch.ts'
export { withTopicId } from './consumer/topic-ids.ts'
export { Deadline } from './deadline.ts'
export type { ClientDoors } from './doors.ts'
export { type CallOptions, type Duration, durationMs } from './duration.ts'
export { ActorlogError, type ErrorDetail, type Outcome } from './errors.ts'
export { EventReporter } from './event-reporter.ts'
export type { ClientEvent } from './events.ts'
export { inheritedDataOf, jsonLossIn } from './json-losses.ts'
export {
  bigintsIn,
  conversionOf,
  explainBigint,
  type JsonCodecOptions,
  noteBigintGiven,
} from './large-integers.ts'
export { nodeDoors } from './node-doors.ts'
export { onAbort } from './on-abort.ts'
export { NO_HEADERS } from './producer/given-record.ts'
export type {
  BatchMetadata,
  Compression,
  Producer,
  ProducerOptions,
  ProducerRecord,
  RawRecord,
  RecordMetadata,
} from './producer/producer.ts'
export { checkedRecord } from './producer/record-encoder.ts'
export type {
  RecordExtremes,
  RecordParts,
  RecordWriter,
} from './producer/record-writer.ts'
export { SendBatchError } from './producer/send-batch-error.ts'
export { type AnyHeaders, type HeadersInput, lastHeader, RecordHeaders } from './record-headers.ts'
export { isUndescribable, RECENT_MS, retentionMsOf } from './retention.ts'
export { retrying } from './retry.ts'
export type { SaslOptions, ScramMechanism } from './security/sasl-options.ts'
export type {
  AcknowledgementResult,
  AcquiredRecord,
  ShareConsumer,
  ShareConsumerOptions,
} from './share/share-consumer.ts'
export type { StandardSchemaV1 } from './standard-schema.ts'
export { collectGauges, GAUGE_TIMEOUT_MS, type PartitionGauges } from './telemetry/metrics.ts'
export { type BufferedSeries, MetricsBuffer } from './telemetry/metrics-buffer.ts'
export type { Operation, OperationStart, SpanClient } from './telemetry/operation.ts'
export {
  addGaugeSource,
  openTelemetry,
  redirectMetrics,
  type Telemetry,
} from './telemetry/telemetry.ts'
export { type TraceHeaders, traceIn, withTrace } from './telemetry/trace-headers.ts'
export {
  type AnyTopic,
  type KeyOf,
  type RawTopic,
  type Topic,
  topic,
  type ValueOf,
} from './topic.ts'
export type {
  Transaction,
  TransactionOffset,
  TransactionOffsets,
} from './transactions/transaction.ts'
export {
  appenderOf,
  fenceAndMark,
  identityOf,
  recordWriterOf,
  sendWritten,
  watchCommits,
} from './transactions/transactional-producer.ts'
export { callOptionNames, type OptionNames, refuseUnknownOptions } from './unknown-options.ts'
