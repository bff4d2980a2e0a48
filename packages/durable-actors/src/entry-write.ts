// The transaction that appends entries to a journal, with what the snapshot topic must know of them.
import type { Transaction } from '@actorlog/client'
import type {
  EndedCommit,
  RecoveredPartition,
  TransactionSize,
} from '@actorlog/stateful-engine/cluster'
import type { JournalActor, OpenedJournal } from './journal-recovery.ts'
import type { Write } from './journal-writer.ts'
import { type Entry, entryIn, headersOf } from './records.ts'

/** The entries of one transaction. */
export interface Entries {
  readonly entries: readonly Entry[]
  readonly sizeBytes: number
  /** Whether the snapshot topic gets the sequence of the last entry, in place of a snapshot that waits. */
  readonly isMarked: boolean
}

/** What the earlier transactions have left. */
interface Before {
  /** No later entry lies before it. */
  readonly offset: bigint
  /** Whether the snapshot topic says that the actor has entries. */
  readonly isRecorded: boolean
}

/** One batch, in all its attempts. */
export class EntryWrite implements Write {
  /** Of the latest attempt; negative if the brokers have not reported it. */
  lastOffset = -1n
  readonly #actor: JournalActor
  readonly #opened: OpenedJournal
  readonly #size: TransactionSize
  readonly #batch: Entries
  readonly #before: Before

  constructor(
    actor: JournalActor,
    opened: OpenedJournal,
    size: TransactionSize,
    batch: Entries,
    before: Before,
  ) {
    this.#actor = actor
    this.#opened = opened
    this.#size = size
    this.#batch = batch
    this.#before = before
  }

  async send(transaction: Transaction): Promise<void> {
    const { events, snapshots, partition, topicId, expires, spans, watch } = this.#opened
    const { keys, settings } = this.#actor
    const { entries, isMarked } = this.#batch
    const { offset, isRecorded } = this.#before
    const note = (key: Buffer, value: string): Promise<unknown> =>
      transaction.send(snapshots, { partition, key, value })
    const records = entries.map((entry) => ({
      partition,
      key: keys.entry,
      value: entry.value,
      headers: headersOf(settings.name, entry),
    }))
    await watch.beforeWrite()
    const writes = Promise.all([
      transaction.send(events, records[0] ?? {}),
      transaction.sendAll(events, records.slice(1)),
      isRecorded || note(keys.topic, topicId),
      // Nothing else would show that the entries after a snapshot were deleted.
      (expires || isMarked) && note(keys.last, `${entries.at(-1)?.sequence}`),
    ])
    const [first, { last = first }] = await watch.during(writes)
    watch.afterWrite(last.offset, offset)
    this.lastOffset = last.offset
    const stored = spans.written(
      first.offset < 0n ? offset : first.offset,
      last.offset < 0n ? undefined : last.offset,
    )
    if (stored !== undefined) await note(keys.spans, JSON.stringify(stored))
  }

  async isIn(journal: RecoveredPartition): Promise<boolean> {
    const { keys, settings } = this.#actor
    const sequence = this.#batch.entries.at(-1)?.sequence
    let isFound = false
    await journal.read(this.lastOffset < 0n ? this.#before.offset : this.lastOffset, (record) => {
      isFound ||= entryIn(record, settings.name, keys.entry)?.sequence === sequence
    })
    return isFound
  }

  ended(outcome: EndedCommit['outcome'], tookMs: number): void {
    const { client, spans } = this.#opened
    const [bytes, throttledUntil] = [this.#batch.sizeBytes, client.writesThrottledUntil]
    this.#size.ended({ bytes, tookMs, throttledUntil, outcome }, client.doors.clock.now())
    if (outcome !== 'committed') spans.notStored()
  }
}
