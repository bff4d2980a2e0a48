// The replicas of live brokers, by partition.
import type { PartitionPlace } from '@actorlog/simulator-checkers/invariants'
import type { Inspectable, SeenReplica } from './actor-reports.ts'

/** The state of one partition. */
export interface Seat {
  readonly views: SeenReplica[]
  /** Parallel to `views`. */
  readonly actors: Inspectable<SeenReplica>[]
  /** Every broker that ever had a replica. */
  readonly hosts: Set<number>
  trueHighWatermark: number
}

/** All partitions seen so far. */
export class Seats {
  readonly #byTopic = new Map<string, Seat[]>()
  readonly #changed = new Set<Seat>()

  at({ topicId, partition }: PartitionPlace): Seat {
    let seats = this.#byTopic.get(topicId)
    if (seats === undefined) {
      seats = []
      this.#byTopic.set(topicId, seats)
    }
    while (seats.length <= partition)
      seats.push({ views: [], actors: [], hosts: new Set(), trueHighWatermark: 0 })
    return seats[partition] as Seat
  }

  *all(): Iterable<SeenReplica> {
    for (const seats of this.#byTopic.values()) for (const { views } of seats) yield* views
  }

  /** All replicas of partitions that have changed since `looked`. */
  *changed(): Iterable<SeenReplica> {
    for (const { views } of this.#changed) yield* views
  }

  looked(): void {
    this.#changed.clear()
  }

  actorOf(view: PartitionPlace): Inspectable<SeenReplica> | undefined {
    const { views, actors } = this.at(view)
    return actors[views.indexOf(view as SeenReplica)]
  }

  /** The current folder of its log, which may have moved to another disk since the view was taken. */
  folderOf(view: SeenReplica): string {
    return this.actorOf(view)?.inspect().folder ?? view.folder
  }

  seen(actor: Inspectable<SeenReplica>, view: SeenReplica, before: SeenReplica | undefined): void {
    const seat = this.at(view)
    this.#changed.add(seat)
    seat.hosts.add(view.broker)
    if (view.role === 'leader' && view.highWatermark > seat.trueHighWatermark)
      seat.trueHighWatermark = view.highWatermark
    const at = before === undefined ? -1 : seat.views.indexOf(before)
    if (view.isOver) remove(seat, at)
    else if (at !== -1) seat.views[at] = view
    else {
      seat.views.push(view)
      seat.actors.push(actor)
    }
  }

  brokerGone(broker: number): void {
    for (const seats of this.#byTopic.values())
      for (const seat of seats)
        remove(
          seat,
          seat.views.findIndex((view) => view.broker === broker),
        )
  }
}

function remove(seat: Seat, at: number): void {
  if (at === -1) return
  seat.views.splice(at, 1)
  seat.actors.splice(at, 1)
}
