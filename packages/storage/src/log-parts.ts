// The parts of a log, once its files have been read.

import type { CleanPoint } from './compaction/clean-point.ts'
import type { DroppedSegments } from './dropped-segments.ts'
import type { LogPlace } from './format.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import type { FolderChanges } from './pending-sync.ts'
import type { ProducerSnapshots } from './producer-snapshot.ts'
import type { ProducerState } from './producer-state.ts'
import type { SegmentList } from './segment-list.ts'
import type { SyncMarker } from './sync-marker.ts'

/** The parts of one log, each with files of its own. */
export interface LogParts {
  readonly place: LogPlace
  readonly segments: SegmentList
  readonly epochs: LeaderEpochs
  readonly producers: ProducerState
  readonly snapshots: ProducerSnapshots
  readonly dropped: DroppedSegments
  readonly cleanPoint: CleanPoint
  readonly syncMarker: SyncMarker
  /** Of the log's folder. */
  readonly names: FolderChanges
  /** Of the data directory in which the log was opened. */
  readonly parentNames: FolderChanges
  /** The topic id and the name of the log's folder are durable. */
  isIdentitySynced: boolean
}
