// Which losses the invariants must accept, because faults forced them. An excuse belongs to one partition of one topic
// id, or to one replica of it. It begins with the fault, and ends when the replicas agree again; after that only the
// offsets that were on a damaged disk stay excused.
import type { Loss, PartitionPlace } from '@actorlog/simulator-checkers/invariants'

interface Excuse {
  readonly place: PartitionPlace
  /** Any replica may lack records from this offset on; undefined while the replicas agree. */
  fromOffset: number | undefined
  /** Brokers whose own replica may lack records. */
  readonly lacking: Set<number>
  /** Brokers that were down when the others agreed: they still have the log from before. */
  readonly absent: Set<number>
  /** A disk has damaged a replica, which may be noticed at any later time. */
  isDamaged: boolean
  /** The end of the log when the replicas last agreed after damage; -1 without any. */
  damagedTo: number
}

/** The replicas of a partition, when they agree. */
export interface Agreement {
  readonly endOffset: number
  /** Brokers that have had a replica, and have no running one. */
  readonly absent: readonly number[]
}

/** How much of a partition the invariants about loss do not check. */
export type Exemption = 'none' | 'some offsets' | 'whole'

/** The excuses of one run. */
export class Excuses {
  readonly #all = new Map<string, Excuse>()

  /** Records from this offset on may be gone from every replica. */
  lost(place: PartitionPlace, fromOffset: number): void {
    const excuse = this.#of(place)
    excuse.fromOffset = Math.min(fromOffset, excuse.fromOffset ?? fromOffset)
  }

  /** Synced data of a replica has changed, and other replicas may copy the result. */
  damaged(place: PartitionPlace): void {
    this.#of(place).isDamaged = true
    this.lost(place, 0)
  }

  /** This replica may lack records, which the controller cannot know before its broker reports it. */
  lacks(place: PartitionPlace, broker: number): void {
    this.#of(place).lacking.add(broker)
  }

  /** A replica was opened: recovery may find old damage, or a log that the others have given up. */
  opened(place: PartitionPlace, broker: number): void {
    const excuse = this.#all.get(keyOf(place))
    if (excuse === undefined) return
    if (excuse.absent.delete(broker) || excuse.isDamaged) this.lost(place, 0)
  }

  covers(place: PartitionPlace, { fromOffset, toOffset, lacking }: Loss): boolean {
    const excuse = this.#all.get(keyOf(place))
    if (excuse === undefined) return false
    if (lacking !== undefined && excuse.lacking.has(lacking)) return true
    if (excuse.fromOffset !== undefined && toOffset > excuse.fromOffset) return true
    if (fromOffset > excuse.damagedTo) return false
    // A replica that finds old damage drops what is behind it, too.
    this.lost(place, 0)
    return true
  }

  /** Ends the excuses of all partitions whose replicas agree. */
  expire(agreementOf: (place: PartitionPlace) => Agreement | undefined): void {
    for (const excuse of this.#all.values()) {
      if (excuse.fromOffset === undefined && excuse.lacking.size === 0) continue
      const agreement = agreementOf(excuse.place)
      if (agreement === undefined) continue
      excuse.lacking.clear()
      if (excuse.fromOffset === undefined) continue
      excuse.fromOffset = undefined
      for (const broker of agreement.absent) excuse.absent.add(broker)
      if (excuse.isDamaged) excuse.damagedTo = Math.max(excuse.damagedTo, agreement.endOffset)
    }
  }

  exemption(place: PartitionPlace): Exemption {
    const excuse = this.#all.get(keyOf(place))
    if (excuse?.fromOffset !== undefined) return 'whole'
    return (excuse?.damagedTo ?? 0) > 0 ? 'some offsets' : 'none'
  }

  #of({ topicId, partition }: PartitionPlace): Excuse {
    const place = { topicId, partition }
    const excuse = this.#all.get(keyOf(place)) ?? {
      place,
      fromOffset: undefined,
      lacking: new Set(),
      absent: new Set(),
      isDamaged: false,
      damagedTo: -1,
    }
    this.#all.set(keyOf(place), excuse)
    return excuse
  }
}

function keyOf({ topicId, partition }: PartitionPlace): string {
  return `${topicId}-${partition}`
}
