// Finds the column of a table that has the ids of the inputs.

import { fieldOf, idFinder, pathsOf, type RecordText } from '../tap/record-fields.ts'
import type { IdPlace, RowCount } from './queries.ts'
import type { Cells, Column, Table, TableSurvey } from './survey.ts'

/** A shorter id is found by chance, so its column must also be named like an id. */
const ID_LENGTH_MIN = 5
/** The fields of JSON are taken from so many of the newest rows. */
const SHAPES_MAX = 20
const UUID_DIGITS = /^([\da-f]{8})-?([\da-f]{4})-?([\da-f]{4})-?([\da-f]{4})-?([\da-f]{12})$/i
/** `{{timestamp}}`, or a date: it may differ in the first records, and be the same in later ones. */
const TIME = /^\d{13}$|^\d{4}-\d\d-\d\d[T ]/
const FORMS: readonly IdPlace['form'][] = ['plain', 'uuid', 'json', 'within']

type RowWithId = { readonly cells: Cells; readonly id: string | undefined }

/** Records whose ids are looked for: those of one topic, or the accepted requests. */
export interface Inputs {
  readonly name: string
  readonly texts: readonly RecordText[]
  /** The only field that counts as their id. By default any field does in which all records differ. */
  readonly by?: string
  /** The application has sent them, so their ids may be ones that the database has made. */
  readonly isOutput?: boolean
}

/** A place in one table, and the rows that each input has there. */
export interface Trace {
  readonly inputs: Inputs
  readonly by: string
  readonly place: IdPlace
  /** In the order of the inputs. */
  readonly rows: readonly (readonly Cells[])[]
  /** How many inputs have a row. */
  readonly count: number
  /** Whether an input has had a row, and has none now. */
  readonly hasLostIds: boolean
  /** By each id that has had a row: the first look that saw one. */
  readonly firstLooks: ReadonlyMap<string, number>
}

/** Whether a column or a field is named like `id`, `order_id` or `orderKey`. */
function isIdName(name: string): boolean {
  const words = name.replace(/[^\p{L}]+|(?<=[a-z])(?=[A-Z])/gu, ' ').toLowerCase()
  return /\b(id|key|uuid|guid)\s*$/.test(words)
}

/** `order_id`, `payload.order.id`. */
export function placeText(place: IdPlace): string {
  return [place.column.name, ...(place.form === 'json' ? place.path : [])].join('.')
}

/** The id that a value has at a place, as the query of that place gives it. */
export function idAt(place: IdPlace, cell: string | null | undefined): string | undefined {
  if (cell === null || cell === undefined) return undefined
  if (place.form === 'uuid') return UUID_DIGITS.exec(cell)?.slice(1).join('-').toLowerCase()
  return place.form === 'json' ? fieldOf(asRecord(cell), ['value', ...place.path].join('.')) : cell
}

/** What `idsQuery` would give, from the rows of `cellsQuery`. */
export function countedIds(place: IdPlace, count: RowCount, rows: readonly Cells[]): string[] {
  const others = new Map<string, unknown[]>()
  for (const [cell, other] of rows) {
    const id = idAt(place, cell)
    if (id !== undefined) others.set(id, [...(others.get(id) ?? []), other])
  }
  return [...others].flatMap(([id, own]) => {
    if (count.type === 'at-least-one') return [id]
    const owed = count.type === 'exactly' ? count.rows : new Set(own).size
    return Array.from(
      { length: owed === 1 ? own.length : 1 + Math.sign(own.length - owed) },
      () => id,
    )
  })
}

/** The fields that tell these inputs apart. */
export function idFieldsOf({ texts, by }: Inputs): readonly string[] {
  if (by !== undefined) return [by]
  return [...new Set(texts.flatMap(pathsOf))].filter((path) => {
    const ids = texts.flatMap((text) => fieldOf(text, path) ?? [])
    if (ids.length === 0 || new Set(ids).size < ids.length) return false
    return isIdName(path) || ids.every((id) => id.length >= ID_LENGTH_MIN && !TIME.test(id))
  })
}

/** The place at which most of the inputs have or had a row; undefined if none has. */
export function traceOf(survey: TableSurvey, inputs: Inputs): Trace | undefined {
  const fields = idFieldsOf(inputs).map((by) => ({
    by,
    ids: inputs.texts.map((text) => fieldOf(text, by)),
  }))
  const traces = survey.table.columns.flatMap((column, at) =>
    placesIn(column, survey, at).flatMap((place) => {
      const [now, former] = [survey.rows, survey.formerRows].map((it) => withIds(it, place, at))
      return fields.flatMap(({ by, ids }): Trace[] => {
        const known = new Set(ids.flatMap((id) => id ?? []))
        if (!mayHold(place, known, inputs)) return []
        const [present, gone] = [grouped(place, known, now), grouped(place, known, former)]
        const firstLooks = new Map<string, number>()
        for (const [id, own] of [...present, ...gone]) {
          const looks = own.map((cells) => survey.firstLooks.get(cells) ?? 0)
          firstLooks.set(id, Math.min(firstLooks.get(id) ?? Infinity, ...looks))
        }
        const rows = ids.map((id) => (id === undefined ? undefined : present.get(id)) ?? [])
        const count = present.size
        const hasLostIds = firstLooks.size > count
        return firstLooks.size === 0
          ? []
          : [{ inputs, by, place, rows, count, firstLooks, hasLostIds }]
      })
    }),
  )
  return traces.sort(
    (a, b) =>
      b.count - a.count ||
      b.firstLooks.size - a.firstLooks.size ||
      agreementOf(b) - agreementOf(a) ||
      FORMS.indexOf(a.place.form) - FORMS.indexOf(b.place.form) ||
      a.rows.flat().length - b.rows.flat().length ||
      Number(isIdName(b.place.column.name)) - Number(isIdName(a.place.column.name)),
  )[0]
}

/** How many other values of the inputs are in their rows. A row may also have the id of the input that caused it. */
function agreementOf({ inputs, by, rows }: Trace): number {
  return inputs.texts.flatMap((text, at) =>
    pathsOf(text)
      .map((path) => fieldOf(text, path) ?? '')
      .filter(
        (value) => !value.includes(fieldOf(text, by) ?? '') && rows[at]?.[0]?.includes(value),
      ),
  ).length
}

function placesIn(column: Column, { rows, formerRows }: TableSurvey, at: number): IdPlace[] {
  if (column.type === 'time' || column.type === 'bits') return []
  const cells = [...formerRows, ...rows].flatMap((each) => each[at] ?? []).slice(-SHAPES_MAX)
  const paths = new Set(cells.flatMap((cell) => pathsOf(asRecord(cell))))
  const fields = [...paths].filter((path) => path !== 'value' && !/["\\]/.test(path))
  return [
    { column, form: 'plain' },
    { column, form: 'uuid' },
    ...fields.map((path): IdPlace => ({ column, form: 'json', path: path.split('.').slice(1) })),
    { column, form: 'within' },
  ]
}

/** A counter of the database has the numbers 1, 2, 3 whatever the ids are, unless they were taken from it. */
function mayHold(place: IdPlace, ids: ReadonlySet<string>, inputs: Inputs): boolean {
  if ([...ids].every(({ length }) => length >= ID_LENGTH_MIN)) return true
  if (place.form === 'within' || (place.column.isGenerated && !inputs.isOutput)) return false
  return isIdName(place.form === 'json' ? (place.path.at(-1) ?? '') : place.column.name)
}

/** The rows of a table that have each of these ids. */
export function rowsById(
  rows: readonly Cells[],
  { columns }: Table,
  place: IdPlace,
  known: ReadonlySet<string>,
): ReadonlyMap<string, Cells[]> {
  return grouped(place, known, withIds(rows, place, columns.indexOf(place.column)))
}

function withIds(rows: readonly Cells[], place: IdPlace, at: number): RowWithId[] {
  return rows.map((cells) => ({ cells, id: idAt(place, cells[at]) }))
}

function grouped(
  place: IdPlace,
  known: ReadonlySet<string>,
  rows: readonly RowWithId[] = [],
): ReadonlyMap<string, Cells[]> {
  const wordsIn = idFinder(known)
  const found = new Map<string, Cells[]>()
  for (const { cells, id: text = '' } of rows) {
    const ids = place.form === 'within' ? wordsIn(asRecord(text)) : known.has(text) ? [text] : []
    for (const id of new Set(ids)) found.set(id, [...(found.get(id) ?? []), cells])
  }
  return found
}

/** A cell as the value of a record, so that its JSON has fields. */
export function asRecord(value: string | null): RecordText {
  return { key: null, value, headers: [] }
}
