// Chooses the partition if the caller does not. Keys are placed as by the Java client (murmur2 over all partitions);
// librdkafka uses CRC32 unless it is given `partitioner=murmur2_random`. Records without a key stick to one partition
// for a batch's worth of bytes, then move to another with a leader (KIP-480, KIP-794), so that batches fill.

import { partitionOfKey } from '@actorlog/bytes'
import type { Random } from '@actorlog/io-interfaces'
import type { RecordPart } from '@actorlog/records'

/** A topic's current partitions. Every change creates a new object, except that `usable` may grow at its end. */
export interface PartitionChoice {
  readonly count: number
  /** Partitions with a leader; may be empty. */
  readonly usable: readonly number[]
}

/** Chooses partitions for one topic. */
export class Partitioner {
  readonly #random: Random
  readonly #stickyBytes: number
  #seen: PartitionChoice | undefined
  #sticky = -1
  /** Its index in `usable`; -1 if it is not there. */
  #stickyAt = -1
  #stuckBytes = 0

  constructor(random: Random, stickyBytes: number) {
    this.#random = random
    this.#stickyBytes = stickyBytes
  }

  partitionFor(key: RecordPart, sizeBytes: number, among: PartitionChoice): number {
    if (key !== null) return partitionOfKey(key, among.count)
    if (among !== this.#seen) this.#stickyAt = among.usable.indexOf(this.#sticky)
    if (this.#stuckBytes >= this.#stickyBytes || !this.#isUsable(among)) this.#move(among)
    this.#seen = among
    this.#stuckBytes += sizeBytes
    return this.#sticky
  }

  /** The batch was sent before it was full, so the next record without a key may start another elsewhere. */
  batchLeft(partition: number): void {
    if (partition === this.#sticky) this.#stuckBytes = this.#stickyBytes
  }

  #move(among: PartitionChoice): void {
    this.#stuckBytes = 0
    if (among.usable.length === 0) {
      this.#sticky = this.#random.below(among.count)
      return
    }
    const skips = this.#stickyAt >= 0 && among.usable.length > 1
    const at = this.#random.below(among.usable.length - Number(skips))
    this.#stickyAt = skips && at >= this.#stickyAt ? at + 1 : at
    this.#sticky = among.usable[this.#stickyAt] as number
  }

  #isUsable({ count, usable }: PartitionChoice): boolean {
    if (usable.length > 0) return this.#stickyAt >= 0
    return this.#sticky >= 0 && this.#sticky < count
  }
}
