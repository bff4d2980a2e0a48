// Reads the records of one actor from a partition of the snapshots. The first recovery of a thread reads the whole
// partition and notes where each key lies. Later ones read their own records, and what was written since.
import type { Client } from '@actorlog/client'
import type { RawRecord, RecoveredPartition } from '@actorlog/stateful-engine/cluster'
import { isSameRecord, KeyOffsets, type RecordMark } from './key-offsets.ts'
import type { Ownership } from './ownership.ts'
import { type ActorKeys, INDEXED, isOwnerKey, textOf } from './records.ts'

/** What the offsets of one journal's keys may take in a thread. */
const INDEX_BYTES_MAX = 32 * 1024 * 1024
/** A fetch should hold the new records, and little more than one record where it looks up a key. */
const FETCH_BYTES_PER_OFFSET = 128
const FETCH_BYTES_MIN = 2048
const FETCH_BYTES_MAX = 1024 * 1024

/** Whose records to read. */
interface ReadingActor {
  readonly keys: ActorKeys
  readonly ownership: Ownership
  readonly signal: AbortSignal
}

/** What a partition holds of an actor before the marker of its take-over. */
export interface StoredValues {
  /** The latest value of one of its keys, or of `INDEXED`; null if there is none. */
  get(key: Buffer): Uint8Array | null
  /** Whether another system has claimed the actor. */
  readonly hadOtherOwner: boolean
}

/** One for each snapshot topic and thread. */
export class SnapshotReader {
  readonly #client: Client
  readonly #partitionBytesMax: number
  readonly #indexes = new Map<number, { readonly topicId: string; readonly index: KeyOffsets }>()

  constructor(client: Client, partitions: number) {
    this.#client = client
    this.#partitionBytesMax = INDEX_BYTES_MAX / partitions
  }

  async read(snapshots: RecoveredPartition, actor: ReadingActor): Promise<StoredValues> {
    const { topic, partition } = snapshots
    const known = this.#indexes.get(partition)
    if (known?.topicId === topic.id) {
      const values = await this.#readIndexed(snapshots, actor, known.index)
      if (values !== undefined) return values
    }
    const index = new KeyOffsets(this.#partitionBytesMax)
    this.#indexes.set(partition, { topicId: topic.id, index })
    const reading = new Reading(actor, snapshots.end, index)
    await snapshots.read(0n, (record) => reading.add(record))
    return reading
  }

  /** Undefined if the index does not fit the partition as it is now. */
  async #readIndexed(
    snapshots: RecoveredPartition,
    actor: ReadingActor,
    index: KeyOffsets,
  ): Promise<StoredValues | undefined> {
    const reading = new Reading(actor, snapshots.end, index)
    const each = (record: RawRecord): void => reading.add(record)
    const { last } = reading
    if (last === undefined) {
      await snapshots.read(0n, each)
      return reading
    }
    const offsets = index.offsetsOf(reading.wanted)
    // The index has forgotten what such a key held before the marker.
    if (offsets.some((offset) => offset >= snapshots.end)) return undefined
    // Either a later take-over has been read first, or the partition has lost records.
    const isAhead = last.offset >= snapshots.end
    if (isAhead && (await this.#endOf(snapshots, actor.signal)) <= last.offset) return undefined
    const end = isAhead ? last.offset + 1n : snapshots.end
    const skip = (from: bigint): bigint =>
      from >= last.offset ? from : (offsets.find((offset) => offset >= from) ?? last.offset)
    const newBytes = Number(end - last.offset) * FETCH_BYTES_PER_OFFSET
    const fetchBytes = Math.min(Math.max(newBytes, FETCH_BYTES_MIN), FETCH_BYTES_MAX)
    await snapshots.read(0n, each, { skip, end, fetchBytes })
    return reading.hasFoundLast ? reading : undefined
  }

  async #endOf({ topic, partition }: RecoveredPartition, signal: AbortSignal): Promise<bigint> {
    const place = { topic: topic.name, partition }
    const [latest] = await this.#client.admin.listOffsets([place], 'latest', { signal })
    return latest?.offset ?? 0n
  }
}

/** One pass over a partition, which keeps the actor's values and extends the index. */
class Reading implements StoredValues {
  /** The actor's keys, as the index names them. */
  readonly wanted: readonly string[]
  /** The index's last record when the pass began. */
  readonly last: RecordMark | undefined
  hasFoundLast = false
  readonly #actor: ReadingActor
  readonly #end: bigint
  readonly #index: KeyOffsets
  readonly #values = new Map<string, Uint8Array | null>()
  #previous: RecordMark | undefined

  constructor(actor: ReadingActor, end: bigint, index: KeyOffsets) {
    const { entry: _, ...keys } = actor.keys
    this.wanted = [...Object.values(keys), INDEXED].map(nameOf).concat(foreign(nameOf(keys.owner)))
    this.last = index.last
    this.#actor = actor
    this.#end = end
    this.#index = index
  }

  get hadOtherOwner(): boolean {
    return this.#values.has(foreign(nameOf(this.#actor.keys.owner)))
  }

  get(key: Buffer): Uint8Array | null {
    return this.#values.get(nameOf(key)) ?? null
  }

  add(record: RawRecord): void {
    const { offset, timestamp, value } = record
    const key = nameOf(record.key)
    const isForeign = isOwnerKey(key) && this.#actor.ownership.isOfOtherSystem(textOf(value))
    const names = isForeign ? [key, foreign(key)] : [key]
    const mark = { offset, timestamp: timestamp.getTime(), key }
    this.#index.add(mark, this.#previous, names)
    this.#previous = mark
    this.hasFoundLast ||= isSameRecord(mark, this.last)
    if (offset >= this.#end || !this.wanted.includes(key)) return
    for (const name of names) this.#values.set(name, value && Buffer.from(value))
  }
}

function nameOf(key: Uint8Array | null): string {
  return key === null ? '' : Buffer.from(key).toString('latin1')
}

/** Names the latest claim of another system, which a later claim of this system must not hide. */
function foreign(ownerKey: string): string {
  return `${ownerKey} of another system`
}
