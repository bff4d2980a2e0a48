// What `codec.json` makes of an integer beyond 2^53: the type that its option or its schema asks for, or else a bigint.

import { isRoundedInteger } from '@actorlog/bytes'
import { isError, messageOf, setMessage } from '@actorlog/io-node/errors'
import { ActorlogError } from './errors.ts'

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
const ADVICE =
  "codec.json() reads an integer beyond 2^53 as a bigint; codec.json({ largeIntegers: 'number' }) rounds it instead, and 'string' keeps its digits as text"

let hasGivenBigint = false
let hasWarnedOfNumber = false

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
  if (!isRoundedInteger(digits)) return numberOf(digits)
  noteBigintGiven()
  return BigInt(digits)
}

/** Such a number prints the written digits, but `BigInt()` of it may be a neighbouring integer. */
function numberOf(digits: string): number {
  const value = Number(digits)
  if (!hasWarnedOfNumber && /^-?\d+$/.test(digits) && BigInt(value) !== BigInt(digits)) {
    hasWarnedOfNumber = true
    process.emitWarning(
      "codec.json() has read an integer beyond 2^53 as a number, which prints the same digits but is not exact, so BigInt() of it is another integer. For ids, write codec.json({ largeIntegers: 'bigint' }). If rounding does no harm, write 'number' there.",
      { type: 'ActorlogWarning', code: 'ACTORLOG_ROUNDED_INTEGER' },
    )
  }
  return value
}

/** The program has got a bigint that it may not expect. */
export function noteBigintGiven(): void {
  // The body of a loop throws past the consumer.
  if (!hasGivenBigint) process.on('uncaughtExceptionMonitor', explainBigint)
  hasGivenBigint = true
}

/** Adds the option to the message of an error that such a bigint may have caused. */
export function explainBigint(error: unknown): void {
  if (!hasGivenBigint || !isError(error)) return
  const message = messageOf(error)
  if (/bigint/i.test(message) && !message.includes(ADVICE))
    setMessage(error, `${message} (${ADVICE})`)
}

/** A bigint within a value. */
export interface BigintPlace {
  /** The keys that lead to it, joined by dots. */
  readonly path: string
  readonly value: bigint
  set(value: unknown): void
}

/** Those of `root.value`, which may itself be one. */
export function bigintsIn(root: { value: unknown }): BigintPlace[] {
  const found: BigintPlace[] = []
  const places: [holder: object, key: string, path: string][] = [[root, 'value', '']]
  for (const [holder, key, path] of places) {
    const value: unknown = Reflect.get(holder, key)
    if (typeof value === 'bigint')
      found.push({ path, value, set: (it) => void Reflect.set(holder, key, it) })
    else if (typeof value === 'object' && value !== null)
      for (const below of Object.keys(value))
        places.push([value, below, path ? `${path}.${below}` : below])
  }
  return found
}

function invalid(message: string): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', `codec.json ${message}`)
}
