// What the library's answers are compared with: everything that was ever committed to a partition, deleted or not.

/** `plain`: written outside a transaction. `open`: its transaction has no marker. */
export type RecordStatus = 'plain' | 'committed' | 'aborted' | 'open'

/** A record below the high watermark. */
export interface StoredRecord {
  readonly offset: number
  readonly key: string
  /** Without the spaces that pad it. */
  readonly value: string
  readonly timestamp?: number
  readonly status: RecordStatus
  /** When the high watermark passed it. */
  readonly atUs: number
}

/** One partition of one topic id. */
export interface CommittedLog {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  /** Records below it were deleted during the run. */
  readonly startOffset: number
  /** Its topic was deleted. */
  readonly isDeleted: boolean
  readonly records: readonly StoredRecord[]
}

/** An offset in the log of a group's coordinator. */
export interface StoredCommit {
  readonly group: string
  readonly topic: string
  /** Of the topic that had this name at the time. */
  readonly topicId: string | undefined
  readonly partition: number
  readonly offset: number
  readonly status: RecordStatus
  readonly atUs: number
}

/** A record, and where it is. */
export interface Located {
  readonly log: CommittedLog
  readonly record: StoredRecord
}

/** Whether a reader of committed records gets it. */
export function isVisible({ status }: { readonly status: RecordStatus }): boolean {
  return status === 'plain' || status === 'committed'
}

/** Every copy of each value. */
export function byValue(logs: readonly CommittedLog[]): ReadonlyMap<string, readonly Located[]> {
  const all = new Map<string, Located[]>()
  for (const log of logs)
    for (const record of log.records)
      all.set(record.value, [...(all.get(record.value) ?? []), { log, record }])
  return all
}

/** `orders-0 offset 7`. */
export function placeText({ log, record }: Located): string {
  return `${log.topic}-${log.partition} offset ${record.offset}`
}

/** When a value was last committed that had not been before; 0 without one. A repeated record does not count. */
export function lastNewValueAtUs(logs: readonly CommittedLog[]): number {
  const records = logs.flatMap((log) => log.records.filter(isVisible)).reverse()
  return Math.max(0, ...new Map(records.map(({ value, atUs }) => [value, atUs])).values())
}
