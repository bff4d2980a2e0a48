// Adds up the events about records for the facts of one span: what was written, fetched, sent again and deleted.
import type { ClientEventOf, Place } from '@actorlog/actors'
import type {
  Archiving,
  LogStart,
  OffsetRun,
  Reading,
  Repeat,
  Transactions,
  Writing,
} from './activity.ts'
import { placeOf } from './group-offsets.ts'
import type { HistoryEventOf } from './history-event.ts'
import type { Reader } from './partition-use.ts'
import type { ShareReader } from './share-readers.ts'
import { keyOf, Table } from './tables.ts'

/** Further runs of one writer in a partition are merged into the last. */
const RUNS_MAX = 16

/** Of one span. */
export class RecordTotals {
  readonly writings: Table<Writing> = new Table()
  readonly readings: Table<Reading, Reader | ShareReader> = new Table()
  readonly repeats: Table<Repeat> = new Table()
  readonly archivings: Table<Archiving> = new Table()
  readonly logStarts: Table<LogStart> = new Table()
  readonly transactions: Table<Transactions> = new Table()
  records = 0

  get isTruncated(): boolean {
    const { writings, readings, repeats, archivings, logStarts, transactions } = this
    return [writings, readings, repeats, archivings, logStarts, transactions].some(
      (it) => it.isTruncated,
    )
  }

  /** Records without an acknowledgement may be lost again, so they count only once a retry finds them in the log. */
  wrote(event: ClientEventOf<'wrote'>): void {
    const { topicId, topic, partition, client, isCompacted, from, to, records, lastAt } = event
    if (event.errorCode !== 0) return
    const key = `${topicId} ${partition} ${client}`
    const writing =
      this.writings.get(key) ??
      this.writings.add(key, {
        client,
        ...placeOf(event),
        isCompacted,
        records: 0,
        runs: [],
        lastAt,
      })
    if (event.isDuplicate && writing.runs.some((it) => it.from <= from && to <= it.to)) return
    writing.runs = withRun(writing.runs, { from, to, records })
    writing.records += records
    writing.lastAt = Math.max(writing.lastAt, lastAt)
    this.records += records
    const { transactionalId } = event
    if (transactionalId === undefined) return
    const transactions = this.#transactionsOf(transactionalId)
    if (lastAt >= transactions.wroteAt)
      Object.assign(transactions, { client, topic, wroteAt: lastAt })
  }

  /** A transaction that the coordinator has aborted was left open by its producer. */
  transactionEnded({
    transactionalId,
    isCommitted,
    cause,
    at,
  }: ClientEventOf<'transactionEnded'>): void {
    if (cause === 'request')
      this.#transactionsOf(transactionalId)[isCommitted ? 'committedAt' : 'abortedAt'] = at
  }

  fetched(
    event: ClientEventOf<'positioned' | 'polled' | 'sharePolled' | 'sent'>,
    reader: Reader | ShareReader,
    isEarlier: boolean,
  ): void {
    const { client, at, lastAt } = event
    const isStart = event.type === 'positioned'
    const reading =
      this.readings.get(reader) ??
      this.readings.add(reader, {
        client,
        ...placeOf(event),
        isEarlier,
        group: reader.group,
        isOfShareGroup: 'hasBegun' in reader,
        firstAt: at,
        lastAt,
        origin: isStart ? reader.origin : undefined,
        at: isStart ? reader.beganAt : at,
        firstOffset:
          event.type === 'sent' ? Math.min(event.from, reader.position) : reader.position,
        isHeldBack: false,
        highWatermark: 0,
      })
    reading.lastAt = Math.max(reading.lastAt, lastAt)
    if (event.type === 'polled') {
      reading.highWatermark = Math.max(reading.highWatermark, event.highWatermark)
      reading.isHeldBack = event.heldBackAt >= 0
    } else if (event.type === 'sent') {
      const { from, to } = reading.sent ?? event
      reading.sent = { from: Math.min(from, event.from), to: Math.max(to, event.to), lastAt }
    }
  }

  /** The ShareFetch that has led to the start has its reading already, unless it came before the mark. */
  shareStarted(reader: ShareReader, isEarlier: boolean): void {
    const { client, group, origin, beganAt: at, position: firstOffset } = reader
    const reading = this.readings.get(reader) ?? {
      ...{ client, ...placeOf(reader), isEarlier, group, isOfShareGroup: true },
      ...{ firstAt: at, lastAt: at, isHeldBack: false, highWatermark: 0 },
    }
    this.readings.add(reader, { ...reading, origin, at, firstOffset })
  }

  archived(event: HistoryEventOf<'archived' | 'acknowledged'>, cause: Archiving['cause']): void {
    const { client = '', group, firstOffset, lastOffset, lastTimestamp: lastAt } = event
    const key = keyOf(event.topicId, group, client, cause)
    const records = event.records + (this.archivings.get(key)?.records ?? 0)
    const last = { ...placeOf(event), firstOffset, lastOffset, lastAt }
    this.archivings.add(key, { client, group, cause, records, ...last })
  }

  sentAgain(event: HistoryEventOf<'sent'>): void {
    const { client = '', group, firstOffset, lastOffset, hasAborted, lastTimestamp: lastAt } = event
    // The offsets may all be those of aborted records, which no handler sees.
    if (group === undefined || hasAborted) return
    const key = keyOf(event.topicId, event.partition, group, event.isRefetch)
    const before = this.repeats.get(key)
    const follows = before !== undefined && before.lastOffset === event.afterOffset
    this.repeats.add(key, {
      client,
      ...placeOf(event),
      group,
      isRefetch: event.isRefetch,
      lastOffset,
      lastAt,
      firstOffset: follows ? before.firstOffset : firstOffset,
      times: (before?.times ?? 0) + (follows ? 0 : 1),
    })
  }

  startsAt(place: Place, offset: number, isRequested: boolean): void {
    const key = `${place.topicId} ${place.partition}`
    const start =
      this.logStarts.get(key) ??
      this.logStarts.add(key, { ...placeOf(place), offset, requestedOffset: 0 })
    start.offset = Math.max(start.offset, offset)
    if (isRequested) start.requestedOffset = offset
  }

  #transactionsOf(transactionalId: string): Transactions {
    const times = { wroteAt: 0, committedAt: 0, abortedAt: 0 }
    return (
      this.transactions.get(transactionalId) ??
      this.transactions.add(transactionalId, { transactionalId, client: '', topic: '', ...times })
    )
  }
}

function withRun(runs: readonly OffsetRun[], run: OffsetRun): OffsetRun[] {
  const last = runs.at(-1)
  if (last === undefined || (run.from !== last.to && runs.length < RUNS_MAX)) return [...runs, run]
  const [from, to] = [Math.min(last.from, run.from), Math.max(last.to, run.to)]
  return runs.with(-1, { from, to, records: last.records + run.records })
}
