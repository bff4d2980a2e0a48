// Writes the SQL that reads ids and totals. Every name from a catalogue is quoted here.

import type { Column, Cursor, Dialect, Table } from './survey.ts'

/** Of a longer value, only the beginning is searched for ids. */
export const CELL_LENGTH_MAX = 16_000
/** Where the five groups of a UUID begin among its 32 digits, and their lengths. */
const UUID_GROUPS = ['1, 8', '9, 4', '13, 4', '17, 4', '21, 12']

/** Where a table has an id. */
export type IdPlace = { readonly column: Column } & (
  | { readonly form: 'plain' }
  /** A UUID in capitals, without dashes, or as 16 bytes. */
  | { readonly form: 'uuid' }
  /** The path has no quotes and no backslashes. */
  | { readonly form: 'json'; readonly path: readonly string[] }
  /** The id is a word of a longer text. */
  | { readonly form: 'within' }
)

/** How many rows one input makes in a table. */
export type RowCount =
  | { readonly type: 'exactly'; readonly rows: number }
  /** The number varies, but the rows of one input differ in this column. */
  | { readonly type: 'one-for-each'; readonly column: Column }
  | { readonly type: 'at-least-one' }

/** The ids of one table. */
export interface IdSource {
  readonly table: Table
  readonly cursor?: Cursor | undefined
  readonly place: IdPlace
  readonly count: RowCount
}

/** A name as an identifier. */
export function quoted(dialect: Dialect, name: string): string {
  const quote = dialect === 'mysql' ? '`' : '"'
  return quote + name.replaceAll(quote, quote + quote) + quote
}

/** `from TABLE`, with the condition of a cursor. */
export function fromClause({ dialect, schema, name, storedIn }: Table, cursor?: Cursor): string {
  const names = [schema ?? [], storedIn ?? name].flat().map((each) => quoted(dialect, each))
  const start = cursor && (/^\d+$/.test(cursor.from) ? cursor.from : literal(cursor.from))
  const where = cursor ? ` where ${quoted(dialect, cursor.column)} >= ${start}` : ''
  return `from ${names.join('.')}${where}`
}

/** The text of a column as a survey reads it: cut short, and 16 bytes as the hexadecimal digits of a UUID. */
export function cellExpression(dialect: Dialect, column: Column): string {
  return `substr(${textExpression(dialect, column)}, 1, ${CELL_LENGTH_MAX})`
}

/** The sum of a column. SQLite's `sum` fails where whole numbers overflow. */
export function sumExpression(dialect: Dialect, column: string): string {
  return `${dialect === 'sqlite' ? 'total' : 'sum'}(${quoted(dialect, column)})`
}

/** The query of a column's sum, or without a column that of the number of rows. */
export function totalQuery(table: Table, column: string | undefined): string {
  const total = column === undefined ? 'count(*)' : sumExpression(table.dialect, column)
  return addressed(table, `select ${total} ${fromClause(table)}`)
}

/** PostgreSQL before version 16 cannot tell whether a text is JSON without failing, so that is parsed by the reader. */
export function isParsedByReader({ table, place }: IdSource): boolean {
  return table.dialect === 'postgres' && place.form === 'json' && place.column.type !== 'json'
}

/** The query of the text that has the id, and of the column that tells the rows of one input apart. */
export function cellsQuery({ table, cursor, place, count }: IdSource): string {
  const columns = [place.column, ...(count.type === 'one-for-each' ? [count.column] : [])]
  const cells = columns.map((column) => textExpression(table.dialect, column))
  return `select ${cells.join(', ')} ${fromClause(table, cursor)}`
}

/** The query that has an id once if all its rows are there, twice if it has too many, and otherwise not at all. */
export function idsQuery(source: IdSource): string {
  return addressed(source.table, selection(source, idExpression(source)))
}

/** The query of the ids that are in any of several tables of one database. */
export function combinedQuery(sources: readonly [IdSource, ...IdSource[]]): string {
  const [{ table }] = sources
  const parts = sources.map((each) => selection(each, cast(table.dialect, idExpression(each))))
  return addressed(table, parts.join(' union all '))
}

function selection(source: IdSource, selected: string): string {
  const { table, cursor, count } = source
  const from = fromClause(table, cursor)
  const all = `select ${selected} ${from}`
  if (count.type === 'at-least-one') return `select distinct ${selected} ${from}`
  if (count.type === 'one-for-each') {
    const other = quoted(table.dialect, count.column.name)
    return `${all} group by 1 union all ${all} group by 1, ${other} having count(*) > 1`
  }
  if (count.rows === 1) return all
  const having = (sign: string): string => `${all} group by 1 having count(*) ${sign} ${count.rows}`
  return `${having('>=')} union all ${having('>')}`
}

function idExpression(source: IdSource): string {
  const [{ dialect }, { place }] = [source.table, source]
  const { column } = place
  const text = textExpression(dialect, column)
  // `--stored` finds an id as a word of that text.
  if (isParsedByReader(source)) return text
  switch (place.form) {
    case 'plain':
      return column.type === 'bytes' || column.isPadded ? text : quoted(dialect, column.name)
    case 'within':
      return cellExpression(dialect, column)
    case 'json':
      return jsonExpression(dialect, column, place.path)
    case 'uuid': {
      const groups = UUID_GROUPS.map((group) => `substr(replace(${text}, '-', ''), ${group})`)
      return dialect === 'sqlite'
        ? `lower(${groups.join(" || '-' || ")})`
        : `lower(concat_ws('-', ${groups.join(', ')}))`
    }
  }
}

/** A column of text may have rows that are no JSON. */
function jsonExpression(dialect: Dialect, column: Column, path: readonly string[]): string {
  const [name, text] = [quoted(dialect, column.name), textExpression(dialect, column)]
  if (dialect === 'postgres') return `${name} #>> array[${path.map(literal).join(', ')}]`
  const steps = path.map((step) => (/^\d+$/.test(step) ? `[${step}]` : `."${step}"`))
  const extracted = `json_extract(${text}, ${literal(`$${steps.join('')}`)})`
  return `case when json_valid(${text}) then ${dialect === 'mysql' ? `json_unquote(${extracted})` : extracted} end`
}

function textExpression(dialect: Dialect, { name, type }: Column): string {
  const column = quoted(dialect, name)
  if (type === 'opaque') return `case when ${column} is not null then 'set' end`
  if (type === 'bits' && dialect === 'mysql') return cast(dialect, `${column} + 0`)
  if (type !== 'bytes') return cast(dialect, column)
  const [hex, text] = {
    // `convert_from` fails for bytes that are no text. The escapes of `encode` are no JSON, so they are taken out.
    postgres: [
      `encode(${column}, 'hex')`,
      String.raw`replace(regexp_replace(replace(encode(${column}, 'escape'), '\\', '\134'), '\\(?!134)\d{3}', '?', 'g'), '\134', '\')`,
    ],
    mysql: [`hex(${column})`, `convert(${column} using utf8mb4)`],
    sqlite: [`hex(${column})`, cast(dialect, column)],
  }[dialect]
  return `case when length(${column}) = 16 then ${hex} else ${text} end`
}

function cast(dialect: Dialect, expression: string): string {
  return `cast(${expression} as ${dialect === 'mysql' ? 'char' : 'text'})`
}

function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`
}

/** Of several databases, a query names its own. */
function addressed({ database }: Table, query: string): string {
  return database === undefined ? query : `${database}: ${query}`
}
