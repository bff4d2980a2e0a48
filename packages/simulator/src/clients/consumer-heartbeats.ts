// The heartbeats of a member of a consumer group (KIP-848). Every request has all fields, so every response has the
// assignment.

import type { CallEnd, ClientParts, Coordinator, CoordinatorOptions } from '@actorlog/chaos/clients'
import { errorCodes } from '@actorlog/protocol'
import {
  type ConsumerGroupHeartbeatResponse,
  consumerGroupHeartbeatApi,
} from '@actorlog/protocol/client'
import type { HeartbeatProtocol, HeartbeatResult, HeartbeatSender } from './heartbeat-protocol.ts'
import type { Place } from './place.ts'

/** The first version of the heartbeat with regular expressions. */
const REGEX_SINCE = 1

/** What such a member declares. */
export interface ConsumerHeartbeatOptions extends CoordinatorOptions {
  /** Undefined for a dynamic member. */
  readonly instance: string | undefined
  readonly topics: readonly string[]
  /** Subscribes by a regular expression that matches exactly `topics`. */
  readonly usesRegex: boolean
  readonly assignor: string
  readonly rebalanceMs: number
}

/** Those of one member. */
export class ConsumerHeartbeats implements HeartbeatProtocol {
  readonly #parts: ClientParts
  readonly #coordinator: Coordinator
  readonly #options: ConsumerHeartbeatOptions
  /** By name, as of the topic's last assignment. */
  readonly #topicIds = new Map<string, string>()

  constructor(parts: ClientParts, coordinator: Coordinator, options: ConsumerHeartbeatOptions) {
    this.#parts = parts
    this.#coordinator = coordinator
    this.#options = options
  }

  claim(): ReturnType<HeartbeatProtocol['claim']> {
    return { api: 'ConsumerGroupHeartbeat' }
  }

  heartbeat(sender: HeartbeatSender, done: (end: CallEnd<HeartbeatResult>) => void): void {
    const { group, instance, topics, usesRegex, assignor, rebalanceMs, requestMs } = this.#options
    const body = {
      groupId: group,
      memberId: sender.memberId,
      memberEpoch: sender.epoch,
      instanceId: instance ?? null,
      rebalanceTimeoutMs: rebalanceMs,
      subscribedTopicNames: usesRegex ? [] : topics,
      subscribedTopicRegex: usesRegex ? topics.map((topic) => `\\Q${topic}\\E`).join('|') : null,
      serverAssignor: assignor,
      topicPartitions: sender.owned.flatMap(({ topic, partition }) => {
        const topicId = this.#topicIds.get(topic)
        return topicId === undefined ? [] : { topicId, partitions: [partition] }
      }),
    }
    this.#coordinator.call(
      consumerGroupHeartbeatApi,
      () => body,
      requestMs,
      (end) => {
        if ('failure' in end) return done(end)
        done({ ...end, response: { ...end.response, assigned: this.#places(end.response) } })
      },
      { versionMin: usesRegex ? REGEX_SINCE : 0 },
    )
  }

  /** A static member keeps its partitions reserved. */
  leave(memberId: string, done: () => void): void {
    const { group: groupId, instance: instanceId = null, requestMs } = this.#options
    const body = { groupId, memberId, instanceId, memberEpoch: instanceId === null ? -1 : -2 }
    this.#coordinator.call(consumerGroupHeartbeatApi, () => body, requestMs, done)
  }

  #places({ errorCode, assignment }: ConsumerGroupHeartbeatResponse): Place[] {
    if (errorCode !== errorCodes.NONE) return []
    const { caller } = this.#parts
    return (assignment?.topicPartitions ?? []).flatMap(({ topicId, partitions }) => {
      const topic = this.#options.topics.find(
        (name) => caller.topicIdOf(name) === topicId || this.#topicIds.get(name) === topicId,
      )
      if (topic === undefined) {
        caller.refresh()
        return []
      }
      this.#topicIds.set(topic, topicId)
      return partitions.map((partition) => ({ topic, partition }))
    })
  }
}
