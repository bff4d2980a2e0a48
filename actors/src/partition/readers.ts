// Readers who were told that a replica has nothing more for them, and are notified once when that changes. The fetch
// room knows who they are; the replica only knows whether there may be any, and what they wait for.

import type { Uuid } from '@actorlog/bytes'
import { CONSUMER_ID, type PartitionChange } from '@actorlog/replication'
import type { BaseContext } from '@actorlog/runtime'
import type { PartitionFetch } from '../protocols/partition-protocol.ts'
import type { BrokerView } from '../view/broker-view.ts'

/** The replica whose readers they are. */
export interface ReadersOptions {
  readonly topicId: Uuid
  readonly index: number
  readonly view: BrokerView
}

/** The readers of one replica that have read everything available. */
export class Readers {
  readonly #options: ReadersOptions
  /** Somebody waits for the log to grow: followers, and others who read to its end. */
  #watchEnd = false
  /** Somebody waits for the high watermark: consumers read below it, followers must know it. */
  #watchHighWatermark = false
  /** A share partition waits for the high watermark. */
  #watchShare = false

  constructor(options: ReadersOptions) {
    this.#options = options
  }

  watch({ replicaId, isShareFetch }: Pick<PartitionFetch, 'replicaId' | 'isShareFetch'>): void {
    if (isShareFetch === true) {
      this.#watchShare = true
      return
    }
    this.#watchHighWatermark = true
    if (replicaId !== CONSUMER_ID) this.#watchEnd = true
  }

  endMoved(context: BaseContext): void {
    if (!this.#watchEnd) return
    this.#watchEnd = false
    this.#tell('end', context)
  }

  /** Also when only the last stable offset has moved. */
  boundsMoved(context: BaseContext): void {
    this.#tellShare(context)
    if (!this.#watchHighWatermark) return
    this.#watchHighWatermark = false
    this.#tell('highWatermark', context)
  }

  /** Followers raise their log start to their leader's. */
  startMoved(context: BaseContext): void {
    this.#tellAll(context)
  }

  /** Pending readers must look for another leader. */
  leadershipChanged(context: BaseContext): void {
    this.#tellAll(context)
  }

  #tellAll(context: BaseContext): void {
    this.#tellShare(context)
    if (!this.#watchEnd && !this.#watchHighWatermark) return
    this.#watchEnd = this.#watchHighWatermark = false
    this.#tell('all', context)
  }

  #tellShare(context: BaseContext): void {
    if (!this.#watchShare) return
    this.#watchShare = false
    const { topicId, index, view } = this.#options
    context.tell(view.rooms.shareFetch, { type: 'changed', topicId, partition: index })
  }

  #tell(change: PartitionChange, context: BaseContext): void {
    const { topicId, index, view } = this.#options
    context.tell(view.rooms.fetch, { type: 'changed', topicId, partition: index, change })
  }
}
