// Compares a history with the clients' account, in both directions. It knows only the types of the history.
import type { Activity, HistoryEvent } from '@actorlog/broker'
import { type Account, assignmentText, type Entry, type Fields, range } from './account.ts'

/** The clocks round to milliseconds. */
const ROUNDING_MS = 2
/** How long before its gap a broker may have had events that nobody had fetched. */
const GAP_MS = 2_000

/** Each event must use up its own entries of the account, and only optional entries may remain. */
export function judgeEvents(account: Account, events: readonly HistoryEvent[]): string[] {
  const faults: string[] = []
  const unused = new Set([...account.entries].sort((a, b) => a.to - b.to))
  const found: (Entry | undefined)[][] = []
  // A long run of sent records, or a run without a group, fits more entries. So it chooses last.
  const vagueness = (it: HistoryEvent): number =>
    it.kind !== 'sent' ? 0 : it.lastTimestamp - it.timestamp + (it.group === undefined ? 1e9 : 0)
  for (const [at, event] of [...events.entries()].sort(
    ([, a], [, b]) => vagueness(a) - vagueness(b),
  )) {
    const take = (claim: Fields): Entry | undefined => {
      const entry = [...unused].find((it) => isDuring(it, event) && agrees(it, claim))
      if (entry !== undefined) unused.delete(entry)
      return entry ?? earlierMarker(account, event, claim)
    }
    found[at] = entriesOf(event, take)
  }
  let latest = { from: 0, event: {} }
  for (const [at, event] of events.entries()) {
    const entries = found[at] ?? []
    const [first] = entries
    if (entries.includes(undefined)) faults.push(`false: ${JSON.stringify(event)}`)
    if (first === undefined || first.isOptional) continue
    if (first.to < latest.from)
      faults.push(`out of order: ${JSON.stringify(event)} after ${JSON.stringify(latest.event)}`)
    if (first.from > latest.from) latest = { from: first.from, event }
  }
  const gaps = events.filter(({ kind }) => kind === 'gap')
  for (const { fields, isOptional, from, to } of unused) {
    const isInGap = gaps.some(({ timestamp }) => from <= timestamp && to >= timestamp - GAP_MS)
    if (!isOptional && !isInGap) faults.push(`missing: ${JSON.stringify({ ...fields, from, to })}`)
  }
  return faults
}

/** After a gap, the counts may be too low. */
export function judgeCounts({ entries, clients }: Account, activity: Activity): string[] {
  const all = entries.flatMap(({ fields, isOptional }) => (isOptional ? [] : [fields]))
  const named = (field: string, ...kinds: string[]): Set<unknown> =>
    new Set(all.filter((it) => kinds.includes(String(it['kind']))).map((it) => it[field]))
  const compare = (what: string, own: ReadonlySet<unknown>, told: readonly unknown[]): string[] => [
    ...told.filter((it) => !own.has(it)).map((it) => `false among the ${what}: ${it}`),
    ...[...own]
      .filter((it) => !activity.gap && !told.includes(it))
      .map((it) => `missing among the ${what}: ${it}`),
  ]
  const records = all.filter((it) => it['kind'] === 'written' && !it['isDuplicate']).length
  const isCounted = activity.gap ? activity.records <= records : activity.records === records
  const hasGap = entries.some(({ fields }) => fields['kind'] === 'gap')
  const falseRepeats = activity.repeats.filter(
    ({ group, topicId, partition, firstOffset, lastOffset, isRefetch }) =>
      !range(firstOffset, lastOffset).some((offset) => {
        const repeat = Object.entries({ group, topicId, partition, offset })
        return all.some(
          (it) =>
            (it['isAgain'] || (isRefetch && it['isRefetch'])) &&
            repeat.every(([name, value]) => it[name] === value),
        )
      }),
  )
  return [
    ...(isCounted ? [] : [`false count: ${activity.records} records for ${records}`]),
    ...(activity.gap && !hasGap ? [`false gap: ${activity.gap}`] : []),
    ...compare('clients', clients, activity.clients),
    ...compare('topics', named('topic', 'topic-created'), activity.topics),
    ...compare('groups', named('group', 'joined', 'committed'), activity.groups),
    ...falseRepeats.map((it) => `false repeat: ${JSON.stringify(it)}`),
  ]
}

/** The entries that an event stands for; undefined for each claim that has no entry. */
function entriesOf(
  event: HistoryEvent,
  take: (claim: Fields) => Entry | undefined,
): (Entry | undefined)[] {
  const times = range(1, event.times ?? 1)
  const offsets = (first: number, last: number): (Entry | undefined)[] =>
    first > last ? [undefined] : range(first, last).map((offset) => take({ ...event, offset }))
  switch (event.kind) {
    case 'written': {
      const found = offsets(event.firstOffset, event.lastOffset)
      return found.filter(Boolean).length === event.records ? [found[0], found.at(-1)] : [undefined]
    }
    case 'sent': {
      const found = times.flatMap(() => offsets(event.firstOffset, event.lastOffset))
      const hasRecord = found.some((it) => it?.isOptional === false)
      return hasRecord ? found : [undefined]
    }
    case 'acknowledged':
    case 'archived': {
      const found = times.flatMap(() =>
        offsets(event.firstOffset, event.lastOffset).filter(Boolean),
      )
      return found.length === event.records * times.length ? found : [undefined]
    }
    case 'looked-up':
      return event.offsets.flatMap(({ partition, offset, lastOffset }) =>
        (lastOffset === undefined ? [offset] : [offset, lastOffset]).map((answer) =>
          take({ ...event, partition, offset: answer }),
        ),
      )
    case 'records-deleted': {
      if (event.cause === 'compaction') {
        const candidates = range(event.firstOffset ?? 0, event.lastOffset)
        return range(1, event.records || 1).map(() =>
          candidates.reduce<Entry | undefined>(
            (found, offset) => found ?? take({ ...event, offset }),
            undefined,
          ),
        )
      }
      const found = offsets(event.firstOffset ?? 0, event.lastOffset)
      return event.firstOffset === undefined ? [found.find(Boolean), found.at(-1)] : found
    }
    case 'committed': {
      // A run names only its first commit and its last.
      const first = take({ ...event, offset: event.firstOffset })
      if (event.offset === event.firstOffset) return [first]
      const later = range(event.firstOffset + 1, event.offset)
      return [
        first,
        later.map((offset) => take({ ...event, offset, previousOffset: undefined })).at(-1),
      ]
    }
    case 'positioned': {
      // Without a group, a jump may be that from one consumer to another.
      const isGuess = !event.isFirst && event.group === undefined && event.origin === undefined
      return [isGuess ? undefined : take({ ...event })]
    }
    case 'joined':
    case 'assigned': {
      const assignment = assignmentText(event.assignment ?? [])
      const joined = event.kind === 'joined' ? [take({ ...event })] : []
      return [...joined, take({ ...event, kind: 'assigned', assignment })]
    }
    default:
      return times.map(() => take({ ...event }))
  }
}

/** A range without a group may join two consumers of one client id, across a marker that either has got earlier. */
function earlierMarker(
  { entries }: Account,
  event: HistoryEvent,
  claim: Fields,
): Entry | undefined {
  if (event.kind !== 'sent' || event.group !== undefined) return undefined
  if (claim['offset'] === event.firstOffset || claim['offset'] === event.lastOffset)
    return undefined
  return entries.find((it) => it.isOptional && it.to <= event.timestamp && agrees(it, claim))
}

function isDuring({ from, to }: Entry, { timestamp, lastTimestamp }: HistoryEvent): boolean {
  return from <= lastTimestamp + ROUNDING_MS && to >= timestamp - ROUNDING_MS
}

function agrees({ fields, unknown }: Entry, claim: Fields): boolean {
  return Object.entries(fields).every(
    ([name, value]) => claim[name] === value || (name in unknown && claim[name] === unknown[name]),
  )
}
