// Decides what is checked in a database: which tables, columns, counts and sums.

import type { Unfollowed } from '../facts/run-plan.ts'
import type { Addend } from '../facts/totals.ts'
import { type FoundStore, followedTables } from './followed-tables.ts'
import { type FoundTotal, totalsOf } from './found-totals.ts'
import type { Inputs } from './id-places.ts'
import { type Survey, type Table, tableName } from './survey.ts'

/** Each is read every second or so. */
const STORES_MAX = 8
const TOTALS_MAX = 4
const NAMES_MAX = 12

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
export function findingsIn({ tables }: Survey, given: Given): DatabaseFindings {
  const found = followedTables(tables, given.inputs)
  const stores = found.stores.slice(0, STORES_MAX)
  const followed = new Set(stores.flatMap(({ sources }) => sources.map(({ table }) => table)))
  const isRepeatable = new Set(
    stores.flatMap(({ sources }) =>
      sources.flatMap(({ table, count }) => (count.type === 'at-least-one' ? [table] : [])),
    ),
  )
  const isUpdated = (table: Table): boolean =>
    tables.some((it) => it.table === table && it.rows.length > 0)
  // A balance comes before the amounts of rows that are followed anyway.
  const sums = [false, true].flatMap((isFollowed) =>
    tables
      .filter(({ table }) => followed.has(table) === isFollowed)
      .filter(({ table }) => !isRepeatable.has(table) || (stores.length === 1 && isFollowed))
      .flatMap((each) => totalsOf(each, given.addends, isFollowed))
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
    .filter(({ table, isChanged }) => isChanged && !found.traced.has(table) && !summed.has(table))
    .map(({ table, skipped }) => ({
      output: `table ${tableName(table)}`,
      reason: skipped ?? 'it changed, but has no test id and no sum that fits the inputs',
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
    ],
    isComplete:
      stores.length + totals.length > 0 &&
      own.every((each) => found.complete.has(each) || isCounted(each.name)),
  }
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
