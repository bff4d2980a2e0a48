// Finds where partitions end after a producer has fenced its predecessors. A broker's word is not enough: a deposed
// leader still answers, with an end from before. So the producer commits a transaction without records, and looks for
// its marker, which no consumer sees. Only replicated records are fetched, so whoever returns it has all before it.

import { exponentialBackoffMs } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import { fetchApi } from '@actorlog/protocol/client'
import { RecordBatch, stepBatch } from '@actorlog/records'
import { placeOf } from '../consumer/assigned.ts'
import type { TopicPartition } from '../consumer/consumer.ts'
import { lastVersionWithNames } from '../consumer/fetch-exchange.ts'
import type { Deadline } from '../deadline.ts'
import type { ProducerIdentity } from '../producer/outgoing-batch.ts'
import { backoffMs } from '../retry.ts'
import type { BrokerLink } from '../wire/broker-link.ts'
import type { Cluster } from '../wire/cluster.ts'
import { askLeaders, type LeaderAnswer } from '../wire/leader-calls.ts'
import { latestTimestamp, leaderOffsets } from '../wire/leader-offsets.ts'
import { refused } from '../wire/refused.ts'
import type { EndAttempts, TransactionSession } from './session.ts'

const fetchBytes = 1024 * 1024
const emptyFetchesPerRefresh = 4
/** A marker that has not come by then may have been skipped, so another is asked for. */
const markerMs = 3000

/** The offset of a transaction marker. */
export interface MarkerOffset extends TopicPartition {
  readonly offset: bigint
  /** That of the topic before the marker was written, if the client knew it. */
  readonly topicId: string | undefined
}

interface Fetched extends TopicPartition {
  readonly records: Uint8Array | null
}

/**
 * Commits an empty transaction on the partitions. `initialized` resolves when the session has an epoch that has not
 * ended a transaction yet.
 */
export async function writeMarkers(
  cluster: Cluster,
  session: TransactionSession,
  initialized: Promise<void>,
  partitions: readonly TopicPartition[],
  deadline: Deadline,
): Promise<MarkerOffset[]> {
  // Even a deposed leader's end lies at or before the marker, and so does an end from before the fencing.
  const ends = leaderOffsets(cluster, partitions, { timestamp: latestTimestamp, deadline })
  ends.catch(() => {
    // It is reported below, unless the fencing has failed too.
  })
  await initialized
  const starts = (await ends).map((end) => ({ ...end, topicId: cluster.view.topic(end.topic)?.id }))
  const { identity } = session
  const found: MarkerOffset[] = []
  for (let left = starts; left.length > 0; left = left.filter((it) => !found.some(isAt(it)))) {
    await session.addPartitions(left, deadline)
    const attempts: EndAttempts = { unanswered: 0, hasDoubtfulAnswer: false }
    await session.end(true, deadline, attempts)
    // In the old protocol, a request that is still on its way would commit the next transaction.
    if (attempts.unanswered > 0 && !session.hasEpochPerTransaction)
      await session.initialize(deadline)
    const find = async ({ topic, partition, topicId, offset: from }: (typeof left)[number]) => {
      const place = { topic, partition, topicId }
      const offset = await findMarker(cluster, place, from, identity, deadline)
      return offset === undefined ? [] : { ...place, offset: BigInt(offset) }
    }
    found.push(...(await Promise.all(left.map(find))).flat())
  }
  return found
}

function isAt(place: TopicPartition): (other: TopicPartition) => boolean {
  return (other) => placeOf(other) === placeOf(place)
}

/** Undefined if it does not come in time. */
async function findMarker(
  cluster: Cluster,
  { topicId, ...place }: Omit<MarkerOffset, 'offset'>,
  from: number,
  { producerId, producerEpoch }: ProducerIdentity,
  deadline: Deadline,
): Promise<number | undefined> {
  const endsAt = cluster.doors.clock.now() + markerMs
  let next = from
  for (let emptyFetches = 0; ;) {
    const before = next
    const [fetched] = await askLeaders(cluster, [place], { deadline }, (link) =>
      fetchFrom(link, place, before),
    )
    const bytes = fetched?.records ?? new Uint8Array()
    for (let at = 0; ;) {
      const size = stepBatch(bytes, at, bytes.length, RecordBatch.hasSafeIds)
      if (typeof size !== 'number') break
      // With KIP-890 the marker has the next epoch. Those of the predecessors have lower ones.
      const isOwn =
        RecordBatch.producerId(bytes, at) === producerId &&
        RecordBatch.producerEpoch(bytes, at) >= producerEpoch
      if (isOwn && RecordBatch.isControl(bytes, at)) return RecordBatch.baseOffset(bytes, at)
      next = Math.max(next, RecordBatch.nextOffset(bytes, at))
      at += size
    }
    const idNow = cluster.view.topic(place.topic)?.id ?? topicId
    // The marker was deleted with its topic.
    if (topicId !== undefined && idNow !== topicId)
      throw refused(errorCodes.UNKNOWN_TOPIC_ID, place)
    if (next === before && cluster.doors.clock.now() >= endsAt) return undefined
    if (next > before) continue
    if (++emptyFetches % emptyFetchesPerRefresh === 0) cluster.refreshSoon()
    // The coordinator writes markers just after its response, so the first pauses are short.
    const usualMs = backoffMs(emptyFetches, cluster.doors.random)
    await deadline.wait(exponentialBackoffMs(1, emptyFetches, usualMs))
  }
}

/** Does not wait for records, as that would hold up the other requests of the connection. */
async function fetchFrom(
  link: BrokerLink,
  { topic, partition }: TopicPartition,
  fetchOffset: number,
): Promise<LeaderAnswer<Fetched>[]> {
  const partitions = [{ partition, fetchOffset, partitionMaxBytes: fetchBytes }]
  const request = {
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: fetchBytes,
    topics: [{ topic, partitions }],
  }
  const response = await link.call(fetchApi, () => request, { maxVersion: lastVersionWithNames })
  const data = response.responses[0]?.partitions[0]
  const errorCode = data?.errorCode ?? errorCodes.LEADER_NOT_AVAILABLE
  return [{ topic, partition, errorCode, records: data?.records ?? null }]
}
