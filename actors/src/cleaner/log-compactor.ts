// Compacts the logs of one thread, the dirtiest first, one at a time and in small steps. Lives next to their
// replicas; it reads and writes beside the logs, and their replicas swap the result in.
//
//   every log.cleaner.backoff.ms ─▶ look at each compacted replica ─▶ begin with the dirtiest
//        ─▶ a step, a pause, a step, … ─▶ a new segment ─▶ synced ─▶ swapped ─▶ … ─▶ finished ─▶ look again
import { sometimes } from '@actorlog/assert'
import { FileError } from '@actorlog/io-interfaces'
import {
  type Actor,
  type ActorKind,
  type ActorRef,
  actorKind,
  type Context,
  type MessageOf,
  type Signal,
} from '@actorlog/runtime'
import { type Compaction, StorageError } from '@actorlog/storage'
import type { LogLine } from '@actorlog/telemetry'
import type {
  CleaningAnswer,
  CleaningOrder,
  CleaningResources,
} from '../protocols/cleaning-protocol.ts'
import type { PartitionProtocol } from '../protocols/partition-protocol.ts'
import type { LiveView } from '../view/live-view.ts'
import { isPlacedOn } from '../view/placement.ts'
import { CompactionSearches } from './compaction-searches.ts'
import { Pace } from './pace.ts'
import { uncleanableLine } from './uncleanable-line.ts'

/** A step takes about half a millisecond, which requests hardly notice. */
const STEP_BYTES = 64 * 1024
const ANSWER_TIMEOUT_MS = 30_000
/** Kafka allows 0, because its cleaner has its own thread. Here, polling without a pause would delay requests. */
const BACKOFF_MS_MIN = 100
/** Enough for the header of a batch. */
const BUFFER_BYTES_MIN = 1024
const MAP_BYTES_MAX = 2 ** 31 - 1
const LOAD_FACTOR_MIN = 0.01

type Replica = ActorRef<PartitionProtocol>

/** The compactor receives no messages from other actors: it works by its own timers. */
export type LogCompactorProtocol = Record<never, never>

interface Own {
  searchDue(message: object): void
  looked(message: CleaningAnswer & { readonly carry: Replica }): void
  begun(message: CleaningAnswer): void
  workDue(message: object): void
  synced(message: { readonly error: FileError | undefined; readonly order: CleaningOrder }): void
  swapped(message: CleaningAnswer): void
  finished(message: CleaningAnswer): void
}

/** What the compactor is given. */
export interface LogCompactorProps {
  readonly view: Pick<
    LiveView,
    'image' | 'partition' | 'settings' | 'thread' | 'timing' | 'topicConfig'
  >
  readonly log: (line: LogLine) => void
}

/** Performs one round after another. */
export class LogCompactorActor implements Actor<Own> {
  readonly #view: LogCompactorProps['view']
  readonly #log: LogCompactorProps['log']
  readonly #pace = new Pace()
  readonly #searches = new CompactionSearches()
  /** The replicas still to look at; the next one is last. */
  #waiting: Replica[] = []
  #dirtiest: { readonly replica: Replica; readonly dirtyRatio: number } | undefined
  #round: Compaction | undefined
  /**
   * Replicas with a batch that cannot be read, each with its `max.decompressed.message.bytes` at that time. They are
   * not compacted until an operator has changed that limit, or has mended their files.
   */
  readonly #uncleanable = new Map<Replica, number>()

  constructor({ view, log }: LogCompactorProps) {
    this.#view = view
    this.#log = log
  }

  signal(signal: Signal<Own>, context: Context<Own>): void {
    if (signal.type === 'started') this.#rest(context)
    else if (signal.type === 'stopping') this.#close()
    else if (signal.type === 'askFailed') {
      if (signal.then === 'looked') this.#lookAtNext(context)
      else this.#giveUp(context)
    }
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    switch (message.type) {
      case 'searchDue':
        return this.#search(context)
      case 'looked':
        return this.#looked(message, message.carry, context)
      case 'begun':
        this.#round = message.round
        return message.goesOn ? this.#work(context) : this.#giveUp(context)
      case 'workDue':
        return this.#resume(context)
      case 'synced':
        if (message.error !== undefined) return this.#giveUp(context)
        return this.#order(message.order, context)
      case 'swapped':
        return message.goesOn ? this.#work(context) : this.#giveUp(context)
      case 'finished':
        return this.#finished(context)
      default:
        return message satisfies never
    }
  }

  #rest(context: Context<Own>): void {
    const restMs = this.#searches.restMs(this.#view, context.now)
    context.startTimer('search', Math.max(restMs, BACKOFF_MS_MIN), { type: 'searchDue' })
  }

  #search(context: Context<Own>): void {
    const { settings, image } = this.#view
    this.#dirtiest = undefined
    if (!settings.flag('log.cleaner.enable')) return this.#rest(context)
    const isSearched = this.#searches.begin(this.#view, context.now)
    for (const { id, name, partitions } of image.topics.values()) {
      const config = this.#view.topicConfig(name)
      if (!isSearched(config)) continue
      for (const index of partitions.keys()) {
        if (!isPlacedOn(this.#view.thread, name, index)) continue
        const replica = this.#view.partition(id, index)
        if (replica === undefined) continue
        const isUncleanable = this.#uncleanable.get(replica) === config.maxDecompressedMessageBytes
        if (!isUncleanable) this.#waiting.push(replica)
      }
    }
    this.#lookAtNext(context)
  }

  #lookAtNext(context: Context<Own>): void {
    const replica = this.#waiting.pop()
    if (replica === undefined) return this.#begin(context)
    const options = { timeoutMs: ANSWER_TIMEOUT_MS, carry: replica }
    context.ask(replica, { type: 'clean', order: 'look' }, 'looked', options)
  }

  #looked({ goesOn, found }: CleaningAnswer, replica: Replica, context: Context<Own>): void {
    const dirtyRatio = goesOn && found !== undefined ? found.dirtyRatio : -1
    if (dirtyRatio > (this.#dirtiest?.dirtyRatio ?? -1)) this.#dirtiest = { replica, dirtyRatio }
    this.#lookAtNext(context)
  }

  #begin(context: Context<Own>): void {
    if (this.#dirtiest === undefined) return this.#rest(context)
    this.#order({ order: 'begin', means: resourcesFrom(this.#view) }, context)
  }

  #order(order: CleaningOrder, context: Context<Own>): void {
    if (this.#dirtiest === undefined) return
    const then = ({ look: 'looked', begin: 'begun', swap: 'swapped', finish: 'finished' } as const)[
      order.order
    ]
    const options = { timeoutMs: ANSWER_TIMEOUT_MS }
    context.ask(this.#dirtiest.replica, { type: 'clean', ...order }, then as 'swapped', options)
  }

  #work(context: Context<Own>): void {
    const round = this.#round
    if (round === undefined) return
    try {
      const step = round.step(STEP_BYTES)
      if (step.type === 'busy') return this.#pause(context)
      if (step.type === 'written') {
        sometimes('compaction.written')
        return this.#sync(step.segment.paths, { order: 'swap', segment: step.segment }, context)
      }
      const { recordsRead, recordsKept } = round.counts
      const removed = { records: recordsRead - recordsKept, isEarly: this.#searches.isEarly }
      // The new names must survive a power loss before the checkpoint relies on them.
      this.#sync([], { order: 'finish', endOffset: step.endOffset, removed }, context)
    } catch (error) {
      if (!(error instanceof StorageError) && !(error instanceof FileError)) throw error
      this.#failed(error, context)
    }
  }

  #pause(context: Context<Own>): void {
    const pauseMs = this.#pace.pause(context.now, STEP_BYTES, this.#bytesPerSecond)
    context.startTimer('work', pauseMs, { type: 'workDue' })
  }

  #resume(context: Context<Own>): void {
    const restMs = this.#pace.resumed(context.now, this.#bytesPerSecond)
    if (restMs > 0) return context.startTimer('work', restMs, { type: 'workDue' })
    this.#work(context)
  }

  get #bytesPerSecond(): number {
    return (
      this.#view.settings.number('log.cleaner.io.max.bytes.per.second') / this.#view.thread.count
    )
  }

  #sync(paths: readonly string[], order: CleaningOrder, context: Context<Own>): void {
    const synced = context.device('synced', { isCompletion: true })
    const folder = (this.#round as Compaction).folder
    context.doors.files.syncInBackground(
      [...paths, folder],
      (error) => void synced({ error, order }),
    )
  }

  #finished(context: Context<Own>): void {
    const { bytesRead = 0, bytesKept = 0 } = this.#round ?? {}
    context.count('compaction.rounds')
    context.count('compaction.bytesRead', bytesRead)
    context.count('compaction.bytesKept', bytesKept)
    this.#round = undefined
    this.#search(context)
  }

  /** A log with a damaged batch is left as it is, for the operator; any other failure may be gone next time. */
  #failed(error: Error & { readonly code: string }, context: Context<Own>): void {
    const round = this.#round
    const isBroken = error instanceof StorageError && error.isOfOneBatch && round?.isIntact === true
    if (isBroken && this.#dirtiest !== undefined) {
      this.#uncleanable.set(this.#dirtiest.replica, round.inflatedRecordBytesMax)
      context.count('compaction.uncleanable')
      this.#log(uncleanableLine(error, round.inflatedRecordBytesMax, context.timestamp))
    }
    this.#giveUp(context)
  }

  #giveUp(context: Context<Own>): void {
    this.#close()
    this.#rest(context)
  }

  #close(): void {
    const round = this.#round
    this.#round = undefined
    try {
      round?.close()
    } catch (error) {
      // Files that cannot be removed now are removed when the log is opened again.
      if (!(error instanceof FileError)) throw error
    }
  }
}

/** Kafka accepts any number for these settings; a round uses the nearest one that makes sense. */
function resourcesFrom({ settings, thread }: LogCompactorProps['view']): CleaningResources {
  const mapBytes = Math.floor(settings.number('log.cleaner.dedupe.buffer.size') / thread.count)
  const bufferBytes = Math.max(settings.number('log.cleaner.io.buffer.size') / 2, BUFFER_BYTES_MIN)
  const loadFactor = settings.number('log.cleaner.io.buffer.load.factor')
  return {
    map: {
      memoryBytes: Math.min(mapBytes, MAP_BYTES_MAX),
      loadFactor: Math.min(Math.max(loadFactor, LOAD_FACTOR_MIN), 1),
    },
    buffers: { read: new Uint8Array(bufferBytes), write: new Uint8Array(bufferBytes) },
  }
}

/** One per thread. */
export const logCompactorKind: ActorKind<LogCompactorProtocol, LogCompactorProps> = actorKind<
  LogCompactorProtocol,
  LogCompactorProps
>({
  name: 'log-compactor',
  create: (props: LogCompactorProps) => new LogCompactorActor(props),
})
