// Decides what is checked in a database: which tables, columns, counts and sums.

import type { Unfollowed } from '../facts/run-plan.ts'
import { counted } from '../facts/story.ts'
import type { Addend } from '../facts/totals.ts'
import { type FoundStore, followedTables, isAuxiliary } from './followed-tables.ts'
import { type Following, type FoundTotal, totalsOf } from './found-totals.ts'
import type { Inputs } from './id-places.ts'
import { type Survey, type Table, tableName } from './survey.ts'

/** Each is read every second or so. */
const STORES_MAX = 8
const TOTALS_MAX = 4
const NAMES_MAX = 12
const SKIPPED_NAMES_MAX = 3

/** What the run without faults has given the application. */
export interface Given {
  readonly inputs: readonly Inputs[]
  /** For each start, the inputs since then. */
  readonly addends: readonly (readonly Addend[])[]
}

/** What is checked in the databases of a run, and what is not. */
export interface DatabaseFindings {
  readonly stores: readonly FoundStore[]
  readonly totals: readonly FoundTotal[]
  readonly unfollowed: readonly Unfollowed[]
  /** Whether every input has shown in a store or a total. */
  readonly isComplete: boolean
}

/** The same survey and inputs always give the same findings. */
export function findingsIn(survey: Survey, given: Given): DatabaseFindings {
  const { tables } = survey
  const found = followedTables(tables, given.inputs)
  const stores = found.stores.slice(0, STORES_MAX)
  const followed = new Set(stores.flatMap(({ sources }) => sources.map(({ table }) => table)))
  const varying = new Set(
    stores.flatMap(({ sources }) =>
      sources.flatMap(({ table, count }) => (count.type === 'exactly' ? [] : [table])),
    ),
  )
  const followingOf = (table: Table): Following =>
    varying.has(table) ? 'varying-rows' : followed.has(table) ? 'same-rows' : 'none'
  const isUpdated = (table: Table): boolean =>
    tables.some((it) => it.table === table && it.rows.length > 0)
  // A balance comes before the amounts of rows that are followed anyway.
  const sums = [false, true].flatMap((isFollowed) =>
    tables
      .filter(({ table }) => followed.has(table) === isFollowed)
      .flatMap((each) => totalsOf(each, given.addends, followingOf(each.table)))
      // The row of an account stays, also if its column for the last id is overwritten. A row of a queue does not.
      .filter(({ table, column }) => !found.transient.has(table) || (column && isUpdated(table))),
  )
  const totals = sums.slice(0, TOTALS_MAX)
  const summed = new Set(sums.map(({ table }) => table))
  const summedNames = new Set([...summed].map((table) => `table ${tableName(table)}`))
  const tooMany = [...found.stores.slice(STORES_MAX), ...sums.slice(TOTALS_MAX)]
    .filter((each) => !('table' in each && followed.has(each.table)))
    .map(({ name }) => ({
      output: name,
      reason: `a run follows ${STORES_MAX} tables and ${TOTALS_MAX} sums`,
    }))
  const silent = tables
    .filter(({ isChanged, skipped }) => isChanged && skipped === undefined)
    .filter(({ table }) => !found.traced.has(table) && !summed.has(table))
    .map(({ table }) => ({
      output: `table ${tableName(table)}`,
      reason: 'it changed, but has no test id and no sum that fits the inputs',
    }))
  const uncounted = [...varying]
    .filter((table) => !isAuxiliary(table) && !totals.some((it) => it.table === table))
    .map((table) => ({
      output: `the number of rows for each input in table ${tableName(table)}`,
      reason: 'it varies without faults, and no field of the inputs tells it',
    }))
  const isCounted = (source: string): boolean =>
    totals.some(({ measure }) => measure.factors.get(source))
  const own = given.inputs.filter(({ isOutput }) => !isOutput)
  return {
    stores,
    totals,
    unfollowed: [
      ...found.unfollowed.filter(({ output }) => !summedNames.has(output)),
      ...tooMany,
      ...silent,
      ...uncounted,
      ...unsearched(survey),
    ],
    isComplete:
      stores.length + totals.length > 0 &&
      own.every((each) => found.complete.has(each) || isCounted(each.name)),
  }
}

/** The application may write a table whose rows were not read, so the verdict must name it. */
function unsearched({ tables, omitted }: Survey): Unfollowed[] {
  const skipped = tables.flatMap(({ table, skipped: reason }) =>
    reason === undefined ? [] : { output: `table ${tableName(table)}`, reason },
  )
  const more = omitted + skipped.slice(SKIPPED_NAMES_MAX).length
  const others = { output: counted(more, 'further table'), reason: 'the search has left them out' }
  return [...skipped.slice(0, SKIPPED_NAMES_MAX), ...(more > 0 ? [others] : [])]
}

/** For a survey in which nothing can be followed: where it has looked, and what it has seen there. */
export function whereLooked(survey: Survey, { unfollowed }: DatabaseFindings): string[] {
  const names = survey.tables.map(({ table }) => tableName(table))
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : ''
  return [
    `no test id and no growing sum was found in ${survey.places.join(' or ')}, without any fault`,
    names.length === 0
      ? '  it has no tables; create them, or check that the application uses this database'
      : `  looked in ${names.length === 1 ? 'the table' : 'the tables'} ${names.slice(0, NAMES_MAX).join(', ')}${more}${unfollowed.length === 0 ? ', and saw no change' : ''}`,
    ...unfollowed.map(({ output, reason }) => `  ${output}: ${reason}`),
    ...survey.skipped.map((each) => `  ${each}`),
  ]
}
