// Turns collections into tables of SQLite, so that the queries and the rules of tables apply to them. Each field of a
// document is a column, and what is nested in it is JSON.

import { isUtf8 } from 'node:buffer'
import { type Cells, quoted } from '@actorlog/chaos/application'
import { Binary, Decimal128, type Document, Long, ObjectId } from 'mongodb'
import type { Database } from 'sql.js/dist/sql-wasm-inline.js'
import type { Contents } from './mongodb.ts'

/** SQLite allows 2,000 columns. */
const FIELDS_MAX = 1_000

interface Field {
  readonly column: string
  readonly type: 'text' | 'numeric' | 'timestamp'
}

/** A field keeps its column and its type from one copy to the next, also when no document has it any more. */
export class CollectionTables {
  readonly #tables = new Map<
    string,
    { readonly table: string; readonly fields: Map<string, Field> }
  >()

  /** Also makes the catalogue `$fields`. No collection can have that name. */
  async fill(copy: Database, collections: AsyncIterable<Contents>): Promise<void> {
    const problems: string[] = []
    copy.create_function('unread', (at) => {
      // sql.js takes the message of a failed query only from a thrown text.
      throw problems[at]
    })
    copy.run('begin; create table "$fields" (collection, name, type, is_key, is_partial)')
    for await (const { name, documents, keys, isPartial } of collections) {
      const { table, fields } = this.#tables.get(name) ?? {
        table: freeName(
          name.replace(/^(?=sqlite_)/i, '~'),
          [...this.#tables.values()].map((it) => it.table),
        ),
        fields: new Map<string, Field>([['_id', { column: '_id', type: 'text' }]]),
      }
      this.#tables.set(name, { table, fields })
      const rows = typeof documents === 'string' ? documents : rowsOf(documents, fields)
      const isKey = (field: string): string => (field === '_id' || keys.includes(field) ? '1' : '0')
      insert(
        copy,
        '$fields',
        [...fields].map(([field, { column, type }]) => [
          table,
          column,
          type,
          isKey(field),
          isPartial ? '1' : '0',
        ]),
      )
      if (typeof rows === 'string') {
        // Each query of it fails with the reason, so it is never taken for empty.
        const columns = [...fields.values()].map(({ column }) => `null as ${sqlName(column)}`)
        copy.run(
          `create view ${sqlName(table)} as select ${columns.join()} where unread(${problems.push(rows) - 1})`,
        )
        continue
      }
      createTable(copy, table, fields, typeof documents === 'string' ? [] : documents, rows)
    }
    copy.run('commit')
  }
}

/** Adds the new fields to `fields`. A clause says why the documents make no table. */
function rowsOf(documents: readonly Document[], fields: Map<string, Field>): Cells[] | string {
  for (const document of documents)
    for (const [name, value] of Object.entries(document)) {
      if (fields.has(name) || value === null || value === undefined) continue
      if (fields.size === FIELDS_MAX) return `its documents have more than ${FIELDS_MAX} fields`
      const column = freeName(
        name || '~',
        [...fields.values()].map((it) => it.column),
      )
      fields.set(name, { column, type: typeOf(value) })
    }
  const names = [...fields.keys()]
  return documents.map((it) =>
    names.map((name) => (Object.hasOwn(it, name) ? cellOf(it[name]) : null)),
  )
}

function typeOf(value: unknown): Field['type'] {
  if (value instanceof Date) return 'timestamp'
  return typeof value === 'number' || value instanceof Long || value instanceof Decimal128
    ? 'numeric'
    : 'text'
}

/** A numeric column would turn the text `007` into 7. So a column with both has no type, and its numbers are cast. */
function createTable(
  copy: Database,
  table: string,
  fields: ReadonlyMap<string, Field>,
  documents: readonly Document[],
  rows: readonly Cells[],
): void {
  const columns = [...fields].map(([field, { column }]) => {
    const numberRows = documents.flatMap((it, at) => (isNumber(it[field]) ? at + 1 : []))
    const hasText = documents.some((it) => !isNumber(it[field] ?? 0))
    const type = numberRows.length === 0 ? 'text' : hasText ? '' : 'numeric'
    return { name: sqlName(column), type, numberRows }
  })
  copy.run(
    `create table ${sqlName(table)} (${columns.map(({ name, type }) => `${name} ${type}`).join()})`,
  )
  insert(copy, table, rows)
  for (const { name, numberRows } of columns.filter(({ type }) => type === ''))
    copy.run(
      `update ${sqlName(table)} set ${name} = cast(${name} as numeric) where _rowid_ in (${numberRows.join()})`,
    )
}

/** A decimal whose whole part a double would round may be an id, and stays text. */
function isNumber(value: unknown): boolean {
  if (value instanceof Decimal128)
    return Math.abs(Number(value.toString())) <= Number.MAX_SAFE_INTEGER
  return typeof value === 'boolean' || value instanceof Long || Number.isFinite(value)
}

function cellOf(value: unknown): string | null {
  const own = plain(value) ?? null
  if (own === null) return null
  // In SQLite's SQL, `true` is 1.
  if (typeof own === 'boolean') return own ? '1' : '0'
  return typeof own === 'object' ? JSON.stringify(own) : String(own)
}

/** The value without the types of BSON. */
function plain(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(plain)
  if (value instanceof Date) return value.toJSON()
  if (value instanceof ObjectId || value instanceof Long || value instanceof Decimal128)
    return value.toString()
  if (value instanceof Binary) {
    if (value.sub_type === Binary.SUBTYPE_UUID && value.length() === 16)
      return value.toUUID().toString()
    const bytes = Buffer.from(value.value())
    return bytes.toString(isUtf8(bytes) && !bytes.includes(0) ? 'utf8' : 'hex')
  }
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, plain(each)]))
}

/** SQLite takes `id` and `ID` for the same name, so the second gets a `~`. */
function freeName(name: string, taken: readonly string[]): string {
  return taken.some((it) => it.toLowerCase() === name.toLowerCase())
    ? freeName(`${name}~`, taken)
    : name
}

function insert(copy: Database, table: string, rows: readonly Cells[]): void {
  if (rows[0] === undefined) return
  const statement = copy.prepare(
    `insert into ${sqlName(table)} values (${rows[0].map(() => '?').join()})`,
  )
  for (const row of rows) statement.run(row)
  statement.free()
}

function sqlName(name: string): string {
  return quoted('sqlite', name)
}
