// Replicas that move between the data directories of their broker (AlterReplicaLogDirs): which may, where they are, and
// how each gets into its place. The mover copies; the node's replicas ask here.
import type { Uuid } from '@actorlog/bytes'
import { FileError } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import type { ActorRef, BaseContext } from '@actorlog/runtime'
import { type Relocation, StorageError } from '@actorlog/storage'
import type { PlacedDirectory } from '../protocols/data-thread-protocol.ts'
import type { LogDir } from '../protocols/host-protocol.ts'
import type { HostedLog } from './checkpoint-file.ts'
import type { DataFolder, PartitionName } from './data-folder.ts'
import type { DataFolders } from './data-folders.ts'
import { type LogMoverProps, type LogMoverProtocol, logMoverKind, type Move } from './log-mover.ts'

const { NONE, INVALID_TOPIC_EXCEPTION, KAFKA_STORAGE_ERROR, LOG_DIR_NOT_FOUND } = errorCodes
const FOLDER_NAME_MAX = 255

/** A replica that this broker hosts. */
export interface MovableLog extends HostedLog {
  readonly topicId: Uuid
}

/** What the moves need of the replicas. */
export interface LogMovesOptions extends LogMoverProps {
  readonly folders: DataFolders
  readonly context: BaseContext
  readonly logs: () => readonly MovableLog[]
  readonly storageFailed: (error: Error) => void
  readonly placed: (place: PlacedDirectory) => void
}

/** All moves of one broker. */
export class LogMoves {
  readonly #options: LogMovesOptions
  readonly #moves = new Map<MovableLog, LogMove>()
  /** Spawned with the first move. */
  #mover: ActorRef<LogMoverProtocol> | undefined

  constructor(options: LogMovesOptions) {
    this.#options = options
  }

  /** Starts to move a replica; `log` is an error code when it is not here. Errors and their order are Kafka's. */
  alter(at: PartitionName, log: MovableLog | number, path: string): number {
    const { folders } = this.#options
    const { length } = `${at.topic}-${at.partition}.${'0'.repeat(32)}-future`
    if (length > FOLDER_NAME_MAX) return INVALID_TOPIC_EXCEPTION
    const found = folders.at(path)
    if (found === undefined) return LOG_DIR_NOT_FOUND
    const { folder } = found
    if (folder === undefined) return KAFKA_STORAGE_ERROR
    if (folders.isCordoned(folder)) return errorCodes.INVALID_REPLICA_ASSIGNMENT
    if (typeof log === 'number') {
      if (log !== KAFKA_STORAGE_ERROR) folders.prefer(at, folder)
      return log
    }
    const present = this.#moves.get(log)
    if (present?.target === folder) return NONE
    if (present !== undefined) this.end(log)
    if (folders.folderOf(log.log) === folder) return NONE
    // A failed directory may hold this replica too, from a move that was in progress.
    if (folders.hasFailed) return KAFKA_STORAGE_ERROR
    this.#begin(log, folder)
    return NONE
  }

  /** Restarts the moves that the previous run had begun: from the beginning, since the logs have changed. */
  resume(): void {
    const { folders, context, logs } = this.#options
    for (const future of folders.dropFutures((length) => context.random.bytes(length))) {
      const { topic, partition, path } = future
      const log = logs().find((each) => each.topic === topic && each.partition === partition)
      if (log !== undefined) this.alter(future, log, path)
    }
  }

  /** The replica is going away, or its disk has failed: abandons its move. */
  end(log: MovableLog): void {
    const move = this.#moves.get(log)
    if (move === undefined) return
    this.#moves.delete(log)
    move.giveUp(this.#options.context)
  }

  /** A directory has failed: abandons the moves into it. */
  lost(path: string): void {
    for (const [log, { target }] of [...this.#moves]) if (target.path === path) this.end(log)
  }

  /**
   * The broker stops: a partial copy must not pass for a log. An empty folder remains, for the next run to start over.
   */
  rest(): void {
    for (const [log, { target }] of [...this.#moves]) {
      this.end(log)
      this.#make(log, target)
    }
  }

  /** The directories, with the copies in progress. */
  describe(dirs: readonly LogDir[]): readonly LogDir[] {
    if (this.#moves.size === 0) return dirs
    return dirs.map((dir) => {
      const moves = [...this.#moves.values()].filter(({ target }) => target.path === dir.path)
      return { ...dir, logs: [...dir.logs, ...moves.map((move) => move.describe())] }
    })
  }

  #begin(log: MovableLog, target: DataFolder): void {
    const { context, view } = this.#options
    const relocation = this.#make(log, target)
    if (relocation === undefined) return
    const move = new LogMove(log, target, relocation, {
      ...this.#options,
      over: () => void this.#moves.delete(log),
    })
    this.#moves.set(log, move)
    this.#mover ??= context.spawn(logMoverKind, { view }, { name: 'log-mover' })
    context.tell(this.#mover, { type: 'begin', move })
  }

  #make(log: MovableLog, target: DataFolder): Relocation | undefined {
    const { context, storageFailed } = this.#options
    try {
      return log.log.relocateTo(target.futureFolder(log, context.random.bytes(16)))
    } catch (error) {
      storageFailed(error as Error)
      return undefined
    }
  }
}

interface MoveOptions extends LogMovesOptions {
  readonly over: () => void
}

/** The move of one replica. */
class LogMove implements Move {
  readonly target: DataFolder
  readonly relocation: Relocation
  isOver = false
  readonly #log: MovableLog
  readonly #options: MoveOptions

  constructor(log: MovableLog, target: DataFolder, relocation: Relocation, options: MoveOptions) {
    this.#log = log
    this.target = target
    this.relocation = relocation
    this.#options = options
  }

  settle(): void {
    const { context, folders, logs, over, placed } = this.#options
    const { log, topic, partition, topicId } = this.#log
    const source = folders.folderOf(log)
    if (source === undefined) return
    const folder = this.target.logFolder(this.#log)
    const directoryId = this.target.directoryId
    try {
      this.relocation.complete()
      folders.checkpointIn(this.target, logs(), this.#log)
      const aside = source.deletedFolder(this.#log, context.random.bytes(16))
      this.relocation.moveIn({ folder, aside })
    } catch (error) {
      // The old directory has failed at the very end, and takes the log offline. It is opened again in the new one as
      // soon as the controller knows: until then, a power loss may bring the old folder back.
      if (this.relocation.hasMoved) {
        this.target.expect(this.#log)
        placed({ topicId, index: partition, directoryId })
      }
      throw error
    }
    this.isOver = true
    over()
    source.logCount -= 1
    this.target.logCount += 1
    placed({ topicId, index: partition, directoryId })
    context.trace(`${topic}-${partition} has moved to ${this.target.path}`)
  }

  failed(error: Error): void {
    if (!this.isOver) this.#options.over()
    this.isOver = true
    // A StorageError is about the log itself: its replica reports that when it next reads or appends.
    const { context, storageFailed } = this.#options
    if (!(error instanceof StorageError)) return storageFailed(error)
    context.trace(`not moved: ${error.message}`)
    this.giveUp(context)
  }

  giveUp(context: BaseContext): void {
    this.isOver = true
    try {
      this.target.dropFuture(this.relocation.folder, this.#log, context.random.bytes(16))
    } catch (error) {
      // The disk may be the reason.
      if (!(error instanceof FileError)) throw error
    }
  }

  describe(): LogDir['logs'][number] {
    const { topic, partition, log } = this.#log
    const sizeBytes = log.sizeBytes - this.relocation.missingBytes
    const lag = log.endOffset - this.relocation.endOffset
    return { topic, partition, sizeBytes, lag, isFuture: true }
  }
}
