// Parses what scenarios and plans say about the user's application: `expect`, the `feed` workload, and `after`.
import type { AnyFaultKind } from '../faults/fault.ts'
import {
  AIMS,
  type Aim,
  ANYWHERE,
  type Condition,
  DELIVERIES,
  EXTRA_KINDS,
  type Expectation,
  FEED_WORKLOAD,
  type FeedParams,
  FIRST_NUMBER_MAX,
  isStore,
  type Scalar,
  type Where,
} from '../plan/application.ts'
import type { Plan } from '../plan/plan.ts'
import { Field } from './field.ts'
import { ScenarioError } from './scenario-error.ts'

const RATE = { min: 0.01, max: 10_000 }
const DEFAULT_RATE = 10
const DEFAULT_KEY = '{{topic}}-{{n}}'
export const DEFAULT_VALUE = '{"id":"{{key}}","n":{{n}},"amount":{{random}}}'
const COUNTER = /\{\{\s*(n|uuid)\s*\}\}/
const KEY_PLACEHOLDERS = ['n', 'topic', 'uuid']
const PLACEHOLDERS = ['n', 'topic', 'key', 'random', 'timestamp', 'uuid']

/** The `expect` field of a plan; empty if there is none. */
export function expectationsAt(field: Field): { readonly expect?: readonly Expectation[] } {
  return field.isAbsent ? {} : { expect: field.list().map(expectationAt) }
}

function expectationAt(field: Field): Expectation {
  const within = field.has('within') ? { within: field.of('within').ms() } : {}
  if (field.has('command')) {
    field.fields('command', 'reset', 'by', 'within')
    const reset = field.has('reset') ? { reset: commandAt(field.of('reset')) } : {}
    const by = field.has('by') ? { by: pathAt(field.of('by')) } : {}
    return { command: commandAt(field.of('command')), ...reset, ...by, ...within }
  }
  field.fields('from', 'to', 'by', 'as', 'where', 'delivery', 'ordered', 'within', 'command')
  const to = oneOrMore(field.of('to'), (each) => each.text())
  // Whoever reads a table takes each row for a fact of its own.
  const usual = [to].flat().some(isStore) ? 'exactly-once' : 'at-least-once'
  if ([to].flat().some((topic) => topic === field.of('from').value))
    throw field.of('to').wrong('another topic than from')
  for (const name of ['as', 'where'])
    if (field.has(name) && !field.has('from'))
      throw new ScenarioError(field.of(name).path, 'needs from, the topic of the input')
  const placeAt = (each: Field): string => (each.value === ANYWHERE ? ANYWHERE : pathAt(each))
  const ordered = field.of('ordered')
  if (!ordered.isAbsent && ordered.value !== 'key' && typeof ordered.value !== 'boolean')
    throw ordered.wrong('true, false or key')
  return {
    ...(field.has('from') ? { from: field.of('from').text() } : {}),
    to,
    by: field.has('by') ? pathAt(field.of('by')) : 'key',
    ...(field.has('as') ? { as: oneOrMore(field.of('as'), placeAt) } : {}),
    ...(field.has('where') ? { where: whereAt(field.of('where')) } : {}),
    delivery: field.of('delivery').choice(DELIVERIES, usual),
    ordered: ordered.value === 'key' ? 'key' : ordered.flag(false),
    ...within,
  }
}

export function oneOrMore<Item>(
  field: Field,
  itemAt: (each: Field) => Item,
): Item | readonly Item[] {
  if (!Array.isArray(field.value)) return itemAt(field)
  if (field.value.length === 0) throw field.wrong('a list of at least one')
  return field.list().map(itemAt)
}

export function pathAt(field: Field): string {
  if (/^(key|value|(key|value|header)\..+)$/.test(field.text())) return field.text()
  throw field.wrong('key, value, key.FIELD, value.FIELD or header.NAME')
}

function whereAt(field: Field): Where {
  const conditions = field
    .entries()
    .map(([name, each]) => [pathAt(new Field(name, each.path)), conditionAt(each)] as const)
  return Object.fromEntries(conditions)
}

function conditionAt(field: Field): Condition {
  if (!field.isFields) return oneOrMore(field, scalarAt)
  if (field.fields('not', 'min', 'max', 'matches', 'exists').entries().length === 0)
    throw field.wrong('a value, a list of values, or a test such as { min: 100 }')
  return {
    ...(field.has('not') && { not: oneOrMore(field.of('not'), scalarAt) }),
    ...(field.has('min') && { min: field.of('min').number() }),
    ...(field.has('max') && { max: field.of('max').number() }),
    ...(field.has('matches') && { matches: patternAt(field.of('matches')) }),
    ...(field.has('exists') && { exists: field.of('exists').flag() }),
  }
}

function scalarAt(field: Field): Scalar {
  const { value } = field
  if (typeof value === 'string' || typeof value === 'boolean') return value
  if (typeof value === 'number') return field.number()
  throw field.wrong('a string, a number, true or false; for null, write { exists: false }')
}

function patternAt(field: Field): string {
  const text = field.text()
  try {
    new RegExp(text).test('')
  } catch {
    throw field.wrong('a regular expression')
  }
  return text
}

export function commandAt(field: Field): string | readonly string[] {
  if (field.isText && field.text().trim() !== '') return field.text()
  if (!Array.isArray(field.value) || field.value.length === 0)
    throw field.wrong('a line for the shell, or a list of a program and its arguments')
  return field.list().map((each) => each.word())
}

/** The `after` field of a fault; empty if there is none. */
export function aimAt(field: Field, kind: AnyFaultKind): { readonly after?: Aim } {
  if (field.isAbsent) return {}
  if (kind.name === 'crash-client' || kind.name === 'pause-client')
    return { after: field.choice(AIMS) }
  throw new ScenarioError(field.path, `is for crash-client and pause-client, not ${kind.name}`)
}

/** The parameters of a feed. Whoever reads the scenario's file replaces `file` by `values`. */
export function feedAt(field: Field): FeedParams {
  field.fields(
    'topic',
    'rate',
    'count',
    'first',
    'key',
    'keys',
    'value',
    'values',
    'file',
    'unique',
    'headers',
    'every',
  )
  if (['value', 'values', 'file'].filter((name) => field.has(name)).length > 1)
    throw new ScenarioError(field.path, 'takes only one of value, values and file')
  if (field.has('file'))
    throw field.of('file').wrong('a path in a YAML or JSON scenario; a module passes values')
  const key = field.has('key') ? templateAt(field.of('key'), KEY_PLACEHOLDERS) : DEFAULT_KEY
  if (field.has('keys') && !COUNTER.test(key))
    throw field.of('key').wrong('a template with {{n}} or {{uuid}}, since keys is given')
  if (field.has('unique') && !/^value\..+/.test(field.of('unique').text()))
    throw field.of('unique').wrong('a field of the value, such as value.id')
  const headers = field.of('headers').entries()
  const every = field.has('every')
    ? field
        .of('every')
        .fields(...EXTRA_KINDS)
        .entries()
    : []
  const given = field.has('value') ? [field.of('value')] : field.of('values').list()
  if (field.has('values') && given.length === 0)
    throw field.of('values').wrong('at least one value')
  return {
    topic: field.of('topic').text(),
    rate: field.of('rate').number(RATE, DEFAULT_RATE),
    ...(field.has('count') ? { count: field.of('count').integer({ min: 1 }) } : {}),
    ...(field.has('first') && {
      first: field.of('first').integer({ min: 1, max: FIRST_NUMBER_MAX }),
    }),
    key,
    ...(field.has('keys') ? { keys: field.of('keys').integer({ min: 1 }) } : {}),
    values:
      given.length === 0 ? [DEFAULT_VALUE] : given.map((each) => templateAt(each, PLACEHOLDERS)),
    ...(field.has('unique') && { unique: field.of('unique').text() }),
    ...(headers.length > 0 && {
      headers: Object.fromEntries(
        headers.map(([name, it]) => [name, templateAt(it, PLACEHOLDERS)]),
      ),
    }),
    ...(every.length > 0 && {
      every: Object.fromEntries(every.map(([kind, it]) => [kind, it.integer({ min: 1 })])),
    }),
  }
}

/** An object or a list stands for its JSON. */
export function templateAt(field: Field, known: readonly string[]): string {
  const isStructured = typeof field.value === 'object' && field.value !== null
  const text = isStructured ? JSON.stringify(field.value) : field.word()
  for (const [placeholder, name = ''] of text.matchAll(/\{\{\s*(\w+)\s*\}\}/g)) {
    if (known.includes(name)) continue
    const names = known.map((each) => `{{${each}}}`).join(', ')
    throw new ScenarioError(field.path, `${placeholder} is unknown; the placeholders are ${names}`)
  }
  return text
}

/** Records that `expect` tells apart by their keys must have different ones. */
export function expectDistinctFeeds({ workloads, expect = [] }: Plan): void {
  const seen = new Set<string>()
  for (const [at, { kind, params }] of workloads.entries()) {
    const { topic, key, keys, count } = params
    // With exactly-once, the records of each key are counted.
    const byKey = expect.findIndex(
      (each) =>
        'to' in each &&
        each.from === topic &&
        each.by === 'key' &&
        each.delivery === 'at-least-once',
    )
    if (kind !== FEED_WORKLOAD || byKey < 0) continue
    const name = JSON.stringify([topic, key])
    const isRepeated = keys !== undefined || (count !== 1 && !COUNTER.test(String(key)))
    if (isRepeated || seen.has(name))
      throw new ScenarioError(
        `workloads[${at}].params.key`,
        `${isRepeated ? 'repeats' : 'is that of another feed of the topic'}, so expect[${byKey}] could not tell that a record is lost; give it another by, such as value.n`,
      )
    seen.add(name)
  }
}
