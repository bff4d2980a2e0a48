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
export { topicOf } from './life-name.ts'
export type {
  AdminOperation,
  AssignedOperation,
  Call,
  CommitOperation,
  CommittedOperation,
  FaultOperation,
  ListOffsetsOperation,
  MetadataOperation,
  Operation,
  Outcome,
  PollOperation,
  SendOperation,
} from './operation.ts'
export { groupOf } from './operation.ts'
