// Turns the lines of JSON that a cluster has written into text for people.

import type { HistoryLine } from '@actorlog/cluster-history/history'
import { subjectText, timeOfDay } from '@actorlog/cluster-history/history'
import { logLineOf } from '@actorlog/telemetry'
import { printable } from '@actorlog/user-io/text'
import { plainLogText } from '../output/log-text.ts'

export function historyLineText(line: HistoryLine): string {
  const text =
    line.kind === 'omitted' ? `(${line.message})` : `${subjectText(line)}  ${line.message}`
  return printable(`${timeOfDay(line.timestamp)}  ${text}`)
}

/** For a line of the log file. Text, and JSON of an unknown form, stay as they are. */
export function terminalText(line: string): string {
  const json = jsonObjectOf(line)
  const text = json && textOf(json)
  return text === undefined ? line : `  ${printable(text)}`
}

export function jsonObjectOf(text: string): Record<string, unknown> | undefined {
  try {
    return text.startsWith('{') ? JSON.parse(text) : undefined
  } catch {
    return undefined
  }
}

function textOf(json: Record<string, unknown>): string | undefined {
  const logged = logLineOf(json)
  if (logged !== undefined) return plainLogText(logged).trimEnd()
  // The other lines are those of `start --json`.
  const { event, timestamp, text, note, warning, bootstrapServers, ms } = json
  if (event === 'ready') return `ready, KAFKA_BROKERS=${bootstrapServers}`
  if (event === 'stopped') return `stopped in ${ms} ms`
  if (warning !== undefined) return `warning: ${Object(warning).message}`
  if (typeof timestamp !== 'number' || typeof text !== 'string') return undefined
  return [timeOfDay(timestamp), event, text, note].filter(Boolean).join('  ')
}
