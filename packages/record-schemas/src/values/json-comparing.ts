// The keywords of JSON Schema that compare numbers or values. ajv would round to doubles, and compare items in pairs.

import { ExactNumber } from '../exact-json.ts'
import type { ObjectNode } from '../json/node.ts'
import type { Check, Validation } from './json-validation.ts'
import { isFields, mismatch } from './json-value.ts'
import { digitsOf, unscaledOf } from './scalars.ts'
import type { Walk } from './walk.ts'

/** The decimal places to which numbers are compared exactly. */
const PLACES = 30
/** What it costs to compare a number by its digits. */
const DIGITS_STEPS = 100

type JsonNumber = number | ExactNumber

export function comparingChecks(node: ObjectNode): Check[] {
  const listed = exactOf(node, 'enum')
  // In draft 4 these are flags beside the bounds.
  const above = node['exclusiveMinimum'] === true ? 'minimum' : 'exclusiveMinimum'
  const below = node['exclusiveMaximum'] === true ? 'maximum' : 'exclusiveMaximum'
  return [
    'const' in node && listedCheck([exactOf(node, 'const')], [node['const']]),
    Array.isArray(listed) && listedCheck(listed, node.enum ?? listed),
    numberCheck(
      exactOf(node, 'minimum'),
      'at least',
      (it, min, walk) => compare(it, min, walk) >= 0,
    ),
    numberCheck(
      exactOf(node, 'maximum'),
      'at most',
      (it, max, walk) => compare(it, max, walk) <= 0,
    ),
    numberCheck(exactOf(node, above), 'more than', (it, min, walk) => compare(it, min, walk) > 0),
    numberCheck(exactOf(node, below), 'less than', (it, max, walk) => compare(it, max, walk) < 0),
    numberCheck(exactOf(node, 'multipleOf'), 'a multiple of', isMultiple),
    node['uniqueItems'] === true && checkUnique,
  ].filter((it) => it !== false)
}

function exactOf(node: ObjectNode, keyword: string): unknown {
  return node.$exact?.[keyword] ?? node[keyword]
}

function numberCheck(
  bound: unknown,
  words: string,
  holds: (value: JsonNumber, bound: JsonNumber, walk: Walk) => boolean,
): Check | false {
  if (typeof bound !== 'number' && !(bound instanceof ExactNumber)) return false
  return (value, run) => {
    if (typeof value !== 'number') return undefined
    const number = run.numberOf(value)
    if (holds(number, bound, run.walk)) return undefined
    return (walk) => mismatch(walk, `${words} ${digitsOf(bound)}`, number)
  }
}

/** The sign of `a - b`, also where both are the same double. */
function compare(a: JsonNumber, b: JsonNumber, walk: Walk): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b
  walk.spend(DIGITS_STEPS)
  const [one, other] = [digitsOf(a), digitsOf(b)]
  if (Number(one) !== Number(other)) return Number(one) - Number(other)
  const [first, second] = [unscaledOf(one, PLACES), unscaledOf(other, PLACES)]
  return first === undefined || second === undefined ? 0 : Number(first - second)
}

function isMultiple(value: JsonNumber, of: JsonNumber, walk: Walk): boolean {
  if (Number.isSafeInteger(value) && Number.isSafeInteger(of))
    return Number(value) % Number(of) === 0
  walk.spend(DIGITS_STEPS)
  const [whole, unit] = [unscaledOf(digitsOf(value), PLACES), unscaledOf(digitsOf(of), PLACES)]
  if (unit) return whole !== undefined && whole % unit === 0n
  return Number.isInteger(Number(digitsOf(value)) / Number(digitsOf(of)))
}

function listedCheck(listed: readonly unknown[], shown: readonly unknown[]): Check {
  const strings = new Set(listed.filter((it) => typeof it === 'string'))
  let others: Set<string> | undefined
  return (value, run) => {
    others ??= new Set(listed.map((it) => identityOf(it, (number) => number, run.walk)))
    const isListed =
      typeof value === 'string' ? strings.has(value) : others.has(identityIn(run, value))
    if (isListed) return undefined
    return (walk) => mismatch(walk, `one of ${JSON.stringify(shown)}`, run.shown(value))
  }
}

const checkUnique: Check = (value, run) => {
  if (!Array.isArray(value)) return undefined
  if (new Set(value.map((it) => identityIn(run, it))).size === value.length) return undefined
  return (walk) => walk.fail('has the same item twice')
}

function identityIn(run: Validation, value: unknown): string {
  return identityOf(value, (it) => run.numberOf(it), run.walk)
}

/** Equal for equal values. */
function identityOf(value: unknown, numberOf: (it: number) => JsonNumber, walk: Walk): string {
  const inner = (it: unknown): string => identityOf(it, numberOf, walk)
  walk.spend(8 + (typeof value === 'string' ? value.length : 0))
  if (Array.isArray(value)) return `[${value.map(inner)}]`
  if (isFields(value)) {
    const keys = Object.keys(value).sort()
    return `{${keys.map((it) => `${inner(it)}:${inner(value[it])}`)}}`
  }
  const number = typeof value === 'number' ? numberOf(value) : value
  if (typeof number !== 'number' && !(number instanceof ExactNumber)) return JSON.stringify(value)
  if (Number.isSafeInteger(number)) return String(number)
  walk.spend(DIGITS_STEPS)
  return String(unscaledOf(digitsOf(number), 0) ?? Number(digitsOf(number)))
}
