// How a replica removes old data: first the segments that its topic no longer retains, and after a delay their files.

import type { Context } from '@actorlog/runtime'
import type { RemovedRecords } from '../protocols/client-events.ts'
import type { ReplicaLog } from './replica-log.ts'

/** Files removed in one turn: giving back a gigabyte takes the file system a while. */
const FILES_A_TURN = 4
/** If the wall clock was set back, files stay longer than their delay: the checks are at least this far apart. */
const LOOK_MS_MIN = 100

/** The message that the partition sends itself, and answers by calling `removeDropped`. */
export interface Trimmable {
  removalDue(message: object): void
}

/** The retention of one replica's log. */
export class Trimming {
  readonly #data: ReplicaLog
  #hasTimer = false

  constructor(data: ReplicaLog) {
    this.#data = data
  }

  /** Drops the segments that the topic no longer retains; undefined unless that has raised the log start. */
  retain(context: Context<Trimmable>, countsFromArrival = false): RemovedRecords | undefined {
    const { log, config } = this.#data
    const { logStartOffset } = log
    const rules = countsFromArrival ? { ...config, countsFromArrival } : config
    const { reasons, sizeBytes } = log.retain(rules, context)
    if (reasons.length > 0) {
      context.count('retention.segments', reasons.length)
      context.count('retention.bytes', sizeBytes)
      this.segmentsDropped(context)
    }
    if (log.logStartOffset <= logStartOffset) return undefined
    const setting =
      reasons.at(-1) === 'size'
        ? `retention.bytes=${config.retentionBytes}`
        : `retention.ms=${config.retentionMs}`
    const offsets = { from: logStartOffset, to: log.logStartOffset }
    return { cause: 'retention', ...offsets, setting, isEarly: countsFromArrival }
  }

  /** Segments may have been dropped: their files are removed after one to two times `file.delete.delay.ms`. */
  segmentsDropped(context: Context<Trimmable>): void {
    const { log, config } = this.#data
    if (log.droppedFiles > 0) this.#wait(config.fileDeleteDelayMs, context)
  }

  /** Removes a few of the files whose delay is over. */
  removeDropped(context: Context<Trimmable>): void {
    this.#hasTimer = false
    const { log, config } = this.#data
    const { droppedFiles } = log
    const left = log.removeDropped(FILES_A_TURN, context.timestamp - config.fileDeleteDelayMs)
    if (left === 0) return
    const areMoreDue = droppedFiles - left === FILES_A_TURN
    this.#wait(areMoreDue ? 0 : Math.max(config.fileDeleteDelayMs, LOOK_MS_MIN), context)
  }

  #wait(afterMs: number, context: Context<Trimmable>): void {
    if (this.#hasTimer) return
    this.#hasTimer = true
    context.startTimer('removal', afterMs, { type: 'removalDue' })
  }
}
