// Reads the file that `ChangeLog` writes.

import { type HistoryLine, omission } from '@actorlog/cluster-history/history'
import { jsonObjectOf } from './line-text.ts'
import type { LogReader } from './log-reader.ts'

/** One line of that file. */
export interface Change {
  /** The size of the log file when the change was written. */
  readonly logBytes: number
  readonly line: HistoryLine
}

/** All that were written since the last call. */
export function readChanges(reader: LogReader): Change[] {
  const changes: Change[] = []
  for (let lines = reader.read(); lines !== undefined; lines = reader.read()) {
    for (const text of lines) {
      const value = jsonObjectOf(text)
      const at = changes.at(-1)?.line.timestamp ?? Date.now()
      // A full disk may have cut a line off.
      changes.push(
        isChange(value)
          ? value
          : { logBytes: 0, line: omission(at, undefined, 'a line is damaged') },
      )
    }
  }
  return changes
}

function isChange(value: unknown): value is Change {
  const { logBytes, line } = Object(value)
  return (
    typeof logBytes === 'number' &&
    typeof line?.timestamp === 'number' &&
    typeof line.message === 'string'
  )
}
