// The prebuilt batches of the loads: records of about 100 bytes.
import { BatchBuilder, type CodecName } from '@actorlog/records'

export const VALUE_BYTES = 100

/** A batch of equal values. */
export function plainBatch(records: number): Uint8Array {
  const builder = new BatchBuilder()
  const value = new Uint8Array(VALUE_BYTES).fill(7)
  for (let i = 0; i < records; i++) builder.append(Date.now(), null, value)
  return builder.build()
}

/** A batch of JSON events that differ as real ones do, so that a codec has real work. */
export function eventBatch(records: number, codec: CodecName): Uint8Array {
  const builder = new BatchBuilder()
  const text = new TextEncoder()
  for (let at = 0; at < records; at++) {
    const id = Math.imul(at, 2_654_435_761) >>> 0
    const page = `/products/${id % 311}/reviews/${id % 17}`
    const event = { id, user: `user-${id % 9973}`, page, action: 'view', ms: id % 1000 }
    builder.append(Date.now(), null, text.encode(JSON.stringify(event).padEnd(VALUE_BYTES)))
  }
  return builder.build({ codec })
}
