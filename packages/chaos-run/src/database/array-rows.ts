// Decides which arrays of MongoDB count as tables. A survey has each array twice: as JSON in a column of its
// collection, and as a table with a row for each element. That table is kept only if the inputs can be checked by it.

import type { UncheckedTable, Unfollowed } from '../facts/run-plan.ts'
import { firstOf } from '../facts/story.ts'
import { unchecked } from './excuses.ts'
import { findingsIn, type Given } from './findings.ts'
import { unsummed } from './found-totals.ts'
import type { IdSource } from './queries.ts'
import { type Cells, isClock, type Survey, type TableSurvey, tableName } from './survey.ts'

/** How the arrays of one collection are checked. */
export interface ArrayRows {
  readonly collection: string
  /** The names of the tables of elements that are kept. */
  readonly arrays: readonly string[]
  /** The columns whose place those tables take. */
  readonly columns: readonly string[]
  /** Without those columns, the collection has no id and no sum to check. */
  readonly isLeftOut: boolean
  readonly unchecked: readonly UncheckedTable[]
  readonly gaps: readonly Unfollowed[]
}

/** One for each collection with an array that counts as a table. */
export function arrayRowsOf({ tables }: Survey, given: Given): ArrayRows[] {
  return tables.flatMap((collection) => {
    const arrays = tables.filter((each) => each.rows[0] && isArrayOf(each, collection))
    return (arrays[0] && decided(collection, arrays, given)) ?? []
  })
}

/** The survey as the checks see it. */
export function withArrayRows(survey: Survey, decisions: readonly ArrayRows[]): Survey {
  const tables = survey.tables.flatMap((each) => {
    const name = tableName(each.table)
    if (each.table.array) return decisions.some(({ arrays }) => arrays.includes(name)) ? each : []
    const own = decisions.find(({ collection }) => collection === name)
    return own?.isLeftOut ? [] : withEmptyColumns(each, own?.columns ?? [])
  })
  return { ...survey, tables }
}

/** False also if the user has excused the array, one of its positions, or how often an input is applied. */
function isArrayOf(array: TableSurvey, { table }: TableSurvey): boolean {
  const path = `${pathOf(array)}.`
  const excuses = (field: string): boolean =>
    path.startsWith(`${field.replace(/\.\d+(\..*)?$/, '')}.`)
  return (
    array.table.array?.collection === table.name &&
    array.table.database === table.database &&
    table.columns.some(({ name }) => name === columnOf(array)) &&
    !table.isUncounted &&
    !table.excusedFields?.some(excuses)
  )
}

function decided(
  collection: TableSurvey,
  all: readonly TableSurvey[],
  given: Given,
): ArrayRows | undefined {
  const name = tableName(collection.table)
  const found = findingsIn({ tables: all }, given)
  const sourceOf = ({ table }: TableSurvey): IdSource | undefined =>
    found.stores.flatMap(({ sources }) => sources).find((it) => it.table === table)
  const needsSum = findingsIn({ tables: [collection] }, given).unchecked.length > 0
  const checked = all.filter((each) =>
    sourceOf(each)
      ? !found.unchecked.some(({ output }) => output === `table ${tableName(each.table)}`)
      : needsSum && found.totals.some(({ table, measure }) => table === each.table && measure),
  )
  // Of `days` and `days.orders`, the first has the ids only within the second.
  const arrays = checked.filter((outer) => {
    const place = `${pathOf(outer)}.${sourceOf(outer)?.place.column.name}.`
    return !checked.some((inner) => `${pathOf(inner)}.`.startsWith(place))
  })
  if (arrays.length === 0) return undefined
  const columns = arrays.map(columnOf)
  const rest = withEmptyColumns(collection, columns)
  const { stores, totals } = findingsIn({ tables: [rest] }, given)
  const namesOf = (some: readonly TableSurvey[]): string[] => some.map((it) => tableName(it.table))
  if (stores.length > 0) {
    // Each input has a document, whose JSON keeps its rules. An array adds a check only if every input has one element.
    const single = arrays.filter((each) => {
      const { count } = sourceOf(each) ?? {}
      return count?.type === 'exactly' && count.rows === 1 && each.rows.length === rest.rows.length
    })
    return {
      collection: name,
      arrays: namesOf(single),
      columns: [],
      isLeftOut: false,
      unchecked: [],
      gaps: [],
    }
  }
  const isLeftOut = totals.every(({ column }) => column === undefined)
  const reason = 'it changes with the input, but its sum fits no field of the inputs'
  return {
    collection: name,
    arrays: namesOf(arrays),
    columns,
    isLeftOut,
    unchecked: (isLeftOut ? unsummed(rest, []) : []).map((it) =>
      unchecked(rest.table, reason, `.${it.name}`),
    ),
    gaps: gapsOf(rest, arrays, isLeftOut),
  }
}

/** The fields that have no rule any more, which a pass must name. */
function gapsOf(
  rest: TableSurvey,
  arrays: readonly TableSurvey[],
  isLeftOut: boolean,
): Unfollowed[] {
  const fields = rest.table.columns.flatMap(({ name, isKey }) => {
    const own = arrays.filter((each) => columnOf(each) === name)
    if (own.length > 0)
      return own.some((each) => pathOf(each) === name) ? [] : `the rest of ${name}`
    return isLeftOut && !isKey && !isClock(rest, name) ? name : []
  })
  const reason = `only its arrays tell the inputs apart (not ${firstOf(fields)})`
  return fields[0] ? [{ output: `some fields of ${tableName(rest.table)}`, reason }] : []
}

function pathOf({ table }: TableSurvey): string {
  return table.array?.path ?? ''
}

function columnOf(array: TableSurvey): string {
  return pathOf(array).split('.')[0] ?? ''
}

/** The columns stay, since the surveys of a table are matched by its identity. */
function withEmptyColumns(survey: TableSurvey, names: readonly string[]): TableSurvey {
  if (names.length === 0) return survey
  const isEmptied = survey.table.columns.map(({ name }) => names.includes(name))
  const firstLooks = new Map<Cells, number>()
  const emptied = (cells: Cells): Cells => {
    const own = cells.map((cell, at) => (isEmptied[at] ? null : cell))
    const look = survey.firstLooks.get(cells)
    if (look !== undefined) firstLooks.set(own, look)
    return own
  }
  return {
    ...survey,
    firstLooks,
    rows: survey.rows.map(emptied),
    formerRows: survey.formerRows.map(emptied),
    changedRows: survey.changedRows.map(emptied),
    justChangedRows: survey.justChangedRows.map(emptied),
    changed: survey.changed.filter((name) => !names.includes(name)),
    justChanged: survey.justChanged.filter((name) => !names.includes(name)),
  }
}
