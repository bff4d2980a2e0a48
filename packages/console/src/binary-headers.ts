// Headers whose values are no text.

import { exactBytes } from './exact-bytes.ts'
import { hexOf } from './hex-text.ts'
import type { RecordView } from './views.ts'

/** Spring Kafka writes these as big-endian integers. */
const SPRING_NUMBERS =
  /^(kafka_(dlt-)?original-(partition|offset|timestamp)|kafka_deliveryAttempt|retry_topic-(attempts|(original|backoff)-timestamp))$/

/** Undefined unless the header is known to be a number. Digits that a person has typed stay text. */
export function numberInHeader({ key, value }: RecordView['headers'][number]): bigint | undefined {
  if (value === null || !SPRING_NUMBERS.test(key)) return undefined
  const bytes = exactBytes(value)
  if (bytes.length > 8 || (typeof value === 'string' && /^\d*$/.test(value))) return undefined
  return BigInt.asIntN(8 * bytes.length, BigInt(`0x${hexOf(bytes, false).replaceAll(' ', '')}`))
}
