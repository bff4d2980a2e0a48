// One topic within a producer: its partitioner, and the records that wait, in order, for the topic to be found or for
// memory.

import { type AnyTopic, rawTopic } from '../topic.ts'
import type { Cluster } from '../wire/cluster.ts'
import type { TopicView } from '../wire/cluster-view.ts'
import type { OutgoingRecord } from './outgoing-batch.ts'
import { Partitioner } from './partitioner.ts'
import { RepeatedHeaders } from './record-encoder.ts'
import type { RetentionCheck } from './retention-check.ts'

/** The records of one topic before they join a batch. */
export class TopicLane {
  readonly name: string
  /** The topic as a caller means it who gives only its name. */
  readonly raw: AnyTopic
  readonly partitioner: Partitioner
  readonly repeatedHeaders: RepeatedHeaders = new RepeatedHeaders()
  /** A larger record would exceed `requestBytes`. */
  readonly recordBytesMax: number
  /** What a send has said of the topic's partitions and settings. */
  declared: AnyTopic | undefined
  /** Undefined until a record has an old timestamp. */
  retention: RetentionCheck | undefined
  /** Whether a lookup of the topic is in flight. */
  isLookingUp = false
  /** Partitions with a lookup in flight. */
  readonly partitionLookups: Set<number> = new Set()
  readonly #cluster: Cluster
  #waiting: OutgoingRecord[] = []
  /** How many records were taken from the front of `#waiting`, which is compacted only now and then. */
  #taken = 0
  /** How many records have stopped waiting so far. */
  #gone = 0
  readonly #flushes: { readonly upTo: number; readonly resolve: () => void }[] = []

  constructor(name: string, cluster: Cluster, stickyBytes: number, recordBytesMax: number) {
    this.recordBytesMax = recordBytesMax
    this.name = name
    this.raw = rawTopic(name)
    this.#cluster = cluster
    this.partitioner = new Partitioner(cluster.doors.random, stickyBytes)
  }

  /** Undefined until the topic is found. */
  get view(): TopicView | undefined {
    return this.#cluster.view.topic(this.name)
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > this.#taken
  }

  wait(record: OutgoingRecord): void {
    this.#waiting.push(record)
  }

  peek(): OutgoingRecord | undefined {
    return this.#waiting[this.#taken]
  }

  takeFirst(): void {
    this.#taken += 1
    // Not only when the queue is empty: under load it may never be.
    if (this.#taken * 2 >= this.#waiting.length) {
      this.#waiting = this.#waiting.slice(this.#taken)
      this.#taken = 0
    }
    this.#went(1)
  }

  takeAll(): OutgoingRecord[] {
    const all = this.#waiting.slice(this.#taken)
    this.#waiting = []
    this.#taken = 0
    this.#went(all.length)
    return all
  }

  /** Resolves when every record waiting now has stopped waiting. */
  flushed(): Promise<void> {
    const left = this.#waiting.length - this.#taken
    if (left === 0) return Promise.resolve()
    return new Promise((resolve) => {
      this.#flushes.push({ upTo: this.#gone + left, resolve })
    })
  }

  #went(count: number): void {
    this.#gone += count
    while (this.#flushes[0] !== undefined && this.#flushes[0].upTo <= this.#gone) {
      this.#flushes.shift()?.resolve()
    }
  }
}
