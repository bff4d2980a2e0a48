// Checks in the background that the markers of a producer's transactions have arrived. It asks only after a
// transaction, and until each stable offset has passed the end that its partition had then.

import { errorCodes } from '@actorlog/protocol'
import { Calls } from '../admin/calls.ts'
import { placeOf } from '../consumer/assigned.ts'
import type { TopicPartition } from '../consumer/consumer.ts'
import { GroupOffsets } from '../consumer/group-offsets.ts'
import { ActorlogError } from '../errors.ts'
import type { Cluster } from '../wire/cluster.ts'
import { latestTimestamp, offsetsFrom } from '../wire/leader-offsets.ts'
import { lookMs, StableOffsetWatch } from './stable-offset-watch.ts'

/** Offsets that stay pending for so long have no marker on its way. */
const pendingMs = 1000

/** What a producer's transactions write beside the partitions that it sees them write to. */
export interface WatchedCommits {
  /** The topics that earlier producers of the id have written to. */
  readonly topics: readonly string[]
  /** The group whose offsets it commits, for these partitions. */
  readonly group: string
  readonly inputs: readonly TopicPartition[]
  /** Commits those offsets again, which ends the ones that are pending. */
  commitOffsets(): void
}

interface Unconfirmed extends TopicPartition {
  /** The high watermark at the first look after the last transaction. */
  end: number | undefined
}

/** For one producer. */
export class CommitWatch {
  readonly #cluster: Cluster
  readonly #watched: WatchedCommits
  readonly #signal: AbortSignal
  readonly #stable: StableOffsetWatch
  readonly #unconfirmed = new Map<string, Unconfirmed>()
  /** Their partitions are not known yet. */
  #topics: readonly string[] = []
  /** 'busy': a transaction has ended since the last look, so the next may be open. */
  #offsets: 'confirmed' | 'busy' | 'unconfirmed' = 'confirmed'
  #hasCommittedAgain = false
  #cancel: (() => void) | undefined

  constructor(cluster: Cluster, watched: WatchedCommits, signal: AbortSignal) {
    this.#cluster = cluster
    this.#watched = watched
    this.#signal = signal
    this.#stable = new StableOffsetWatch(cluster)
    signal.addEventListener('abort', () => {
      this.#cancel?.()
      this.#stable.close()
    })
  }

  /** Looks at what earlier producers have written. */
  begin(): void {
    this.#topics = this.#watched.topics
    this.ended([])
  }

  /** A transaction has written to these partitions. */
  ended(places: Iterable<TopicPartition>): void {
    for (const place of places) this.#add(place)
    this.#offsets = 'busy'
    this.#lookLater()
  }

  #add({ topic, partition }: TopicPartition): void {
    const key = placeOf({ topic, partition })
    const known = this.#unconfirmed.get(key)
    if (known === undefined) this.#unconfirmed.set(key, { topic, partition, end: undefined })
    else known.end = undefined
  }

  #lookLater(): void {
    const isDone =
      this.#unconfirmed.size + this.#topics.length === 0 && this.#offsets === 'confirmed'
    if (isDone || this.#cancel !== undefined || this.#signal.aborted) return
    this.#cancel = this.#cluster.doors.timer(lookMs, async () => {
      // What has failed stays unconfirmed, and the producer's own requests report a cluster in trouble.
      await Promise.allSettled([this.#findPartitions(), this.#lookAtLogs(), this.#lookAtOffsets()])
      this.#cancel = undefined
      this.#lookLater()
    })
  }

  async #findPartitions(): Promise<void> {
    const cluster = this.#cluster
    const topics = this.#topics
    if (topics.length === 0) return
    for (const topic of topics) cluster.use(topic)
    await cluster.refresh(true, topics)
    this.#topics = this.#topics.filter((topic) => !topics.includes(topic))
    for (const topic of topics) {
      const count = cluster.view.topic(topic)?.count ?? 0
      for (let partition = 0; partition < count; partition++) this.#add({ topic, partition })
    }
  }

  async #lookAtLogs(): Promise<void> {
    const cluster = this.#cluster
    const places = [...this.#unconfirmed.values()]
    // Those of a deleted topic.
    for (const place of places) if (!cluster.view.topic(place.topic)) this.#confirm(place)
    const byLeader = Map.groupBy(places, (it) => cluster.view.leader(it.topic, it.partition))
    await Promise.allSettled([...byLeader].map(([leader, its]) => this.#askLeader(leader, its)))
  }

  async #askLeader(leader: number, places: readonly Unconfirmed[]): Promise<void> {
    const link = this.#cluster.link(leader)
    if (link === undefined) return this.#cluster.refreshSoon()
    // A transaction that ends during the requests unsets it again.
    for (const place of places) place.end ??= Number.NaN
    const ask = async (isolation: 'read_committed' | 'read_uncommitted') => {
      const answers = await offsetsFrom(link, places, { timestamp: latestTimestamp, isolation })
      return new Map(answers.map((it) => [placeOf(it), it]))
    }
    const [ends, stables] = await Promise.all([ask('read_uncommitted'), ask('read_committed')])
    for (const place of places) {
      const [end, stable] = [ends.get(placeOf(place)), stables.get(placeOf(place))]
      if (end?.errorCode !== errorCodes.NONE || stable?.errorCode !== errorCodes.NONE) {
        this.#cluster.refreshSoon()
        continue
      }
      if (Number.isNaN(place.end)) place.end = end.offset
      if (place.end !== undefined && stable.offset >= place.end) this.#confirm(place)
      else this.#stable.note(place, stable.offset, end.offset)
    }
  }

  #confirm(place: Unconfirmed): void {
    this.#unconfirmed.delete(placeOf(place))
    this.#stable.forget(place)
  }

  /** Few clients may look at the partitions of `__consumer_offsets`, but the group tells of pending offsets. */
  async #lookAtOffsets(): Promise<void> {
    if (this.#offsets === 'confirmed') return
    const wasBusy = this.#offsets === 'busy'
    this.#offsets = 'unconfirmed'
    if (wasBusy) return
    const { group, inputs } = this.#watched
    const calls = new Calls(this.#cluster, { timeout: pendingMs, signal: this.#signal })
    const offsets = new GroupOffsets(group, this.#cluster, calls.coordinators, 'main')
    const isPending = await offsets.fetch(inputs, calls.deadline).then(
      () => false,
      (error: unknown) => {
        if (!(error instanceof ActorlogError) || !error.retriable) return false
        if (error.code === 'UNSTABLE_OFFSET_COMMIT') return true
        throw error
      },
    )
    if (this.#offsets !== 'unconfirmed') return
    this.#offsets = 'confirmed'
    // A second time, they are those of an earlier producer id, which no commit of this one ends.
    if (isPending && this.#hasCommittedAgain) this.#topics = ['__consumer_offsets']
    else if (isPending) this.#watched.commitOffsets()
    this.#hasCommittedAgain = isPending
  }
}
