// What `codec.json` makes of an integer beyond 2^53: the type that its option or its schema asks for, or else a bigint.

import { isRoundedInteger } from '@actorlog/bytes'
import { ActorlogError } from './errors.ts'
import type { SchemaIssue, StandardSchemaV1 } from './standard-schema.ts'

/** The options of `codec.json`. */
export interface JsonCodecOptions {
  /**
   * The type in which an integer beyond 2^53 is read; a `number` is rounded. Left out: a schema gets the type that it
   * expects, and without a schema it is a `bigint` if a number would change its digits.
   */
  readonly largeIntegers?: 'number' | 'bigint' | 'string' | undefined
}

type Convert = (digits: string) => unknown

const CONVERSIONS: ReadonlyMap<unknown, Convert> = new Map<unknown, Convert>([
  ['number', Number],
  ['bigint', BigInt],
  ['string', String],
])
/** A schema may report only its first issue, and a value may have a long list of such integers. */
const ROUNDS_MAX = 16
const ADVICE =
  "codec.json() reads an integer beyond 2^53 as a bigint; codec.json({ largeIntegers: 'number' }) rounds it instead, and 'string' keeps its digits as text"

const warnedOf = new WeakSet<StandardSchemaV1>()
let hasGivenBigint = false

/** Undefined for the default. */
export function conversionOf({ largeIntegers, ...others }: JsonCodecOptions): Convert | undefined {
  const [unknown] = Object.keys(others)
  if (unknown !== undefined)
    throw invalid(`takes { largeIntegers } here, and no option '${unknown}'`)
  if (largeIntegers === undefined || CONVERSIONS.has(largeIntegers))
    return CONVERSIONS.get(largeIntegers)
  throw invalid(
    `takes 'number', 'bigint' or 'string' as largeIntegers, not '${String(largeIntegers)}'`,
  )
}

/** The default without a schema. `Date.now() * 1e6` must be read as the number that was written. */
export function bigintIfRounded(digits: string): number | bigint {
  if (!isRoundedInteger(digits)) return Number(digits)
  // The body of a loop throws past the consumer.
  if (!hasGivenBigint) process.on('uncaughtExceptionMonitor', explainBigint)
  hasGivenBigint = true
  return BigInt(digits)
}

/** Adds the option to the message of an error that such a bigint may have caused. */
export function explainBigint(error: unknown): void {
  if (!hasGivenBigint || !(error instanceof Error)) return
  const { message, stack } = error
  if (!/bigint/i.test(message) || String(message).includes(ADVICE)) return
  // An error may be frozen.
  Reflect.set(error, 'message', `${message} (${ADVICE})`)
  Reflect.set(
    error,
    'stack',
    stack?.replace(message, () => error.message),
  )
}

/**
 * The schema's output, after the bigints that it refuses have become numbers; undefined if that does not help. Those
 * that it accepts keep their digits. `value` is changed.
 */
export function withExpectedNumbers(
  schema: StandardSchemaV1,
  value: unknown,
): { value: unknown } | undefined {
  const root = { value }
  const rounded: string[] = []
  for (let round = 0, isChanged = true; isChanged; round++) {
    const outcome = validated(schema, root.value)
    if (outcome instanceof Promise) return undefined
    if (outcome.issues === undefined) {
      if (rounded[0] !== undefined) warnOfRounding(schema, rounded[0])
      return outcome
    }
    isChanged = false
    for (const keys of round < ROUNDS_MAX ? outcome.issues.map(keysOf) : [[]])
      convertBigints(root, ['value', ...keys], (digits) => {
        isChanged = true
        if (isRoundedInteger(digits)) rounded.push(keys.map(String).join('.'))
        return Number(digits)
      })
  }
  return undefined
}

/** A check of the user's own may throw at a bigint, as arithmetic does. */
function validated(
  schema: StandardSchemaV1,
  value: unknown,
): ReturnType<StandardSchemaV1['~standard']['validate']> {
  try {
    return schema['~standard'].validate(value)
  } catch (error) {
    return { issues: [{ message: String(error) }] }
  }
}

/** Replaces the bigints at and below the place that `keys` lead to. */
export function convertBigints(root: object, keys: readonly PropertyKey[], convert: Convert): void {
  const holder = keys.slice(0, -1).reduce<unknown>((it, key) => Reflect.get(Object(it), key), root)
  const places: [object, PropertyKey][] = [[Object(holder), keys.at(-1) ?? '']]
  for (const [its, key] of places) {
    const value: unknown = Object.hasOwn(its, key) ? Reflect.get(its, key) : undefined
    if (typeof value === 'bigint') Reflect.set(its, key, convert(`${value}`))
    else if (typeof value === 'object' && value !== null)
      for (const below of Object.keys(value)) places.push([value, below])
  }
}

export function keysOf(issue: SchemaIssue): PropertyKey[] {
  return (issue.path ?? []).map((step) => (typeof step === 'object' ? step.key : step))
}

function warnOfRounding(schema: StandardSchemaV1, field: string): void {
  if (warnedOf.has(schema)) return
  warnedOf.add(schema)
  process.emitWarning(
    `codec.json() has rounded an integer beyond 2^53${field && ` in '${field.slice(0, 100)}'`}, because the schema expects a number. To keep its digits, accept a bigint there. If rounding does no harm, write codec.json(schema, { largeIntegers: 'number' }).`,
    { type: 'ActorlogWarning', code: 'ACTORLOG_ROUNDED_INTEGER' },
  )
}

function invalid(message: string): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', `codec.json ${message}`)
}
