// The part that the roots of all of a broker's threads share: it keeps the thread's replicas in step with the metadata,
// checkpoints and tidies their directories, and closes them at the end.
import type { MetadataImage } from '@actorlog/metadata'
import type { AskFailure, Context, MessageOf } from '@actorlog/runtime'
import type { HostedStatus, RouteChange, SharedReports } from '../protocols/data-thread-protocol.ts'
import type { HostProtocol } from '../protocols/host-protocol.ts'
import type { ReplicaReports } from '../protocols/report-protocols.ts'
import { Closing, type ClosingStep } from './closing.ts'
import { ImageIntake } from './image-intake.ts'
import { Replicas, type ReplicasOptions } from './replicas.ts'

/** How often checkpoints are written. */
const HIGH_WATERMARK_MS = 'replica.high.watermark.checkpoint.interval.ms'
const RECOVERY_POINT_MS = 'log.flush.offset.checkpoint.interval.ms'
/** Deleted replicas are removed in the background, sealed segments flushed one by one: nothing waits for the disk. */
const TIDY_MS = 1_000
/** The pause between the steps in which records are written again after an unclean shutdown. */
const REWRITE_MS = 50
/** The interval while there is nothing to remove or flush. */
const IDLE_TIDY_MS = 10_000
/** By then the operating system has written back nearly all of a sealed segment. */
const SEALED_MS = 60_000
/** With thousands of logs on a slow disk, opening and closing take as long as they take. */
export const LOGS_TIMEOUT_MS: number = 24 * 3_600_000

/** The messages that a root passes on to `receive`. */
export interface HostMessages
  extends Omit<HostProtocol, 'awaitView'>,
    ReplicaReports,
    Pick<SharedReports, 'directoryLost'> {
  replicasPaused(message: object): void
  diskFailed(message: { readonly error: Error }): void
  /** A failure of this ask goes to `replicaClosed`. */
  replicaClosed(message: object): void
  closingStep(message: ClosingStep): void
  checkpointDue(message: object): void
  recoveryPointDue(message: object): void
  tidyDue(message: object): void
}

/** What a host is given by its root, and what it reports there. */
export interface ReplicaHostOptions
  extends Pick<ReplicasOptions, 'view' | 'folders' | 'placed' | 'tell' | 'lost'> {
  readonly context: Context<HostMessages>
  /** An actor of this thread has started or stopped; its view knows already. */
  readonly routed: (change: RouteChange) => void
  /** All replicas match `image`; `before` is undefined for the first image after the start. */
  readonly applied?: (image: MetadataImage, before: MetadataImage | undefined) => void
}

/** The replicas of one thread, from the first image until they are closed. */
export class ReplicaHost {
  readonly replicas: Replicas
  readonly images: ImageIntake
  readonly #options: ReplicaHostOptions
  readonly #context: Context<HostMessages>
  #isTidyingSoon = false
  #closing: Closing | undefined

  constructor(options: ReplicaHostOptions) {
    const { view, context, routed, applied = () => {} } = options
    this.#options = options
    this.#context = context
    const diskFailed = context.device('diskFailed')
    this.replicas = new Replicas({
      ...options,
      storageFailed: (error) => void diskFailed({ error }),
      route: (change) => {
        view.route(change)
        routed(change)
      },
    })
    const pause = (): void => context.startTimer('replicas', 0, { type: 'replicasPaused' })
    this.images = new ImageIntake({
      view,
      replicas: this.replicas,
      pause,
      applied: (image, before) => {
        // Replicas are deleted by a change of the metadata, and a move between directories causes one.
        if (options.folders.mayHaveDeleted) this.#tidySoon()
        applied(image, before)
      },
    })
    this.#checkpointLater('checkpointDue', HIGH_WATERMARK_MS)
    this.#checkpointLater('recoveryPointDue', RECOVERY_POINT_MS)
    this.#tidySoon()
  }

  get statuses(): readonly HostedStatus[] {
    return this.replicas.logs.map(({ topic, partition, log }) => {
      const { logStartOffset, highWatermark, endOffset, sizeBytes, segmentCount: segments } = log
      return { topic, partition, logStartOffset, highWatermark, endOffset, sizeBytes, segments }
    })
  }

  receive(message: MessageOf<HostMessages>): void {
    const { replicas, images } = this
    switch (message.type) {
      case 'logDirs':
        return this.#context.reply(message.replyTo, { dirs: replicas.logDirs() })
      case 'moveReplicas': {
        const errorCodes = message.moves.map(({ path, ...at }) => replicas.moveReplica(at, path))
        return this.#context.reply(message.replyTo, { errorCodes })
      }
      case 'replicaFailed': {
        const error = replicas.failureOf(message)
        return error && this.#diskFailed(error)
      }
      case 'diskFailed':
        return this.#diskFailed(message.error)
      case 'directoryLost':
        return this.#diskFailed(Object.assign(new Error(message.reason), { path: message.path }))
      case 'compacted':
        return replicas.checkpointCleanPoints()
      case 'replicasPaused':
        return images.resume()
      case 'replicaClosed':
        return this.replicaClosed(undefined)
      case 'closingStep':
        return this.#closing?.step(message)
      case 'checkpointDue':
        this.#checkpointLater(message.type, HIGH_WATERMARK_MS)
        return images.hasBegun ? replicas.checkpointHighWatermarks() : undefined
      case 'recoveryPointDue':
        this.#checkpointLater(message.type, RECOVERY_POINT_MS)
        return images.hasBegun ? replicas.checkpointRecovery() : undefined
      case 'tidyDue':
        return this.#tidy()
      default:
        return message satisfies never
    }
  }

  /** Closes all logs; `done` learns whether all of them are on disk. */
  close(done: (isClean: boolean) => void): void {
    const { replicas } = this
    replicas.coordinators.stopAll()
    this.images.end()
    replicas.stopFetching()
    const { refs } = replicas
    const { progress } = this.#context.doors
    progress?.('logsToClose', refs.length)
    const step = this.#context.device('closingStep', { isCompletion: true })
    this.#closing = new Closing({
      replicas: refs.length,
      logs: () => replicas.logs.map(({ log }) => log),
      syncs: replicas.syncs,
      later: (next) => void step(next),
      failed: (error) => this.#diskFailed(error),
      closed: () => progress?.('logsClosed', 1),
      done,
    })
    const options = { timeoutMs: LOGS_TIMEOUT_MS }
    for (const ref of refs) this.#context.ask(ref, { type: 'close' }, 'replicaClosed', options)
  }

  replicaClosed(failure: AskFailure | undefined): void {
    this.#closing?.replicaStopped(failure)
  }

  /** One failed directory of several costs only its own replicas. */
  #diskFailed(error: Error): void {
    if (!this.replicas.lose(error))
      this.#context.fail(`${error.message}: the data directory failed`)
  }

  #checkpointLater(type: 'checkpointDue' | 'recoveryPointDue', setting: string): void {
    // Never zero: other messages must get their turn.
    const afterMs = Math.max(1, this.#options.view.settings.number(setting))
    this.#context.startTimer(type, afterMs, { type })
  }

  #tidy(): void {
    const context = this.#context
    this.replicas.removeDeleted(context.now)
    const isServing = this.images.hasBegun && !this.#options.view.isStopping
    if (isServing && this.replicas.rewriteUnproven()) {
      this.#isTidyingSoon = true
      return context.startTimer('tidy', REWRITE_MS, { type: 'tidyDue' })
    }
    const hasFlushed = isServing && this.replicas.flushSealed(context.timestamp - SEALED_MS)
    this.#isTidyingSoon = false
    if (hasFlushed || this.#options.folders.mayHaveDeleted) this.#tidySoon()
    else context.startTimer('tidy', IDLE_TIDY_MS, { type: 'tidyDue' })
  }

  #tidySoon(): void {
    if (!this.#isTidyingSoon) this.#context.startTimer('tidy', TIDY_MS, { type: 'tidyDue' })
    this.#isTidyingSoon = true
  }
}
