// The records that were taken from an input and wait for their key. They are in the store, so they move with it.
import { shortLivedCopy } from '@actorlog/bytes'
import { FetchedRecord, RecordHeaders } from '@actorlog/client'
import { bytesOf, latin1 } from '@actorlog/io-node/byte-strings'
import type { RawRecord } from '@actorlog/stateful-engine/cluster'
import type { Store } from '@actorlog/stateful-engine/program'
import { deserializeValue, serializeValue } from '@actorlog/stateful-engine/state'
import type { Queue, RecordStep } from '../records/steps.ts'
import { BLOCKED } from '../records/windows.ts'
import { entriesOf } from './keyed-state.ts'

/** A record as a value that can be stored. */
export type PlainRecord = Omit<RawRecord, 'headers'> & {
  readonly headers: (readonly [string, Uint8Array | null])[]
}

type StoredStep = Omit<RecordStep, 'raw'> & { readonly raw: PlainRecord }

/** Where a record is in the store. */
interface Entry {
  readonly sequence: number
  readonly at: number
  readonly sizeBytes: number
}

/** The entries from `first` on. */
interface Entries {
  readonly all: Entry[]
  first: number
}

/** A record may be as large as the changelog takes one, so it is stored in parts. */
const PART_BYTES = 256 * 1024
const DIGITS = 14

/** Copies the bytes, which are part of a whole fetch. If no function gets the value's bytes, they may share memory. */
export function plainRecord(raw: FetchedRecord, isValueText = false): PlainRecord {
  const headers: PlainRecord['headers'] = []
  for (const [name, value] of raw.headers) headers.push([name, copy(value)])
  const { topic, partition, offset, timestamp, leaderEpoch, rare } = raw
  const [key, value] = [copy(raw.key), copy(raw.value, isValueText)]
  const plain = { topic, partition, offset, timestamp, key, value, headers, leaderEpoch }
  return rare === undefined ? plain : { ...plain, ...rare }
}

function copy(bytes: Uint8Array | null, mayShare = false): Uint8Array | null {
  return bytes && (mayShare ? shortLivedCopy(bytes) : new Uint8Array(bytes))
}

/** Reverses `plainRecord`. */
export function rawRecord(plain: PlainRecord): FetchedRecord {
  return FetchedRecord.of(plain, new RecordHeaders(plain.headers))
}

/** A queue has its records in the order of `at`, and then in that of their arrival. */
export class BlockedRecords {
  count = 0
  sizeBytes = 0
  readonly #store: Store
  readonly #headers: Readonly<Record<string, string>>
  readonly #queues = new Map<Queue, Entries>()
  #sequence = 0

  /** `headers` are those of a state, so that earlier releases do not try to migrate an entry. */
  constructor(store: Store, headers: Readonly<Record<string, string>>) {
    this.#store = store
    this.#headers = headers
  }

  /** Finds what the store has, and passes each record. */
  restore(each: (step: RecordStep) => void): void {
    for (const [id] of entriesOf(this.#store, BLOCKED)) {
      if (!id.endsWith('.0')) continue
      this.#sequence = Number.parseInt(id.slice(BLOCKED.length), 16)
      const value = this.#read(this.#sequence)
      const step = stepIn(value)
      this.#index(step, value.length)
      each(step)
    }
  }

  add(step: RecordStep): void {
    this.#index(step, this.#write(++this.#sequence, step))
  }

  countOf(queue: Queue): number {
    const entries = this.#queues.get(queue)
    return entries === undefined ? 0 : entries.all.length - entries.first
  }

  first(queue: Queue): RecordStep | undefined {
    const entries = this.#queues.get(queue)
    const entry = entries?.all[entries.first]
    return entry && stepIn(this.#read(entry.sequence))
  }

  /** Stores the first record of its queue anew, and keeps its place. */
  replaceFirst(step: RecordStep): void {
    const entries = this.#queues.get(step.queue)
    const entry = entries?.all[entries.first]
    if (entries === undefined || entry === undefined) return
    const sizeBytes = this.#write(entry.sequence, step)
    this.sizeBytes += sizeBytes - entry.sizeBytes
    entries.all[entries.first] = { ...entry, sizeBytes }
  }

  removeFirst(queue: Queue): void {
    const entries = this.#queues.get(queue)
    const entry = entries?.all[entries.first]
    if (entries === undefined || entry === undefined) return
    for (let part = 0; part * PART_BYTES < entry.sizeBytes; part++)
      this.#store.delete(idOf(entry.sequence, part))
    this.count--
    this.sizeBytes -= entry.sizeBytes
    if (2 * ++entries.first < entries.all.length) return
    entries.all.splice(0, entries.first)
    entries.first = 0
    if (entries.all.length === 0) this.#queues.delete(queue)
  }

  /** Returns the size. */
  #write(sequence: number, step: RecordStep): number {
    const stored: StoredStep = { ...step, raw: plainRecord(step.raw), decoded: undefined }
    const value = latin1(serializeValue(stored))
    for (let part = 0; part * PART_BYTES < value.length; part++) {
      const slice = value.slice(part * PART_BYTES, (part + 1) * PART_BYTES)
      this.#store.put(idOf(sequence, part), { value: slice, headers: this.#headers })
    }
    return value.length
  }

  #index({ queue, at }: RecordStep, sizeBytes: number): void {
    const entries = this.#queues.get(queue) ?? { all: [], first: 0 }
    this.#queues.set(queue, entries)
    const after = entries.all.findLastIndex((each) => each.at <= at) + 1
    entries.all.splice(Math.max(after, entries.first), 0, {
      sequence: this.#sequence,
      at,
      sizeBytes,
    })
    this.count++
    this.sizeBytes += sizeBytes
  }

  #read(sequence: number): string {
    let value = ''
    for (let part = 0; value.length === part * PART_BYTES; part++)
      value += this.#store.get(idOf(sequence, part))?.value ?? ''
    return value
  }
}

/** The key and the value of the record that an entry begins, as text. Of a record in several parts, only its bytes. */
export function blockedRecordIn(
  id: string,
  value: string,
): { readonly id: string; readonly content: string } | undefined {
  if (!id.endsWith('.0')) return undefined
  if (value.length === PART_BYTES) return { id: '', content: value }
  const { raw } = deserializeValue<StoredStep>(bytesOf(value))
  const textOf = (bytes: Uint8Array | null): string => Buffer.from(bytes ?? []).toString()
  return { id: textOf(raw.key), content: textOf(raw.value) }
}

function idOf(sequence: number, part: number): string {
  return `${BLOCKED}${sequence.toString(16).padStart(DIGITS, '0')}.${part}`
}

function stepIn(value: string): RecordStep {
  const stored = deserializeValue<StoredStep>(bytesOf(value))
  return { ...stored, raw: rawRecord(stored.raw) }
}
