// Closes the logs of one thread at shutdown. Only when all are on disk may the broker leave the marker that spares the
// next start its recovery.
//
//   all replicas have stopped ─▶ some logs at a time: write, sync in the background, close ─▶ clean
import type { FileError } from '@actorlog/io-interfaces'
import type { AskFailure } from '@actorlog/runtime'
import { type Log, type LogFlush, StorageError } from '@actorlog/storage'
import { SYNCS_MAX, type SyncQueue } from '../partition/sync-queue.ts'

/** The outcome of one step of one log; without `flush`, the next log may begin. */
export interface ClosingStep {
  readonly flush?: LogFlush
  readonly error?: FileError | undefined
}

/** What the closing works with, and whom it tells. */
export interface ClosingOptions {
  /** The number of replicas that were asked to stop. */
  readonly replicas: number
  readonly logs: () => readonly Log[]
  readonly syncs: SyncQueue
  /** Asks for a call of `step` with this argument, once other messages have had their turn. */
  readonly later: (step: ClosingStep) => void
  /** Gives up the log's directory, or else throws. */
  readonly failed: (error: StorageError) => void
  /** One more log has been dealt with. */
  readonly closed: () => void
  /** Called once; `isClean` if the logs of all working directories are on disk. */
  readonly done: (isClean: boolean) => void
}

/** The closing of one thread's logs. */
export class Closing {
  readonly #options: ClosingOptions
  #replicas: number
  #haveAllStopped = true
  /** Logs whose closing has not begun. */
  #logs: Log[] = []
  /** So many logs are being closed side by side. */
  #active = 0

  constructor(options: ClosingOptions) {
    this.#options = options
    this.#replicas = options.replicas
    if (options.replicas === 0) options.done(true)
  }

  /** A replica has answered, or never will. A dead one was removed, or its directory has failed and reports that. */
  replicaStopped(failure?: AskFailure): void {
    if (failure !== undefined && failure !== 'dead') this.#haveAllStopped = false
    if (--this.#replicas > 0) return
    if (!this.#haveAllStopped) return this.#options.done(false)
    this.#logs = this.#options.logs().toReversed()
    this.#active = SYNCS_MAX
    for (let count = 0; count < SYNCS_MAX; count++) this.#options.later({})
  }

  step({ flush: begun, error }: ClosingStep): void {
    const { closed, done, failed, later, syncs } = this.#options
    try {
      const flush = begun ?? this.#logs.pop()?.beginClose()
      if (flush === undefined) return --this.#active === 0 ? done(true) : undefined
      const paths = flush.next(error)
      if (paths !== undefined)
        return syncs.sync(paths, (outcome) => later({ flush, error: outcome }))
    } catch (failure) {
      if (!(failure instanceof StorageError)) throw failure
      failed(failure)
    }
    closed()
    later({})
  }
}
