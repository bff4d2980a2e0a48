// Record batches: read, built, validated and patched in place; control records; compression.
export {
  BatchBuilder,
  type BatchFields,
  encodeHeaders,
  type HeaderPart,
  type HeadersPart,
  headersSize,
  type RecordPart,
  sizeOfPart,
} from './batch-builder.ts'
export { BATCH_BYTES_MAX, type BatchRules } from './batch-rules.ts'
export {
  type BatchFault,
  type BatchStep,
  forEachBatch,
  intactBytes,
  stepBatch,
} from './batch-scan.ts'
export {
  type Codec,
  CodecFault,
  type CodecName,
  CodecUnavailableError,
} from './compression/codec.ts'
export { codecNamed, codecOf, INFLATED_BYTES_MAX } from './compression/index.ts'
export {
  type ControlBatchFields,
  type ControlRecord,
  type ControlType,
  controlBatch,
  controlTypeOf,
  type EndTransactionMarker,
  endTransactionBatch,
  readEndTransactionMarker,
} from './control-records.ts'
export {
  type LogRecord,
  RecordCursor,
  type RecordHeader,
  readHeaders,
  readRecords,
} from './record.ts'
export * as RecordBatch from './record-batch.ts'
export { type Packing, type Rewritten, rewriteBatch, targetCodec } from './rewrite-batch.ts'
export { validateBatch } from './validate-batch.ts'
export { BatchError, type BatchVerdict, type RecordError } from './verdict.ts'
