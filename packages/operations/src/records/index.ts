// Reads, filters, shows and resends records.

export { fromJson, toJson } from './bytes-text.ts'
export {
  DESERIALIZERS,
  FORMATS,
  type Format,
  type Formats,
  javaDouble,
  readersOf,
} from './deserializers.ts'
export { FlushedBatches, type Take, type Taken } from './flushed-batches.ts'
export {
  logEndOf,
  misreadTime,
  type OffsetRange,
  offsetRange,
  offsetRanges,
  timestampOf,
} from './offset-range.ts'
export {
  heldLine,
  heldPartitions,
  heldText,
  openTransactionsText,
  stableEnds,
} from './open-transactions.ts'
export { PartitionBounds } from './partition-bounds.ts'
export { endsOf, hasEnd, larger, type Offsets, smaller, watchEnds } from './read-bounds.ts'
export { placesIn, placesOf, type Reading, readRecords, whole } from './read-records.ts'
export {
  type FilterOptions,
  filteredParts,
  type RecordFilter,
  recordFilter,
  Unparsed,
} from './record-filter.ts'
export {
  atLine,
  exactTimestamp,
  kcatFields,
  kcatLine,
  type LineRecord,
  parseRecordBytes,
  parseRecordChanges,
  parseRecordLine,
  printDecoded,
  type RawConsumedRecord,
  type RecordToSend,
  recordFields,
} from './record-line.ts'
export { editedRecord, firstRecord, type RecordPlace, recordAt } from './resend.ts'
export { wrongTimeUnit } from './time-unit.ts'
export { type TransactionMark, transactionMarks } from './transaction-marks.ts'
