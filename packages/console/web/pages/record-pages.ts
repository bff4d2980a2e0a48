// The pages of a topic's records: adds new records to the newest page, and tells whether the topic still exists.

import type { RecordPage, RecordView } from '@actorlog/console'
import { apiErrorOf, request, withQuery } from '../api.ts'
import { useLoaded } from '../polling.ts'
import { TAIL_MAX } from './record-query.ts'

/** What has become of the topic whose records a page shows. */
export type TopicState = 'present' | 'deleted' | 'replaced'

/** Asks anew for each `topicId`, so an answer is never older than the records that it is compared with. */
export function useTopicState(topic: string, topicId: string | undefined): TopicState {
  const ask = async (): Promise<TopicState> => {
    if (topicId === undefined) return 'present'
    try {
      const path = withQuery('/v1/console/topic-id', { topic })
      const now = await request<{ topicId: string }>('GET', path)
      return now.topicId === topicId ? 'present' : 'replaced'
    } catch (error) {
      if (apiErrorOf(error).status === 404) return 'deleted'
      throw error
    }
  }
  return useLoaded(`${topic} ${topicId}`, ask, 1000).data ?? 'present'
}

/** The newest records, after those of `added` have arrived. */
export function withAdded(previous: RecordPage, added: RecordPage): RecordPage {
  const scanned = previous.scanned + added.scanned
  // Records between the two were left out, and a page has no gap.
  if (added.hasOlder) return { ...added, scanned, before: { ...previous.cursor, ...added.before } }
  const all = [...previous.records, ...added.records]
  const dropped = all.slice(0, -TAIL_MAX)
  const before = { ...added.before, ...previous.before }
  for (const { partition, offset } of dropped) before[partition] = String(BigInt(offset) + 1n)
  const hasOlder = previous.hasOlder || dropped.length > 0
  return { ...added, records: all.slice(-TAIL_MAX), scanned, before, hasOlder }
}

/** What a search needs to find the matches before `oldest`. */
export function olderThan({ timestamp, partition, offset }: RecordView): object {
  return { olderThan: { timestamp: String(timestamp), partition, offset: String(offset) } }
}
