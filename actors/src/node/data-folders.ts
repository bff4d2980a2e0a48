// The data directories of one broker: which one holds each replica, and which have failed. The first one also holds the
// metadata log, which the broker cannot run without; any other may fail, and costs only its own replicas.
import type { Uuid } from '@actorlog/bytes'
import { FileError } from '@actorlog/io-interfaces'
import { isReservedDirectory } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { type Log, type LogConfig, logFolderName, StorageError } from '@actorlog/storage'
import type { LockedDirectory } from '../protocols/data-thread-protocol.ts'
import type { LogDir } from '../protocols/host-protocol.ts'
import type { HostedLog } from './checkpoint-file.ts'
import {
  DataFolder,
  type DataFolderOptions,
  type OpenedReplica,
  type OpenMoment,
  type PartitionName,
  type Recovered,
  type Removal,
} from './data-folder.ts'

/** Preferences may never be used, as their topics need not be created: beyond this many, the oldest is dropped. */
const PREFERRED_MAX = 10_000

/** The directories, and the broker that owns them. */
export interface DataFoldersOptions
  extends Omit<DataFolderOptions, 'path' | 'directoryId' | 'locked'> {
  /** What the broker's first thread has found at each path; left out by that thread itself. */
  readonly locked?: readonly (LockedDirectory | undefined)[] | undefined
  readonly paths: readonly string[]
  /** Ids for new directories. */
  readonly newDirectoryId: () => Uuid
}

/** A replica, and the directory that the metadata assigns to it. */
export interface PlacedReplica extends OpenedReplica {
  readonly assigned: Uuid
  /** It may hold committed records: if no working directory has it, a failed one does. */
  readonly hasRecords: boolean
}

/** A failed directory; `isNews` on the first report. */
export interface LostDirectory {
  readonly path: string
  readonly isNews: boolean
}

/** A replica that was being copied into the directory `path`. */
export interface Future extends PartitionName {
  readonly path: string
}

/** An opened log, and its directory. */
export interface PlacedLog {
  readonly log: Log
  readonly directoryId: Uuid
}

/** All data directories of a broker, locked as long as it lives. */
export class DataFolders {
  /** In the order of `log.dirs`. One that failed at start is undefined; one that failed later is in `#failed`. */
  readonly #folders: readonly { readonly path: string; readonly folder: DataFolder | undefined }[]
  readonly #failed = new Set<DataFolder>()
  /** Failed directories whose replicas have been dropped. */
  readonly #lost = new Set<DataFolder>()
  /** The working directories; undefined when they may have changed. */
  #known: readonly DataFolder[] | undefined
  readonly #preferred = new Map<string, DataFolder>()
  readonly #threadIndex: number
  #areAllOpen = false
  /** The paths of cordoned directories, or `*`: the current value of the setting. */
  cordoned: () => readonly string[] = () => []

  /** Locks the directories. A disk error is fatal only in the first one; another broker's directory always is. */
  constructor({ paths, newDirectoryId, locked, ...options }: DataFoldersOptions) {
    this.#threadIndex = options.sharing?.thread.index ?? 0
    this.#folders = paths.map((path, index) => {
      if (locked !== undefined) {
        const found = locked[index]
        return {
          path,
          folder: found && new DataFolder({ ...options, path, ...found, locked: found }),
        }
      }
      try {
        const folder = new DataFolder({ ...options, path, directoryId: newDirectoryId() })
        return { path, folder }
      } catch (error) {
        const isOfLock = error instanceof FileError && ['EBUSY', 'ENOLCK'].includes(error.code)
        if (index === 0 || isOfLock || !isOfDisk(error)) throw error
        return { path, folder: undefined }
      }
    })
  }

  /** For the broker's other threads. */
  get locked(): readonly (LockedDirectory | undefined)[] {
    return this.#folders.map(
      ({ folder }) => folder && { directoryId: folder.directoryId, isClean: folder.isClean },
    )
  }

  /** Of the working directories. */
  get directoryIds(): readonly Uuid[] {
    return this.#working.map(({ directoryId }) => directoryId)
  }

  /** Of directories that have failed since the start. */
  get failedIds(): readonly Uuid[] {
    return Array.from(this.#failed, ({ directoryId }) => directoryId)
  }

  /** Of directories that get no new replicas. */
  get cordonedIds(): readonly Uuid[] {
    return this.#working.flatMap((it) => (this.isCordoned(it) ? [it.directoryId] : []))
  }

  isCordoned({ path }: Pick<DataFolder, 'path'>): boolean {
    const paths = this.cordoned()
    return paths.includes('*') || paths.includes(path)
  }

  /** Epoch of the broker that last shut down cleanly here; -1 when it did not, or the directories disagree. */
  get previousBrokerEpoch(): number {
    const [first, ...others] = this.#folders.map(({ folder }) => folder?.previousBrokerEpoch ?? -1)
    return first !== undefined && others.every((epoch) => epoch === first) ? first : -1
  }

  get recovered(): readonly Recovered[] {
    return this.#folders.flatMap(({ folder }) => folder?.recovered ?? [])
  }

  /**
   * Opens a replica's log where it lies, or creates it: in the directory that the metadata assigns, else in the one
   * with the fewest logs. Undefined when the log is, or may be, in a failed directory: a second one must not be
   * created.
   */
  open(at: PlacedReplica, config: LogConfig, moment: OpenMoment): PlacedLog | undefined {
    const home = this.#homeOf(at, moment.random)
    const folder = home ?? this.#newHomeOf(at)
    if (folder === undefined) return undefined
    const isThere = home !== undefined || (this.#folders.length > 1 && folder.holds(at))
    const log = folder.open(at, config, moment, isThere)
    folder.logCount += 1
    return { log, directoryId: folder.directoryId }
  }

  /**
   * A disk has failed. Returns the directory that is lost with it; undefined when that one held the metadata, and the
   * broker is lost too.
   */
  fail(error: Error): LostDirectory | undefined {
    const path = error instanceof StorageError ? error.folder : (error as FileError).path
    // The error's path is the directory itself, or something in it.
    const at = this.#folders.findIndex((each) => `${path}/`.startsWith(`${each.path}/`))
    const lost = this.#folders[at]
    if (lost?.folder === undefined || at === 0) return undefined
    const isNews = !this.#lost.has(lost.folder)
    this.#lost.add(lost.folder)
    this.#close(lost.folder)
    return { path: lost.path, isNews }
  }

  /** Sets aside the partitions that are no longer this broker's; returns the folder names. */
  setStraysAside(
    isOurs: (at: PartitionName) => boolean,
    random: (length: number) => Uint8Array,
    nameOfTopic?: OpenedReplica['nameOfTopic'],
  ): readonly string[] {
    return this.#working.flatMap((folder) => folder.setStraysAside(isOurs, random, nameOfTopic))
  }

  /** The directory of `log.dirs` with that path; its folder is undefined once it has failed. */
  at(path: string): { readonly folder: DataFolder | undefined } | undefined {
    const found = this.#folders.find((each) => each.path === path)
    return found && { folder: this.#working.find(({ path: its }) => its === path) }
  }

  works(directoryId: Uuid): boolean {
    return this.directoryIds.includes(directoryId)
  }

  get hasFailed(): boolean {
    return this.#working.length < this.#folders.length
  }

  /** The next time the replica is created on this broker, it goes into that directory. */
  prefer({ topic, partition }: PartitionName, folder: DataFolder): void {
    const [oldest] = this.#preferred.keys()
    if (oldest !== undefined && this.#preferred.size >= PREFERRED_MAX)
      this.#preferred.delete(oldest)
    this.#preferred.set(logFolderName(topic, partition), folder)
  }

  /** Copies that were in flight when the broker stopped: what remains of them is set aside for deletion. */
  dropFutures(random: (length: number) => Uint8Array): readonly Future[] {
    return this.#working.flatMap((folder) =>
      folder.dropFutures(random).map((at) => ({ ...at, path: folder.path })),
    )
  }

  /** Before a log moves into `folder`: durable when it returns, since recovery will look there for its offsets. */
  checkpointIn(folder: DataFolder, logs: readonly HostedLog[], moving: HostedLog): void {
    const its = [...this.#logsIn(folder, logs).filter((log) => log !== moving), moving]
    folder.writeRecoveryPoints(its)
    folder.writeHighWatermarks(its)
  }

  /** The replica is no longer hosted: its folder is set aside for deletion. */
  setDeleted(
    log: Log,
    at: PartitionName,
    random: Uint8Array,
    failed: (error: Error) => void,
  ): void {
    const folder = this.folderOf(log)
    if (folder === undefined) return
    folder.logCount -= 1
    tryDisk(() => log.followTo(folder.setDeleted(at, random)), failed)
  }

  get mayHaveDeleted(): boolean {
    return this.#working.some((folder) => folder.mayHaveDeleted)
  }

  removeDeleted(removal: Removal, failed: (error: Error) => void): void {
    for (const folder of this.#working) {
      tryDisk(() => folder.removeDeleted(removal, failed), failed)
    }
  }

  checkpointHighWatermarks(logs: readonly HostedLog[], failed: (error: FileError) => void): void {
    for (const folder of this.#working) {
      folder.checkpointHighWatermarks(this.#logsIn(folder, logs), failed)
    }
  }

  checkpointRecovery(logs: readonly HostedLog[], failed: (error: FileError) => void): void {
    for (const folder of this.#working) {
      folder.checkpointRecovery(this.#logsIn(folder, logs), failed)
    }
  }

  checkpointCleanPoints(logs: readonly HostedLog[], failed: (error: FileError) => void): void {
    for (const folder of this.#working) {
      folder.checkpointCleanPoints(this.#logsIn(folder, logs), failed)
    }
  }

  writeRecoveryPoints(logs: readonly HostedLog[], failed: (error: Error) => void): void {
    this.#each((folder) => folder.writeRecoveryPoints(this.#logsIn(folder, logs)), failed)
  }

  /** New logs may have taken the names of earlier ones. */
  forgetOthers(logs: () => readonly HostedLog[], failed: (error: Error) => void): void {
    this.#each((folder) => folder.forgetOthers(() => this.#logsIn(folder, logs())), failed)
  }

  /** All replicas in the working directories are open. */
  allOpened(): void {
    this.#areAllOpen = true
    for (const folder of this.#working) folder.allOpened()
  }

  /** All opened logs are closed: writes their offsets, and returns the directories in which none needs recovery. */
  checkpointClosed(logs: readonly HostedLog[]): readonly string[] {
    this.#each((folder) => {
      const its = this.#logsIn(folder, logs)
      folder.writeHighWatermarks(its)
      folder.writeRecoveryPoints(its)
    })
    // If some logs were never opened, so never recovered, the directory is only clean if it was clean before.
    return this.#working.flatMap(({ path, isClean }) => (this.#areAllOpen || isClean ? [path] : []))
  }

  /** Last step of a controlled shutdown, when all opened logs are closed, those of the other threads too. */
  leaveClean(
    logs: readonly HostedLog[],
    brokerEpoch: number,
    areOthersClean: (path: string) => boolean = () => true,
  ): void {
    const clean = this.checkpointClosed(logs).filter(areOthersClean)
    this.#each((folder) => {
      if (!clean.includes(folder.path)) return
      folder.leaveClean(Math.max(brokerEpoch, folder.previousBrokerEpoch))
    })
  }

  describe(logs: readonly HostedLog[]): readonly LogDir[] {
    return this.#folders.map(({ path, folder }) => {
      if (folder !== undefined && !this.#failed.has(folder)) {
        const isCordoned = this.isCordoned(folder)
        return { ...folder.describe(this.#logsIn(folder, logs)), isCordoned }
      }
      const errorCode = errorCodes.KAFKA_STORAGE_ERROR
      return { path, errorCode, totalBytes: -1, freeBytes: -1, logs: [] }
    })
  }

  release(): void {
    for (const { folder } of this.#folders) folder?.release()
  }

  /** Cached: read every second, changed only by a failure. */
  get #working(): readonly DataFolder[] {
    this.#known ??= this.#findWorking()
    return this.#known
  }

  #findWorking(): readonly DataFolder[] {
    return this.#folders.flatMap(({ folder }) =>
      folder === undefined || this.#failed.has(folder) ? [] : [folder],
    )
  }

  /** The directory that holds the replica. */
  #homeOf(at: PlacedReplica, random: OpenMoment['random']): DataFolder | undefined {
    const present = this.#working.filter((folder) => folder.holds(at))
    // With one directory there is no choice, and opening the log looks at its topic id anyway.
    if (this.#folders.length === 1) return present[0] ?? this.#abandonedHomeOf(at)
    const owners = new Map(present.map((folder) => [folder, folder.ownerOf(at)]))
    const copies = present.filter((folder) => owners.get(folder) === 'replica')
    // A disk that was away while its replicas were re-created brings stale ones back: the metadata knows which is
    // current.
    const home = copies.find(({ directoryId }) => directoryId === at.assigned) ?? copies[0]
    for (const [folder, owner] of owners) {
      if (folder !== home && typeof owner === 'string') folder.setStray(at, random(16))
    }
    return home ?? this.#abandonedHomeOf(at)
  }

  /**
   * Apache Kafka reports a finished copy to the controller before it renames it to the replica. If the broker died in
   * between and the old directory has failed since, that copy is all there is.
   */
  #abandonedHomeOf(at: PlacedReplica): DataFolder | undefined {
    if (this.#areAllOpen) return undefined
    const assigned = this.#working.find(({ directoryId }) => directoryId === at.assigned)
    return assigned?.adoptFuture(at) === true ? assigned : undefined
  }

  /** The directory for a replica that no working one holds; undefined when a failed one may hold it. */
  #newHomeOf(at: PlacedReplica): DataFolder | undefined {
    const working = this.#working
    const assigned = working.find(({ directoryId }) => directoryId === at.assigned)
    const isElsewhere = assigned === undefined && !isReservedDirectory(at.assigned)
    if (this.hasFailed && (isElsewhere || at.hasRecords)) return undefined
    const name = logFolderName(at.topic, at.partition)
    const preferred = this.#preferred.get(name)
    this.#preferred.delete(name)
    if (preferred !== undefined && working.includes(preferred)) return preferred
    if (assigned !== undefined) return assigned
    // A replica assigned to this broker needs a directory, even when all of them are cordoned.
    const open = working.filter((folder) => !this.isCordoned(folder))
    const choice = open.length > 0 ? open : working
    // Each thread counts its own logs: they start at different directories.
    const first = this.#threadIndex % choice.length
    return [...choice.slice(first), ...choice.slice(0, first)].reduce((best, folder) =>
      folder.logCount < best.logCount ? folder : best,
    )
  }

  folderOf(log: Log): DataFolder | undefined {
    return this.#working.find(({ path }) => log.folder.startsWith(`${path}/`))
  }

  #logsIn({ path }: DataFolder, logs: readonly HostedLog[]): readonly HostedLog[] {
    if (this.#folders.length === 1) return logs
    return logs.filter(({ log }) => log.folder.startsWith(`${path}/`))
  }

  /** A failure in any directory but the first one does not stop the broker, nor spoil its shutdown. */
  #each(act: (folder: DataFolder) => void, failed?: (error: Error) => void): void {
    for (const [index, folder] of this.#working.entries()) {
      try {
        act(folder)
      } catch (error) {
        if (index === 0 || !isOfDisk(error)) throw error
        this.#close(folder)
        failed?.(error)
      }
    }
  }

  /** Nothing more is written to it. */
  #close(folder: DataFolder): void {
    this.#failed.add(folder)
    this.#known = undefined
  }
}

/** Work that the broker can do without for now. */
function tryDisk(act: () => void, failed: (error: Error) => void): void {
  try {
    act()
  } catch (error) {
    if (!isOfDisk(error)) throw error
    failed(error)
  }
}

function isOfDisk(error: unknown): error is Error {
  return error instanceof FileError || error instanceof StorageError
}
