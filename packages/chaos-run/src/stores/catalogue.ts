// Lists the tables of a database, with their columns.

import type { Column, DatabaseAddress, Dialect, Table } from '../index.ts'
import type { Query } from './doors.ts'

/** More than a service has; of a shared database, the rest is left out. */
const COLUMNS_READ_MAX = 50_000
/** By the module of a virtual table of SQLite: the tables in which it keeps its data, as suffixes of its name. */
const INTERNAL_TABLES: readonly (readonly [module: RegExp, suffixes: readonly string[]])[] = [
  [/\busing\s+\W?fts5\b/i, ['data', 'idx', 'docsize', 'config']],
  [/\busing\s+\W?fts[34]\b/i, ['segments', 'segdir', 'docsize', 'stat']],
  [/\busing\s+\W?(rtree(_i32)?|geopoly)\b/i, ['node', 'parent', 'rowid']],
]
/** A full-text index has its documents in a table of its own, unless `content=` says where they are. */
const OWN_DOCUMENTS = /\busing\s+\W?fts\d(?!.*\bcontent\s*=)/is
/**
 * Each row: the schema, the table, the column, its type, 1 if the database fills it, 1 for a key, the
 * table that its foreign key refers to, and its default.
 */
const QUERIES: Readonly<Record<DatabaseAddress['dialect'], string>> = {
  // The copy of the collections lists their fields itself, and adds 1 if it has only the newest documents.
  // The tables of arrays come last, so that they use up no limit before a collection.
  mongodb:
    'select null, collection, name, type, 0, is_key, null, null, is_partial, array_of, array_path from "$fields" order by array_of, 2, rowid',
  // A partition is read through its parent.
  postgres: `select n.nspname, c.relname, a.attname, format_type(coalesce(nullif(t.typbasetype, 0), t.oid), null),
      (a.attidentity <> '' or coalesce(pg_get_expr(d.adbin, d.adrelid), '') ~* 'nextval|now\\(|_timestamp')::int,
      (exists (select from pg_index where indrelid = c.oid and indisunique and a.attnum = any (indkey[0:indnkeyatts - 1])))::int,
      (select min(p.relname::text) from pg_constraint join pg_class p on p.oid = confrelid
        where conrelid = c.oid and contype = 'f' and a.attnum = any (conkey)),
      pg_get_expr(d.adbin, d.adrelid)
    from pg_class c join pg_namespace n on n.oid = c.relnamespace
      join pg_attribute a on a.attrelid = c.oid and a.attnum > 0 and not a.attisdropped
      join pg_type t on t.oid = a.atttypid left join pg_attrdef d on (d.adrelid, d.adnum) = (c.oid, a.attnum)
    where c.relkind in ('r', 'p') and n.nspname !~ '^(pg_|information_schema$|_timescaledb)'
      and not exists (select from pg_inherits where inhrelid = c.oid)
    order by n.nspname <> all (current_schemas(false)), 1, 2, a.attnum`,
  mysql: `select null, c.table_name, c.column_name, c.data_type,
      c.extra like '%auto_increment%' or coalesce(c.column_default, '') like '%current_timestamp%',
      f.child is not null,
      f.parent,
      c.column_default
    from information_schema.columns c join information_schema.tables t
      on binary t.table_name = binary c.table_name and t.table_schema = database()
      left join (select binary table_name as child, column_name, min(referenced_table_name) as parent
        from information_schema.key_column_usage where table_schema = database() group by 1, 2) f
      on f.child = binary c.table_name and f.column_name = c.column_name
    where c.table_schema = database() and t.table_type in ('BASE TABLE', 'SYSTEM VERSIONED')
    order by binary c.table_name, c.ordinal_position`,
  sqlite: `select null, t.name, c.name, c.type,
      (lower(c.type) = 'integer' and (select group_concat(name) from pragma_table_info(t.name) where pk) = c.name)
        or coalesce(c.dflt_value, '') like '%current_timestamp%',
      c.pk > 0 or c.name in
        (select k.name from pragma_index_list(t.name) i join pragma_index_info(i.name) k where i."unique"),
      (select min(coalesce(p.name, f."table")) from pragma_foreign_key_list(t.name) f
        left join sqlite_master p on p.name = f."table" collate nocase where f."from" = c.name),
      c.dflt_value
    from (select name from sqlite_master where rootpage > 0 and type = 'table' and substr(name, 1, 7) <> 'sqlite_') t
      join pragma_table_info(t.name) c
    order by 2, c.cid`,
}
/** The first that fits a type's name. Any other type is read as text. */
const TYPES: readonly (readonly [RegExp, Column['type']])[] = [
  [/\[\]$/, 'text'],
  [/^jsonb?$/, 'json'],
  [/^(date|time)/, 'time'],
  [/bytea|binary|blob/, 'bytes'],
  [/^bit/, 'bits'],
  [/^(interval|geom|(multi)?(point|linestring|polygon)|vector)/, 'opaque'],
  [/int(eger|\d)?\b|^(real|double|float|numeric|number|decimal)/, 'number'],
]

/** In the order in which they are searched. */
export async function tablesOf(kind: DatabaseAddress['dialect'], query: Query): Promise<Table[]> {
  const dialect = kind === 'mongodb' ? 'sqlite' : kind
  const tables = new Map<string, Table & { readonly columns: Column[] }>()
  for (const row of await query(`${QUERIES[kind]} limit ${COLUMNS_READ_MAX}`)) {
    const [schema, table, name, typeName, isGenerated, isKey, references] = row.map(
      (cell) => cell ?? '',
    )
    const key = JSON.stringify([schema, table])
    const own = tables.get(key) ?? {
      dialect,
      ...(kind === 'mongodb' && { isCollection: true }),
      ...(row[8] === '1' && { isPartial: true }),
      ...(row[9] && { array: { collection: row[9], path: row[10] ?? '' } }),
      ...(schema && { schema }),
      name: table ?? '',
      columns: [],
    }
    tables.set(key, own)
    const type = typeOf(dialect, typeName?.toLowerCase() ?? '')
    const padded = dialect === 'postgres' && typeName === 'character' && { isPadded: true }
    const initial = defaultOf(dialect, row[7] ?? 'NULL')
    own.columns.push({
      ...{ name: name ?? '', type, isGenerated: isGenerated === '1', ...padded },
      ...(isKey === '1' && { isKey: true }),
      ...(references && { isKey: true, references }),
      ...(initial !== undefined && { initial }),
    })
  }
  const all = [...tables.values()]
  return kind === 'sqlite' ? await withoutInternal(all, query) : all
}

/** The documents of a full-text index are the application's, so their table is listed under the name of the index. */
async function withoutInternal(tables: readonly Table[], query: Query): Promise<Table[]> {
  const virtual = await query(
    "select name, sql from sqlite_master where type = 'table' and rootpage = 0",
  )
  const internal = virtual.flatMap(([name, sql]) => {
    const [, suffixes = []] = INTERNAL_TABLES.find(([module]) => module.test(sql ?? '')) ?? []
    return suffixes.map((suffix) => `${name}_${suffix}`)
  })
  return tables.flatMap((table) => {
    const [index] =
      virtual.find(
        ([name, sql]) => table.name === `${name}_content` && OWN_DOCUMENTS.test(sql ?? ''),
      ) ?? []
    if (index) return { ...table, name: index, storedIn: table.name }
    return internal.includes(table.name) ? [] : table
  })
}

/** The value of `'NEW'::text`, `b'0'` or `0`. The text of any other expression equals no value. */
function defaultOf(dialect: Dialect, sql: string): string | undefined {
  if (dialect === 'sqlite' && /^(true|false)$/i.test(sql)) return /^t/i.test(sql) ? '1' : '0'
  if (/^null(::.*)?$/i.test(sql)) return undefined
  return /^b?'(.*)'(::.*)?$/is.exec(sql)?.[1]?.replaceAll("''", "'") ?? sql
}

/** A column of SQLite need not have a type, and may then hold numbers. */
function typeOf(dialect: Dialect, name: string): Column['type'] {
  if (dialect === 'sqlite' && name === '') return 'number'
  const [, type] = TYPES.find(([pattern]) => pattern.test(name)) ?? [undefined, 'text']
  return type
}
