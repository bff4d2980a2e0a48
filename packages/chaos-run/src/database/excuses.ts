// The names of `--ignore-table`: what each leaves out, and which one to ask for.

import type { UncheckedTable } from '../facts/run-plan.ts'
import { type Table, tableName } from './survey.ts'

/** Follows the name of a table that may have any number of rows for an input. */
export const ANY_COUNT = ':count'

/** What is left of a table, if anything, and the names that have applied to it. */
export function withoutExcused(
  table: Table,
  ignored: readonly string[],
): { readonly table: Table | undefined; readonly used: readonly string[] } {
  const names = [
    tableName(table),
    [table.database, table.schema, table.name].filter(Boolean).join('.'),
  ]
  const given = (suffix: string): string[] =>
    [...new Set(names)].map((name) => name + suffix).filter((name) => ignored.includes(name))
  const columns = table.columns.filter(({ name }) => !given(`.${name}`)[0])
  const excusedFields = ignored
    .flatMap((it) =>
      names.flatMap((name) => (it.startsWith(`${name}.`) ? it.slice(name.length + 1) : [])),
    )
    .filter((it) => columns.some(({ name }) => it.startsWith(`${name}.`)))
  const parts = new Set([...table.columns.map(({ name }) => name), ...excusedFields])
  const used = ['', ANY_COUNT, ...[...parts].map((it) => `.${it}`)].flatMap(given)
  if (given('')[0] || columns.length === 0) return { table: undefined, used }
  const uncounted = given(ANY_COUNT)[0] && { isUncounted: true }
  return { table: { ...table, columns, excusedFields, ...uncounted }, used }
}

/** A table, or with `suffix` a part of it, that the user must excuse. */
export function unchecked(table: Table, reason: string, suffix = ''): UncheckedTable {
  const name = tableName(table)
  const output = suffix.startsWith('.') ? `column ${name}${suffix}` : `table ${name}`
  return { output, reason, excuses: [name + suffix] }
}
