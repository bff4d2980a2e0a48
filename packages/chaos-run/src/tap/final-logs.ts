// The logs after healing, as a read_committed consumer sees them: what the history is compared with.

import type { LogRecord } from '@actorlog/records'
import { partitionName, type TopicPartition } from './events.ts'
import type { RecordText } from './record-fields.ts'
import {
  type ContentDecoder,
  type RecordContent,
  type RecordSummary,
  Summarizer,
} from './record-summary.ts'

/** They must fit the default heap, beside the brokers. */
const RECORDS_MAX = 2_000_000

/** A record of a log. */
export interface StoredRecord extends RecordSummary {
  readonly offset: number
  /** In a store: when the last read began that lacked it. Its `timestamp` is the end of the first that had it. */
  readonly absentMs?: number
}

/** What is known of one entry of a store, in ms since the start of the run. */
export interface Row extends RecordContent {
  readonly absentMs: number
  readonly seenMs: number
  /** The store has had it, and no longer has its id. */
  readonly isGone?: true
}

/** The extent of a partition's log. */
export interface LogBounds extends TopicPartition {
  readonly startOffset: number
  /** The high watermark. */
  readonly endOffset: number
  /** Compaction may have removed any record. */
  readonly isCompacted: boolean
}

/** One partition. */
export interface FinalLog extends LogBounds {
  endOffset: number
  /** By offset. */
  readonly records: StoredRecord[]
  /** Nothing is known from this offset on; Infinity if the log was read to its end. */
  unknownFrom: number
  /** Why a store could not be read. */
  problem?: string
  /** The rows that a store has had, and that have been deleted or edited since. */
  gone?: readonly StoredRecord[]
}

/** A table that the application has written. */
export interface WrittenTable {
  readonly kind: 'table' | 'collection'
  readonly name: string
  /** It is a store, has a total, or passes its rows on to either. */
  readonly isChecked: boolean
  /** The rows that it has got without faults, if it is a store. */
  readonly results?: readonly RecordText[]
  /** Its new rows as JSON, with the time at which each was first seen. Empty if all of them are results. */
  readonly rows: readonly {
    readonly text: RecordText
    readonly atMs: number
    readonly isGone: boolean
  }[]
}

/** The logs of the topics that an application has used. */
export class FinalLogs {
  tables: readonly WrittenTable[] = []
  /** Why `tables` may be out of date. */
  whyTablesUnread: string | undefined
  readonly #summarizer: Summarizer
  readonly #logs = new Map<string, FinalLog>()
  readonly #rows = new WeakMap<Row, StoredRecord>()
  #records = 0

  /** `bys` are those of the history. */
  constructor(bys: readonly string[], decode?: ContentDecoder) {
    this.#summarizer = new Summarizer(bys, decode)
  }

  get all(): readonly FinalLog[] {
    return [...this.#logs.values()]
  }

  /** Adds a partition without records. Set `unknownFrom` of the result if it cannot be read to its end. */
  open(bounds: LogBounds): FinalLog {
    const log = { ...bounds, records: [], unknownFrom: Number.POSITIVE_INFINITY }
    this.#logs.set(partitionName(bounds), log)
    return log
  }

  /** Appends the next record that is neither a control record nor aborted. */
  add(log: FinalLog, record: LogRecord): void {
    if (++this.#records > RECORDS_MAX) log.unknownFrom = Math.min(log.unknownFrom, record.offset)
    else
      log.records.push(Object.assign(this.#summarizer.summarize(record), { offset: record.offset }))
  }

  /** Replaces the log of a store, whose rows may come and go. A text is the reason why they are unknown. */
  setRows(topic: string, rows: readonly Row[] | string): void {
    const bounds = { topic, partition: 0, startOffset: 0, endOffset: 0, isCompacted: false }
    const log = this.open(bounds)
    if (typeof rows === 'string') return void Object.assign(log, { unknownFrom: 0, problem: rows })
    const gone: StoredRecord[] = []
    log.gone = gone
    for (const row of rows)
      if (row.isGone) gone.push(this.#recordOf(row, -1))
      else log.records.push(this.#recordOf(row, log.endOffset++))
  }

  of(place: TopicPartition): FinalLog | undefined {
    return this.#logs.get(partitionName(place))
  }

  ofTopic(topic: string): readonly FinalLog[] {
    return this.all.filter((log) => log.topic === topic)
  }

  /** Each look at a run sets all rows again, so a row that has kept its place keeps its record. */
  #recordOf(row: Row, offset: number): StoredRecord {
    const known = this.#rows.get(row)
    if (known?.offset === offset) return known
    const summary = known ?? this.#summarizer.summarize({ ...row, timestamp: row.seenMs })
    const record = { ...summary, offset, absentMs: row.absentMs }
    this.#rows.set(row, record)
    return record
  }
}

/** The record at exactly this offset. */
export function recordAt({ records }: FinalLog, offset: number): StoredRecord | undefined {
  let low = 0
  let high = records.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((records[middle]?.offset ?? offset) < offset) low = middle + 1
    else high = middle
  }
  return records[low]?.offset === offset ? records[low] : undefined
}
