// The records of the `feed` workload.

import { DUPLICATE_EVENT_ID } from '@actorlog/chaos/faults/application'
import type { Plan } from '@actorlog/chaos/plan'
import { EXTRA_KINDS, type ExtraKind, FEED_WORKLOAD, type FeedParams } from '@actorlog/chaos/plan'
import { DEFAULT_VALUE, Field, feedAt } from '@actorlog/chaos/scenario'
import type { FinalLog, StoredRecord } from '../tap/final-logs.ts'
import { fieldOf } from '../tap/record-fields.ts'
import { identityOfText } from '../tap/record-summary.ts'
import type { RunPlan } from './run-plan.ts'
import { withNewId } from './unique-field.ts'

/** `{{random}}` stands for an amount or a count, which applications expect to be small. */
export const RANDOM_MAX = 1_000
/** These records have numbers of their own, so that their ids are those of no ordinary record. They fit 32 bits. */
const FIRST_NUMBERS = { aborted: 1_000_000_000, malformed: 2_000_000_000 }
/** Follows the first half of a value. */
const MALFORMED_END = '<malformed'

/** With `ordered: key`. They follow each other, so that work which is done side by side has them in hand at once. */
const RECORDS_PER_KEY = 3

/** A feed as it is run. */
export type Feed = FeedParams & {
  /** So many records in a row have one key. */
  readonly perKey?: number
}

/** The feeds of a plan. */
export function feedsOf(plan: Pick<Plan, 'workloads'> & Partial<Plan>): readonly Feed[] {
  return plan.workloads
    .filter(({ kind }) => kind === FEED_WORKLOAD)
    .map(({ params }) => withRepeatedKeys(plan, feedAt(new Field(params))))
}

/** The order of a key shows only if the key repeats. It may repeat only if nothing tells the records apart by it. */
function withRepeatedKeys(plan: Partial<Plan>, feed: FeedParams): Feed {
  const { expect = [], topics = [] } = plan
  const own = expect.filter((each) => 'to' in each).filter(({ from }) => from === feed.topic)
  if (feed.keys !== undefined || !own.some(({ ordered }) => ordered === 'key')) return feed
  const repeating = { ...feed, perKey: RECORDS_PER_KEY }
  const isId = (by: string): boolean => {
    const steps = Array.from({ length: 2 * RECORDS_PER_KEY }, (_, at) => at + 1)
    const ids = steps.map((step) => fieldOf(feedRecord(repeating, step, 0), by))
    return new Set(ids).size === steps.length
  }
  const mayNeedKeys =
    (plan.stores ?? plan.totals ?? plan.databases) !== undefined ||
    topics.some(({ config }) => config['cleanup.policy']?.includes('compact')) ||
    expect.some(
      (it) => !('to' in it) || [it.by, it.as].flat().some((path) => path?.startsWith('key')),
    )
  return !mayNeedKeys && isId('value') && own.every(({ by }) => isId(by)) ? repeating : feed
}

/** Whether the scenario gives the feed's values. */
export function hasOwnValues({ values }: FeedParams): boolean {
  return values.some((it) => it !== DEFAULT_VALUE)
}

/** Whether nobody has said what the records of a topic look like. */
export function isMadeUp(plan: Pick<Plan, 'workloads'>, topic: string): boolean {
  const feeds = feedsOf(plan).filter((feed) => feed.topic === topic)
  return feeds.length > 0 && !feeds.some(hasOwnValues)
}

/**
 * For a topic whose made-up records the application may reject, if it has further input. No request shows in advance
 * that the application fills a topic late, or only after a failure.
 */
export function ownTopicHint(plan: Pick<Plan, 'workloads'>, topic: string): string | undefined {
  const hasOther = feedsOf(plan).some((feed) => feed.topic !== topic && hasOwnValues(feed))
  return hasOther && isMadeUp(plan, topic)
    ? `if the application fills ${topic} itself, add --role ${topic}=retry`
    : undefined
}

/** The fields of the user's values into which the feeds write new ids, without `value.`. */
export function replacedFields(plan: Pick<Plan, 'workloads'>): RunPlan['replaced'] {
  return feedsOf(plan).flatMap(({ topic, unique }) =>
    unique === undefined ? [] : { topic, field: unique.replace(/^value\./, '') },
  )
}

/** For an application that seems to reject its input: the likeliest cause, if a feed has replaced a field. */
export function replacedHints(plan: Pick<Plan, 'workloads'>): string[] {
  return replacedFields(plan).map(
    ({ topic, field }) =>
      `actorlog has put new ids into the field ${field} of ${topic}; if ${field} refers to something that must exist, write {{n}} into another field, such as "eventId":"e-{{n}}", and no field is replaced`,
  )
}

/**
 * Whether each record that is fed to a topic has its own key or id, so that an equal record can only be a duplicate.
 */
export function hasDistinctRecords(feeds: readonly Feed[], topic: string): boolean {
  const [feed, other] = feeds.filter((each) => each.topic === topic)
  if (feed === undefined || other !== undefined || feed.keys !== undefined) return false
  return feedRecord(feed, 1, 0).key !== feedRecord(feed, 1 + (feed.perKey ?? 1), 0).key
}

/** The records of a log that a feed has written besides its ordinary ones. */
export function extrasOf(
  plan: Pick<Plan, 'workloads'> & Partial<Pick<Plan, 'faults'>>,
  { topic, records }: FinalLog,
): ReadonlyMap<StoredRecord, ExtraKind> {
  const feeds = feedsOf(plan).filter((feed) => feed.topic === topic)
  const kinds = new Set(feeds.flatMap(({ every = {} }) => Object.keys(every)))
  const isRepeating = plan.faults?.some(({ kind }) => kind === DUPLICATE_EVENT_ID)
  if (isRepeating && hasDistinctRecords(feeds, topic)) kinds.add('duplicate')
  const extras = new Map<StoredRecord, ExtraKind>()
  const digests = new Set<number>()
  for (const record of kinds.size === 0 ? [] : records) {
    const value = record.text?.value
    if (kinds.has('tombstone') && value === null) extras.set(record, 'tombstone')
    else if (kinds.has('malformed') && value?.endsWith(MALFORMED_END))
      extras.set(record, 'malformed')
    else if (kinds.has('duplicate') && digests.has(record.digest)) extras.set(record, 'duplicate')
    digests.add(record.digest)
  }
  return extras
}

/** The records that the feeds of a topic have aborted in their first `steps`, but for their timestamps. */
export function abortedRecords(
  plan: Pick<Plan, 'workloads'>,
  topic: string,
  steps: number,
): readonly FeedRecord[] {
  return feedsOf(plan).flatMap((feed) => {
    const every = feed.every?.aborted
    if (feed.topic !== topic || every === undefined) return []
    const length = Math.floor(Math.min(steps, feed.count ?? steps) / every)
    return Array.from({ length }, (_, at) =>
      feedRecord(feed, (at + 1) * every + FIRST_NUMBERS.aborted, 0),
    )
  })
}

/** The number of records that are due after this time. */
export function feedCount({ rate, count = Infinity }: FeedParams, elapsedMs: number): number {
  return Math.min(count, Math.floor((elapsedMs * rate) / 1000) + 1)
}

/** One record of a feed. */
export interface FeedRecord {
  readonly key: string
  readonly value: string | null
  readonly headers: readonly { readonly key: string; readonly value: string }[]
  /** Absent for an ordinary record. An `aborted` one is to be written in a transaction that is aborted. */
  readonly kind?: ExtraKind
}

/** The ordinary record of a feed's `step`, counted from 1; `timestamp` is the time in ms since 1970. */
export function feedRecord(
  feed: Feed,
  step: number,
  timestamp: number,
): FeedRecord & { readonly value: string } {
  const {
    topic,
    key: keyTemplate,
    keys,
    perKey = 1,
    values,
    unique,
    first = 1,
    headers = {},
  } = feed
  const n = first + step - 1
  const keyNumber = keys === undefined ? n - ((step - 1) % perKey) : first + ((step - 1) % keys)
  const keyUuid = uuidOf(`${topic} ${keyNumber}`)
  const key = filled(keyTemplate, { n: keyNumber, topic, uuid: keyUuid })
  // The default value has the key as its id, which must not repeat.
  if (perKey > 1 && !hasOwnValues(feed))
    return { ...feedRecord({ ...feed, perKey: 1 }, step, timestamp), key }
  const isUnique =
    keys === undefined && perKey === 1 && filled(keyTemplate, { n: 0, topic, uuid: '' }) !== key
  const seed = `${key}${isUnique ? '' : n}`
  const uuid = isUnique && key.includes(keyUuid) ? keyUuid : uuidOf(seed)
  const fields = { n, topic, key, random: 1 + (identityOfText(seed) % RANDOM_MAX), timestamp, uuid }
  const value = filled(values[(step - 1) % values.length] ?? '', fields)
  const renewal = first === 1 ? { round: Math.floor((step - 1) / values.length) } : { n }
  return {
    key,
    value: unique === undefined ? value : withNewId(value, unique, renewal),
    headers: Object.entries(headers).map(([name, it]) => ({
      key: name,
      value: filled(it, fields),
    })),
  }
}

function uuidOf(seed: string): string {
  return ['a', 'b', 'c']
    .map((salt) =>
      identityOfText(seed + salt)
        .toString(16)
        .padStart(14, '0')
        .slice(2),
    )
    .join('')
    .replace(/^(.{8})(.{4})(.{3})(.{3})(.{12}).*/, '$1-$2-4$3-8$4-$5')
}

/** What step `n` of a feed writes: its ordinary record, and the extra ones that are due after it. */
export function feedRecords(feed: FeedParams, n: number, timestamp: number): readonly FeedRecord[] {
  const record = feedRecord(feed, n, timestamp)
  const due = EXTRA_KINDS.filter((kind) => n % (feed.every?.[kind] ?? Number.NaN) === 0)
  const extras = due.map((kind): FeedRecord => {
    if (kind === 'duplicate') return { ...record, kind }
    if (kind === 'tombstone') return { ...record, value: null, kind }
    const own = feedRecord(feed, n + FIRST_NUMBERS[kind], timestamp)
    if (kind === 'aborted') return { ...own, kind }
    const half = [...own.value].slice(0, own.value.length / 2).join('')
    return { ...own, value: `${half}${MALFORMED_END}`, kind }
  })
  return [record, ...extras]
}

/** The template with these values in place of its placeholders. */
export function filled(
  template: string,
  values: Readonly<Record<string, string | number>>,
): string {
  return template.replace(/\{\{\s*(\w+)\s*\}\}/g, (text, name: string) =>
    String(values[name] ?? text),
  )
}
