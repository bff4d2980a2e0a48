// The filters of the history. The server, `logs` and the page of a trace all decide with these functions.

const SUGGESTIONS_MAX = 200

/** An event must match every name that is given. */
export interface HistoryFilter {
  readonly topic?: string | undefined
  readonly group?: string | undefined
  readonly client?: string | undefined
}

/** What a filter needs of an event. */
export interface EventNames {
  readonly kind: string
  readonly topics: readonly string[]
  /** A fact may be about two clients. */
  readonly otherClient?: string | undefined
  readonly group?: string | undefined
  readonly client?: string | undefined
}

/** In ms since 1970, with both ends. */
export interface TimeSpan {
  readonly from: number
  readonly to: number
}

/** Faults and gaps match every filter, since they may explain any other event. */
export function namesMatch(
  event: EventNames,
  { topic, group, client }: HistoryFilter,
  matches: (name: string, wanted: string) => boolean = Object.is,
): boolean {
  if (event.kind === 'fault' || event.kind === 'gap') return true
  const has = (wanted: string | undefined, names: readonly (string | undefined)[]): boolean =>
    wanted === undefined || names.some((name) => name !== undefined && matches(name, wanted))
  return (
    has(topic, event.topics) &&
    has(group, [event.group]) &&
    has(client, [event.client, event.otherClient])
  )
}

/** A run of like events is within every span that it touches. */
export function isWithin(
  timed: { readonly timestamp: number; readonly lastTimestamp?: number },
  { from, to }: TimeSpan,
): boolean {
  // Runners tell the end of a test in whole milliseconds, and cut off the rest.
  return Math.floor(timed.timestamp) <= to && (timed.lastTimestamp ?? timed.timestamp) >= from
}

/**
 * For a run of like events that touches the span: what of it lies outside. Only the times of its first and its last
 * event are known.
 */
export function overhangText(
  { timestamp, lastTimestamp = timestamp }: Parameters<typeof isWithin>[0],
  { from, to }: TimeSpan,
): string | undefined {
  if (timestamp < from)
    return lastTimestamp > to ? 'perhaps only earlier and later' : 'partly earlier'
  return lastTimestamp > to ? 'partly later' : undefined
}

/** The names of the first events, as suggestions for the filters. */
export function suggestedNames(
  events: readonly EventNames[],
): Record<keyof HistoryFilter, string[]> {
  const first = (names: readonly string[]): string[] =>
    [...new Set(names)].slice(0, SUGGESTIONS_MAX).sort()
  return {
    topic: first(events.flatMap((it) => it.topics)),
    group: first(events.flatMap((it) => it.group ?? [])),
    client: first(events.flatMap((it) => it.client ?? [])),
  }
}
