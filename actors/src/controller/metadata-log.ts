// The metadata log on this replica's disk: raft's view of it, and the effects that change it.
import { assert } from '@actorlog/assert'
import type { BrokerSettings } from '@actorlog/config'
import { FileError, type Files, readWhole, replaceWhole, tryFiles } from '@actorlog/io-interfaces'
import {
  decodeBatch,
  EMPTY_IMAGE,
  type MetadataBatch,
  type MetadataImage,
} from '@actorlog/metadata'
import { encodeControlBody, leaderChangeMessage } from '@actorlog/protocol/control-bodies'
import {
  decodeQuorumState,
  encodeQuorumState,
  firstKept,
  type LogView,
  METADATA_TOPIC_ID,
  QUORUM_STATE_FILE,
  type QuorumState,
  type QuorumVoters,
  type SnapshotId,
  type VoterChange,
  votersRecords,
} from '@actorlog/raft'
import { controlBatch, RecordBatch } from '@actorlog/records'
import { Log, type LogConfig, logFileName, StorageError } from '@actorlog/storage'
import { endOfRun, isAcross } from './batch-run.ts'
import { DivergedMetadataError, MissingSnapshotError } from './metadata-errors.ts'
import { type SnapshotDraft, SnapshotFiles } from './snapshot-files.ts'
import { imageOf } from './snapshot-image.ts'
import { VoterHistory } from './voter-history.ts'
import { WrittenTail } from './written-tail.ts'

const FOLDER = '__cluster_metadata-0'
/**
 * A file with the offset up to which the last run has synced the log, so that those records need not be written again.
 * It is never synced itself: after a power failure, all that can be read is on the disk anyway.
 */
const FLUSHED_MARKER = '.flushed'
/** Committed batches are replayed from reads of this size. */
const REPLAY_BYTES = 1024 * 1024
/** The result of a sync: everything below `endOffset` is durable, unless the disk has failed. */
export interface Synced {
  readonly endOffset: number
  readonly error: FileError | StorageError | undefined
}

/** The place of the log, and its callback. */
export interface MetadataLogOptions {
  readonly files: Files
  readonly dataFolder: string
  readonly timestamp: number
  readonly settings: BrokerSettings
  /** Called when a sync is done. */
  readonly synced: (what: Synced) => unknown
  /** Called when another process's change of the log was undone. */
  readonly repaired?: () => unknown
}

/** `__cluster_metadata-0`, its snapshots and its `quorum-state`. Every write may throw StorageError. */
export class MetadataLog implements LogView {
  /** Bytes written after the last snapshot. */
  writtenBytes: number
  #log: Log
  readonly #snapshots: SnapshotFiles
  readonly #settings: BrokerSettings
  readonly #voters = new VoterHistory()
  readonly #tail = new WrittenTail()
  #fetched: SnapshotDraft | undefined
  #beginning: MetadataImage
  readonly #files: Files
  readonly folder: string
  readonly #synced: MetadataLogOptions['synced']
  readonly #repaired: MetadataLogOptions['repaired']
  #isSyncing = false
  #isSyncWanted = false
  /** The log is durable up to here once the sync in flight is done. */
  #syncingTo = 0

  constructor({ files, dataFolder, timestamp, settings, synced, repaired }: MetadataLogOptions) {
    this.#files = files
    this.folder = `${dataFolder}/${FOLDER}`
    this.#synced = synced
    this.#settings = settings
    this.#snapshots = new SnapshotFiles(files, this.folder)
    const beginning = this.#snapshots.load()
    this.#beginning = imageOf(beginning)
    this.#repaired = repaired
    this.#log = this.#open(timestamp)
    this.#join(timestamp)
    // Raft takes everything here for durable, but the previous run may have died between writing and syncing.
    this.#log.flush()
    files.syncFolder(this.folder)
    files.syncFolder(dataFolder)
    const from = this.latestSnapshot?.endOffset ?? 0
    this.writtenBytes = this.#bytesFrom(from)
    this.#voters.restart(beginning?.contents.voters ?? this.#snapshots.voters, from)
    for (const bytes of this.#pieces(from, this.endOffset)) this.#voters.written(bytes)
  }

  /** The contents of the newest snapshot, which the log continues; released here once taken. */
  takeBeginning(): MetadataImage {
    const image = this.#beginning
    this.#beginning = EMPTY_IMAGE
    return image
  }

  /** The voters, where the log lists them (kraft.version 1). */
  get voters(): QuorumVoters | undefined {
    return this.#voters.changes.at(-1)?.voters
  }

  get startOffset(): number {
    return this.#log.logStartOffset
  }

  get endOffset(): number {
    return this.#log.endOffset
  }

  get lastEpoch(): number {
    return this.#log.latestEpoch ?? this.latestSnapshot?.epoch ?? 0
  }

  get earliestSnapshot(): SnapshotId | undefined {
    return this.#snapshots.earliest
  }

  get latestSnapshot(): SnapshotId | undefined {
    return this.#snapshots.latest
  }

  get voterChanges(): readonly VoterChange[] {
    return this.#voters.changes
  }

  votersBefore(endOffset: number): QuorumVoters | undefined {
    return this.#voters.before(endOffset)
  }

  snapshotSizeBytes(id: SnapshotId): number | undefined {
    return this.#snapshots.sizeBytes(id)
  }

  endOffsetForEpoch(epoch: number): { epoch: number; endOffset: number } | undefined {
    const { earliestSnapshot: earliest, endOffset, lastEpoch } = this
    // For a later epoch than the log's last, the answer is the greatest one below it.
    if (epoch >= lastEpoch) return endOffset === 0 ? undefined : { epoch: lastEpoch, endOffset }
    const found = this.#log.endOffsetForEpoch(epoch)
    if (found.epoch < 0) return earliest
    // Only the snapshot at the log's beginning knows the epoch before the log's first.
    const isBefore = found.epoch === epoch && found.endOffset === earliest?.endOffset
    return isBefore ? earliest : found
  }

  get quorumState(): QuorumState | undefined {
    const bytes = readWhole(this.#files, this.#statePath)
    return bytes === undefined ? undefined : decodeQuorumState(Buffer.from(bytes).toString())
  }

  /** Durable when it returns. */
  persist(state: QuorumState, voters: readonly number[]): void {
    const isListed = this.voterChanges.length > 0
    const text = encodeQuorumState(state, isListed ? undefined : voters)
    replaceWhole(this.#files, this.#statePath, Buffer.from(text))
  }

  append(batch: Uint8Array, baseOffset: number, leaderEpoch: number, timestamp: number): void {
    this.repair(timestamp)
    const result = this.#log.append(batch, { leaderEpoch, timestamp, origin: 'raft' })
    this.writtenBytes += batch.length
    this.#voters.written(batch)
    assert(
      result.error === undefined && result.baseOffset === baseOffset,
      'the log appends where raft says',
    )
    this.#remember(batch)
  }

  appendLeaderChange(
    change: {
      readonly baseOffset: number
      readonly epoch: number
      readonly leaderId: number
      readonly voters: readonly number[]
      readonly grantingVoters: readonly number[]
    },
    timestamp: number,
  ): void {
    const body = encodeControlBody(leaderChangeMessage, {
      version: 0,
      leaderId: change.leaderId,
      voters: change.voters.map((voterId) => ({ voterId })),
      grantingVoters: change.grantingVoters.map((voterId) => ({ voterId })),
    })
    const batch = controlBatch([{ type: 'leader-change', value: body }], { timestamp })
    this.append(batch, change.baseOffset, change.epoch, timestamp)
  }

  appendVoters(
    change: {
      readonly baseOffset: number
      readonly epoch: number
      readonly voters: QuorumVoters
      readonly isFirst: boolean
    },
    timestamp: number,
  ): void {
    const records = votersRecords(change.voters, change.isFirst)
    this.append(controlBatch(records, { timestamp }), change.baseOffset, change.epoch, timestamp)
  }

  /** Appends whole, undamaged batches that continue the log; the rest has to be fetched again. */
  appendAsFollower(records: Uint8Array, epoch: number, timestamp: number): void {
    const { endOffset } = this
    this.repair(timestamp)
    const options = { leaderEpochLimit: epoch, timestamp }
    const { sizeBytes, stopped } = this.#log.appendAsFollower(records, options)
    if (stopped === 'offset-below-end' && sizeBytes === 0 && isAcross(records, endOffset)) {
      throw new DivergedMetadataError(this.folder, endOffset, this.lastEpoch)
    }
    this.writtenBytes += sizeBytes
    this.#voters.written(records.subarray(0, sizeBytes))
    this.#remember(records.subarray(0, sizeBytes))
  }

  truncate(endOffset: number, timestamp: number): void {
    this.#log.truncateTo(endOffset, { timestamp })
    this.#voters.cutTo(endOffset)
    // The sync in flight does not cover what is written there from now on.
    this.#syncingTo = Math.min(this.#syncingTo, endOffset)
  }

  /**
   * Makes everything durable in the background. Calls during a sync are combined into the next one: many appends, one
   * sync.
   */
  sync(): void {
    this.#isSyncWanted = true
    if (this.#isSyncing) return
    this.#isSyncWanted = false
    this.#isSyncing = true
    const baseOffset = this.#log.segments().at(-1)?.baseOffset ?? 0
    // Syncs the segments that were sealed since the last time, and the folder, which names the segment after them.
    this.#log.flush(baseOffset)
    this.#log.syncNames()
    this.#syncingTo = this.#log.endOffset
    const path = `${this.folder}/${logFileName(baseOffset)}`
    this.#files.syncInBackground([path], (error) => {
      // After a failure no further sync begins: it would succeed without writing anything.
      this.#isSyncing = error !== undefined
      this.#synced({ endOffset: this.#syncingTo, error })
      if (this.#isSyncWanted && error === undefined) this.#syncAgain()
    })
  }

  /** Runs outside of the controller's turn, where nobody would catch an error. */
  #syncAgain(): void {
    try {
      this.sync()
    } catch (error) {
      if (!(error instanceof StorageError)) throw error
      this.#synced({ endOffset: this.#syncingTo, error })
    }
  }

  set highWatermark(offset: number) {
    this.#log.highWatermark = offset
  }

  read(offset: number, maxBytes: number): Uint8Array {
    const upTo = this.#log.endOffset
    const slice = this.#log.read(offset, { maxBytes, upTo, minOneBatch: true })
    if (slice === undefined || slice.sizeBytes === 0) return new Uint8Array(0)
    const target = new Uint8Array(slice.sizeBytes)
    return target.subarray(0, slice.readInto(target).sizeBytes)
  }

  /** The timestamp of the record before `offset`. */
  timestampBefore(offset: number): number {
    const bytes = offset > this.startOffset ? this.read(offset - 1, 1) : undefined
    return bytes === undefined || bytes.length === 0 ? 0 : RecordBatch.maxTimestamp(bytes, 0)
  }

  readSnapshot(id: SnapshotId, position: number, maxBytes: number): Uint8Array {
    return this.#snapshots.read(id, position, maxBytes)
  }

  /** Starts a snapshot of this replica's own state. */
  beginSnapshot(id: SnapshotId): SnapshotDraft {
    return this.#snapshots.begin(id, 'taken')
  }

  /** Writes a piece of a snapshot that the leader sends. */
  writeSnapshot(id: SnapshotId, position: number, bytes: Uint8Array): void {
    if (position === 0) {
      this.#fetched?.giveUp()
      this.#fetched = this.#snapshots.begin(id, 'fetched')
    }
    this.#fetched?.write(bytes)
  }

  /** The leader's snapshot is complete: the log continues after it. Returns the snapshot's contents. */
  installSnapshot(id: SnapshotId, timestamp: number): MetadataImage {
    this.#fetched?.keep()
    this.#fetched = undefined
    const loaded = this.#snapshots.load()
    if (loaded?.id.endOffset !== id.endOffset) throw new StorageError('CORRUPT', this.folder)
    this.#log.truncateFullyAndStartAt(id.endOffset, { timestamp })
    this.#snapshots.removeBefore(id)
    this.#syncingTo = id.endOffset
    this.writtenBytes = 0
    this.#voters.restart(loaded.contents.voters, id.endOffset)
    return imageOf(loaded)
  }

  /** Removes the beginning of the log that is no longer needed, since snapshots cover it. */
  clean(timestamp: number): void {
    // A snapshot that was still being written when the leader sent a newer one.
    this.#snapshots.removeBefore({ endOffset: this.startOffset, epoch: 0 })
    const limits = {
      bytes: this.#settings.number('metadata.max.retention.bytes'),
      ms: this.#settings.number('metadata.max.retention.ms'),
    }
    const first = firstKept(this.#snapshots.kept, this.#log.sizeBytes, limits, timestamp)
    if (first !== undefined) {
      this.#log.advanceLogStart(first.endOffset)
      this.#snapshots.removeBefore(first)
      this.#log.retain(ONLY_BELOW_START, { timestamp })
    }
    this.#log.removeDropped(REMOVED_FILES, timestamp)
  }

  /** The batches of [from, to), in order, control batches as empty ones. */
  *batches(from: number, to: number): Generator<MetadataBatch> {
    for (const bytes of this.#pieces(from, to)) {
      for (let at = 0; at < bytes.length; at += RecordBatch.sizeBytes(bytes, at)) {
        if (RecordBatch.baseOffset(bytes, at) >= to) return
        const batch = decodeBatch(bytes, at)
        if (batch.endOffset > from) yield batch
      }
    }
  }

  /** The bytes of whole batches that contain [from, to), and possibly of some after them. */
  *#pieces(from: number, to: number): Generator<Uint8Array> {
    for (let offset = from; offset < to;) {
      const bytes = this.read(offset, REPLAY_BYTES)
      offset = endOfRun(bytes, offset, this.folder)
      yield bytes
    }
  }

  close(): void {
    this.#isSyncWanted = false
    try {
      this.#restoreFile()
    } catch (error) {
      // The file was put right if that was possible, and the next start recovers it in any case.
      if (!(error instanceof StorageError || error instanceof FileError)) throw error
    }
    this.#log.close()
    if (this.#isSyncing || this.#log.recoveryPoint < this.endOffset) return
    // Without the marker, the next start only takes longer.
    tryFiles(
      () => this.#writeMarker(),
      () => {},
    )
  }

  #writeMarker(): void {
    const file = this.#files.open(`${this.folder}/${FLUSHED_MARKER}`, 'create')
    try {
      file.write(new TextEncoder().encode(`${this.endOffset}\n`), 0)
    } finally {
      file.close()
    }
  }

  /** Returns the marker's offset, or 0 without a whole marker. Version 0.4 leaves it in place and appends records. */
  #takeMarker(): number {
    const path = `${this.folder}/${FLUSHED_MARKER}`
    const bytes = readWhole(this.#files, path)
    if (bytes === undefined) return 0
    this.#files.remove(path)
    const text = new TextDecoder().decode(bytes)
    return /^\d+\n$/.test(text) ? Number(text) : 0
  }

  /**
   * Reconciles the log with its snapshots: a crash may have separated the leader's snapshot from the log's truncation.
   */
  #join(timestamp: number): void {
    const { latestSnapshot: latest, startOffset } = this
    if (latest === undefined) {
      if (startOffset > 0) throw new MissingSnapshotError(this.folder, startOffset)
      return
    }
    const isAhead =
      latest.endOffset > this.endOffset || latest.epoch > (this.#log.latestEpoch ?? latest.epoch)
    if (isAhead) this.#log.truncateFullyAndStartAt(latest.endOffset, { timestamp })
    if (latest.endOffset < this.startOffset) {
      throw new MissingSnapshotError(this.folder, this.startOffset)
    }
    // Otherwise replicas that start from one of them would be sent back to a snapshot again and again.
    this.#snapshots.removeBefore({ endOffset: this.startOffset, epoch: 0 })
  }

  /**
   * Apache Kafka writes to this log before it tries the directory's lock. The file is put right and opened again. A
   * restart of the broker would free the lock just when Kafka tries it, so it fails only if the log is not as before.
   */
  repair(timestamp: number): void {
    const { endOffset } = this
    const change = this.#restoreFile()
    if (change === undefined) return
    this.#log.close(false)
    this.#log = this.#open(timestamp)
    this.#join(timestamp)
    if (this.endOffset !== endOffset) throw change
    this.#log.flush()
    this.#repaired?.()
  }

  /** If another process has changed the newest segment, writes it anew and returns the error that says so. */
  #restoreFile(): StorageError | undefined {
    const { path, sizeBytes } = this.#newest()
    try {
      this.#log.expectUnchanged()
      return undefined
    } catch (error) {
      if (!(error instanceof StorageError && error.code === 'CHANGED_BY_ANOTHER_PROCESS'))
        throw error
      this.#tail.restore(this.#files, path, sizeBytes)
      return error
    }
  }

  /** Clean shutdown or not, the quorum's log is always checked from its beginning. */
  #open(timestamp: number): Log {
    return Log.open(this.#files, {
      folder: this.folder,
      rewriteFrom: this.#takeMarker(),
      topicId: METADATA_TOPIC_ID,
      config: configOf(this.#settings),
      isContiguous: true,
      isGapless: true,
      timestamp,
    }).log
  }

  #remember(bytes: Uint8Array): void {
    const { path, sizeBytes } = this.#newest()
    // A new segment may have begun within them.
    this.#tail.written(path, sizeBytes, bytes.subarray(Math.max(0, bytes.length - sizeBytes)))
  }

  #newest(): { readonly path: string; readonly sizeBytes: number } {
    const { baseOffset = 0, sizeBytes = 0 } = this.#log.segments().at(-1) ?? {}
    return { path: `${this.folder}/${logFileName(baseOffset)}`, sizeBytes }
  }

  #bytesFrom(offset: number): number {
    let sizeBytes = 0
    for (const segment of this.#log.segments()) {
      if (segment.endOffset <= offset) continue
      const slice = offset > segment.baseOffset ? this.#log.read(offset, WHOLE) : undefined
      sizeBytes += segment.sizeBytes - (slice?.position ?? 0)
    }
    return sizeBytes
  }

  get #statePath(): string {
    return `${this.folder}/${QUORUM_STATE_FILE}`
  }
}

/** Snapshots alone decide where the log begins. */
const ONLY_BELOW_START = { isDeleted: false, retentionMs: -1, retentionBytes: -1 }
/** Files of old segments removed at a time. */
const REMOVED_FILES = 10
const WHOLE = { maxBytes: 1, upTo: Number.MAX_SAFE_INTEGER, minOneBatch: true }

/** The quorum's log has its own settings for rolling. */
function configOf(settings: BrokerSettings): LogConfig {
  const internalName = 'internal.metadata.log.segment.bytes'
  const name = settings.isSet(internalName) ? internalName : 'metadata.log.segment.bytes'
  return {
    segmentBytes: settings.number(name),
    segmentMs: settings.number('metadata.log.segment.ms'),
    rollJitterMs: 0,
    segmentIndexBytes: 10 * 1024 * 1024,
    indexIntervalBytes: 4096,
    producerIdExpirationMs: 24 * 3600 * 1000,
  }
}
