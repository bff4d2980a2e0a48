// The heartbeats of a member of a streams group (KIP-1071). Each topic is the input of a subtopology of the same name,
// so a task is a partition. Like Kafka Streams, it reports its tasks only after a change or a failure.

import type { CallEnd, Coordinator, CoordinatorOptions } from '@actorlog/chaos/clients'
import { errorCodes } from '@actorlog/protocol'
import {
  type StreamsGroupHeartbeatRequestTaskIds,
  type StreamsGroupHeartbeatRequestTopology,
  streamsGroupHeartbeatApi,
} from '@actorlog/protocol/client'
import type { HeartbeatProtocol, HeartbeatResult, HeartbeatSender } from './heartbeat-protocol.ts'
import { byTopic, type Place } from './place.ts'

/** What such a member declares. */
export interface StreamsHeartbeatOptions extends CoordinatorOptions {
  /** Members with the same id are threads of one process. */
  readonly process: string
  readonly topics: readonly string[]
  /** Its tasks have a changelog, which the broker creates, and may have standby copies. */
  readonly isStateful: boolean
  readonly rebalanceMs: number
}

/** Those of one member. Standby tasks read nothing, and are taken and given up at once. */
export class StreamsHeartbeats implements HeartbeatProtocol {
  readonly #coordinator: Coordinator
  readonly #options: StreamsHeartbeatOptions
  #active: readonly Place[] = []
  #standby: readonly Place[] = []
  /** The last report that the coordinator is known to have. */
  #reported = ''

  constructor(coordinator: Coordinator, options: StreamsHeartbeatOptions) {
    this.#coordinator = coordinator
    this.#options = options
  }

  claim({ epoch }: HeartbeatSender): ReturnType<HeartbeatProtocol['claim']> {
    const standby = epoch === 0 ? [] : this.#standby
    return { api: 'StreamsGroupHeartbeat', process: this.#options.process, standby }
  }

  heartbeat(sender: HeartbeatSender, done: (end: CallEnd<HeartbeatResult>) => void): void {
    const { process: processId, rebalanceMs: rebalanceTimeoutMs, requestMs } = this.#options
    const isJoin = sender.epoch === 0
    const tasks = {
      activeTasks: tasksOf(sender.owned),
      standbyTasks: tasksOf(isJoin ? [] : this.#standby),
      warmupTasks: [],
    }
    const report = JSON.stringify(tasks)
    const body = {
      ...this.#request(sender.memberId, sender.epoch),
      ...(isJoin ? { processId, rebalanceTimeoutMs, topology: this.#topology() } : {}),
      ...(isJoin || report !== this.#reported ? tasks : {}),
    }
    this.#reported = ''
    this.#coordinator.call(
      streamsGroupHeartbeatApi,
      () => body,
      requestMs,
      (end) => {
        if ('failure' in end) return done(end)
        const { errorCode, activeTasks, standbyTasks } = end.response
        if (errorCode === errorCodes.NONE) this.#reported = report
        if (activeTasks !== null) this.#active = placesOf(activeTasks)
        if (standbyTasks !== null) this.#standby = placesOf(standbyTasks)
        done({ ...end, response: { ...end.response, assigned: this.#active } })
      },
    )
  }

  leave(memberId: string, done: () => void): void {
    const body = this.#request(memberId, -1)
    this.#coordinator.call(streamsGroupHeartbeatApi, () => body, this.#options.requestMs, done)
  }

  #request(memberId: string, memberEpoch: number) {
    return { groupId: this.#options.group, memberId, memberEpoch, endpointInformationEpoch: 0 }
  }

  #topology(): StreamsGroupHeartbeatRequestTopology {
    const { group, topics, isStateful } = this.#options
    const subtopologies = topics.map((topic) => {
      const name = `${group}-${topic}-changelog`
      const changelog = { name, partitions: 0, replicationFactor: 1, topicConfigs: [] }
      return {
        subtopologyId: topic,
        sourceTopics: [topic],
        sourceTopicRegex: [],
        stateChangelogTopics: isStateful ? [changelog] : [],
        repartitionSinkTopics: [],
        repartitionSourceTopics: [],
        copartitionGroups: [],
      }
    })
    return { epoch: 0, subtopologies }
  }
}

function tasksOf(places: readonly Place[]): StreamsGroupHeartbeatRequestTaskIds[] {
  return byTopic(places).map(([subtopologyId, its]) => {
    return { subtopologyId, partitions: its.map(({ partition }) => partition) }
  })
}

function placesOf(tasks: readonly StreamsGroupHeartbeatRequestTaskIds[]): Place[] {
  return tasks.flatMap(({ subtopologyId: topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  )
}
