// How a new instance takes over state that is kept in topics, whether journals or changelogs:
//
//   fence the earlier instances ──▶ write a marker to each partition ──▶ read up to the markers
//
// All that an earlier instance has committed lies before the markers. An end offset from a broker would not do, since
// a deposed leader goes on answering with an old one.
import {
  type Client,
  fenceAndMark,
  type Producer,
  type ReadOptions,
  type TopicPartition,
} from '@actorlog/client'
import { codeOf, invalid } from '@actorlog/runtime/actors'
import { deletedError, readUnlessDeleted } from './deleted-topics.ts'
import type { RawRecord } from './plain-bytes.ts'
import { describeTopic, type TopicIdentity } from './topics.ts'
import { discard, transactionalProducer } from './transactions.ts'

const ATTEMPTS_MAX = 3
/** How long after a recovery the id is still renewed, for the first write. */
const RENEWAL_MS = 10_000
/** A take-over that another one, the transaction's timeout, a deposed leader or a new topic has interrupted. */
const INTERRUPTED: readonly unknown[] = [
  'PRODUCER_FENCED',
  'INVALID_TXN_STATE',
  'OFFSET_OUT_OF_RANGE',
  'UNKNOWN_TOPIC_ID',
]

/** A partition with all that was committed before the take-over. */
export interface RecoveredPartition {
  readonly topic: TopicIdentity
  readonly partition: number
  /** The offset of the marker. */
  readonly end: bigint
  /** Passes the committed records from `from` up to the marker, or up to another `end`. */
  read(
    from: bigint,
    each: (record: RawRecord) => void,
    options?: Partial<Pick<ReadOptions, 'skip' | 'end' | 'fetchBytes'>>,
  ): Promise<void>
}

/** What to take over. */
export interface TakeOverOptions<Name extends string> {
  readonly transactionalId: string
  readonly transactionTimeoutMs?: number | undefined
  readonly partitions: Readonly<Record<Name, TopicPartition>>
  /** The one of them that each commit writes to, and no other id. */
  readonly changelog?: TopicPartition
  readonly signal: AbortSignal
  /** Keeps the id from expiring during the recovery. Otherwise one that takes longer would be repeated for ever. */
  readonly renewsId: boolean
  /** Runs before each attempt, and throws if this instance must not fence others. */
  readonly beforeFencing?: () => Promise<void>
}

/** The only producer that can write the state from now on, and what it continues from. */
export interface TakeOver<Name extends string> {
  readonly producer: Producer
  partition(name: Name): Promise<RecoveredPartition>
  /** To be called when the state has been read. */
  recovered(): void
}

/** Whether a write has failed because the coordinator has forgotten the transactional id. */
export function isExpiredId(error: unknown): boolean {
  const cause = error instanceof Error ? error.cause : undefined
  return [error, cause].some((each) => codeOf(each) === 'INVALID_PRODUCER_ID_MAPPING')
}

/** Fences the earlier instances. The caller closes the producer. */
export async function takeOver<Name extends string>(
  client: Client,
  order: TakeOverOptions<Name>,
): Promise<TakeOver<Name>> {
  const { transactionalId, partitions, changelog, signal, renewsId, beforeFencing } = order
  const { clock } = client.doors
  let renewsUntil = Number.POSITIVE_INFINITY
  const recovered = (): void => {
    renewsUntil = clock.now() + RENEWAL_MS
  }
  const options = { signal, changelog, renewsId: () => renewsId && clock.now() < renewsUntil }
  for (let attempt = 1; ; attempt++) {
    await beforeFencing?.()
    signal.throwIfAborted()
    const producer = transactionalProducer(client, transactionalId, order.transactionTimeoutMs)
    try {
      const markers = await fenceAndMark(producer, Object.values(partitions), options)
      signal.throwIfAborted()
      const partition = async (name: Name): Promise<RecoveredPartition> => {
        const place = partitions[name]
        const marker = markers.find(
          (each) => each.topic === place.topic && each.partition === place.partition,
        )
        if (marker === undefined) throw invalid(`${place.topic}-${place.partition} has no marker.`)
        const topic = await describeTopic(client, place.topic)
        const { offset: end, topicId = topic.id } = marker
        const owner = `the recovery of '${transactionalId}'`
        // A new topic of that name may never reach the marker's offset.
        if (topicId !== topic.id) throw deletedError(topic.name, owner)
        return {
          topic,
          partition: place.partition,
          end,
          read: (from, each, more) =>
            readUnlessDeleted(client, topic, owner, { ...place, from, end, signal, each, ...more }),
        }
      }
      return { producer, partition, recovered }
    } catch (error) {
      discard(producer)
      if (attempt === ATTEMPTS_MAX || !INTERRUPTED.includes(codeOf(error))) throw error
    }
  }
}
