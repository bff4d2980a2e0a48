// Turns collections into tables of SQLite, so that the queries and the rules of tables apply to them. Each field of a
// document is a column, and what is nested in it is JSON. Each array is also a table of its own, such as
// `customers.orders`.

import { isUtf8 } from 'node:buffer'
import { type Cells, quoted } from '@actorlog/chaos-run'
import { Binary, Decimal128, type Document, Long, ObjectId } from 'mongodb'
import type { Database } from 'sql.js/dist/sql-wasm-inline.js'
import { arrayElements } from './array-elements.ts'
import type { Contents } from './mongodb.ts'

/** SQLite allows 2,000 columns. */
const FIELDS_MAX = 1_000
/** Of all arrays together. */
const ELEMENTS_MAX = 50_000

interface Field {
  readonly column: string
  readonly type: 'text' | 'numeric' | 'timestamp'
}

/** The table of a collection, or of an array's elements. */
interface Layout {
  readonly table: string
  readonly fields: Map<string, Field>
  /** Those of a collection's arrays, by their paths. */
  readonly arrays: Map<string, Layout>
  readonly array?: readonly [collection: string, path: string]
}

/** A field keeps its column and its type from one copy to the next, also when no document has it any more. */
export class CollectionTables {
  readonly #collections = new Map<string, Layout>()
  readonly #names: string[] = []

  /** Also makes the catalogue `$fields`. No collection can have that name. */
  async fill(copy: Database, collections: AsyncIterable<Contents>): Promise<void> {
    const problems: string[] = []
    copy.create_function('unread', (at) => {
      // sql.js takes the message of a failed query only from a thrown text.
      throw problems[at]
    })
    copy.run(
      'begin; create table "$fields" (collection, name, type, is_key, is_partial, array_of, array_path)',
    )
    const filled = new Map<Layout, Contents>()
    for await (const contents of collections) {
      const { name } = contents
      const layout = this.#collections.get(name) ?? this.#newLayout(name)
      this.#collections.set(name, layout)
      addTable(copy, layout, contents, problems)
      filled.set(layout, contents)
    }
    // Last, so that an array takes no name of a collection.
    let room = ELEMENTS_MAX
    for (const [{ table, arrays }, contents] of filled) {
      const { documents: all } = contents
      const elements = arrayElements(typeof all === 'string' ? [] : all, arrays.keys())
      for (const [path, own] of [...elements].sort(([, a], [, b]) => a.length - b.length)) {
        const layout = arrays.get(path) ?? {
          ...this.#newLayout(`${table}.${path}`),
          fields: new Map(),
          array: [table, path],
        }
        arrays.set(path, layout)
        const rows = own.length > room ? `the arrays have more than ${ELEMENTS_MAX} elements` : own
        if (rows === own) room -= own.length
        const documents = typeof all === 'string' ? all : rows
        addTable(copy, layout, { ...contents, documents, keys: [] }, problems)
      }
    }
    copy.run('commit')
  }

  #newLayout(name: string): Layout {
    const table = freeName(name.replace(/^(?=sqlite_)/i, '~'), this.#names)
    this.#names.push(table)
    return { table, fields: new Map([['_id', { column: '_id', type: 'text' }]]), arrays: new Map() }
  }
}

/** Adds the reason to `problems` if the documents make no table. */
function addTable(
  copy: Database,
  { table, fields, array }: Layout,
  { documents, keys, isPartial }: Contents,
  problems: string[],
): void {
  const rows = typeof documents === 'string' ? documents : rowsOf(documents, fields)
  // An array that has always been empty has no columns yet.
  if (fields.size === 0) return
  const isKey = (field: string): string => (field === '_id' || keys.includes(field) ? '1' : '0')
  const about = [isPartial ? '1' : '0', ...(array ?? [null, null])]
  insert(
    copy,
    '$fields',
    [...fields].map(([field, { column, type }]) => [table, column, type, isKey(field), ...about]),
  )
  if (typeof rows !== 'string')
    return createTable(copy, table, fields, typeof documents === 'string' ? [] : documents, rows)
  // Each query of it fails with the reason, so it is never taken for empty.
  const columns = [...fields.values()].map(({ column }) => `null as ${sqlName(column)}`)
  copy.run(
    `create view ${sqlName(table)} as select ${columns.join()} where unread(${problems.push(rows) - 1})`,
  )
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
