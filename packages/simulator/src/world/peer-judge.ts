// Decides the fate of messages between brokers: the system asks about each, and the network part answers. Answers are
// identified by the API of their request.
import { nodeOfThread } from '@actorlog/broker'
import type { Passage, PassageFate } from '@actorlog/runtime'
import type { NetworkPart } from './parts.ts'

/** Requests between brokers that may still be answered; beyond it the oldest are dropped. */
const ASKED_MAX = 65_536

/** In Kafka's encoding of a follower's Fetch: the request's own fields, and those of each partition. */
const FETCH_BYTES = 40
const FETCH_PARTITION_BYTES = 33

/** A request to a gate, which has `parts`, or a follower's Fetch, which has `topics`. */
interface PeerRequest {
  readonly type: string
  readonly apiKey?: number
  readonly parts?: readonly Uint8Array[]
  readonly topics?: readonly { readonly partitions: readonly unknown[] }[]
}

/** Asks the network about each message between two brokers. Those of the runtime, and within a broker, always pass. */
export function peerJudge(
  network: Pick<NetworkPart, 'judge'>,
): (passage: Passage) => PassageFate | undefined {
  const apiKeys = new Map<number, number>()
  return ({ from, to, lane, message, ask }) => {
    if (lane === 'control') return undefined
    const link = { from: nodeOfThread(from), to: nodeOfThread(to), plane: 'peer' } as const
    if (link.from === link.to) return undefined
    if (message === undefined) {
      const apiKey = apiKeys.get(ask) ?? -1
      apiKeys.delete(ask)
      return network.judge({ link, apiKey, direction: 'answer', sizeBytes: 0 })
    }
    const request: PeerRequest = message
    const apiKey = request.apiKey ?? -1
    const sizeBytes = apiKey < 0 ? 0 : sizeOf(request)
    if (ask !== 0) {
      apiKeys.set(ask, apiKey)
      if (apiKeys.size > ASKED_MAX) apiKeys.delete(apiKeys.keys().next().value as number)
    }
    return network.judge({ link, apiKey, direction: 'request', sizeBytes })
  }
}

function sizeOf({ parts, topics = [] }: PeerRequest): number {
  if (parts !== undefined) return parts.reduce((sum, part) => sum + part.length, 0)
  const count = topics.reduce((sum, { partitions }) => sum + partitions.length, 0)
  return FETCH_BYTES + count * FETCH_PARTITION_BYTES
}
