// Gives each column of a checked table, and each field of its JSON, one rule from the run without faults.

import type { Addend } from '../facts/totals.ts'
import { fieldOf, pathsOf, type RecordText } from '../tap/record-fields.ts'
import { type FoundTotal, INPUTS_MIN } from './found-totals.ts'
import { asRecord } from './id-places.ts'
import { areTimes, type Cells, type Column, type TableSurvey } from './survey.ts'

/** A column with no more values than this, each for several inputs on average, is taken to have no others. */
const VALUES_MAX = 4
const FIELDS_MAX = 128
const TEXT_MAX = 40
const NUMBER = /^-?\d{1,15}(\.\d+)?$/
/** Jackson writes a `LocalDateTime` as a list: the year, the month, and so on. */
const TIME_LIST = /^\[20\d\d(,\d\d?){4,5}(,\d+)?\]$/

const POSITIONS: ColumnRule['sources'] = [
  ({ located }) => (located ? String(located.partition) : null),
  ({ located }) => (located ? String(located.record.offset) : null),
]

export type Value = string | null

/** A row of a table. `id` is the test id of its input, or in a table without those, its position. */
export interface TableRow {
  readonly cells: Cells
  readonly id: string
  readonly input?: Addend
}

/** A column, or a field of its JSON with a name such as `doc.state`. */
export interface Field extends Column {
  valueIn(cells: Cells): Value
}

/** What a field must end at. */
export interface ColumnRule {
  readonly field: Field
  /**
   * `values`: one of the `values`. `copy`: what one of the `sources` gives. `own`, `time`: any value but a placeholder.
   * `amount`, `unknown`: the same, which says so little that a pass names the field as not checked.
   * `position`: any offset or partition, since a duplicate or a retry topic has the same input elsewhere.
   * Only without test ids: a `total` is checked by its sum, and an `unchanged` column must stay as it is.
   */
  readonly type:
    | 'values'
    | 'copy'
    | 'position'
    | 'own'
    | 'time'
    | 'amount'
    | 'unknown'
    | 'total'
    | 'unchanged'
  /** Those of the first rows. */
  readonly values: ReadonlySet<Value>
  /** The fields of an input, or its place in the topic, that all first rows have. */
  readonly sources: readonly ((input: Addend) => Value)[]
}

/** The fields of a table that are not excused. A field of JSON that only `later` rows have is NULL in the `first`. */
export function fieldsOf(
  { table, changed }: TableSurvey,
  first: readonly TableRow[],
  later: readonly TableRow[],
): Field[] {
  return table.columns.flatMap((column, at): Field[] => {
    const whole = { ...column, valueIn: (cells: Cells) => cells[at] ?? null }
    const texts = [...first, ...later].map(({ cells }) => cells[at] ?? null)
    const records = new Map(texts.map((it) => [it, asRecord(it)]))
    const shapes = texts.slice(0, first.length).map((it) => fieldPathsOf(records.get(it)))
    const known = shapes.flat()
    if (!changed.includes(column.name) || known.every((it) => it === 'value')) return [whole]
    // Where the keys themselves are data, a rare key is no field.
    const isRegular = new Set(shapes.map((it) => `${[...it].sort()}`)).size <= VALUES_MAX
    const paths = isRegular
      ? [...records.values()].flatMap(fieldPathsOf)
      : known.filter((path) => shapes.every((it) => it.includes(path)))
    const fields = [...new Set(paths)].slice(0, FIELDS_MAX).map((path): Field => {
      const read = (text: Value): Value =>
        fieldOf(records.get(text) ?? asRecord(text), path) ?? null
      const name = column.name + path.slice('value'.length)
      return { name, type: 'text', isGenerated: false, valueIn: (it) => read(whole.valueIn(it)) }
    })
    const isExcused = ({ name }: Field): boolean =>
      table.excusedFields?.some((it) => `${name}.`.startsWith(`${it}.`)) === true
    return [...(isRegular ? [] : [whole]), ...fields.filter((it) => !isExcused(it))]
  })
}

/** The parts of a time are one field. */
function fieldPathsOf(record: RecordText | undefined): string[] {
  const paths = pathsOf(record).map((path) => {
    const list = path.replace(/\.\d$/, '')
    return list !== path && TIME_LIST.test(fieldOf(record, list) ?? '') ? list : path
  })
  return [...new Set(paths)]
}

/** The rule that the `first` rows show. `paths` are the fields of the inputs. */
export function ruleOf(
  field: Field,
  { table, changed }: TableSurvey,
  first: readonly TableRow[],
  paths: readonly string[],
  totals: readonly FoundTotal[],
): ColumnRule {
  const values = new Set(first.map(({ cells }) => field.valueIn(cells)))
  const texts = [...values].filter((it) => it !== null)
  const inputs = new Set(first.map(({ id }) => id)).size
  const sources = [
    ...paths.map((path) => (it: Addend) => fieldOf(it.text, path) ?? null),
    ...POSITIONS,
  ].filter((of) => first.every((it) => it.input && isSame(of(it.input), field.valueIn(it.cells))))
  const isTime = field.type === 'time' || areTimes(texts) || texts.every((it) => TIME_LIST.test(it))
  const typeOf = (): ColumnRule['type'] => {
    const isSummed = totals.some((it) => it.table === table && it.column === field.name)
    if (first[0]?.input === undefined) {
      if (isSummed) return 'total'
      if (field.isKey) return 'own'
      // A later input may add a row, with its time of creation, where the first inputs have only updated rows.
      if (first[0] && isTime && !values.has(null)) return 'time'
      if (!changed.some((it) => `${field.name}.`.startsWith(`${it}.`))) return 'unchanged'
    }
    if (texts.length === 0) return first[0] ? 'values' : 'unknown'
    if (sources[0] && values.size > 1 && !field.isGenerated)
      return POSITIONS.includes(sources[0]) ? 'position' : 'copy'
    // The rows of one batch may share their time.
    if (isTime) return values.has(null) ? 'unknown' : 'time'
    if (field.type === 'opaque') return 'unknown'
    if (values.size <= Math.min(VALUES_MAX, inputs / INPUTS_MIN)) return 'values'
    if (field.isGenerated || field.isKey || isSummed) return 'own'
    if (field.type === 'number' || texts.every((it) => NUMBER.test(it))) return 'amount'
    return !values.has(null) && values.size >= Math.max(inputs, INPUTS_MIN) ? 'own' : 'unknown'
  }
  return { field, type: typeOf(), values, sources }
}

/** Whether a row may end at this value. `stages` are the values that rows were seen to have on their way. */
export function allows(
  { field, type, values, sources }: ColumnRule,
  value: Value,
  input: Addend | undefined,
  stages?: ReadonlySet<Value>,
): boolean {
  if (type === 'total' || type === 'unchanged') return true
  if (input && sources.some((of) => isSame(of(input), value))) return true
  if (type === 'copy') return false
  if (type === 'position') return /^\d+$/.test(value ?? '') && !stages?.has(value)
  if (type === 'values' || values.has(value)) return values.has(value)
  if (value === null || isSame(value, field.initial ?? null) || stages?.has(value)) return false
  // A stage may be too short to be seen, so a word among numbers or codes is taken for a placeholder too.
  const isCode = (it: Value): boolean =>
    it === null || (/\d/.test(it) && it.length !== value.length)
  return /\d/.test(value) || values.size < INPUTS_MIN || ![...values].every(isCode)
}

/** Whether the old rows have kept an `unchanged` column, and new rows have a usual value or a name in it. */
export function differsOnlyInNewRows(
  { type, field }: ColumnRule,
  before: TableSurvey,
  now: TableSurvey,
): boolean {
  if (type !== 'unchanged' || !now.changed.includes(field.name) || !before.sums || !now.sums)
    return false
  // No survey has the earlier value of an old row that was first updated under faults.
  const added = now.sums.rows - before.sums.rows
  if (added <= 0 || now.rows.length !== before.rows.length + added) return false
  const old = new Set(before.rows.map(field.valueIn))
  const growth = new Map<Value, number>()
  for (const it of now.rows.map(field.valueIn)) growth.set(it, (growth.get(it) ?? 0) + 1)
  for (const it of before.rows.map(field.valueIn)) growth.set(it, (growth.get(it) ?? 0) - 1)
  // A balance or a state may be stuck in a new row too.
  const areNames = old.size === before.rows.length && [...old].every((it) => it && !NUMBER.test(it))
  return [...growth].every(([value, count]) => count >= 0 && (areNames || old.has(value)))
}

/** A database gives 12.5 as `12.50`. */
function isSame(a: Value, b: Value): boolean {
  return a === b || (NUMBER.test(a ?? '') && NUMBER.test(b ?? '') && Number(a) === Number(b))
}

/** What a rule expects: `"DECLINED" or "PAID"`. */
export function expectedText({ type, values }: ColumnRule): string {
  if (type === 'values') return [...values].map(valueText).sort().join(' or ')
  return type === 'copy' ? 'the value in its input' : 'another value'
}

/** A value in a report. */
export function valueText(value: Value): string {
  if (value === null) return 'NULL'
  return JSON.stringify(value.length > TEXT_MAX ? `${value.slice(0, TEXT_MAX)}…` : value)
}
