// Acknowledgements that wait for one request, as ranges of offsets by partition.

import type { Uuid } from '@actorlog/bytes'
import type { ShareFetchRequestAcknowledgementBatch } from '@actorlog/protocol/client'
import type { TopicPartition } from '../consumer/consumer.ts'
import type { ActorlogError } from '../errors.ts'

/** Kafka's acknowledge types. */
export const acknowledgeTypes = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const

/** The name of an acknowledge type. */
export type AcknowledgeType = keyof typeof acknowledgeTypes

/** A partition with both names of its topic. */
export interface SharePartition extends TopicPartition {
  readonly topicId: Uuid
  /** Topic id and partition, as the key of maps. */
  readonly id: string
}

/** Consecutive offsets with one type. */
export interface Acknowledgement {
  readonly type: AcknowledgeType
  readonly firstOffset: number
  lastOffset: number
}

/** The acknowledgements of one partition. */
export interface PartitionAcknowledgements {
  readonly partition: SharePartition
  readonly ranges: Acknowledgement[]
}

/** The key of a partition. */
export function partitionId(topicId: Uuid, partition: number): string {
  return `${topicId}:${partition}`
}

/** The acknowledgements of one request. */
export class AcknowledgementQueue {
  /** By the partition's id. */
  readonly partitions: Map<string, PartitionAcknowledgements> = new Map()
  /** Resolves when the request has ended, however. */
  readonly ended: Promise<void>
  end: () => void = () => {}
  /** The errors of the request, by the partition's id. */
  readonly errors: Map<string, ActorlogError> = new Map()

  constructor() {
    this.ended = new Promise((resolve) => {
      this.end = resolve
    })
  }

  get isEmpty(): boolean {
    return this.partitions.size === 0
  }

  add(
    partition: SharePartition,
    type: AcknowledgeType,
    firstOffset: number,
    lastOffset: number,
  ): void {
    let queued = this.partitions.get(partition.id)
    if (queued === undefined) {
      queued = { partition, ranges: [] }
      this.partitions.set(partition.id, queued)
    }
    const last = queued.ranges.at(-1)
    if (last?.type === type && last.lastOffset === firstOffset - 1) last.lastOffset = lastOffset
    else queued.ranges.push({ type, firstOffset, lastOffset })
  }

  /** A partition's batches as brokers require them: ascending, and each offset once. */
  batchesOf(id: string): ShareFetchRequestAcknowledgementBatch[] {
    const ranges = this.partitions.get(id)?.ranges ?? []
    const batches: ShareFetchRequestAcknowledgementBatch[] = []
    let next = 0
    for (const { type, firstOffset, lastOffset } of ranges.toSorted(
      (a, b) => a.firstOffset - b.firstOffset,
    )) {
      // A lock may be renewed twice before the request leaves.
      if (lastOffset < next) continue
      batches.push({
        firstOffset: Math.max(firstOffset, next),
        lastOffset,
        acknowledgeTypes: [acknowledgeTypes[type]],
      })
      next = lastOffset + 1
    }
    return batches
  }
}
