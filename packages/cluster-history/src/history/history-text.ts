// A history for people and as JSON.
import type { History, HistoryEvent } from '@actorlog/broker'
import { overhangText, type TimeSpan } from '@actorlog/console/history-filter'
import { secondsAfter } from '@actorlog/console/seconds'
import { plural, printable } from '@actorlog/user-io/text'
import { durationText, eventText, subjectText, wordingOf } from './event-text.ts'

/** The lines that a failed test gets. */
export const END_LINES = 30
/** Like events of several partitions share a line, if they are this close. */
const SAME_LINE_MS = 250
const ITEMS_MAX = 4
/** A longer client id moves only its own line. */
const SUBJECT_WIDTH_MAX = 28
const MINUTE_MS = 60_000

/** A history whose events may be those of the containers of `exec --testcontainers`. */
export interface ShownHistory extends History {
  readonly events: readonly (HistoryEvent & { readonly container?: string })[]
}

/** Left out: all lines. */
export interface HistoryEnd {
  readonly lines: number
  /** Ends the line that counts the earlier lines. */
  readonly howToSeeAll: string
}

interface Line {
  readonly timestamp: number
  lastTimestamp: number
  readonly subject: string
  readonly before: string
  readonly items: string[]
  readonly after: string
}

/** The history of several clusters. */
export function sumOfHistories(
  all: readonly ShownHistory[],
  eventsMax: number = Number.POSITIVE_INFINITY,
): ShownHistory {
  const events = all.flatMap((it) => it.events).sort((a, b) => a.timestamp - b.timestamp)
  const excess = Math.max(0, events.length - eventsMax)
  return {
    startedAt: Math.min(...all.map((it) => it.startedAt)),
    events: events.slice(excess),
    dropped: all.reduce((sum, it) => sum + it.dropped, excess),
  }
}

/**
 * A heading that begins with `title`, and the lines; none for an empty history. A line says if it reaches beyond
 * `span`.
 */
export function historyLines(
  history: ShownHistory,
  title: string,
  end?: HistoryEnd,
  span?: TimeSpan,
): string[] {
  const { startedAt, dropped } = history
  const all = linesOf(history.events)
  const lines = all.slice(Math.max(0, all.length - (end?.lines ?? all.length)))
  if (all.length + dropped === 0) return []
  const time = ({ timestamp }: Line): string => secondsAfter(startedAt, timestamp)
  const widthOf = (text: (line: Line) => string): number =>
    lines.reduce((most, line) => Math.max(most, text(line).length), 0)
  const timeWidth = widthOf(time)
  const subjectWidth = Math.min(
    SUBJECT_WIDTH_MAX,
    widthOf((it) => it.subject),
  )
  const omitted = all.length - lines.length
  return [
    `${title}, in seconds after ${timeOfDay(startedAt)}:`,
    ...(dropped > 0 ? [`(the history has dropped its ${plural(dropped, 'oldest event')})`] : []),
    ...(omitted > 0 ? [`(${plural(omitted, 'earlier line')}${end?.howToSeeAll})`] : []),
    ...lines.map((line) => {
      const overhang = span && overhangText(line, span)
      const text =
        line.before +
        line.items.join(', ') +
        line.after +
        durationText(line.lastTimestamp - line.timestamp) +
        (overhang ? ` (${overhang})` : '')
      return printable(
        `${time(line).padStart(timeWidth)}  ${line.subject.padEnd(subjectWidth)}  ${text}`,
      )
    }),
  ]
}

/** With `tail`, only so many of the last events. */
export function historyJson(
  { startedAt, events, dropped }: ShownHistory,
  tail: number = events.length,
): object {
  const omitted = Math.max(0, events.length - tail)
  return {
    startedAt: Math.floor(startedAt),
    events: events.slice(omitted).map(eventJson),
    omitted,
    dropped,
  }
}

export function eventJson(event: HistoryEvent): object {
  const [timestamp, lastTimestamp] = [event.timestamp, event.lastTimestamp].map(Math.floor)
  // Programs rely on `isAgain` for every second response, of which a refetch is one.
  const refetch = event.kind === 'sent' && event.isRefetch && { isAgain: true }
  return {
    ...event,
    ...refetch,
    timestamp,
    lastTimestamp,
    afterOffset: undefined,
    message: eventText(event),
  }
}

/** In local time, like the brokers' log lines. */
export function timeOfDay(timestamp: number): string {
  const offsetMs = new Date(timestamp).getTimezoneOffset() * MINUTE_MS
  return new Date(timestamp - offsetMs).toISOString().slice(11, 23)
}

/** The result gives the end of an event's text, which names its container if the events are of several clusters. */
export function containerSuffixes(
  events: ShownHistory['events'],
): (event: ShownHistory['events'][number]) => string {
  const hasSeveral = new Set(events.map((it) => it.container)).size > 1
  return ({ container }) =>
    hasSeveral && container !== undefined ? ` (container ${container})` : ''
}

function linesOf(events: ShownHistory['events']): Line[] {
  const suffixOf = containerSuffixes(events)
  /** By client id: the group that all its fetches are for, if an earlier line has named it; else null. */
  const groups = new Map<string | undefined, string | null>()
  for (const { kind, client, group } of events) {
    if (kind === 'joined' && !groups.has(client)) groups.set(client, group)
    else if ((kind === 'joined' || kind === 'sent') && groups.get(client) !== (group ?? null))
      groups.set(client, null)
  }
  const lines: Line[] = []
  for (const event of events) {
    const { timestamp, lastTimestamp, client } = event
    const { before, item, after: rest = '' } = wordingOf(event, !groups.get(client))
    const after = rest + suffixOf(event)
    const subject = subjectText(event)
    const last = lines.at(-1)
    const isAlike = last?.subject === subject && last.before === before && last.after === after
    if (
      isAlike &&
      item !== undefined &&
      last.items.length < ITEMS_MAX &&
      timestamp - last.timestamp <= SAME_LINE_MS
    ) {
      last.items.push(item)
      last.lastTimestamp = Math.max(last.lastTimestamp, lastTimestamp)
    } else
      lines.push({
        timestamp,
        lastTimestamp,
        subject,
        before,
        items: item === undefined ? [] : [item],
        after,
      })
  }
  return lines
}
