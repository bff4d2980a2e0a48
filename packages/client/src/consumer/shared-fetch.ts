// Consumers of one partition each, as the tasks of a kind of entity are, put the fetches that they make together into
// one request. Their records then arrive together too, so their commits share a request and the broker's turn.

import type { FetchResponse } from '@actorlog/protocol/client'
import type { AnyTopic } from '../topic.ts'
import type { Cluster, Lane } from '../wire/cluster.ts'
import type { Asked } from './fetch-exchange.ts'

/** One consumer's fetch. */
export interface OwnFetch {
  readonly asked: Asked
  readonly leader: number
  /** Its last responses without records. */
  readonly emptyResponses: number
  /** Sends a request with this consumer's options, and with its limit of bytes for each position. */
  send(asked: readonly Asked[], lane: Lane): Promise<FetchResponse>
}

interface OpenRequest {
  readonly fetches: OwnFetch[]
  readonly response: Promise<FetchResponse>
}

/** A partition that is idle for longer waits alone, or the broker would read it for each record of the others. */
export const EMPTY_RESPONSES_MAX = 2
/** A record that is kept holds the memory of its whole response. */
const FETCHES_MAX = 16

const topics = new WeakSet<AnyTopic>()
const shared = new WeakMap<Cluster, SharedFetches>()

/** The same topic, whose consumers share their fetches. They must have the same options. */
export function withSharedFetches<T extends AnyTopic>(topic: T): T {
  topics.add(topic)
  return topic
}

/** Undefined unless the topic was given to `withSharedFetches`. */
export function sharedFetchesOf(cluster: Cluster, topic: AnyTopic): SharedFetches | undefined {
  if (!topics.has(topic)) return undefined
  const fetches = shared.get(cluster) ?? new SharedFetches(cluster)
  shared.set(cluster, fetches)
  return fetches
}

/** Those of one client. */
export class SharedFetches {
  readonly #cluster: Cluster
  /** By leader and topic: the requests that leave with the next turn. */
  readonly #open = new Map<string, OpenRequest>()
  /** By leader and number: the lanes in which a request is held. A consumer's own lane would be closed with it. */
  readonly #busy = new Set<string>()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** The response may have other partitions too. */
  fetch(own: OwnFetch): Promise<FetchResponse> {
    const { topic, partition } = own.asked.flow
    const key = `${own.leader}/${topic}`
    const open = this.#open.get(key)
    const fits =
      open !== undefined &&
      open.fetches.length < FETCHES_MAX &&
      open.fetches.every(({ asked }) => asked.flow.partition !== partition)
    if (fits) {
      open.fetches.push(own)
      return open.response
    }
    const fetches = [own]
    const response = new Promise<void>((resolve) => this.#cluster.doors.timer(0, resolve)).then(
      () => {
        if (this.#open.get(key)?.fetches === fetches) this.#open.delete(key)
        return this.#send(own, fetches)
      },
    )
    this.#open.set(key, { fetches, response })
    return response
  }

  async #send(first: OwnFetch, fetches: readonly OwnFetch[]): Promise<FetchResponse> {
    // A broker exceeds the limit of bytes only for the first partition that has records.
    const ordered = fetches.toSorted((a, b) => b.emptyResponses - a.emptyResponses)
    let number = 0
    while (this.#busy.has(`${first.leader}/${number}`)) number++
    const name = `${first.leader}/${number}`
    this.#busy.add(name)
    try {
      return await first.send(
        ordered.map(({ asked }) => asked),
        `shared-fetch-${number}`,
      )
    } finally {
      this.#busy.delete(name)
    }
  }
}
