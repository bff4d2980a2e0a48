// Topics whose keys and values are read as they are.
import type { Codec, ConsumedRecord } from '@actorlog/client'

export type RawRecord = ConsumedRecord<Uint8Array | null, Uint8Array | null>

type PlainCodec = Codec<Uint8Array | null>

/** `codec.bytes` gives each array a `toString`, which costs as much as a simple step. */
const UNCHANGED: PlainCodec = { name: 'bytes', encode: (it) => it, decode: (it) => it }

export function plainTopic(name: string): { name: string; key: PlainCodec; value: PlainCodec } {
  return { name, key: UNCHANGED, value: UNCHANGED }
}
