// The least that keeps a member in each kind of group. The member subscribes to a topic that does not exist, so it is
// never assigned anything, and only its connections and its timeouts decide how long it stays.
import type { CallEnd, Coordinator } from '@actorlog/chaos/clients'
import { errorCodes } from '@actorlog/protocol'
import {
  consumerGroupHeartbeatApi,
  heartbeatApi,
  joinGroupApi,
  shareGroupHeartbeatApi,
  streamsGroupHeartbeatApi,
  syncGroupApi,
} from '@actorlog/protocol/client'
import { heartbeatOf, type Identity, joinOf, LOST, syncOf } from './member-requests.ts'

/** The four kinds of groups. */
export const GROUP_TYPES = ['classic', 'consumer', 'share', 'streams'] as const

/** Who a member is. */
export interface IdleOptions {
  readonly groupType: (typeof GROUP_TYPES)[number]
  readonly group: string
  /** Its id in the newer groups, where the client chooses it. */
  readonly name: string
  readonly instance: string | undefined
  readonly requestMs: number
}

/** One member's side of its group's protocol. */
export interface IdleProtocol {
  /** Sends a heartbeat, or joins if the member has to. */
  beat(coordinator: Coordinator, done: () => void): void
}

const TOPIC = 'never-created'
const SESSION_MS = 10_000
const REBALANCE_MS = 6_000
const JOIN_EPOCH = 0
const FENCED: readonly number[] = [
  errorCodes.UNKNOWN_MEMBER_ID,
  errorCodes.FENCED_MEMBER_EPOCH,
  errorCodes.GROUP_ID_NOT_FOUND,
]
const TOPOLOGY = {
  epoch: 0,
  subtopologies: [
    {
      subtopologyId: TOPIC,
      sourceTopics: [TOPIC],
      sourceTopicRegex: [],
      stateChangelogTopics: [],
      repartitionSinkTopics: [],
      repartitionSourceTopics: [],
      copartitionGroups: [],
    },
  ],
}

export function idleProtocol(options: IdleOptions): IdleProtocol {
  return options.groupType === 'classic' ? new ClassicProtocol(options) : new EpochProtocol(options)
}

class ClassicProtocol implements IdleProtocol {
  readonly #options: IdleOptions
  #who: Identity
  #isIn = false

  constructor(options: IdleOptions) {
    this.#options = options
    this.#who = { generation: -1, memberId: '', instance: options.instance }
  }

  beat(coordinator: Coordinator, done: () => void): void {
    if (!this.#isIn) return this.#join(coordinator, done)
    const { group, requestMs } = this.#options
    coordinator.call(heartbeatApi, heartbeatOf(group, this.#who), requestMs, (end) => {
      this.#heard(coordinator, end)
      if (this.#isIn) done()
      else this.#join(coordinator, done)
    })
  }

  #join(coordinator: Coordinator, done: () => void): void {
    const { group, instance, requestMs } = this.#options
    const options = { group, topics: [TOPIC], sessionMs: SESSION_MS, rebalanceMs: REBALANCE_MS }
    const body = joinOf(options, this.#who.memberId, instance)
    coordinator.call(joinGroupApi, body, REBALANCE_MS + requestMs, (end) => {
      this.#heard(coordinator, end)
      if ('failure' in end) return done()
      const { errorCode, memberId, generationId: generation } = end.response
      const isNamed = errorCode === errorCodes.MEMBER_ID_REQUIRED
      if (errorCode !== errorCodes.NONE && !isNamed) return done()
      this.#who = { generation, memberId, instance }
      if (isNamed) return done()
      coordinator.call(
        syncGroupApi,
        syncOf(group, this.#who),
        REBALANCE_MS + requestMs,
        (synced) => {
          this.#isIn = 'response' in synced && synced.response.errorCode === errorCodes.NONE
          this.#heard(coordinator, synced)
          done()
        },
      )
    })
  }

  #heard(coordinator: Coordinator, end: CallEnd<{ readonly errorCode: number }>): void {
    if ('failure' in end) return
    const { errorCode } = end.response
    coordinator.heard(errorCode)
    const isLost = LOST.has(errorCode) || errorCode === errorCodes.FENCED_INSTANCE_ID
    if (isLost) this.#who = { ...this.#who, memberId: '' }
    if (isLost || errorCode === errorCodes.REBALANCE_IN_PROGRESS) this.#isIn = false
  }
}

class EpochProtocol implements IdleProtocol {
  readonly #options: IdleOptions
  #epoch = JOIN_EPOCH

  constructor(options: IdleOptions) {
    this.#options = options
  }

  beat(coordinator: Coordinator, done: () => void): void {
    const { groupType, group, name, instance = null, requestMs } = this.#options
    const ended = (end: CallEnd<{ errorCode: number; memberEpoch: number }>): void => {
      if ('failure' in end) return done()
      const { errorCode, memberEpoch } = end.response
      coordinator.heard(errorCode)
      if (errorCode === errorCodes.NONE) this.#epoch = memberEpoch
      else if (FENCED.includes(errorCode)) this.#epoch = JOIN_EPOCH
      done()
    }
    const who = { groupId: group, memberId: name, memberEpoch: this.#epoch }
    const atJoin = <Fields>(fields: Fields): Fields | undefined =>
      who.memberEpoch === JOIN_EPOCH ? fields : undefined
    const subscription = { subscribedTopicNames: [TOPIC] }
    const rebalanceTimeoutMs = REBALANCE_MS
    if (groupType === 'share') {
      const body = { ...who, ...atJoin(subscription) }
      coordinator.call(shareGroupHeartbeatApi, () => body, requestMs, ended)
    } else if (groupType === 'consumer') {
      const declared = atJoin({ ...subscription, rebalanceTimeoutMs, topicPartitions: [] })
      const body = { ...who, instanceId: instance, ...declared }
      coordinator.call(consumerGroupHeartbeatApi, () => body, requestMs, ended)
    } else {
      const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] }
      const declared = atJoin({ ...tasks, processId: name, rebalanceTimeoutMs, topology: TOPOLOGY })
      const body = { ...who, instanceId: instance, endpointInformationEpoch: 0, ...declared }
      coordinator.call(streamsGroupHeartbeatApi, () => body, requestMs, ended)
    }
  }
}
