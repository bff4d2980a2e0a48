// Formats the brokers' log lines: as text on a terminal, otherwise as JSON.

import { formatLogLine, isEnabled, type LogLine } from '@actorlog/telemetry'
import { printable, printableJson } from '@actorlog/user-io/text'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'

const minuteMs = 60_000

/** One line with its line end; empty if its level is not shown. */
export function logText(line: LogLine, io: Io, globals: Globals): string {
  const least = globals.quiet ? 'error' : globals.verbose ? 'info' : 'warn'
  if (!isEnabled(line.level, least)) return ''
  return globals.json || io.stderr.isTTY !== true ? jsonLogText(line) : plainLogText(line)
}

/** One line for programs, with its line end. */
export function jsonLogText(line: LogLine): string {
  return `${printableJson(formatLogLine(line, 'json'))}\n`
}

/** One line for people, with its line end. */
export function plainLogText(line: LogLine): string {
  // Convert to local time, like all other times on the screen.
  const offsetMs = new Date(line.timestamp).getTimezoneOffset() * minuteMs
  return `${printable(formatLogLine({ ...line, timestamp: line.timestamp - offsetMs }, 'text'))}\n`
}
