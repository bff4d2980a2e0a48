// One attempt to write the markers of a transaction: a WriteTxnMarkers request for each leader, and which partitions
// are done once all have answered.
import { type MetadataImage, topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type {
  WriteTxnMarkersRequestInput,
  WriteTxnMarkersResponse,
} from '@actorlog/protocol/client'
import { distinctPartitions, type Markers, type TopicPartitions } from '@actorlog/transactions'

/** The requests of one attempt, and its results so far. */
export class MarkerRequests {
  readonly transactionalId: string
  /** By the id of the leader. Partitions without one are left for the next attempt. */
  readonly byLeader: Map<number, WriteTxnMarkersRequestInput> = new Map()
  /** The partitions that need no marker any more. */
  readonly done: TopicPartitions[] = []
  #awaited: number

  constructor(
    transactionalId: string,
    markers: Markers,
    coordinatorEpoch: number,
    image: MetadataImage,
    omits?: (marker: object) => boolean,
  ) {
    this.transactionalId = transactionalId
    const led = new Map<number, TopicPartitions[]>()
    for (const { topic, partitions } of markers.topics) {
      const known = topicByName(image, topic)?.partitions
      for (const index of partitions) {
        const one = { topic, partitions: [index] }
        const leader = known?.[index]?.leader
        // Its topic was deleted.
        if (leader === undefined) this.done.push(one)
        // Only a simulated fault skips a marker, as Apache Kafka can.
        else if (omits?.({ ...markers, transactionalId, topic, partition: index, leader }))
          this.done.push(one)
        else if (led.has(leader)) led.get(leader)?.push(one)
        else if (leader >= 0) led.set(leader, [one])
      }
    }
    const { producerId, producerEpoch, committed: transactionResult, transactionVersion } = markers
    const marker = {
      producerId,
      producerEpoch,
      transactionResult,
      transactionVersion,
      coordinatorEpoch,
    }
    for (const [leader, its] of led) {
      const topics = distinctPartitions(its).map(({ topic, partitions }) => {
        return { name: topic, partitionIndexes: partitions }
      })
      this.byLeader.set(leader, { markers: [{ ...marker, topics }] })
    }
    this.#awaited = led.size
  }

  get isOver(): boolean {
    return this.#awaited === 0
  }

  /** One leader's response; undefined if none came. */
  answered(response: WriteTxnMarkersResponse | undefined): void {
    this.#awaited -= 1
    for (const { name, partitions } of response?.markers[0]?.topics ?? []) {
      const written = partitions.filter(({ errorCode }) => isFinal(errorCode))
      this.done.push({ topic: name, partitions: written.map((it) => it.partitionIndex) })
    }
  }
}

/** A partition that has seen a later epoch of the producer has also seen the end of this transaction. */
function isFinal(errorCode: number): boolean {
  return errorCode === errorCodes.NONE || errorCode === errorCodes.INVALID_PRODUCER_EPOCH
}
