// What the model writes about an order whose work has failed, and how its own count reads that back.
import type { Order } from './model-client.ts'
import type { Statement } from './model-database.ts'
import type { Shape } from './shape.ts'
import { failureTableOf } from './topic-names.ts'

const ERROR = 'the write has failed after 3 attempts'

/** The parts of a record. */
export interface Letter {
  readonly key: string | null
  readonly value: unknown
}

export function hasFailureTable({ letters }: Shape): boolean {
  return letters === 'table' || letters === 'columns'
}

/** The record for the topic of dead letters. */
export function letterOf({ letters }: Shape, order: Order): Letter {
  const text = JSON.stringify(order)
  if (letters === 'wrapped') return { key: 'failure', value: { error: ERROR, original: text } }
  if (letters === 'encoded') return { key: null, value: { error: ERROR, original: btoa(text) } }
  return { key: letters === 'keyless' ? null : order.id, value: order }
}

/** The reverse of `letterOf`. */
export function orderIn({ letters }: Shape, value: Order & { readonly original?: string }): Order {
  if (value.original === undefined) return value
  return JSON.parse(letters === 'encoded' ? atob(value.original) : value.original)
}

/** The line of a log, from which nobody could process the order. */
export function noticeOf({ letters }: Shape, { id }: Order): Letter {
  const value = letters === 'wrapped' ? { line: `${id}: ${ERROR}` } : { id, error: ERROR }
  return { key: letters === 'copy' ? id : null, value }
}

export function failureSchemaOf(shape: Shape): string[] {
  const columns = 'n integer primary key, error text, ref text, body text, cents integer'
  return hasFailureTable(shape) ? [`create table "${failureTableOf(shape)}" (${columns})`] : []
}

/** The row of a dead letter, or with `isNotice` that of the log. */
export function failureRowOf(shape: Shape, order: Order, isNotice: boolean): Statement {
  const insert = (row: Readonly<Record<string, string | number>>): Statement => ({
    sql: `insert into "${failureTableOf(shape)}" (error, ${Object.keys(row)}) values (?, ${Object.keys(row).fill('?')})`,
    values: [ERROR, ...Object.values(row)],
    effect: [isNotice ? 'notice' : 'letter', order.id],
  })
  if (isNotice) return insert({ ref: order.id })
  return shape.letters === 'table'
    ? insert({ body: JSON.stringify(order) })
    : insert({ ref: order.id, cents: order.amount, body: order.type ?? '' })
}
