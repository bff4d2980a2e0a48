// Writes the changes of topics and groups to a file, so that `logs` has them after the cluster's end. They are not in
// the log file itself, whose lines scripts parse and count.

import { appendFileSync, statSync, writeFileSync } from 'node:fs'
import type { HistoryEvent } from '@actorlog/broker'
import { eventJson, omission } from '@actorlog/cluster-history/history'
import type { Warn } from '@actorlog/user-io'
import { changesFile, logFile } from '@actorlog/user-io/state-folder'
import { jsonLine, systemErrorText } from '@actorlog/user-io/text'
import type { Io } from '../io.ts'

const LINES_MAX = 200
const SPAN_MS = 2_000
const BYTES_MAX = 4 * 2 ** 20

const CHANGES: ReadonlySet<HistoryEvent['kind']> = new Set([
  'topic-created',
  'topic-deleted',
  'partitions-added',
  'joined',
  'assigned',
  'left',
  'disconnected',
  'removed',
  'offset-deleted',
  'share-offsets-deleted',
  'group-deleted',
  'gap',
])

/** Of one cluster of `start`. */
export class ChangeLog {
  readonly #path: string
  readonly #logPath: string
  readonly #warn: Warn
  /** The changes of the current span, written or not. */
  #count = 0
  #timer: NodeJS.Timeout | undefined
  #hasWarned = false

  constructor(env: Io['env'], name: string, warn: Warn) {
    this.#path = changesFile(env, name)
    this.#logPath = logFile(env, name)
    this.#warn = warn
  }

  readonly add = (event: HistoryEvent): void => {
    const isReset = event.kind === 'committed' && event.previousOffset !== undefined
    if (!isReset && !CHANGES.has(event.kind)) return
    this.#timer ??= setTimeout(this.flush, SPAN_MS).unref()
    if (++this.#count <= LINES_MAX) this.#write(eventJson(event))
  }

  /** Ends the span, and says how many of its changes were left out. */
  readonly flush = (): void => {
    clearTimeout(this.#timer)
    this.#timer = undefined
    if (this.#count > LINES_MAX)
      this.#write(omission(Date.now(), this.#count - LINES_MAX, 'they came too fast for the log'))
    this.#count = 0
  }

  #write(line: object): void {
    try {
      // Not every line of the log has a time, so its size says where a change belongs.
      const logBytes = sizeOf(this.#logPath)
      if (sizeOf(this.#path) > BYTES_MAX)
        emptyChanges(this.#path, logBytes, 'the file of the earlier changes was full')
      appendFileSync(this.#path, jsonLine({ logBytes, line }), { mode: 0o600 })
    } catch (error) {
      if (!this.#hasWarned)
        this.#warn(`'actorlog logs' will miss lines: ${systemErrorText(error) ?? String(error)}`)
      this.#hasWarned = true
    }
  }
}

/** Begins the file anew, with a line that says why the earlier changes are gone. */
export function emptyChanges(path: string, logBytes: number, why: string): void {
  writeFileSync(path, jsonLine({ logBytes, line: omission(Date.now(), undefined, why) }), {
    mode: 0o600,
  })
}

function sizeOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0
}
