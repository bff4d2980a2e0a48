// Finds the columns whose sums grow with the inputs.

import { type Addend, balanceOf, type Measure, measuresOf, measureText } from '../facts/totals.ts'
import { fieldOf } from '../tap/record-fields.ts'
import { isAuxiliary } from './followed-tables.ts'
import { isIdName, wordsOf } from './id-places.ts'
import { totalQuery } from './queries.ts'
import { type Column, type Sums, type Table, type TableSurvey, tableName } from './survey.ts'

/** These count deliveries, updates or offsets, which a sound application does not keep equal to its inputs. */
const BOOKKEEPING =
  /\b(version|rev(ision)?|attempts?|tries|retr(y|ies)|deliver(y|ies)|offsets?|position|seq(uence)?|checkpoints?|epoch)\b/
/** How far a relay has come. `pos_total` and `last_month` may be sums, so these count only at the end of a name. */
const CURSOR =
  /\b(pos|cursors?|watermarks?|lsn|last( (sent|seen|read|processed|published|relayed))?)\s*$/
/** The amounts of one input do not tell a count from a sum. */
const INPUTS_MIN = 3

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
  readonly measure: Measure
}

/** Whether the sum of a column could be a total. */
export function isSummable({ name, type, isGenerated }: Column): boolean {
  return type === 'number' && !isGenerated && !isIdName(name) && !isBookkeeping(name)
}

function isBookkeeping(name: string): boolean {
  return [BOOKKEEPING, CURSOR].some((each) => each.test(wordsOf(name)))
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
  { table, sums, startSums }: TableSurvey,
  inputs: readonly (readonly Addend[])[],
  following: Following,
): FoundTotal[] {
  const isFollowed = following !== 'none'
  if (sums === undefined || isAuxiliary(table) || isBookkeeping(table.name)) return []
  const totalOf = (column: string | undefined): FoundTotal[] => {
    const valueIn = (each: Sums): number =>
      column === undefined ? each.rows : (each.columns.get(column) ?? 0)
    const [value, starts] = [valueIn(sums), startSums.map((each) => each && valueIn(each))]
    const measures = starts.flatMap((start, at) => {
      const own = inputs[at] ?? []
      if (start === undefined || start === value || own.length < INPUTS_MIN) return []
      if (Math.abs(value) > Number.MAX_SAFE_INTEGER) return []
      return measuresOf(own, column === undefined && !isFollowed ? 'count' : undefined).filter(
        (each) =>
          balanceOf(each, own, value - start, value).type === 'complete' &&
          (!isFollowed || isCopied(each, own, column ?? '')),
      )
    })
    const name =
      column === undefined
        ? `the number of rows of ${tableName(table)}`
        : `the sum of ${tableName(table)}.${column}`
    const query = totalQuery(table, column)
    return measures.slice(0, 1).map((measure) => ({
      name,
      rule: `grows by ${measureText(measure)}`,
      query,
      table,
      column,
      measure,
    }))
  }
  const ofColumns = [...sums.columns.keys()].flatMap(totalOf)
  const ofRows = following === 'varying-rows' ? totalOf(undefined) : []
  if (isFollowed) return [...ofRows, ...ofColumns].slice(0, 1)
  return ofColumns.length > 0 ? ofColumns : totalOf(undefined)
}

/** Whether a column has an amount of the inputs: one that varies or that has the column's name, and is no id. */
function isCopied({ of }: Measure, inputs: readonly Addend[], column: string): boolean {
  if (of === 'count' || isIdName(of)) return false
  const values = inputs.flatMap(({ text }) => fieldOf(text, of) ?? []).map(Number)
  const distinct = new Set(values).size
  if (distinct === 1) return wordsOf(of).endsWith(` ${wordsOf(column)}`)
  const [low, high] = [Math.min(...values), Math.max(...values)]
  // The counter `{{n}}` and a timestamp are large numbers that lie close together.
  return high - low > Math.abs(high) / 100
}
