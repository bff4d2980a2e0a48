// Compares a total, such as the sum of all balances, with the inputs that add to it.

import { isStore } from '@actorlog/chaos/plan'
import type { Output } from '../roles/declared.ts'
import { retriedCopies } from '../roles/retried-records.ts'
import { fieldOf, idFinder, pathsOf, type RecordText } from '../tap/record-fields.ts'
import { comparisonsOf } from './compare.ts'
import type { ApplicationEvidence, Located } from './evidence.ts'
import { extrasOf, feedsOf } from './feed.ts'
import { isGivenUp } from './progress.ts'
import { mayAddUpTo, outsideOf, plainChoice, sumOf } from './subset-sums.ts'

/** A total may also go down with its inputs, and may be kept in cents. */
const FACTORS = [1, -1, 100, -100, 0.01, -0.01]
/** Of so many topics, each may add, subtract or do nothing. More must all add. */
const SOURCES_MAX = 4
/** So many of the first and the last inputs are searched for their fields. */
const SAMPLES = 12
/** Of the smallest amount: what a column of floating-point numbers may be off by. */
const TOLERANCE = 0.01
const REQUESTS = 'the requests'

/** One input. */
export interface Addend {
  /** The same in every look at the run. */
  readonly name: string
  /** Its topic, or the requests. */
  readonly source: string
  readonly text: RecordText | undefined
  readonly located?: Located
  /**
   * `due`: committed, or accepted. `uncommitted`: it may still wait in a batch. `unknown`: a request without a
   * response, or a dead letter, which may have been added or not.
   */
  readonly state: 'due' | 'uncommitted' | 'unknown'
  /** Its fate was unknown at the comparison before too. */
  readonly isOverdue?: boolean
}

/** What a total adds up: `count` or a field, times a factor for each source. */
export interface Measure {
  readonly of: string
  readonly factors: ReadonlyMap<string, number>
}

/** How the change of a total compares with its inputs. */
export type Balance =
  /** `complete`: it has all of them. `committed`: just those that are committed. `shown` are of unknown fate. */
  | { readonly type: 'complete' | 'committed'; readonly shown: readonly Addend[] }
  /** So many inputs are of unknown fate that those which it has may make up for one that it lacks. */
  | { readonly type: 'ambiguous'; readonly unknown: number }
  /** `difference` is what it has beyond the nearest right value. `pending`: uncommitted inputs may explain that. */
  | { readonly type: 'doubled' | 'lost' | 'pending'; readonly difference: number }

/** Why a total has no value to compare: it cannot be read, or keeps changing without input. */
export type Unread =
  { readonly cause: 'command' | 'logs'; readonly problem: string } | { readonly cause: 'restless' }

/** One comparison of a total, and with it the fate of the inputs since the one before. */
export type TotalRow = {
  /** The fault after which it was made, and the only application that this has hit. */
  readonly step: string | undefined
  readonly application: string | undefined
} & (
  | {
      readonly fate: 'delivered'
      /** What duplicates have added that the application need not recognize. */
      readonly byDuplicates?: number
    }
  | ({ readonly fate: 'undecided' } & Unread)
  | { readonly fate: 'undecided'; readonly cause: 'ambiguous'; readonly unknown: number }
  /** It lacks inputs, and some have turned up in an output whose role the user must declare. */
  | { readonly fate: 'undecided'; readonly cause: 'role'; readonly place: Output }
  /** It is too high, but may be a relay's position in that column. */
  | {
      readonly fate: 'undecided'
      readonly cause: 'position'
      readonly column: string
      readonly excuse: string
    }
  /** `uncommitted`: inputs may yet come. `rounding`: it is off by less than any input. */
  | {
      readonly fate: 'undecided'
      readonly cause: 'uncommitted' | 'rounding'
      readonly difference: number
      /** What the row becomes if later inputs are added, and the difference is not made up. */
      readonly loss?: TotalRow
    }
  | {
      readonly fate: 'doubled' | 'lost'
      /** When it was last right, and when it was found wrong. */
      readonly sinceMs: number
      readonly atMs: number
      readonly value: number
      readonly difference: number
      /** The only input since then whose amount is the difference. */
      readonly input: Located | undefined
      /** How many committed records since then no application has fetched. */
      readonly unfetched: number
    }
)

/** The inputs of a run on their way into one total. */
export interface TotalHop {
  /** `the total`, `total 2`. */
  readonly name: string
  /** `the sum of accounts.balance`, if that is known. */
  readonly title?: string
  readonly measure: Measure
  /** The inputs that it may have or not, each with the time at which that was first so. */
  readonly unknown: ReadonlyMap<string, number>
  readonly rows: readonly TotalRow[]
}

/** That of the total at this position of the plan. */
export function totalName(at: number): string {
  return at === 0 ? 'the total' : `total ${at + 1}`
}

/** The inputs of a run. Each of `wholes` has the history of one application. */
export function addendsOf(wholes: readonly ApplicationEvidence[]): Addend[] {
  const [first] = wholes
  if (first === undefined) return []
  const { plan, logs, history } = first
  const fed = [...new Set(feedsOf(plan).map(({ topic }) => topic))].flatMap((it) =>
    logs.ofTopic(it),
  )
  const records = fed.flatMap((log) => {
    const { topic, partition } = log
    const extras = extrasOf(plan, log)
    const readers = wholes.flatMap((each) =>
      each.history.reads
        .filter((it) => it === each.history.readsOf(log))
        .map((reads) => ({ each, reads })),
    )
    return log.records.flatMap((record): Addend[] => {
      if (extras.has(record) || retriedCopies(first).has(record)) return []
      const { text, offset } = record
      const isDue =
        readers.length > 0 && readers.every(({ each, reads }) => isGivenUp(each, reads, offset))
      const state = isDue ? 'due' : 'uncommitted'
      const located = { topic, partition, record }
      return [{ name: `${topic} ${partition} ${offset}`, source: topic, text, located, state }]
    })
  })
  const { accepted, unknown } = history.http
  const requests = [...accepted, ...unknown].map(({ id, body = null }, at): Addend => {
    const text = { key: id, value: body, headers: [] }
    const state = at < accepted.length ? 'due' : 'unknown'
    return { name: id, source: REQUESTS, text, state }
  })
  return [...records, ...requests]
}

/** The same inputs, of which those of unknown fate are due if a store has their id. */
export function withStoredDue(
  addends: readonly Addend[],
  wholes: readonly ApplicationEvidence[],
): Addend[] {
  const stored = new Set(
    wholes
      .flatMap(comparisonsOf)
      .flatMap(({ matches }) => matches)
      .filter(({ outputs }) => outputs.some(({ topic }) => isStore(topic)))
      .flatMap(({ inputs }) => inputs.map(({ record }) => record)),
  )
  return addends.map((each) =>
    each.state === 'unknown' && each.located && stored.has(each.located.record)
      ? { ...each, state: 'due' }
      : each,
  )
}

/** Whether an application has yet to commit records that it, or another application, has written. */
export function hasRelayedWork(wholes: readonly ApplicationEvidence[]): boolean {
  return wholes.some((each) =>
    each.history.reads.some((reads) => {
      const last = each.logs.of(reads)?.records.at(-1)
      const isFed = feedsOf(each.plan).some(({ topic }) => topic === reads.topic)
      return !isFed && last && reads.commits.length > 0 && !isGivenUp(each, reads, last.offset)
    }),
  )
}

/** The inputs that are due, and whose record the readers of its topic have passed without fetching it. */
export function skippedAmong(
  addends: readonly Addend[],
  wholes: readonly ApplicationEvidence[],
): Addend[] {
  const skipped = (wholes[0]?.logs.all ?? []).flatMap((log) => {
    const readers = wholes.flatMap(({ history }) => history.readsOf(log) ?? [])
    return log.records.filter(
      ({ offset }) =>
        readers[0] && readers.every((it) => offset < it.position && !it.wasFetched(offset)),
    )
  })
  const idsIn = idFinder(new Set(addends.map(({ name }) => name)))
  const requests = new Set(skipped.flatMap(({ text }) => idsIn(text)))
  const wasFetched = (input: Located): boolean =>
    wholes.some(({ history }) => history.readsOf(input)?.wasFetched(input.record.offset))
  return addends.filter(
    ({ name, located, state }) =>
      state === 'due' && (located ? !wasFetched(located) : requests.has(name)),
  )
}

/** What an input adds. */
export function amountOf({ of, factors }: Measure, { source, text }: Addend): number {
  return (factors.get(source) ?? 0) * (of === 'count' ? 1 : Number(fieldOf(text, of)) || 0)
}

/** `count`, the fields that hold numbers, and the lengths of lists, such as `value.items.length`. */
export function fieldsOf(addends: readonly Addend[]): string[] {
  const paths = new Set(
    addends
      .slice(0, SAMPLES)
      .concat(addends.slice(-SAMPLES))
      .flatMap(({ text }) => pathsOf(text)),
  )
  return [
    'count',
    ...[...paths].filter((it) => addends.some(({ text }) => Number(fieldOf(text, it)))),
    ...new Set(
      [...paths].flatMap((it) => /^(.+?)\.0(\.|$)/.exec(it)?.[1]?.concat('.length') ?? []),
    ),
  ]
}

/** The measures that a total may have, the plainest first. */
export function measuresOf(addends: readonly Addend[], of: string | undefined): Measure[] {
  const sources = [...new Set(addends.map(({ source }) => source))]
  const choices = sources.length > SOURCES_MAX ? [1] : [1, -1, 0]
  const signs = sources
    .reduce<number[][]>((all) => all.flatMap((it) => choices.map((sign) => [...it, sign])), [[]])
    .filter((each) => each.find((sign) => sign !== 0) === 1)
  return FACTORS.flatMap((factor) =>
    signs.flatMap((each) => {
      const factors = new Map(sources.map((source, at) => [source, factor * (each[at] ?? 0)]))
      return (of ? [of] : fieldsOf(addends)).map((field) => ({ of: field, factors }))
    }),
  )
}

/** Whether no input changes the total, as no transfer changes the sum of all balances. */
export function isConstant({ factors }: Measure): boolean {
  return [...factors.values()].every((factor) => factor === 0)
}

/** `the sum of value.amount of deposits`. */
export function measureText({ of, factors }: Measure): string {
  const parts = [...factors]
    .filter(([, factor]) => factor !== 0)
    .map(([source, factor], at) => {
      const sign = factor < 0 ? 'minus ' : at > 0 ? 'plus ' : ''
      const times = Math.abs(factor) === 1 ? '' : `${Math.abs(factor)} times `
      return `${sign}${times}${of === 'count' ? 'the count' : `the sum of ${of}`} of ${source}`
    })
  return parts.join(' ') || 'constant'
}

/** Compares the change of a total from the value `from` with the inputs since then. */
export function balanceOf(
  measure: Measure,
  addends: readonly Addend[],
  change: number,
  from = 0,
): Balance {
  const amounts = (state?: Addend['state']): number[] =>
    addends.flatMap((each) => ((state ?? each.state) === each.state ? amountOf(measure, each) : []))
  const [uncommitted, unknown] = [amounts('uncommitted'), amounts('unknown')]
  const smallest = amounts().reduce((least, it) => (it ? Math.min(least, Math.abs(it)) : least), 1)
  const tolerance = TOLERANCE * smallest + 2 * Number.EPSILON * Math.abs(from)
  const beyond = change - sumOf(amounts('due'))
  const rest = beyond - sumOf(uncommitted)
  for (const [type, sum] of [
    ['complete', rest],
    ['committed', beyond],
  ] as const) {
    const shown = shownAmong(measure, addends, sum, tolerance)
    if (shown !== undefined) return { type, shown }
  }
  if ([rest, beyond].some((sum) => mayAddUpTo(unknown, sum, tolerance)))
    return { type: 'ambiguous', unknown: unknown.length }
  const outside = outsideOf([...uncommitted, ...unknown], beyond)
  const difference = outsideOf(unknown, rest) || rest
  if (Math.abs(outside) <= tolerance && uncommitted.length > 0)
    return { type: 'pending', difference }
  return { type: difference * sumOf(amounts()) > 0 ? 'doubled' : 'lost', difference }
}

/** The inputs of unknown fate that make up this sum. Those that were missing before are seldom added later. */
function shownAmong(
  measure: Measure,
  addends: readonly Addend[],
  sum: number,
  tolerance: number,
): readonly Addend[] | undefined {
  const all = addends
    .filter(({ state }) => state === 'unknown')
    .map((addend) => ({ addend, amount: amountOf(measure, addend) }))
    .filter(({ amount }) => amount !== 0)
  const recent = all.filter(({ addend }) => !addend.isOverdue)
  const choice = plainChoice(recent, sum, tolerance) ?? plainChoice(all, sum, tolerance)
  return choice?.map(({ addend }) => addend)
}

/** Without the noise of floating-point sums. */
export function numberText(value: number): string {
  return String(Number.isInteger(value) ? value : Number(value.toFixed(6)))
}
