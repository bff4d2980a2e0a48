// The expression of `--where`, which compares integers beyond 2^53 exactly: in it and in records they are bigints.
// It is the user's own code, from their own command line; records are only its arguments.

import { stringifyBigints } from '@actorlog/bytes'
import type { Warn } from '@actorlog/user-io'
import { usageError } from '@actorlog/user-io'
import { wrongTimeUnit } from './time-unit.ts'

export const WHERE_NAMES = 'key, value, headers, topic, partition, offset, timestamp'
export const WHERE_EXAMPLE = "actorlog consume orders --where 'value.total > 9'"

const LONG_LITERAL = /(?<![\w$.])([1-9][\d_]{15,}|0x[\da-f_]{14,}|\d+e(?:1\d|20))n?(?![\w$.])/gi
const OPERATOR = /(?<=[\w$)\]]\s*)[-+*/%]/g
const BIGINT_LITERAL = /(?<![\w$.])\d[\d_]*n\b/g
const ROUNDS =
  '--where rounds integers beyond 2^53 when it computes with them and numbers; to be exact, write bigints, as in value.id + 1n'
/** A field and a whole divisor, with no operator beside them that binds as tightly. */
const REMAINDER =
  /(?<=(?:^|[(&|=<>?:,])\s*)((?:key|value|headers)(?:\??\.[\w$]+)*)\s*%\s*([1-9]\d{0,14})(?![\w.]|\s*\*\*)/g
/** Two single terms that are compared, and are no part of a computation. */
const TERM = String.raw`("[^"]*"|'[^']*'|\d[\d_.e]*|\+?timestamp(?:\.getTime\(\))?)`
const COMPARISON = new RegExp(
  String.raw`(?<=(?:^|[(&|])\s*)${TERM}\s*([<>]=?|[=!]==?)\s*${TERM}(?=\s*(?:$|[)&|?]))`,
  'g',
)
const TIME_EXAMPLE = 'timestamp > new Date("2026-01-31T09:30:00Z")'

/** The expression's `JSON`, which writes bigints too. */
const EXACT_JSON = {
  parse: JSON.parse,
  stringify: (...given: Parameters<typeof JSON.stringify>): string => {
    try {
      return JSON.stringify(...given)
    } catch (error) {
      if (given.length > 1) throw error
      return stringifyBigints(given[0])
    }
  },
}

/** The values of `WHERE_NAMES`, in that order. */
type Evaluate = (values: readonly unknown[]) => unknown

export function compileWhere(typed: string, warn: Warn): Evaluate {
  const expression = typed.replace(REMAINDER, (whole, field, divisor, at: number) =>
    isCodeAt(typed, at) ? `$remainder(${field}, ${divisor})` : whole,
  )
  const asWritten = compiled(expression)
  if (asWritten instanceof Error)
    throw usageError(`--where is not a JavaScript expression: ${asWritten}`, WHERE_EXAMPLE)
  checkTimes(expression, warn)
  const literals = new Set<string>()
  const quoted = new Set<string>()
  const source = expression.replace(LONG_LITERAL, (whole, digits: string, at: number) => {
    const integer = integerOf(digits)
    if (integer <= Number.MAX_SAFE_INTEGER) return whole
    if (!isCodeAt(expression, at)) {
      quoted.add(digits)
      return whole
    }
    literals.add(`${integer}`).add(`-${integer}`)
    return `${integer}n`
  })
  const exact = compiled(source)
  if (exact instanceof Error) throw usageError(`--where: ${exact}`, WHERE_EXAMPLE)
  // Keys, headers and the 64-bit integers of a schema are strings. They stay so if the expression has that string too.
  const named = (it: unknown): unknown =>
    typeof it === 'string' && literals.has(it) && !quoted.has(it) ? BigInt(it) : it
  const inCode = (pattern: RegExp): string[] =>
    [...expression.matchAll(pattern)].filter((it) => isCodeAt(expression, it.index)).map(String)
  const operators = inCode(OPERATOR)
  // Bigints divide without a fraction, and a difference of two is never === a number. Neither throws.
  const meansNumbers =
    inCode(BIGINT_LITERAL).length === 0 &&
    (literals.size === 0 ? operators.length > 0 : operators.includes('/'))
  return (values) => {
    if (meansNumbers && !usesBigint(expression, values)) return asWritten(values)
    try {
      if (!meansNumbers)
        return exact(literals.size === 0 ? values : values.map((it) => mapScalars(it, named)))
    } catch (error) {
      if (!(error instanceof TypeError && /BigInt/.test(error.message))) throw error
    }
    warn(ROUNDS)
    return asWritten(values.map((it) => mapScalars(it, rounded)))
  }
}

/** JavaScript compares a Date with a text, or with a number in another unit, without an error. */
function checkTimes(expression: string, warn: Warn): void {
  for (const { 1: left = '', 2: operator = '', 3: right = '', index } of expression.matchAll(
    COMPARISON,
  )) {
    const [time, literal] = /^\+?t/.test(left) ? [left, right] : [right, left]
    if (!/^\+?t/.test(time) || /^\+?t/.test(literal) || !isCodeAt(expression, index)) continue
    const number = Number(literal.replace(/["'_]/g, ''))
    if (Number.isNaN(number))
      throw usageError(
        `--where: timestamp is a Date, which cannot be compared with the text ${literal}; write ${TIME_EXAMPLE}`,
      )
    if (time === 'timestamp' && /^[=!]/.test(operator))
      throw usageError(
        '--where: timestamp is a Date, which equals no number; write timestamp.getTime()',
      )
    // Not refused, because stored records can have such timestamps.
    const fault = wrongTimeUnit(`${Math.trunc(number)}`)
    if (fault !== undefined) warn(`--where: ${fault}; write ${TIME_EXAMPLE}`)
  }
}

/** As `%`, but exact for a 64-bit integer, be it a bigint or a string. */
function remainder(value: unknown, divisor: number): number {
  const isLong =
    typeof value === 'bigint' || (typeof value === 'string' && /^-?\d{16,20}$/.test(value))
  return isLong ? Number(BigInt(value) % BigInt(divisor)) : Number(value) % divisor
}

function integerOf(literal: string): bigint {
  const digits = literal.replaceAll('_', '')
  const [, factor, exponent] = /^(\d+)e(\d+)$/i.exec(digits) ?? []
  return factor && exponent ? BigInt(factor) * 10n ** BigInt(exponent) : BigInt(digits)
}

/** An @ is a syntax error, except in a string, a regular expression or a comment. */
function isCodeAt(expression: string, at: number): boolean {
  return compiled(`${expression.slice(0, at)}@${expression.slice(at)}`) instanceof Error
}

/** Whether there is a bigint in a field that the expression names. */
function usesBigint(expression: string, value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint'
  return Object.entries(value).some(
    ([key, it]) => (Array.isArray(value) || expression.includes(key)) && usesBigint(expression, it),
  )
}

function compiled(expression: string): Evaluate | Error {
  try {
    const evaluate = new Function(
      'JSON',
      '$remainder',
      WHERE_NAMES,
      `'use strict'; return (${expression}\n)`,
    )
    return (values) => evaluate(EXACT_JSON, remainder, ...values)
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error))
  }
}

function rounded(value: unknown): unknown {
  return typeof value === 'bigint' ? Number(value) : value
}

function mapScalars(value: unknown, map: (scalar: unknown) => unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Date) return map(value)
  if (Array.isArray(value)) return value.map((it) => mapScalars(it, map))
  return Object.fromEntries(Object.entries(value).map(([key, it]) => [key, mapScalars(it, map)]))
}
