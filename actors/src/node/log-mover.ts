// Copies logs from one data directory to another, one at a time and in small steps. Lives on its broker's thread,
// spawned by the node, which says what moves and puts each log into its new place.
//
//   begin ─▶ a step ─▶ synced beside the thread ─▶ a pause ─▶ … ─▶ little is missing ─▶ the node settles it
import { FileError } from '@actorlog/io-interfaces'
import {
  type Actor,
  type ActorKind,
  actorKind,
  type Context,
  type MessageOf,
  type Signal,
} from '@actorlog/runtime'
import { type Relocation, StorageError } from '@actorlog/storage'
import { Pace } from '../cleaner/pace.ts'
import type { BrokerView } from '../view/broker-view.ts'

/**
 * The most bytes per turn, unless a batch is larger. A remainder of this size is copied while appends wait, for a few
 * milliseconds.
 */
const STEP_BYTES_MAX = 256 * 1024
/** At low rates, a turn copies only what the rate allows in this time. */
const STEP_SECONDS = 0.1

/** A log on the move. */
export interface Move {
  readonly relocation: Relocation
  /** The move is complete or abandoned. */
  readonly isOver: boolean
  /** Puts the log into its new place within this turn. Throws as a relocation does. */
  settle(): void
  /** A disk has failed, or the log cannot be moved. */
  failed(error: Error): void
}

/** What the mover understands. */
export interface LogMoverProtocol {
  begin(message: { readonly move: Move }): void
}

interface Own extends LogMoverProtocol {
  synced(message: { readonly error: FileError | undefined }): void
  workDue(message: object): void
}

/** What the mover is given by its node. */
export interface LogMoverProps {
  readonly view: Pick<BrokerView, 'settings' | 'thread'>
}

/** Performs one move after another. */
export class LogMoverActor implements Actor<Own> {
  readonly #view: LogMoverProps['view']
  readonly #pace = new Pace()
  /** The first one is in progress. */
  readonly #moves: Move[] = []
  /** In the latest step. It ends with a whole batch, so it may exceed the size asked for. */
  #copiedBytes = 0

  constructor({ view }: LogMoverProps) {
    this.#view = view
  }

  signal(_signal: Signal<Own>, _context: Context<Own>): void {}

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    switch (message.type) {
      case 'begin':
        this.#moves.push(message.move)
        return this.#moves.length === 1 ? this.#resume(context) : undefined
      case 'synced':
        return this.#synced(message.error, context)
      case 'workDue':
        return this.#resume(context)
      default:
        return message satisfies never
    }
  }

  #work(context: Context<Own>): void {
    const [move] = this.#moves
    if (move === undefined) return
    if (move.isOver) return this.#next(context)
    const { relocation } = move
    try {
      const { missingBytes } = relocation
      if (missingBytes > this.#stepBytes) {
        relocation.step(this.#stepBytes)
        this.#copiedBytes = missingBytes - relocation.missingBytes
        const synced = context.device('synced', { isCompletion: true })
        const paths = relocation.takeUnsynced()
        return context.doors.files.syncInBackground(paths, (error) => void synced({ error }))
      }
      move.settle()
      context.count('logs.moved')
      this.#pace.pause(context.now, missingBytes, this.#bytesPerSecond)
    } catch (error) {
      if (!(error instanceof FileError) && !(error instanceof StorageError)) throw error
      return this.#failed(error, context)
    }
    this.#next(context)
  }

  #synced(error: FileError | undefined, context: Context<Own>): void {
    const isOver = this.#moves[0]?.isOver === true
    // The files of an abandoned copy have been set aside, so their sync fails: the disk is fine.
    const isMissed = isOver && error?.code === 'ENOENT'
    if (error !== undefined && !isMissed) return this.#failed(error, context)
    if (isOver) return this.#next(context)
    this.#pause(context)
  }

  #pause(context: Context<Own>): void {
    const pauseMs = this.#pace.pause(context.now, this.#copiedBytes, this.#bytesPerSecond)
    context.startTimer('work', pauseMs, { type: 'workDue' })
  }

  #resume(context: Context<Own>): void {
    const restMs = this.#pace.resumed(context.now, this.#bytesPerSecond)
    if (restMs > 0) return context.startTimer('work', restMs, { type: 'workDue' })
    this.#work(context)
  }

  get #stepBytes(): number {
    const sizeBytes = Math.floor(this.#bytesPerSecond * STEP_SECONDS)
    return Math.min(Math.max(sizeBytes, 1), STEP_BYTES_MAX)
  }

  get #bytesPerSecond(): number {
    const { settings, thread } = this.#view
    return settings.number('replica.alter.log.dirs.io.max.bytes.per.second') / thread.count
  }

  #failed(error: Error, context: Context<Own>): void {
    this.#moves[0]?.failed(error)
    this.#next(context)
  }

  #next(context: Context<Own>): void {
    this.#moves.shift()
    if (this.#moves.length > 0) context.startTimer('work', 0, { type: 'workDue' })
  }
}

/** One per thread. */
export const logMoverKind: ActorKind<LogMoverProtocol, LogMoverProps> = actorKind<
  LogMoverProtocol,
  LogMoverProps
>({
  name: 'log-mover',
  create: (props: LogMoverProps) => new LogMoverActor(props),
})
