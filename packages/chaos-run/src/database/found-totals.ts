// Finds the columns whose sums grow with the inputs, or stay the same while their rows change.

import { type Addend, balanceOf, type Measure, measuresOf, measureText } from '../facts/totals.ts'
import { fieldOf } from '../tap/record-fields.ts'
import { totalQuery } from './queries.ts'
import {
  type Column,
  isClock,
  ROWS,
  type Sums,
  type Table,
  type TableSurvey,
  tableName,
} from './survey.ts'

/** The amounts of one input do not tell a count from a sum. */
export const INPUTS_MIN = 3
/** What a sum of floating-point numbers may be off by. */
const ROUNDING = 1e-6

/** A sum or a count that is compared with the inputs after each fault. */
export interface FoundTotal {
  /** `the sum of accounts.balance`. */
  readonly name: string
  /** What is expected of it: `grows by the sum of value.amount of deposits`. */
  readonly rule: string
  readonly query: string
  readonly table: Table
  /** Undefined for the number of rows. */
  readonly column: string | undefined
  /** Undefined if it stays the same. */
  readonly measure: Measure | undefined
  /** What it is now. */
  readonly value: number
  /** As in `TablePlan`. */
  readonly mayFollow?: string
}

/**
 * How a table is followed by its ids. With `varying-rows`, the inputs have different numbers of rows, so the ids alone
 * cannot show that an input lacks some of its rows.
 */
export type Following = 'none' | 'same-rows' | 'varying-rows'

/**
 * The totals of one table. `inputs` has, for each start, the inputs since then. In a table whose ids are followed, a
 * count says nothing new, and a number that every row has by chance would be taken for one.
 */
export function totalsOf(
  survey: TableSurvey,
  inputs: readonly (readonly Addend[])[],
  following: Following,
): FoundTotal[] {
  const { table, sums, startSums, changed } = survey
  const isFollowed = following !== 'none'
  if (sums === undefined) return []
  const totalOf = (column: string | undefined): FoundTotal[] => {
    const valueIn = (each: Sums): number =>
      column === undefined ? each.rows : (each.columns.get(column) ?? 0)
    const [value, starts] = [valueIn(sums), startSums.map((each) => each && valueIn(each))]
    if (Math.abs(value) > Number.MAX_SAFE_INTEGER) return []
    const [measure] = starts.flatMap((start, at) => {
      const own = inputs[at] ?? []
      if (start === undefined || start === value || own.length < INPUTS_MIN) return []
      return measuresOf(own, column === undefined && !isFollowed ? 'count' : undefined).filter(
        (each) =>
          balanceOf(each, own, value - start, value).type === 'complete' &&
          (!isFollowed || isCopied(each, own)),
      )
    })
    const isConstant =
      column !== undefined &&
      changed.includes(column) &&
      !isClock(survey, column) &&
      Math.abs(value - (starts.at(-1) ?? Number.NaN)) < ROUNDING
    if (measure === undefined && !isConstant) return []
    const name =
      column === undefined
        ? `the number of rows of ${tableName(table)}`
        : `the sum of ${tableName(table)}.${column}`
    const rule = measure ? `grows by ${measureText(measure)}` : 'stays the same'
    return [{ name, rule, query: totalQuery(table, column), table, column, measure, value }]
  }
  const ofColumns = [...sums.columns.keys()].filter((it) => changed.includes(it)).flatMap(totalOf)
  const isCounted =
    !table.isUncounted &&
    changed.includes(ROWS) &&
    (isFollowed ? following === 'varying-rows' : ofColumns.length === 0)
  return [...(isCounted ? totalOf(undefined) : []), ...ofColumns]
}

/**
 * A relay may store the highest id that it has sent. That grows like a count of the inputs, until a rollback leaves a
 * gap in the ids. `relayed` are the tables whose rows reach a topic.
 */
export function withFollowedColumn(total: FoundTotal, relayed: readonly TableSurvey[]): FoundTotal {
  const [mayFollow] = relayed.flatMap(({ table, rows }) =>
    table.columns
      .filter(
        ({ isGenerated }, at) =>
          isGenerated && rows.some((cells) => cells[at] === `${total.value}`),
      )
      .map(({ name }) => `${tableName(table)}.${name}`),
  )
  const isCount = total.column !== undefined && total.measure?.of === 'count'
  return isCount && mayFollow !== undefined ? { ...total, mayFollow } : total
}

/** The numbers of a table that have changed and are in none of these totals, without its keys and times. */
export function unsummed(survey: TableSurvey, totals: readonly FoundTotal[]): Column[] {
  const { table, changed } = survey
  return table.columns.filter(
    ({ name, type, isGenerated, isKey }) =>
      type === 'number' &&
      changed.includes(name) &&
      !(isGenerated || isKey || isClock(survey, name)) &&
      !totals.some((it) => it.table === table && it.column === name),
  )
}

/** Whether a column has an amount of the inputs. One that is the same in all is checked by its value instead. */
function isCopied({ of }: Measure, inputs: readonly Addend[]): boolean {
  const values = inputs.flatMap(({ text }) => fieldOf(text, of) ?? []).map(Number)
  const [low, high] = [Math.min(...values), Math.max(...values)]
  // The counter `{{n}}` and a timestamp are large numbers that lie close together.
  return of !== 'count' && high - low > Math.abs(high) / 100
}
