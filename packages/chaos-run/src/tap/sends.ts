// The batches that an application has sent, and what it was told about each, in bounded memory.
import { errorCodes } from '@actorlog/protocol'
import { type ProduceResult, partitionName, type TopicPartition } from './events.ts'
import type { RecordSummary } from './record-summary.ts'

/** One attempt to write a batch. */
export interface Send extends TopicPartition {
  readonly atMs: number
  readonly request: number
  /** Counts the starts of the application, from 1. */
  readonly instance: number
  readonly broker: number
  readonly connection: number
  readonly acks: number
  readonly isIdempotent: boolean
  /** Its id and epoch, and the sequence number of the first record; -1 without idempotence. */
  readonly producer: string
  readonly sequence: number
  readonly isTransactional: boolean
  readonly records: readonly RecordSummary[]
  /** Absent: no response has left the broker. */
  result?: ProduceResult & { readonly atMs: number }
  /** Every partition of its request was acknowledged, so no client has a reason to send it again. */
  isConfirmed: boolean
}

/** Whether the broker said that it has stored the batch. */
export function isAcknowledged(send: Send): boolean {
  return send.result?.errorCode === errorCodes.NONE
}

/** Holds sends in their order. At its limit it first drops those that can explain the least. */
export class Sends {
  readonly #recordsMax: number
  readonly #pending = new Map<number, readonly Send[]>()
  #sends: Send[] = []
  #records = 0
  /** By the name of a partition: behind the last record that was acknowledged. */
  readonly ends: Map<string, number> = new Map()
  /** Totals of the whole run, in records. */
  readonly counts: { sent: number; acknowledged: number; dropped: number } = {
    sent: 0,
    acknowledged: 0,
    dropped: 0,
  }

  constructor(recordsMax: number) {
    this.#recordsMax = recordsMax
  }

  get all(): readonly Send[] {
    return this.#sends
  }

  add(request: number, sends: readonly Send[]): void {
    for (const send of sends) {
      this.#sends.push(send)
      this.#records += send.records.length + 1
      this.counts.sent += send.records.length
    }
    if (sends[0]?.acks !== 0) this.#pending.set(request, sends)
    if (this.#records > this.#recordsMax) this.#shrink()
  }

  settle(request: number, results: readonly ProduceResult[], atMs: number): void {
    const sends = this.#pending.get(request) ?? []
    this.#pending.delete(request)
    const byPartition = new Map(results.map((each) => [partitionName(each), each]))
    for (const send of sends) {
      const result = byPartition.get(partitionName(send))
      if (result !== undefined) send.result = { ...result, atMs }
      if (result === undefined || !isAcknowledged(send)) continue
      this.counts.acknowledged += send.records.length
      this.ends.set(partitionName(send), result.baseOffset + send.records.length)
    }
    const isConfirmed = sends.every(isAcknowledged)
    for (const send of sends) send.isConfirmed = isConfirmed
  }

  forget(topic: string): void {
    this.#sends = this.#sends.filter((send) => send.topic !== topic)
    this.#records = this.#sends.reduce((sum, { records }) => sum + records.length + 1, 0)
  }

  /** Down to half: first what was confirmed with acks=all, then anything; the oldest first. */
  #shrink(): void {
    for (const mayGo of [(send: Send) => send.isConfirmed && send.acks === -1, () => true]) {
      this.#sends = this.#sends.filter((send) => {
        if (this.#records <= this.#recordsMax / 2 || !mayGo(send)) return true
        this.#records -= send.records.length + 1
        this.counts.dropped += send.records.length
        this.#pending.delete(send.request)
        return false
      })
    }
  }
}
