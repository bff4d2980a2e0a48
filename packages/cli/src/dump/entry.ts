// The entries of a dump, which are printed either as Kafka's text (entry-text.ts) or as JSON (entry-json.ts).

import type { ProducerEntry } from '@actorlog/storage'

/** The header of one batch, with the result of its checks. */
export interface BatchEntry {
  readonly type: 'batch'
  readonly baseOffset: number
  readonly lastOffset: number
  readonly count: number
  readonly baseSequence: number
  readonly lastSequence: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly partitionLeaderEpoch: number
  readonly isTransactional: boolean
  readonly isControl: boolean
  /** Undefined unless compaction has set it. */
  readonly deleteHorizonMs: number | undefined
  readonly position: number
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
  readonly maxTimestamp: number
  readonly size: number
  readonly magic: number
  readonly compression: string
  readonly crc: number
  readonly isValid: boolean
}

/** One record. Key and value are views that are valid until the next entry is requested. */
export interface RecordEntry {
  readonly type: 'record'
  readonly offset: number
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
  readonly timestamp: number
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly sequence: number
  readonly headers: readonly string[]
  /** The description of a control record, as Kafka prints it. */
  readonly control?: string | undefined
  /** Key and value as text, if requested. */
  readonly decoded?: DecodedRecord | undefined
}

/** A record's key and value, decoded for its topic; undefined where it has none. */
export interface DecodedRecord {
  readonly key: string | undefined
  readonly payload: string | undefined
  /** Whether they are JSON rather than a client's data. */
  readonly isJson: boolean
}

/** Any entry of a file's dump. */
export type Entry =
  | BatchEntry
  | RecordEntry
  | { readonly type: 'file'; readonly path: string }
  | { readonly type: 'log'; readonly startOffset: number }
  | { readonly type: 'snapshot'; readonly endOffset: number; readonly epoch: number }
  | { readonly type: 'bootstrap' }
  | { readonly type: 'empty'; readonly path: string }
  | { readonly type: 'trailing'; readonly bytes: number; readonly name: string }
  | { readonly type: 'position'; readonly offset: number; readonly position: number }
  | { readonly type: 'time'; readonly timestamp: number; readonly offset: number }
  | {
      readonly type: 'aborted'
      readonly version: number
      readonly producerId: number
      readonly firstOffset: number
      readonly lastOffset: number
      readonly lastStableOffset: number
    }
  | { readonly type: 'producer'; readonly producer: ProducerEntry }
  | { readonly type: 'fields'; readonly fields: Readonly<Record<string, string | number>> }
