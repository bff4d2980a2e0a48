// Stores the snapshots of one instance, each in a transaction of its own: a state that has outgrown a record must not
// keep the events from being written.
import { codeOf, messageOf } from '@actorlog/runtime/actors'
import { warn } from '@actorlog/stateful-engine/cluster'
import { serializeValue } from '@actorlog/stateful-engine/state'
import type { JournalActor, OpenedJournal } from './journal-recovery.ts'
import type { JournalWriter } from './journal-writer.ts'
import type { Snapshot } from './records.ts'

/** The state after an entry. */
export interface TakenState {
  readonly sequence: number
  /** Undefined if it cannot be stored. */
  readonly state: Uint8Array | undefined
  /** Whether a recovery from a snapshot is known to give another state. This state is then only the fallback. */
  readonly differs: boolean
}

/** One for each recovery. */
export class SnapshotWriter {
  /** Whether the snapshot that the instance began with may have been replaced. */
  #hasReplaced: boolean
  readonly #actor: JournalActor
  readonly #opened: OpenedJournal
  readonly #writer: JournalWriter

  constructor(actor: JournalActor, opened: OpenedJournal, writer: JournalWriter) {
    this.#writer = writer
    this.#actor = actor
    this.#opened = opened
    this.#hasReplaced = opened.mustKeep === true
  }

  /** No later entry lies before `offset`. Never rejects. */
  async write({ sequence, state, differs }: TakenState, offset: bigint): Promise<void> {
    const { snapshots, partition, topicId, replay, watch, spans } = this.#opened
    const { label, keys, settings } = this.#actor
    const records: { partition: number; key: Buffer; value: Uint8Array | null }[] = []
    if (state !== undefined) {
      const value = serializeValue({
        sequence,
        state,
        offset,
        topicId,
        shape: { version: settings.version, fields: replay.fields },
        paths: replay.paths,
        ...(differs && { inputHash: this.#opened.inputHash }),
      } satisfies Snapshot)
      records.push({ partition, key: differs ? keys.fallback : keys.snapshot, value })
    }
    // The snapshots of this instance equalled its state, but later events give another state from them. They stay
    // only if nothing else would outlast the journal's retention.
    if (differs && this.#hasReplaced && (state !== undefined || !this.#opened.expires))
      records.push({ partition, key: keys.snapshot, value: this.#opened.firstSnapshot })
    if (records.length === 0) return
    this.#hasReplaced ||= !differs
    const written = await this.#writer.write({
      send: (transaction) => watch.during(transaction.sendAll(snapshots, records)),
    })
    if (written.outcome === 'committed') {
      if (differs) this.#hasReplaced = false
      else spans.dropBefore(offset)
      return
    }
    // The next write reports the newer instance.
    if (codeOf(written.error) === 'ACTOR_FENCED') return
    warn(
      `The snapshot of ${label} was not confirmed, so its recovery may replay more events: ${messageOf(written.error)}`,
    )
  }
}
