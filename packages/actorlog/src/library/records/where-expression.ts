// The expression of `--where`, which compares integers beyond 2^53 exactly: in it and in records they are bigints.
// It is the user's own code, from their own command line; records are only its arguments.

import { usageError } from '../command-error.ts'
import type { Warn } from '../output/warning.ts'

export const WHERE_NAMES = 'key, value, headers, topic, partition, offset, timestamp'
export const WHERE_EXAMPLE = "actorlog consume orders --where 'value.total > 9'"

const LONG_LITERAL = /(?<![\w$.])([1-9][\d_]{15,}|0x[\da-f_]{14,})n?(?![\w$.])/gi

/** The values of `WHERE_NAMES`, in that order. */
type Evaluate = (values: readonly unknown[]) => unknown

export function compileWhere(expression: string, warn: Warn): Evaluate {
  const asWritten = compiled(expression)
  if (asWritten instanceof Error)
    throw usageError(`--where is not a JavaScript expression: ${asWritten}`, WHERE_EXAMPLE)
  const literals = new Set<string>()
  const quoted = new Set<string>()
  const source = expression.replace(LONG_LITERAL, (whole, digits: string, at: number) => {
    const integer = BigInt(digits.replaceAll('_', ''))
    // An @ is a syntax error, except in a string, a regular expression or a comment.
    const marked = `${expression.slice(0, at)}@${expression.slice(at + 1)}`
    if (integer <= Number.MAX_SAFE_INTEGER) return whole
    if (!(compiled(marked) instanceof Error)) {
      quoted.add(digits)
      return whole
    }
    literals.add(`${integer}`).add(`-${integer}`)
    return `${digits}n`
  })
  const exact = compiled(source)
  if (exact instanceof Error) throw usageError(`--where: ${exact}`, WHERE_EXAMPLE)
  // Keys, headers and the 64-bit integers of a schema are strings. They stay so if the expression has that string too.
  const named = (it: unknown): unknown =>
    typeof it === 'string' && literals.has(it) && !quoted.has(it) ? BigInt(it) : it
  return (values) => {
    try {
      return exact(literals.size === 0 ? values : values.map((it) => mapScalars(it, named)))
    } catch (error) {
      if (!(error instanceof TypeError && /BigInt/.test(error.message))) throw error
      warn(
        '--where rounds integers beyond 2^53 when it computes with them and numbers; to be exact, write bigints, as in value.id % 2n',
      )
      return asWritten(values.map((it) => mapScalars(it, rounded)))
    }
  }
}

function compiled(expression: string): Evaluate | Error {
  try {
    const evaluate = new Function(WHERE_NAMES, `'use strict'; return (${expression}\n)`)
    return (values) => evaluate(...values)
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
