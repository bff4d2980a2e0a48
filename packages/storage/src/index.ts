export { BatchScanner, SCAN_BUFFER_BYTES } from './batch-scanner.ts'
export { BorrowedRegions } from './borrowed-regions.ts'
export {
  OFFSET_CHECKPOINTS,
  type PartitionOffset,
  readCheckpoint,
  readOffsetCheckpoint,
  writeOffsetCheckpoint,
  writeOffsetCheckpointInBackground,
} from './checkpoint.ts'
export { CLEAN_SHUTDOWN_FILE, leaveCleanShutdown, takeCleanShutdown } from './clean-shutdown.ts'
export type { Cleanable, CleanableRules } from './compaction/cleanable.ts'
export type {
  CleanedSegment,
  Compaction,
  CompactionOptions,
  CompactionStep,
} from './compaction/compaction.ts'
export type { LogCompaction } from './compaction/log-compaction.ts'
export { logFileName } from './format.ts'
export { Log, type OpenedLog } from './log.ts'
export type { LogFlush } from './log-flush.ts'
export {
  asideFolderName,
  type DataFolder,
  type LogFolder,
  type LogFolderKind,
  listDataFolder,
  logFolderName,
  parseLogFolderName,
} from './log-folder.ts'
export { type LentRegion, LogRegion, type RegionEvents } from './log-region.ts'
export type {
  AbortedTransaction,
  AppendOptions,
  AppendOrigin,
  AppendRefusal,
  AppendResult,
  EpochEndOffset,
  FollowerAppendOptions,
  FollowerAppendResult,
  LogConfig,
  LogOptions,
  LogSlice,
  OpenReport,
  ProducerView,
  ReadOptions,
  Retained,
  SegmentView,
  SliceRead,
  TimestampedOffset,
  Unflushed,
} from './log-types.ts'
export { type MetaProperties, readMetaProperties, writeMetaProperties } from './meta-properties.ts'
export { readTopicId } from './partition-metadata.ts'
export { FolderChanges } from './pending-sync.ts'
export type { ProducerEntry } from './producer-entry.ts'
export { decodeSnapshot } from './producer-snapshot.ts'
export type { Places, Relocation } from './relocation.ts'
export type { DropReason, RetentionRules } from './retention.ts'
export { REWRITE_BYTES } from './rewrite.ts'
export { StorageError, type StorageErrorCode } from './storage-error.ts'
