// The contents of one partition of __share_group_state: per share partition a snapshot, and the updates since.
import {
  type CoordinatorBytes,
  CoordinatorFrame,
  type CoordinatorRecord,
} from '@actorlog/protocol/coordinator-frame'
import { type ShareRecords, type ShareSnapshotValue, shareRecords } from '@actorlog/protocol/share'
import { combineBatches } from './state-batches.ts'
import { coordinatorKey, type SharePartitionKey } from './state-calls.ts'

/** A record of __share_group_state; without a value it is a tombstone. */
export type ShareRecord = CoordinatorRecord<ShareRecords>

const frame = new CoordinatorFrame<ShareRecords>(shareRecords)

/** Encodes a record in Kafka's format. */
export function encodeShareRecord(record: ShareRecord): CoordinatorBytes {
  return frame.encode(record, 0)
}

/** Decodes a record; undefined for an unknown type. Throws MalformedError for invalid bytes. */
export function decodeShareRecord(bytes: CoordinatorBytes): ShareRecord | undefined {
  return frame.decode(bytes)
}

/** The state of one share partition. Immutable, so that a failed write is undone by putting the old one back. */
export interface StoredPartition {
  readonly key: SharePartitionKey
  readonly value: ShareSnapshotValue
  /** The highest seen: initializing a partition again resets the epoch in `value`, but admits no former leader. */
  readonly leaderEpochMax: number
  readonly updatesSinceSnapshot: number
  /** At or before the latest snapshot in the log; earlier records of this partition are not needed. */
  readonly snapshotOffset: number
}

/** The share partitions of one shard, by coordinator key. */
export type ShareState = Map<string, StoredPartition>

/** Applies a record that lies at or after `offset`. */
export function replayShareRecord(state: ShareState, record: ShareRecord, offset: number): void {
  const { key } = record
  const id = coordinatorKey(key)
  const before = state.get(id)
  if (record.value === null) return void state.delete(id)
  const leaderEpochMax = Math.max(before?.leaderEpochMax ?? -1, record.value.leaderEpoch)
  if (record.type === 'shareSnapshot') {
    const { value } = record
    state.set(id, { key, value, leaderEpochMax, updatesSinceSnapshot: 0, snapshotOffset: offset })
    return
  }
  // After pruning, the log may begin with updates whose snapshot is gone. A later snapshot replaces them.
  const base = before?.value ?? NO_SNAPSHOT
  state.set(id, {
    key,
    value: withUpdate(base, record.value),
    leaderEpochMax,
    updatesSinceSnapshot: (before?.updatesSinceSnapshot ?? 0) + 1,
    snapshotOffset: before?.snapshotOffset ?? offset,
  })
}

/** A snapshot with an update applied; -1 in the update leaves the start offset or the leader epoch as it is. */
export function withUpdate(
  base: ShareSnapshotValue,
  update: ShareRecords['shareUpdate']['value'],
): ShareSnapshotValue {
  const startOffset = update.startOffset === -1 ? base.startOffset : update.startOffset
  return {
    ...base,
    startOffset,
    leaderEpoch: update.leaderEpoch === -1 ? base.leaderEpoch : update.leaderEpoch,
    deliveryCompleteCount: update.deliveryCompleteCount,
    stateBatches: combineBatches([...base.stateBatches, ...update.stateBatches], startOffset),
  }
}

const NO_SNAPSHOT: ShareSnapshotValue = {
  snapshotEpoch: 0,
  stateEpoch: 0,
  leaderEpoch: 0,
  startOffset: -1,
  deliveryCompleteCount: -1,
  createTimestamp: 0,
  writeTimestamp: 0,
  stateBatches: [],
}
