// Decides what is checked in a database: which tables, columns, counts and sums; and what the user must excuse.

import type { Plan } from '@actorlog/chaos/plan'
import { plural } from '@actorlog/io-interfaces/wording'
import { slowWriterHint } from '../facts/job-interval.ts'
import type { UncheckedTable } from '../facts/run-plan.ts'
import type { Addend } from '../facts/totals.ts'
import { fieldOf } from '../tap/record-fields.ts'
import { ANY_COUNT, unchecked } from './excuses.ts'
import { type Candidate, doubledCount, type FoundStore, followedTables } from './followed-tables.ts'
import {
  type Following,
  type FoundTotal,
  totalsOf,
  unsummed,
  withFollowedColumn,
} from './found-totals.ts'
import { type Inputs, idFieldsOf, type Trace } from './id-places.ts'
import { type Survey, type Table, type TableSurvey, tableName } from './survey.ts'

/** Each is read every second or so. */
const STORES_MAX = 24
const TOTALS_MAX = 8
const NAMES_MAX = 12

/** What the run without faults has given the application. */
export interface Given extends Pick<Plan, 'jobInterval'> {
  readonly inputs: readonly Inputs[]
  /** For each start, the inputs since then. */
  readonly addends: readonly (readonly Addend[])[]
  /** The topics to which the applications have sent most of these ids. */
  topicsWith?(ids: ReadonlySet<string>): readonly string[]
}

/** What is checked in the databases of a run, and what is not. */
export interface DatabaseFindings {
  readonly stores: readonly FoundStore[]
  readonly totals: readonly FoundTotal[]
  readonly unchecked: readonly UncheckedTable[]
  /** The tables in which ids were seen, checked or not. */
  readonly traced: ReadonlySet<Table>
  /** Those of them that were emptied again. */
  readonly queues: readonly Candidate[]
  /** For a store, the table in which its inputs were seen to wait. */
  readonly inboxes: ReadonlyMap<FoundStore, Table>
  /** Whether every input has shown in a store or a total. */
  readonly isComplete: boolean
}

/** The same survey and inputs always give the same findings. */
export function findingsIn({ tables }: Pick<Survey, 'tables'>, given: Given): DatabaseFindings {
  const found = followedTables(tables, given.inputs)
  const stores = found.stores.slice(0, STORES_MAX)
  const sources = stores.flatMap((each) => each.sources)
  const followingOf = (table: Table): Following => {
    const { count } = sources.find((it) => it.table === table) ?? {}
    return count === undefined ? 'none' : count.type === 'exactly' ? 'same-rows' : 'varying-rows'
  }
  const queues = found.others.filter(({ traces }) => traces.every(({ count }) => count === 0))
  const isQueue = (table: Table): boolean => queues.some(({ survey }) => survey.table === table)
  // A balance comes before the amounts of rows that are followed anyway.
  const sums = [true, false].flatMap((isOnlyCheck) =>
    tables
      .filter(
        ({ table }) => (followingOf(table) !== 'same-rows') === isOnlyCheck && !isQueue(table),
      )
      .flatMap((each) => totalsOf(each, given.addends, followingOf(each.table))),
  )
  const relayed = stores
    .flatMap((it) => it.candidates)
    .flatMap((it) => (sums[0] && topicsAfter(it, given)[0] ? it.survey : []))
  const totals = sums.slice(0, TOTALS_MAX).map((each) => withFollowedColumn(each, relayed))
  const growing = totals.filter(({ measure }) => measure !== undefined)
  const whyUnchecked = ({ table, skipped, changed }: TableSurvey): UncheckedTable[] => {
    const other = found.others.find(({ survey }) => survey.table === table)
    const isAdded = growing.some((it) => it.table === table)
    if (skipped !== undefined)
      return isAdded ? [] : [{ ...unchecked(table, skipped), allowsFaults: true }]
    if (followingOf(table) === 'varying-rows' && !isAdded && !table.isUncounted) {
      const own = stores.flatMap((it) => it.candidates).find((it) => it.survey.table === table)
      const doubled = own ? doubledCount(own) : 0
      const reason =
        doubled > 0
          ? `it has the same row more than once for ${plural(doubled, 'input')} without any fault (apart from keys and times), so the application may do its work twice`
          : 'the number of rows for each input varies, and no field of the inputs tells it'
      return [unchecked(table, reason, ANY_COUNT)]
    }
    if (followingOf(table) !== 'none' || isAdded) return []
    if (totals.some((it) => it.table === table)) {
      const reason =
        'its sum stays the same, which shows no input that is lost or doubled as a whole'
      const topics = given.inputs.flatMap((it) => topicsOf(it, given))
      const only = { ...unchecked(table, reason, ANY_COUNT), allowsFaults: true, topics }
      return stores.length + growing.length > 0 || table.isUncounted ? [] : [only]
    }
    if (other && isQueue(table)) {
      const summed = tables.filter((each) => growing.some((it) => it.table === each.table))
      const reason =
        'its rows are deleted again, and were not seen to reach a checked topic or table'
      return isInbox(other, stores, summed)
        ? []
        : [{ ...unchecked(table, reason), topics: topicsAfter(other, given) }]
    }
    const isBeyond = [...sums, ...found.stores.flatMap((it) => it.sources)].some(
      (it) => it.table === table,
    )
    const reason = isBeyond
      ? `a run checks ${STORES_MAX} tables and ${TOTALS_MAX} sums`
      : (other?.reason ?? 'it changes with the input, but has no test id and no sum that fits')
    // A slow worker may be taking these rows one by one.
    const advice = other?.traces.some((it) => it.hasLostIds) && { advice: slowWriterHint(given) }
    return other || changed.length > 0 ? [{ ...unchecked(table, reason), ...advice }] : []
  }
  // A sum says nothing about the other numbers of its table. Beside a count, the rules of the columns apply.
  const whyUnsummed = (survey: TableSurvey): UncheckedTable[] => {
    const { table } = survey
    const own = totals.filter((it) => it.table === table)
    if (followingOf(table) !== 'none' || !own[0] || own.some((it) => it.column === undefined))
      return []
    return unsummed(survey, totals).map(({ name }) => {
      const isBeyond = sums.some((it) => it.table === table && it.column === name)
      const reason = isBeyond
        ? `a run checks ${TOTALS_MAX} sums`
        : 'it changes with the input, but its sum fits no field of the inputs'
      return unchecked(table, reason, `.${name}`)
    })
  }
  const isShown = (each: Inputs): boolean =>
    found.complete.has(each) || growing.some(({ measure }) => measure?.factors.get(each.name))
  const candidates = [...found.stores.flatMap((it) => it.candidates), ...found.others]
  return {
    ...{
      stores,
      totals,
      unchecked: [...tables.flatMap(whyUnchecked), ...tables.flatMap(whyUnsummed)],
    },
    traced: new Set(candidates.map(({ survey }) => survey.table)),
    queues,
    inboxes: new Map(
      stores.flatMap((store) =>
        candidates.flatMap((it) =>
          isInbox(it, [store]) ? [[store, it.survey.table] as const] : [],
        ),
      ),
    ),
    isComplete:
      stores.length + growing.length > 0 && given.inputs.every((it) => it.isOutput || isShown(it)),
  }
}

/** The topics that get the rows of a table, as those of an outbox do. */
export function topicsAfter({ traces }: Candidate, given: Given): readonly string[] {
  return given.topicsWith?.(new Set(traces.flatMap((it) => [...it.firstLooks.keys()]))) ?? []
}

function topicsOf(inputs: Inputs, given: Given): readonly string[] {
  const idsAt = (by: string): string[] => inputs.texts.flatMap((it) => fieldOf(it, by) ?? [])
  return idFieldsOf(inputs).flatMap((by) => given.topicsWith?.(new Set(idsAt(by))) ?? [])
}

/** Whether an input was seen in a table before it was in one of these stores or sums. A loss then shows in those. */
export function isInbox(
  { traces }: Candidate,
  stores: readonly FoundStore[],
  summed: readonly TableSurvey[] = [],
): boolean {
  const later = stores.flatMap(({ candidates }) => candidates.flatMap((it) => it.traces))
  return traces.every(({ inputs, by, firstLooks }) => {
    const isBefore = (other: Trace): boolean =>
      other.inputs === inputs &&
      inputs.texts.some(
        (text) =>
          (firstLooks.get(fieldOf(text, by) ?? '') ?? Infinity) <
          (other.firstLooks.get(fieldOf(text, other.by) ?? '') ?? 0),
      )
    const lastLook = Math.max(...firstLooks.values())
    return later.some(isBefore) || summed.some(({ changedLook }) => changedLook > lastLook)
  })
}

/** `the tables a, b and 3 more`. */
export function tablesText({ tables }: Pick<Survey, 'tables'>): string {
  const names = tables.map(({ table }) => tableName(table))
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : ''
  return `${names.length === 1 ? 'the table' : 'the tables'} ${names.slice(0, NAMES_MAX).join(', ')}${more}`
}

/** For a survey in which nothing can be checked: where it has looked, and what it has seen there. */
export function whereLooked(
  survey: Survey,
  { unchecked }: DatabaseFindings,
  given: Pick<Given, 'jobInterval'> = {},
): string[] {
  const { tables, excused, places, skipped } = survey
  return [
    `no test id and no growing sum was found in ${places.join(' or ')}, without any fault`,
    ...(tables[0]
      ? [`  looked in ${tablesText(survey)}${unchecked[0] ? '' : ', and saw no change'}`]
      : []),
    ...(excused[0] ? [`  ignored: ${excused.join(', ')}`] : []),
    ...(tables[0] || excused[0]
      ? []
      : ['  it has no tables; create them, or check that the application uses this database']),
    ...unchecked.map(({ output, reason }) => `  ${output}: ${reason}`),
    ...skipped.map((each) => `  ${each}`),
    ...(tables[0] ? [`  ${slowWriterHint(given)}`] : []),
  ]
}
