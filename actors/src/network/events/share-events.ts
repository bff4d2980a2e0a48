// The events of one connection's ShareFetch requests. The partition's leader reports where a group begins and how its
// deliveries end, because no request or response says that.
import type { Uuid } from '@actorlog/bytes'
import type { ShareFetchRequest, ShareFetchResponseInput } from '@actorlog/protocol/client'
import {
  type ClientEventOf,
  type Place,
  shortened,
  shortMemberId,
} from '../../protocols/client-events.ts'
import { OpenRuns, placeOf, type Reporter } from './reporter.ts'
import { acquiredOffsets } from './sent-offsets.ts'

const OPEN_EPOCH = 0
const CLOSE_EPOCH = -1
/** Of one connection. Beyond it, a request of the oldest session counts only for the partitions that it names. */
const SESSIONS_MAX = 100

/** Of one connection. */
export class ShareEvents {
  readonly #reporter: Reporter
  /** The partitions of each session, by keys that no other session has. A request names only what has changed. */
  readonly #sessions = new Map<string, Map<string, Place>>()
  readonly #polls: OpenRuns<ClientEventOf<'sharePolled'>>
  readonly #deliveries: OpenRuns<ClientEventOf<'sent'>>

  constructor(reporter: Reporter) {
    this.#reporter = reporter
    this.#polls = new OpenRuns(reporter, 'epoch')
    this.#deliveries = new OpenRuns(reporter, 'epoch')
  }

  /** At its arrival, since a client may leave before a fetch that waits for records is answered. */
  fetching(request: ShareFetchRequest): void {
    const places = this.#updateSession(request)
    if (request.maxRecords <= 0) return
    const member = memberOf(request)
    for (const [key, place] of places) {
      if (this.#polls.touch(key)) continue
      const event = this.#reporter.add('background', { type: 'sharePolled', ...place, ...member })
      this.#polls.set(key, event)
    }
  }

  fetched(request: ShareFetchRequest, { responses }: ShareFetchResponseInput): void {
    for (const { topicId, partitions } of responses) {
      const topic = this.#reporter.topic(undefined, topicId)
      for (const { partitionIndex, acquiredRecords, records } of partitions) {
        if (topic?.partitions[partitionIndex] === undefined) continue
        const key = placeKey(sessionKey(request), topicId, partitionIndex)
        for (const { from, to, count } of acquiredOffsets(acquiredRecords, records)) {
          const run = this.#deliveries.get(key)
          if (run?.to === from && run.delivery?.count === count) {
            run.to = to
            run.lastAt = this.#reporter.at
          } else {
            const delivery = { ...memberOf(request), count }
            const fields = { ...placeOf(topic, partitionIndex), from, to, hasAborted: false }
            this.#deliveries.set(
              key,
              this.#reporter.add('run', { type: 'sent', ...fields, delivery }),
            )
          }
        }
      }
    }
  }

  /** Returns the partitions that the request fetches. */
  #updateSession(request: ShareFetchRequest): Map<string, Place> {
    const { shareSessionEpoch: epoch, topics, forgottenTopicsData } = request
    const session = sessionKey(request)
    const places = (epoch !== OPEN_EPOCH && this.#sessions.get(session)) || new Map<string, Place>()
    this.#sessions.delete(session)
    if (epoch === CLOSE_EPOCH) return new Map()
    const [oldest = ''] = this.#sessions.keys()
    if (this.#sessions.size >= SESSIONS_MAX) this.#sessions.delete(oldest)
    this.#sessions.set(session, places)
    for (const { topicId, partitions } of topics) {
      const topic = this.#reporter.topic(undefined, topicId)
      for (const { partitionIndex } of partitions) {
        if (topic?.partitions[partitionIndex] !== undefined)
          places.set(placeKey(session, topicId, partitionIndex), placeOf(topic, partitionIndex))
      }
    }
    for (const { topicId, partitions } of forgottenTopicsData)
      for (const partition of partitions) places.delete(placeKey(session, topicId, partition))
    return places
  }
}

function memberOf({ groupId, memberId }: ShareFetchRequest): { group: string; memberId: string } {
  return { group: shortened(groupId ?? ''), memberId: shortMemberId(memberId ?? '') }
}

function sessionKey(request: ShareFetchRequest): string {
  const { group, memberId } = memberOf(request)
  return JSON.stringify([group, memberId])
}

function placeKey(session: string, topicId: Uuid, partition: number): string {
  return `${session} ${topicId} ${partition}`
}
