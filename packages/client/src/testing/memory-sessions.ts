// Test support: fetch sessions (KIP-227) for the in-memory brokers, as Apache Kafka keeps them.

import { errorCodes } from '@actorlog/protocol'
import type { FetchRequest, FetchResponse } from '@actorlog/protocol/client'
import { answerers } from './memory-answers.ts'
import type { MemoryCluster, Seen, Verdict } from './memory-cluster.ts'

type Position = FetchRequest['topics'][number]

interface Session {
  epoch: number
  /** Each has one partition. */
  readonly positions: Map<string, Position>
}

/** Makes the cluster answer fetches with sessions; returns the open ones by id. */
export function keepSessions(cluster: MemoryCluster): Map<number, Session> {
  const sessions = new Map<number, Session>()
  let lastId = 0
  const answer = async ({ broker, version, body }: Seen): Promise<unknown> => {
    const request: FetchRequest = body
    const isFull = request.sessionEpoch <= 0
    if (isFull) sessions.delete(request.sessionId)
    const session = isFull ? { epoch: 0, positions: new Map() } : sessions.get(request.sessionId)
    if (session === undefined)
      return { errorCode: errorCodes.FETCH_SESSION_ID_NOT_FOUND, responses: [] }
    if (!isFull && ++session.epoch !== request.sessionEpoch)
      return { errorCode: errorCodes.INVALID_FETCH_SESSION_EPOCH, responses: [] }
    const sessionId = isFull ? (request.sessionEpoch === 0 ? ++lastId : 0) : request.sessionId
    if (sessionId !== 0) sessions.set(sessionId, session)
    for (const topic of request.topics)
      for (const it of topic.partitions)
        session.positions.set(`${topic.topicId}/${it.partition}`, { ...topic, partitions: [it] })
    for (const { topicId, partitions } of request.forgottenTopicsData)
      for (const partition of partitions) session.positions.delete(`${topicId}/${partition}`)
    const all = { ...request, topics: [...session.positions.values()] }
    const response = await answerers['Fetch']?.(cluster, broker, all, version)
    const { responses } = response as FetchResponse
    const news = responses.filter(({ partitions: [it] }) => it?.errorCode || it?.records?.length)
    return { sessionId, responses: isFull ? responses : news }
  }
  cluster.intercept = (seen): Verdict =>
    seen.api === 'Fetch' ? { answer: answer(seen) } : undefined
  return sessions
}
