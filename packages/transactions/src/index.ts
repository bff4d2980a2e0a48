export {
  failure,
  invalidCallError,
  type Markers,
  type TransactionCall,
  type TransactionEffect,
  type TransactionEnd,
  type TransactionResponse,
  type TransactionSettings,
} from './call.ts'
export { TransactionCoordinator } from './coordinator.ts'
export {
  listTransactions,
  type TransactionFilter,
  type TransactionListing,
} from './listing.ts'
export {
  decodeTransactionRecord,
  distinctPartitions,
  encodeTransactionRecord,
  type ProducerEpoch,
  type TopicPartitions,
  TRANSACTION_STATES,
  type Transaction,
  type TransactionRecord,
} from './transaction.ts'
export { type Verification, type VerificationEffect, Verifications } from './verification.ts'
