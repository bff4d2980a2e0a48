// The pages of a topic's records: adds new records to the newest page, and tells whether the topic and the records still exist.

import type { Offset, RecordPage, RecordView } from '@actorlog/console'
import { apiErrorOf, request, withQuery } from '../api.ts'
import { useLoaded } from '../polling.ts'
import { TAIL_MAX } from './record-query.ts'

/** What has become of the topic whose records a page shows. `trimmed`: some of those records were deleted. */
export type TopicState = 'present' | 'trimmed' | 'deleted' | 'replaced'

interface TopicNow {
  readonly topicId: string
  readonly starts: Readonly<Record<string, Offset | undefined>>
}

/** Asks anew for each `topicId`, so an answer is never of an earlier topic than the records that it is compared with. */
export function useTopicState(topic: string, page: RecordPage | undefined): TopicState {
  const topicId = page?.topicId
  const ask = async (): Promise<TopicNow | 'deleted' | undefined> => {
    if (topicId === undefined) return undefined
    try {
      return await request<TopicNow>('GET', withQuery('/v1/console/topic-id', { topic }))
    } catch (error) {
      if (apiErrorOf(error).status === 404) return 'deleted'
      throw error
    }
  }
  const now = useLoaded(`${topic} ${topicId}`, ask, 1000).data
  if (now === undefined || now === 'deleted') return now ?? 'present'
  if (now.topicId !== topicId) return 'replaced'
  const isGone = (it: RecordView): boolean =>
    BigInt(it.offset) < BigInt(now.starts[it.partition] ?? 0)
  return page?.records.some(isGone) ? 'trimmed' : 'present'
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
