// What clients say about each partition, collected once for all checkers: who wrote each value, where readers first saw
// it, where two reads disagree. A value is looked up once for each offset at which it was read.
//
//   sends ──▶ batches ──┐
//   polls, final read ──┴──▶ sights: one for each (offset, value), in the order in which they were seen
import type { Operation, PollOperation, SendOperation } from '../history/operation.ts'
import type { Evidence, FinalRead } from './checker.ts'

/** One value that was sent. */
export interface SentRecord {
  readonly send: SendOperation
  /** Where it was first read; undefined when nobody read it in its partition. */
  sight: Sight | undefined
}

/** The records of one send. */
export interface SentBatch {
  readonly send: SendOperation
  readonly records: readonly SentRecord[]
}

/** A value at an offset, as it was first read. */
export interface Sight {
  readonly offset: number
  readonly value: string
  /** Undefined when nobody sent this value. */
  readonly record: SentRecord | undefined
  /** Its first reader: the index of a poll, or -1 for the final read. */
  readonly reader: number
}

/** Two sights that contradict each other. */
export type SightPair = readonly [first: Sight, second: Sight]

/** One partition, as its clients saw it. */
export interface PartitionLedger {
  readonly topic: string
  readonly partition: number
  /** In the order of the calls. */
  readonly batches: readonly SentBatch[]
  /** Those that ended `ok`, in the order of the calls. */
  readonly polls: readonly PollOperation[]
  readonly final: FinalRead | undefined
  readonly sights: readonly Sight[]
  /** The first value read at each offset. */
  readonly at: ReadonlyMap<number, Sight>
  /** Two values at one offset. */
  readonly conflicts: readonly SightPair[]
  /** One value at two offsets. */
  readonly repeats: readonly SightPair[]
}

const ledgers = new WeakMap<Evidence, readonly PartitionLedger[]>()

/** All partitions that clients have used; computed once per evidence. */
export function ledgersOf(evidence: Evidence): readonly PartitionLedger[] {
  const known = ledgers.get(evidence)
  if (known !== undefined) return known
  const made = new LedgerWriter(evidence).partitions()
  ledgers.set(evidence, made)
  return made
}

/** `orders-0`. */
export function nameOf({ topic, partition }: { topic: string; partition: number }): string {
  return `${topic}-${partition}`
}

interface OpenLedger extends PartitionLedger {
  readonly batches: SentBatch[]
  readonly polls: PollOperation[]
  final: FinalRead | undefined
  readonly sights: Sight[]
  readonly at: Map<number, Sight>
  readonly conflicts: SightPair[]
  readonly repeats: SightPair[]
  /** Known conflicts: the same disagreement may be read many times. */
  readonly disputed: Set<string>
}

class LedgerWriter {
  readonly #open = new Map<string, OpenLedger[]>()
  readonly #records = new Map<string, SentRecord>()

  constructor({ operations, finalReads }: Evidence) {
    for (const operation of operations) if (operation.f === 'send') this.#sent(operation)
    for (const operation of operations) this.#polled(operation)
    for (const read of finalReads) {
      const ledger = this.#ledger(read.topic, read.partition)
      ledger.final = read
      this.#read(ledger, read.offsets, read.values, -1)
    }
  }

  partitions(): readonly PartitionLedger[] {
    return [...this.#open.values()].flat()
  }

  #ledger(topic: string, partition: number): OpenLedger {
    const ofTopic = this.#open.get(topic) ?? []
    if (ofTopic.length === 0) this.#open.set(topic, ofTopic)
    const known = ofTopic.find((ledger) => ledger.partition === partition)
    if (known !== undefined) return known
    const lists = { batches: [], polls: [], sights: [], conflicts: [], repeats: [] }
    const indexes = { at: new Map(), disputed: new Set<string>() }
    const ledger: OpenLedger = { topic, partition, final: undefined, ...lists, ...indexes }
    ofTopic.push(ledger)
    return ledger
  }

  #sent(send: SendOperation): void {
    const records = send.values.map((value) => {
      const record = { send, sight: undefined }
      this.#records.set(value, record)
      return record
    })
    this.#ledger(send.topic, send.partition).batches.push({ send, records })
  }

  #polled(operation: Operation): void {
    if (operation.f !== 'poll' || operation.outcome !== 'ok') return
    const ledger = this.#ledger(operation.topic, operation.partition)
    ledger.polls.push(operation)
    this.#read(ledger, operation.offsets, operation.values, operation.index)
  }

  #read(
    ledger: OpenLedger,
    offsets: readonly number[],
    values: readonly string[],
    reader: number,
  ): void {
    for (let i = 0; i < offsets.length; i++) {
      const offset = offsets[i] as number
      const value = values[i] as string
      const first = ledger.at.get(offset)
      if (first?.value === value) continue
      const sight = { offset, value, record: this.#records.get(value), reader }
      if (first === undefined) ledger.at.set(offset, sight)
      else {
        const dispute = `${offset} ${value}`
        if (ledger.disputed.has(dispute)) continue
        ledger.disputed.add(dispute)
        ledger.conflicts.push([first, sight])
      }
      saw(ledger, sight)
    }
  }
}

function saw(ledger: OpenLedger, sight: Sight): void {
  ledger.sights.push(sight)
  const { record } = sight
  if (record === undefined) return
  const { topic, partition } = record.send
  if (topic !== ledger.topic || partition !== ledger.partition) return
  if (record.sight === undefined) record.sight = sight
  else ledger.repeats.push([record.sight, sight])
}
