// The state of the other rooms of live brokers: only inspected when a sample is taken.

import { OFFSETS_TOPIC } from '@actorlog/chaos/plan'
import type { MemoryFiles } from '@actorlog/io-interfaces'
import type {
  FetcherView,
  ShardView,
  WaitingReadView,
} from '@actorlog/simulator-checkers/invariants'
import type { Inspectable, SeenAcceptor, SeenFetchRoom, SeenShard } from './actor-reports.ts'
import { groupsText, replayedGroups } from './replayed-groups.ts'
import type { Seats } from './seats.ts'

/** Shards, fetchers and fetch rooms, by their actors. */
export class RoomViews {
  readonly #look: (broker: number) => MemoryFiles
  readonly #seats: Seats
  readonly #shards = new Set<Inspectable<SeenShard>>()
  readonly #fetchers = new Set<Inspectable<FetcherView>>()
  readonly #fetchRooms = new Set<Inspectable<SeenFetchRoom>>()
  readonly #acceptors = new Set<Inspectable<SeenAcceptor>>()

  constructor(look: (broker: number) => MemoryFiles, seats: Seats) {
    this.#look = look
    this.#seats = seats
  }

  /** An actor of this kind has received a message. */
  seen(kind: string, actor: Inspectable): void {
    if (kind === 'group-shard') this.#shards.add(actor as Inspectable<SeenShard>)
    else if (kind === 'replica-fetcher') this.#fetchers.add(actor as Inspectable<FetcherView>)
    else if (kind === 'acceptor') this.#acceptors.add(actor as Inspectable<SeenAcceptor>)
    else if (kind === 'fetch') this.#fetchRooms.add(actor as Inspectable<SeenFetchRoom>)
  }

  *changedShards(): Iterable<ShardView> {
    for (const actor of this.#shards) {
      const view = actor.inspect()
      yield {
        ...view,
        alive: () => groupsText(actor.inspect('whole').records ?? []),
        replayed: () => this.#replayed(view),
      }
    }
  }

  *fetchers(): Iterable<FetcherView> {
    for (const actor of this.#fetchers) yield actor.inspect()
  }

  *fetchRooms(): Iterable<SeenFetchRoom> {
    for (const actor of this.#fetchRooms) yield actor.inspect()
  }

  *waitingReads(): Iterable<WaitingReadView> {
    for (const actor of this.#fetchRooms) {
      const { broker, waitingReads = [] } = actor.inspect('whole')
      for (const view of waitingReads) yield { broker, ...view }
    }
  }

  connections(broker: number): number {
    for (const actor of this.#acceptors) {
      const view = actor.inspect()
      if (view.broker === broker) return view.connections
    }
    return 0
  }

  looked(): void {
    this.#shards.clear()
  }

  brokerGone(broker: number): void {
    const all = [this.#shards, this.#fetchers, this.#fetchRooms, this.#acceptors] as const
    for (const rooms of all)
      for (const actor of rooms) if (actor.inspect().broker === broker) rooms.delete(actor as never)
  }

  #replayed({ broker, partition }: SeenShard): string | undefined {
    for (const view of this.#seats.all())
      if (view.topic === OFFSETS_TOPIC && view.partition === partition && view.broker === broker)
        return replayedGroups(this.#look(broker), this.#seats.folderOf(view))
    return undefined
  }
}
