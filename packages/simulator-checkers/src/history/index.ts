// The operations of clients, and their outcomes.
export { toEdn } from './edn.ts'
export { History } from './history.ts'
export {
  fromJsonLines,
  HISTORY_VERSION,
  type HistoryHeader,
  headerOf,
  toJsonLines,
} from './json-lines.ts'
export { lifeName, topicOf } from './life-name.ts'
export type {
  AdminOperation,
  AssignedOperation,
  Call,
  ClaimOperation,
  CommitOperation,
  CommittedOperation,
  EpochEndOperation,
  FaultOperation,
  ListOffsetsOperation,
  MetadataOperation,
  Operation,
  Outcome,
  PollOperation,
  SendOperation,
  SettingsOperation,
} from './operation.ts'
export { groupOf } from './operation.ts'
export { isTombstone, keyOf } from './record-key.ts'
export type {
  AcknowledgeOperation,
  AcquiredRecord,
  AcquireOperation,
  DeadLetter,
  DeadLettersOperation,
  ShareOffsetsOperation,
} from './share-operations.ts'
export type {
  CommittedReadOperation,
  InitOperation,
  PlacedValue,
  TransactionOperation,
} from './transaction-operations.ts'
