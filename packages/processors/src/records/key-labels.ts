// The keys of a processor as tools show and take them. Tools have no codecs, and two keys must not look alike. Pure.
import { isUtf8 } from 'node:buffer'
import { bytesOf, hashOf, textIn } from '@actorlog/io-node/byte-strings'
import { keyIn } from './repartition-record.ts'

/** In a dead letter: the label of its key from `keyBy`. */
export const KEY_HEADER = 'dead-letter.key'

const NO_KEY = 'null'
const LENGTH_MAX = 1000
const CONTROL = /\p{Cc}/u

/** `key` has a character per byte. `isNew`: it comes from `keyBy`. Bytes that are no text are `0x` and hex digits. */
export function keyLabel(key: string | null, isNew: boolean): string {
  if (key === null) return NO_KEY
  const label = isNew ? `${keyIn(key)}` : (textOf(key) ?? `0x${bytesOf(key).toString('hex')}`)
  if (label.length <= LENGTH_MAX) return label
  return `${label.slice(0, LENGTH_MAX).toWellFormed()}…${(hashOf(key) >>> 0).toString(16)}`
}

/** Undefined for bytes that are no text, and for the text that is the label of the missing key. */
export function textOf(key: string): string | undefined {
  const text = textIn(key)
  return text !== NO_KEY && !CONTROL.test(text) && isUtf8(bytesOf(key)) ? text : undefined
}

/** The label of the key whose bytes are typed as `0x2A`, or as in the Hex view: `00 2a`. `0x` is the empty key. */
export function labelOfHex(typed: string): string | undefined {
  if (!/^(0x([\da-f]{2})*|[\da-f]{2}( [\da-f]{2})+)$/i.test(typed)) return undefined
  const bytes = Buffer.from(typed.replace(/^0x| /gi, ''), 'hex')
  return keyLabel(bytes.toString('latin1'), false)
}
