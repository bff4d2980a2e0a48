// What Avro's logical types allow of their numbers and bytes, in whichever form those were given. The specification
// allows every number as a date or a timestamp, and all bytes of the right size as a UUID or a duration. Decoding
// writes only a reader's defaults, which are not checked.

import type { AvroType } from '../avro/parse.ts'
import { isDecimal } from './avro-logical.ts'
import { hasAtMostDigits } from './scalars.ts'
import type { Walk } from './walk.ts'
import { WireReader } from './wire.ts'

const DAY_MILLIS = 86_400_000

export function expectTimeOfDay(
  { kind, logical }: AvroType,
  stored: number | bigint,
  walk: Walk,
): void {
  if (logical?.name !== (kind === 'int' ? 'time-millis' : 'time-micros') || walk.isDecoding) return
  const end = kind === 'int' ? DAY_MILLIS : 1000 * DAY_MILLIS
  if (stored < 0 || stored >= end)
    walk.fail(`expected a ${logical.name} from 0 to ${end - 1}, not ${stored}`)
}

export function expectLogicalBytes(type: AvroType, bytes: Uint8Array, walk: Walk): void {
  if (type.logical === undefined || walk.isDecoding) return
  const { name, precision } = type.logical
  if (isDecimal(type) && !hasAtMostDigits(bytes, precision))
    walk.fail(`the bytes are no decimal of up to ${precision} digits`)
  if (name === 'big-decimal' && type.kind === 'bytes' && !isBigDecimal(bytes, walk))
    walk.fail(
      "expected the bytes of a big-decimal: its digits as Avro's bytes, and its scale as an int",
    )
}

function isBigDecimal(bytes: Uint8Array, walk: Walk): boolean {
  const wire = new WireReader(Buffer.from(bytes), walk)
  let fits = false
  walk.attempt(() => {
    const digits = wire.slice(wire.zigzag())
    const scale = wire.zigzag()
    fits = digits.length > 0 && scale >= -(2 ** 31) && scale < 2 ** 31 && wire.left === 0
  })
  return fits
}
