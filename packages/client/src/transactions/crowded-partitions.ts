// Spares a producer the list of all producers of a partition, which grows with each durable actor of a journal. No
// transaction that began before an offset is open once the stable offset has reached it. So where the list was long,
// the producer first waits briefly for the stable offset to reach the present end of the log.

import { exponentialBackoffMs } from '@actorlog/io-interfaces'
import type { Calls } from '../admin/calls.ts'
import { isOpen, type OpenTransaction } from '../admin/hanging-transactions.ts'
import { describeProducers } from '../admin/transaction-calls.ts'
import { placeOf } from '../consumer/assigned.ts'
import type { TopicPartition } from '../consumer/consumer.ts'
import type { Cluster } from '../wire/cluster.ts'
import { type LeaderOffset, latestTimestamp, leaderOffsets } from '../wire/leader-offsets.ts'

/** A list of so many producers costs as much as the requests for the offsets. */
const crowdedProducers = 100
/** The transactions of others get about a quarter of a second to end. */
const looksMax = 8
const pauseMs = { first: 1, max: 128 }

/** By `placeOf`, those whose last list was long. */
const crowdedByCluster = new WeakMap<Cluster, Set<string>>()

/** At least the transactions that were open in these partitions when the call began, and still are. */
export async function lastingTransactions(
  calls: Calls,
  places: readonly TopicPartition[],
): Promise<OpenTransaction[]> {
  const crowded = crowdedByCluster.get(calls.cluster) ?? new Set<string>()
  crowdedByCluster.set(calls.cluster, crowded)
  const large = places.filter((it) => crowded.has(placeOf(it)))
  const stable = large.length === 0 ? undefined : await becomingStable(calls, large)
  const listed = places.filter((it) => stable?.has(placeOf(it)) !== true)
  if (listed.length === 0) return []
  const producers = await describeProducers(calls, listed)
  const byPlace = Map.groupBy(producers, placeOf)
  for (const place of listed.map(placeOf)) {
    if ((byPlace.get(place)?.length ?? 0) >= crowdedProducers) crowded.add(place)
    else crowded.delete(place)
  }
  return producers.filter(isOpen)
}

/** By `placeOf`, the partitions in which all that is written now becomes stable in time. */
async function becomingStable(
  { cluster, deadline }: Calls,
  places: readonly TopicPartition[],
): Promise<Set<string>> {
  const query = { timestamp: latestTimestamp, deadline }
  const epochs = new Map(
    places.map((it) => [
      placeOf(it),
      cluster.view.topic(it.topic)?.partitions[it.partition]?.leaderEpoch,
    ]),
  )
  // A follower tells its end too, which proves nothing. In the epoch that named it, the broker is the leader.
  const isOfLeader = (it: LeaderOffset): boolean => it.leaderEpoch === epochs.get(placeOf(it))
  const found = await leaderOffsets(cluster, places, { ...query, isolation: 'unreplicated' })
  const ends = new Map(found.filter(isOfLeader).map((it) => [placeOf(it), it]))
  const stable = new Set<string>()
  for (let looks = 0; looks < looksMax && ends.size > 0; looks++) {
    if (looks > 0) await deadline.wait(exponentialBackoffMs(pauseMs.first, looks, pauseMs.max))
    const left = [...ends.values()]
    for (const it of await leaderOffsets(cluster, left, {
      ...query,
      isolation: 'read_committed',
    })) {
      const place = placeOf(it)
      if (isOfLeader(it) && it.offset < (ends.get(place)?.offset ?? Infinity)) continue
      if (isOfLeader(it)) stable.add(place)
      ends.delete(place)
    }
  }
  return stable
}
