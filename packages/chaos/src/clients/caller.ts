// How a simulated client speaks Kafka: one request, one callback. Without promises, so that a whole client is a few
// events of a simulation, and so that tests can send what no proper client would.

import type { ClientDoors } from '@actorlog/client'
import type { Api } from '@actorlog/protocol'
import type { PartitionView } from '../world/cluster-view.ts'
import type { Removal } from '../world/hook.ts'

/** Why a call ended without a response. `unsent`: it never left the client. Otherwise it may have been executed. */
export type CallFailure = 'unsent' | 'disconnected' | 'timedOut'

/** The result of a call: a decoded response, or why there is none. */
export type CallEnd<Response> =
  { readonly response: Response; readonly apiVersion: number } | { readonly failure: CallFailure }

/** The version to choose among those that both sides support; `mixed`: a random one per connection and API. */
export type Dialect = 'newest' | 'oldest' | 'mixed'

/** The options of one call. */
export interface CallOptions {
  readonly timeoutMs: number
  /** Defaults to the client's own. */
  readonly dialect?: Dialect | undefined
  readonly apiVersion?: number | undefined
  /** The oldest version that can express this call. If the broker offers less, the call ends as `unsent`. */
  readonly versionMin?: number | undefined
  /** Distinguishes this call from others of its API, for coverage statistics: `acks=1 zstd`. */
  readonly shape?: string | undefined
  /** The broker sends no answer (acks=0): the call ends once it is written, with `response: undefined`. */
  readonly isUnanswered?: boolean | undefined
  /** The client then half-closes the connection, and only waits for its answers there. */
  readonly isLast?: boolean | undefined
}

/** The contents of one answer to Metadata. */
export interface ClusterAnswer {
  /** The broker that answered. */
  readonly broker: number
  readonly partitions: readonly (PartitionView & { readonly topicId: string })[]
  readonly controller: number
  readonly living: readonly number[]
}

/** Connections of one client to all brokers, opened on demand. */
export interface Caller {
  /** Encodes `body` for the negotiated version. Calls `ended` once; with `unsent` for an unknown broker. */
  call<Q, QI, R, RI>(
    broker: number,
    api: Api<Q, QI, R, RI>,
    body: (version: number) => QI,
    options: CallOptions,
    ended: (end: CallEnd<R>) => void,
  ): void
  /** A broker that is likely to answer; one of the bootstrap addresses before the first metadata. */
  anyBroker(): number
  /** -1 when unknown. */
  leaderOf(topic: string, partition: number): number
  leaderEpochOf(topic: string, partition: number): number
  partitionCountOf(topic: string): number
  topicIdOf(topic: string): string | undefined
  /** Requests metadata soon, because it has turned out to be stale. */
  refresh(): void
  /** Called after each answer to Metadata. */
  onMetadata(listener: (answer: ClusterAnswer) => void): Removal
  /** Closes all connections; calls in flight end as `disconnected`. */
  close(): void
}

/** A topic as a request names it: by id, or in old versions by name. */
export function topicAs(
  caller: Caller,
  topic: string,
  isById: boolean,
): { readonly topicId?: string | undefined; readonly name?: string } {
  if (!isById) return { name: topic }
  const topicId = caller.topicIdOf(topic)
  // The last metadata had no such topic, and only a new request can change that.
  if (topicId === undefined) caller.refresh()
  return { topicId }
}

/** The parts that a client is made of. */
export interface ClientParts {
  readonly client: number
  readonly doors: ClientDoors
  readonly caller: Caller
  /** The brokers serve only the requests of Kafka 3.9. */
  readonly isKafka3?: boolean
  /** Called when a fault kills this client, with the time until another one may take its place. */
  onCrash(listener: (forMs: number) => void): void
}
