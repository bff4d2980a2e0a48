// The client's reader of a partition up to a known offset, and the records that it passes.
import type { ConsumedRecord } from '@actorlog/client'

export { type ReadOptions, readUpTo } from '@actorlog/client'

export type RawRecord = ConsumedRecord<Uint8Array | null, Uint8Array | null>
