// The run's own client: creates the topics, and polls the state of the cluster, so that faults find their targets and
// the run knows when the cluster is healthy.

import type { TopicPlan } from '@actorlog/chaos/plan'
import { type Api, errorCodes } from '@actorlog/protocol'
import {
  type CreateTopicsRequestInput,
  createTopicsApi,
  type DescribeQuorumRequestInput,
  describeQuorumApi,
  updateFeaturesApi,
} from '@actorlog/protocol/client'
import type { CallEnd, ClientParts } from '../clients/index.ts'
import type { SimView } from '../world/sim-view.ts'

const REQUEST_MS = 2_000
const RETRY_MS = 100
const SAFE_DOWNGRADE = 2
const QUORUM_TOPIC = '__cluster_metadata'

/** Observes the cluster as a client. */
export class Observer {
  readonly #parts: ClientParts
  readonly #view: SimView
  #isClosed = false
  #cancel: () => void = () => {}

  constructor(parts: ClientParts, view: SimView) {
    this.#parts = parts
    this.#view = view
    parts.caller.refresh()
  }

  /** Refreshes now, and then at this interval. */
  follow(everyMs: number): void {
    this.#cancel()
    if (this.#isClosed) return
    this.#parts.caller.refresh()
    this.#cancel = this.#parts.doors.timer(everyMs, () => this.follow(everyMs))
  }

  /** Stops refreshing until `follow` is called again. */
  rest(): void {
    this.#cancel()
  }

  close(): void {
    this.#isClosed = true
    this.#cancel()
    this.#parts.caller.close()
  }

  /** Creates the topics; an existing one was created by an attempt whose answer was lost. */
  createTopics(topics: readonly TopicPlan[], made: () => void): void {
    if (this.#isClosed) return
    const body: CreateTopicsRequestInput = {
      timeoutMs: REQUEST_MS,
      topics: topics.map(({ name, partitions, replicas, config }) => ({
        name,
        numPartitions: partitions,
        replicationFactor: replicas,
        assignments: [],
        configs: Object.entries(config).map(([key, value]) => ({ name: key, value })),
      })),
    }
    this.#call(createTopicsApi, body, (end) => {
      const isMade =
        'response' in end &&
        end.response.topics.every(
          ({ errorCode }) =>
            errorCode === errorCodes.NONE || errorCode === errorCodes.TOPIC_ALREADY_EXISTS,
        )
      this.#parts.caller.refresh()
      if (isMade) made()
      else this.#parts.doors.timer(RETRY_MS, () => this.createTopics(topics, made))
    })
  }

  /** Lowers the levels of features; rejects if the controller refuses one. */
  lowerFeatures(levels: Readonly<Record<string, number>>): Promise<void> {
    const featureUpdates = Object.entries(levels).map(([feature, maxVersionLevel]) => {
      return { feature, maxVersionLevel, upgradeType: SAFE_DOWNGRADE }
    })
    return new Promise((resolve, reject) => {
      const ask = (): void =>
        this.#call(updateFeaturesApi, { timeoutMs: REQUEST_MS, featureUpdates }, (end) => {
          const response = 'response' in end ? end.response : undefined
          if (response?.errorCode === errorCodes.NONE) resolve()
          else if (response?.errorCode === errorCodes.INVALID_UPDATE_VERSION)
            reject(new Error(`cluster.features: ${response.errorMessage}`))
          else this.#parts.doors.timer(RETRY_MS, ask)
        })
      ask()
    })
  }

  /** Asks the quorum for its leader. */
  findController(): void {
    const body: DescribeQuorumRequestInput = {
      topics: [{ topicName: QUORUM_TOPIC, partitions: [{ partitionIndex: 0 }] }],
    }
    this.#call(describeQuorumApi, body, (end) => {
      if (!('response' in end)) return
      const quorum = end.response.topics[0]?.partitions[0]
      if (quorum?.errorCode === errorCodes.NONE)
        this.#view.controllerIs(quorum.leaderId, quorum.leaderEpoch)
    })
  }

  #call<Q, QI, R, RI>(api: Api<Q, QI, R, RI>, body: QI, ended: (end: CallEnd<R>) => void): void {
    const { caller } = this.#parts
    caller.call(caller.anyBroker(), api, () => body, { timeoutMs: REQUEST_MS }, ended)
  }
}
