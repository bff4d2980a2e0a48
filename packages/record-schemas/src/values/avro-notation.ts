// Avro's own JSON, which its console tools print, has one character for each byte, also of a decimal. Our JSON has
// base64 and digits there. Text that has another value in each of the two is refused, unless it is what we print.

import type { AvroType } from '../avro/parse.ts'
import { bytesText, isDecimal } from './avro-logical.ts'
import { hasAtMostDigits } from './scalars.ts'
import type { Walk } from './walk.ts'

/** People leave out the last zeros of a fraction. Hardly any value of Avro's JSON looks like that. */
const WITH_POINT = /^-?(0|[1-9]\d*)\.\d+$/

/** `bytes` is our reading of `text`, which was given for bytes or a fixed. */
export function expectOneMeaning(
  type: AvroType,
  text: string,
  bytes: Uint8Array,
  walk: Walk,
): void {
  if (!walk.isFromJson || !fitsAvroJson(type, text)) return
  walk.hasBytesAsText = true
  const ours = bytesText(type, Buffer.from(bytes), walk) ?? Buffer.from(bytes).toString('base64')
  if (!walk.hasAvroWrapper && (text === ours || WITH_POINT.test(text))) return
  const inAvro = Buffer.from(text, 'latin1')
  const theirs = bytesText(type, inAvro, walk) ?? inAvro.toString('base64')
  const unwrap = walk.hasAvroWrapper
    ? 'write each optional field as its bare value, such as "a" for {"string":"a"}; then '
    : ''
  walk.end(
    `${quoted(text)} is another value in Avro's own JSON, where a character is a byte: ${unwrap}write ${quoted(ours)}, or ${quoted(theirs)} if you mean Avro's value`,
  )
}

function fitsAvroJson(type: AvroType, text: string): boolean {
  if (text === '' || (type.kind === 'fixed' && text.length !== type.size)) return false
  if (!isDecimal(type)) return true
  return hasAtMostDigits(Buffer.from(text, 'latin1'), type.logical?.precision ?? 0)
}

function quoted(text: string): string {
  return JSON.stringify(text.length > 50 ? `${text.slice(0, 50)}…` : text)
}
