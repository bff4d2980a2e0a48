// The two topics of a journal: prepared once per thread, and read by a few actors at a time.
import type { Client, NewTopic } from '@actorlog/client'
import { invalid } from '@actorlog/runtime/actors'
import { COMPACTED, ensureTopic, onceKnown } from '../cluster/topics.ts'

// Each reader has connections and buffers of its own.
const READERS_MAX = 8

const prepared = new WeakMap<Client, Map<string, Promise<JournalTopics>>>()

/** A journal topic and its snapshot topic. */
export class JournalTopics {
  readonly events: string
  readonly snapshots: string
  /** That of the snapshot topic, so that partitions added to the journal later move no actor. */
  readonly partitions: number
  readonly #waiting: (() => void)[] = []
  #readers = 0

  /** Creates the topics that are missing. */
  static of(client: Client, topic: NewTopic): Promise<JournalTopics> {
    const known = prepared.get(client) ?? new Map<string, Promise<JournalTopics>>()
    prepared.set(client, known)
    const topics = known.get(topic.name) ?? prepare(client, topic)
    known.set(topic.name, topics)
    topics.catch(() => known.delete(topic.name))
    return topics
  }

  constructor(events: string, partitions: number) {
    this.events = events
    this.snapshots = snapshotTopicOf(events)
    this.partitions = partitions
  }

  /** Runs `read` when fewer than READERS_MAX others run. One call per actor waits here at most. */
  async limited(read: () => Promise<void>): Promise<void> {
    if (this.#readers === READERS_MAX)
      await new Promise<void>((resolve) => this.#waiting.push(resolve))
    else this.#readers++
    try {
      await read()
    } finally {
      const next = this.#waiting.shift()
      if (next === undefined) this.#readers--
      else next()
    }
  }
}

function snapshotTopicOf(journal: string): string {
  return `${journal}-snapshots`
}

async function prepare(client: Client, topic: NewTopic): Promise<JournalTopics> {
  const { name, replicas } = topic
  const partitions = await ensureTopic(client, {
    ...topic,
    config: { 'retention.ms': -1, ...topic.config },
  })
  const settings = await onceKnown(() => client.admin.describeConfigs({ type: 'topic', name }))
  const setting = (key: string): string => settings.find((each) => each.name === key)?.value ?? ''
  if (setting('cleanup.policy').includes('compact'))
    throw invalid(
      `The journal '${name}' is compacted, which deletes events. Use a topic with cleanup.policy=delete.`,
    )
  if (setting('retention.ms') !== '-1' || setting('retention.bytes') !== '-1') {
    const text = `The journal '${name}' deletes old records, and with them the changes since an actor's last snapshot. Set its retention.ms and retention.bytes to -1.`
    process.emitWarning(text, 'ActorWarning')
  }
  const snapshots = { name: snapshotTopicOf(name), partitions, config: COMPACTED }
  return new JournalTopics(
    name,
    await ensureTopic(client, replicas === undefined ? snapshots : { ...snapshots, replicas }),
  )
}
