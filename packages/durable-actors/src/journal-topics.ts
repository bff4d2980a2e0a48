// The two topics of a journal: checked at each take-over, and read by a few actors at a time.

import { partitionOfKey } from '@actorlog/bytes'
import { type Client, type NewTopic, readUpTo } from '@actorlog/client'
import { snapshotsOf } from '@actorlog/client/library-topics'
import { invalid } from '@actorlog/runtime/actors'
import {
  checkOwnTopic,
  optionsFor,
  partitionsOf,
  retentionLimits,
  SMALL_COMPACTED_SEGMENTS,
  sizeFor,
  type TopicIdentity,
  type TopicOptions,
} from '@actorlog/stateful-engine/cluster'
import { INDEXED } from './records.ts'
import { readValues, writeValue } from './single-values.ts'
import { SnapshotReader } from './snapshot-reader.ts'

// Each reader has connections and buffers of its own.
const READERS_MAX = 8
/** What a snapshot has beside the state. */
const SNAPSHOT_OVERHEAD_BYTES = 64 * 1024
const PARTITIONS = Buffer.from('partitions')

const journals = new WeakMap<Client, Map<string, JournalTopics>>()

/** A journal topic and its snapshot topic as they are now. */
export interface JournalLayout {
  readonly events: TopicIdentity
  readonly snapshots: TopicIdentity
  /** The actors are spread over this many partitions of both, so that partitions added later move none. */
  readonly partitions: number
  /** Whether the journal's retention is limited. */
  readonly expires: boolean
  readonly reader: SnapshotReader
}

/** A journal topic and its snapshot topic. */
export class JournalTopics {
  readonly #client: Client
  readonly #topic: NewTopic
  readonly #options: TopicOptions | undefined
  readonly #waiting: (() => void)[] = []
  #readers = 0
  #layout: JournalLayout | undefined
  #preparing: Promise<JournalLayout> | undefined

  static of(client: Client, topic: NewTopic, options?: TopicOptions): JournalTopics {
    const known = journals.get(client) ?? new Map<string, JournalTopics>()
    journals.set(client, known)
    const topics = known.get(topic.name) ?? new JournalTopics(client, topic, options)
    known.set(topic.name, topics)
    return topics
  }

  private constructor(client: Client, topic: NewTopic, options: TopicOptions | undefined) {
    this.#options = options
    this.#client = client
    this.#topic = topic
  }

  /** Creates the topics that are missing. */
  prepare(): Promise<JournalLayout> {
    this.#preparing ??= this.#prepare().finally(() => {
      this.#preparing = undefined
    })
    return this.#preparing
  }

  /** Runs `read` when fewer than READERS_MAX others run. One call per actor waits here at most. */
  async limited<Result>(read: () => Promise<Result>): Promise<Result> {
    if (this.#readers === READERS_MAX)
      await new Promise<void>((resolve) => this.#waiting.push(resolve))
    else this.#readers++
    try {
      return await read()
    } finally {
      const next = this.#waiting.shift()
      if (next === undefined) this.#readers--
      else next()
    }
  }

  async #prepare(): Promise<JournalLayout> {
    const client = this.#client
    const { name } = this.#topic
    const known = this.#layout
    const replicas = this.#topic.replicas ?? this.#options?.replicas
    const events = await checkOwnTopic(client, {
      name,
      partitions: this.#topic.partitions,
      replicas,
      config: { ...this.#options?.config, ...this.#topic.config },
      needs: { keeps: 'all', holds: "the changes since an actor's last snapshot" },
    })
    const { settings } = events
    const expires = settings === undefined || retentionLimits(settings).length > 0
    const snapshots = await checkOwnTopic(client, {
      name: snapshotsOf(name),
      partitions: events.partitions,
      replicas,
      config: optionsFor(this.#options, 'snapshots').config,
      needs: {
        keeps: 'latest',
        holds: 'snapshots',
        ...(await sizeFor(client, [name])),
        overheadBytes: SNAPSHOT_OVERHEAD_BYTES,
        tuning: SMALL_COMPACTED_SEGMENTS,
      },
    })
    const partitions =
      snapshots.id === known?.snapshots.id
        ? known.partitions
        : await storedPartitions(client, events, snapshots)
    const smaller = [events, snapshots].find((topic) => topic.partitions < partitions)
    if (smaller !== undefined) {
      throw invalid(
        `The actors of the journal '${name}' are spread over ${partitions} partitions, but '${smaller.name}' has only ${smaller.partitions}. To start over, delete both '${name}' and '${snapshots.name}'.`,
      )
    }
    const reader =
      snapshots.id === known?.snapshots.id ? known.reader : new SnapshotReader(client, partitions)
    this.#layout = { events, snapshots, partitions, expires, reader }
    return this.#layout
  }
}

/** The stored number of partitions. If there is none it is stored now; release 0.1.0 used that of the snapshots. */
async function storedPartitions(
  client: Client,
  events: TopicIdentity,
  snapshots: TopicIdentity & { readonly isNew: boolean },
): Promise<number> {
  const place = { topic: snapshots.name, partition: 0, key: PARTITIONS }
  let stored: string | undefined
  await readValues(client, place, 0n, (value) => {
    stored = value
  })
  if (stored !== undefined) return Number(stored)
  const partitions = snapshots.isNew ? await usedPartitions(client, events) : snapshots.partitions
  const ends = await client.admin.listOffsets(partitionsOf(events), 'latest')
  // Release 0.1.0 has written no entry here, so an actor that the snapshot topic does not know has none.
  if (ends.every(({ offset }) => offset === 0n)) {
    const places = partitionsOf(snapshots).map((each) => ({ ...each, key: INDEXED }))
    await Promise.all(places.map((each) => writeValue(client, each, events.id)))
  }
  await writeValue(client, place, `${partitions}`)
  return partitions
}

/** For a journal that has lost its snapshots: the most partitions with which each actor finds its entries. */
async function usedPartitions(client: Client, events: TopicIdentity): Promise<number> {
  if (events.partitions === 1) return 1
  const places = partitionsOf(events)
  let counts = places.map(({ partition }) => partition + 1)
  for (const { topic, partition, offset } of await client.admin.listOffsets(places, 'latest')) {
    await readUpTo(client, {
      topic,
      partition,
      from: 0n,
      end: offset ?? 0n,
      isolation: 'read_uncommitted',
      each: ({ key, headers }) => {
        if (key === null || headers.get('sequence') === undefined) return
        counts = counts.filter((count) => partitionOfKey(key, count) === partition)
      },
    })
  }
  return counts.at(-1) ?? events.partitions
}
