// The form of the Records page as a request, as the flags of `consume` that read the same, and in the address.

import { typedCount, typedFilter } from '../../src/typed-values.ts'
import { addressed } from '../address.ts'

export const TAIL_MAX = 100
export const STARTS = ['Newest', 'Oldest', 'Offset', 'Time']
export const TRANSACTIONS = ['Only committed', 'Mark aborted']
export const FORMATS = ['stored', 'int32', 'int64', 'float32', 'float64', 'uuid']

const BLANK = {
  partition: '',
  from: 'Newest',
  offset: '0',
  time: '',
  until: '',
  transactions: 'Only committed',
  text: '',
  key: '',
  value: '',
  header: '',
  field: '',
}

export type Form = typeof BLANK & { topic: string }

/** How keys and values are read. */
export interface Formats {
  readonly keyFormat: string | undefined
  readonly valueFormat: string | undefined
}

export function addressedForm(topic: string): Form {
  const form = { ...BLANK, topic }
  for (const name of Object.keys(BLANK) as (keyof typeof BLANK)[])
    form[name] = addressed(name) ?? BLANK[name]
  if (!STARTS.includes(form.from)) form.from = BLANK.from
  if (!TRANSACTIONS.includes(form.transactions)) form.transactions = BLANK.transactions
  const [time = '', until = ''] = [form.time, form.until].map((it) => new Date(it).toJSON() ?? '')
  const [partition = '', offset = ''] = [form.partition, form.offset].map(
    (it) => typedCount(it) ?? it,
  )
  return { ...form, partition, offset, time, until }
}

/** Times are in UTC, as the address may be opened in another zone. */
export function addressOf(form: Form): Record<string, string> {
  const values = {
    ...form,
    offset: form.from === 'Offset' ? form.offset : '',
    time: form.from === 'Time' ? (new Date(form.time).toJSON() ?? '') : '',
    until: new Date(form.until).toJSON() ?? '',
  }
  const names = Object.keys(BLANK) as (keyof typeof BLANK)[]
  return Object.fromEntries(
    names.map((name) => [name, values[name] === BLANK[name] ? '' : values[name]]),
  )
}

export function formatFlags({ keyFormat, valueFormat }: Formats): string[] {
  return [
    ...(keyFormat ? ['--key-format', keyFormat] : []),
    ...(valueFormat ? ['--value-format', valueFormat] : []),
  ]
}

/** `isSearch`: it has a filter or an end, and reads as far as it has to. */
export function queryOf(form: Form): { body: object; flags: string[]; isSearch: boolean } {
  const { topic, partition, offset, key, header, field } = form
  const text = typedFilter(form.text)
  const timestamp = new Date(form.time).getTime()
  const until = new Date(form.until).toJSON() ?? ''
  const value = form.value && `*${typedFilter(form.value).replace(/[*?\\]/g, '\\$&')}*`
  const filters = Object.entries({ text, key, value, header, field, until }).filter(
    ([, word]) => word !== '',
  )
  const isSearch = filters.length > 0
  // Behind the first record of that time, there may be older ones.
  const since = (isSearch && form.from === 'Time' && new Date(timestamp).toJSON()) || undefined
  const places: Record<string, [unknown, ...string[]]> = {
    Oldest: ['oldest'],
    Offset: [{ offset }, '-o', offset],
    Time: [{ timestamp }, '-o', `@${timestamp}`],
  }
  const [from, ...flags] = places[form.from] ?? [
    'newest',
    ...(isSearch ? [] : ['--tail', String(TAIL_MAX)]),
  ]
  const readCommitted = form.transactions === 'Only committed'
  const filter = {
    filterText: text || undefined,
    filterKey: key || undefined,
    filterValue: value || undefined,
    filterHeader: header ? [header] : undefined,
    filterField: field ? [field] : undefined,
    filterSince: since,
    filterUntil: until || undefined,
  }
  return {
    isSearch,
    body: {
      topic,
      from,
      readCommitted,
      filter,
      partition: partition === '' ? undefined : Number(partition),
    },
    flags: [
      ...flags,
      ...(since === undefined ? [] : ['--filter-since', since]),
      ...(partition === '' ? [] : ['-p', partition]),
      ...filters.flatMap(([name, word]) => [`--filter-${name}`, word]),
      ...(readCommitted ? [] : ['--mark-transactions']),
      ...(isSearch ? ['-e'] : []),
    ],
  }
}
