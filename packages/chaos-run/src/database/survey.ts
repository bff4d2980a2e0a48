// What a look into a database shows, as plain data: its tables, and how they have changed during the run.

/** The kinds of SQL that actorlog writes. `mysql` includes MariaDB. MongoDB is queried through a copy in SQLite. */
export type Dialect = 'postgres' | 'mysql' | 'sqlite'

/** A column, as the catalogue describes it. */
export interface Column {
  readonly name: string
  /** Of an `opaque` value, such as a geometry, only whether it is NULL is read. */
  readonly type: 'text' | 'json' | 'number' | 'bytes' | 'time' | 'bits' | 'opaque'
  /** The database fills it with a counter or with the time. */
  readonly isGenerated: boolean
  /** PostgreSQL fills a value of `char(n)` up with spaces. A cast removes them. */
  readonly isPadded?: boolean
  /** Its default, unless that is NULL. */
  readonly initial?: string
  /** It is part of the primary key, of a unique index, or of a foreign key. */
  readonly isKey?: boolean
  /** The name of the table that its foreign key refers to. */
  readonly references?: string
}

/** A table, as the catalogue describes it. */
export interface Table {
  readonly dialect: Dialect
  /** The name of its database in the run, if the run has several. */
  readonly database?: string
  readonly schema?: string
  readonly name: string
  /** For a full-text index of SQLite: the internal table that has its documents. */
  readonly storedIn?: string
  /** A collection gets a column when a document first has that field, so a new column is no migration. */
  readonly isCollection?: boolean
  /** Its rows are the elements of this array in the documents of a collection. */
  readonly array?: { readonly collection: string; readonly path: string }
  /** Queries see only the newest documents of this collection. */
  readonly isPartial?: boolean
  /** Without those that the user has excused. */
  readonly columns: readonly Column[]
  /** The fields of JSON that the user has excused: `doc.attempts`. */
  readonly excusedFields?: readonly string[]
  /** The user has allowed any number of rows, or of updates, for an input. */
  readonly isUncounted?: boolean
}

/** Stands for the rows themselves among the names of the columns that have changed. */
export const ROWS = ''

/** The values of one row as text, in the order of the table's columns. */
export type Cells = readonly (string | null)[]

/** Of a large table, only the rows in which this column has at least this value are read. */
export interface Cursor {
  readonly column: string
  readonly from: string
}

/** The number of a table's rows, and the sums of its numeric columns by name. */
export interface Sums {
  readonly rows: number
  readonly columns: ReadonlyMap<string, number>
}

/** What has happened to one table. */
export interface TableSurvey {
  readonly table: Table
  readonly cursor?: Cursor
  /** The rows that are new or changed since before the application started. */
  readonly rows: readonly Cells[]
  /** Rows that an earlier survey had among its `rows`, and that have since been changed or deleted. */
  readonly formerRows: readonly Cells[]
  /** For each of both kinds of rows, the number of the look that first saw it. */
  readonly firstLooks: ReadonlyMap<Cells, number>
  /** The columns whose values differ from those at the last start. */
  readonly changed: readonly string[]
  /** The columns whose values differ from those in the look before, and the last look in which any did. */
  readonly justChanged: readonly string[]
  readonly changedLook: number
  /** The rows that are new or changed since the last start, and since the look before. */
  readonly changedRows: readonly Cells[]
  readonly justChangedRows: readonly Cells[]
  /** Undefined if the table is too large to be added up. */
  readonly sums: Sums | undefined
  /** The sums at each start, the earliest first. A table that did not exist then has no rows. */
  readonly startSums: readonly (Sums | undefined)[]
  /** The foreign keys into tables that have as many rows as before the application started. */
  readonly oldReferences?: readonly string[]
  /** The fields that documents have now, and that none had in the run without faults. */
  readonly lateColumns?: readonly string[]
  /** Why its rows were not searched, as a clause. */
  readonly skipped?: string
}

/** One look into the databases of a run. */
export interface Survey {
  readonly tables: readonly TableSurvey[]
  /** The entries of `ignoreTables` that name one of its tables or columns. */
  readonly excused: readonly string[]
  /** Where it has looked: `the PostgreSQL database shop at localhost:5432`. */
  readonly places: readonly string[]
  /** What it has left out, as sentences. */
  readonly skipped: readonly string[]
}

/** The name of a table in reports, with its database and its schema where those are needed. */
export function tableName({ database, schema, name }: Table): string {
  return [database, schema === 'public' ? undefined : schema, name].filter(Boolean).join('.')
}

/** The surveys of one database, with their `oldReferences`. */
export function withOldReferences(all: readonly TableSurvey[]): TableSurvey[] {
  const hasOnlyOldRows = (name: string): boolean => {
    // Several schemas may have a table of that name.
    const named = all.filter(({ table }) => table.name === name)
    return (
      named.length > 0 &&
      named.every(({ sums, startSums }) => sums && sums.rows === startSums[0]?.rows)
    )
  }
  return all.map((survey) => ({
    ...survey,
    oldReferences: survey.table.columns.flatMap(({ name, references }) =>
      references && hasOnlyOldRows(references) ? name : [],
    ),
  }))
}

/** A date, or the seconds or ms since 1970. */
const CLOCK = /^(\d{4}-\d\d-\d\d([T ].*)?|[12]\d{9}(\d{3})?(\.\d+)?)$/

/** Whether the new rows of a table have only times in this column. */
export function isClock({ table, rows }: TableSurvey, column: string): boolean {
  const at = table.columns.findIndex(({ name }) => name === column)
  return table.columns[at]?.type === 'time' || areTimes(rows.flatMap((cells) => cells[at] ?? []))
}

/** Whether there are values, and each is a time. */
export function areTimes(values: readonly string[]): boolean {
  return values.length > 0 && values.every((it) => CLOCK.test(it))
}
