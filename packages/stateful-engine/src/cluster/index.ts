// A thread's client, our own topics, and the recovery of a journal or changelog.

export { deletedError, unlessDeleted, type WrittenTopic } from './deleted-topics.ts'
export { checkOwnTopic, describeSettings, sizeFor } from './own-topics.ts'
export { plainTopic, type RawRecord } from './plain-bytes.ts'
export { isExpiredId, type RecoveredPartition, type TakeOver, takeOver } from './recovery.ts'
export {
  accessOf,
  allowingBreakpoints,
  type ClusterConnection,
  clientOf,
  connectMainThread,
  doorsOfThread,
  isFirst,
  isKilledByTest,
  randomId,
  simulatedStartOf,
  simulatedTimeOf,
  sleep,
  stateDirOf,
  systemIdOf,
  telemetryOf,
  warn,
  warnOnce,
} from './thread-client.ts'
export { retentionLimits, SMALL_COMPACTED_SEGMENTS, type TopicNeeds } from './topic-needs.ts'
export { checkTopicOptions, optionsFor, type TopicOptions } from './topic-options.ts'
export {
  describeGivenTopic,
  describeTopic,
  findTopic,
  partitionsOf,
  type TopicIdentity,
} from './topics.ts'
export { type TraceHeaders, traceIn } from './tracing.ts'
export { type EndedCommit, TransactionSize } from './transaction-size.ts'
export {
  DELIVERY_TIMEOUT_MS,
  discard,
  TRANSACTION_TIMEOUT_MS,
  type Transacted,
  transact,
  transactionTimeoutOf,
} from './transactions.ts'
