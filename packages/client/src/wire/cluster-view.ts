// The cluster as metadata answers describe it: brokers, topics, leaders. Pure. Leader epochs never decrease here: an
// answer from a broker with stale metadata changes nothing.

import { ZERO_UUID } from '@actorlog/bytes'
import type { Address } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import type { MetadataResponse, MetadataResponseTopic } from '@actorlog/protocol/client'

/** A broker and its address. */
export interface BrokerView extends Address {
  readonly id: number
  readonly rack: string | null
}

/** One partition. `leader` is -1 if there is none. */
export interface PartitionView {
  readonly leader: number
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly offlineReplicas: readonly number[]
}

/** One topic. A metadata answer creates a new object; a leader's hint changes its lists in place. */
export interface TopicView {
  readonly name: string
  readonly id: string
  /** Brokers before Kafka 2.8 do not assign topic ids. */
  readonly hasId: boolean
  readonly internal: boolean
  readonly partitions: readonly PartitionView[]
  /** The number of partitions. */
  readonly count: number
  /** Partitions with a leader. */
  readonly usable: readonly number[]
}

/** A partition's current leader, as reported in an error answer (KIP-951). */
export interface LeaderHint {
  readonly leaderId: number
  readonly leaderEpoch: number
}

const { NONE, LEADER_NOT_AVAILABLE } = errorCodes
const noPartition: PartitionView = {
  leader: -1,
  leaderEpoch: -1,
  replicas: [],
  isr: [],
  offlineReplicas: [],
}

interface KnownTopic extends TopicView {
  readonly partitions: PartitionView[]
  readonly usable: number[]
}

/** The current knowledge of the cluster. */
export class ClusterView {
  clusterId: string | null = null
  controllerId = -1
  /** Grows whenever a partition may have got another leader. */
  revision = 0
  readonly #brokers = new Map<number, BrokerView>()
  readonly #topics = new Map<string, KnownTopic>()
  readonly #names = new Map<string, string>()

  get brokers(): readonly BrokerView[] {
    return [...this.#brokers.values()]
  }

  get topics(): readonly TopicView[] {
    return [...this.#topics.values()]
  }

  broker(id: number): BrokerView | undefined {
    return this.#brokers.get(id)
  }

  topic(name: string): TopicView | undefined {
    return this.#topics.get(name)
  }

  /** The partition's leader; -1 if it has none among the brokers. */
  leader(topic: string, partition: number): number {
    const leader = this.#topics.get(topic)?.partitions[partition]?.leader ?? -1
    return this.#brokers.has(leader) ? leader : -1
  }

  /** Finds a topic's name by its id, for answers that carry only ids. */
  nameOf(id: string): string | undefined {
    return this.#names.get(id)
  }

  /** Applies a metadata answer and forgets topics that it reports as deleted; returns error codes by topic. */
  apply(answer: MetadataResponse, hasEpochs = true): Map<string, number> {
    this.revision += 1
    this.clusterId = answer.clusterId
    this.controllerId = answer.controllerId
    this.#brokers.clear()
    for (const { nodeId, host, port, rack } of answer.brokers) {
      this.#brokers.set(nodeId, { id: nodeId, host, port, rack })
    }
    const errors = new Map<string, number>()
    for (const topic of answer.topics) {
      if (topic.name === null) continue
      errors.set(topic.name, topic.errorCode)
      if (topic.errorCode === NONE) this.#applyTopic(topic.name, topic, hasEpochs)
      else if (topic.errorCode !== LEADER_NOT_AVAILABLE) this.forget(topic.name)
    }
    return errors
  }

  forget(name: string): void {
    const known = this.#topics.get(name)
    if (known === undefined) return
    this.revision += 1
    this.#topics.delete(name)
    this.#names.delete(known.id)
  }

  /** Moves a partition to the leader named in an error answer; returns whether that was news. */
  applyHint(name: string, partition: number, hint: LeaderHint): boolean {
    const topic = this.#topics.get(name)
    const known = topic?.partitions[partition]
    if (topic === undefined || known === undefined) return false
    if (hint.leaderId < 0 || hint.leaderEpoch <= known.leaderEpoch) return false
    const { leaderId: leader, leaderEpoch } = hint
    // Not a copy, as one answer may have a hint for each of thousands of partitions.
    topic.partitions[partition] = { ...known, leader, leaderEpoch }
    if (known.leader < 0) topic.usable.push(partition)
    this.revision += 1
    return true
  }

  /** Adds brokers listed in an answer along with leader hints. */
  applyEndpoints(
    endpoints: readonly { nodeId: number; host: string; port: number; rack: string | null }[],
  ): void {
    for (const { nodeId, host, port, rack } of endpoints) {
      if (!this.#brokers.has(nodeId)) this.revision += 1
      this.#brokers.set(nodeId, { id: nodeId, host, port, rack })
    }
  }

  #applyTopic(name: string, topic: MetadataResponseTopic, hasEpochs: boolean): void {
    const known = this.#topics.get(name)
    // A different id under the same name is a new topic, and its epochs restart.
    const before = known !== undefined && known.id === topic.topicId ? known.partitions : []
    // A topic never loses partitions, so an answer with fewer is from a broker that has yet to learn of new ones.
    const partitions: PartitionView[] = known?.hasId === true ? [...before] : []
    for (const each of topic.partitions) {
      const old = before[each.partitionIndex]
      const leaderEpoch = hasEpochs ? each.leaderEpoch : -1
      const isOld = old !== undefined && leaderEpoch >= 0 && leaderEpoch < old.leaderEpoch
      partitions[each.partitionIndex] = isOld
        ? old
        : {
            leader: each.leaderId,
            leaderEpoch,
            replicas: each.replicaNodes,
            isr: each.isrNodes,
            offlineReplicas: each.offlineReplicas,
          }
    }
    for (let at = 0; at < partitions.length; at++) partitions[at] ??= noPartition
    if (known !== undefined && known.id !== topic.topicId) this.#names.delete(known.id)
    this.#names.set(topic.topicId, name)
    this.#topics.set(
      name,
      withChoice({ name, id: topic.topicId, internal: topic.isInternal, partitions }),
    )
  }
}

function withChoice(topic: Omit<KnownTopic, 'count' | 'usable' | 'hasId'>): KnownTopic {
  const usable: number[] = []
  topic.partitions.forEach(({ leader }, index) => {
    if (leader >= 0) usable.push(index)
  })
  const { name, id, internal, partitions } = topic
  const hasId = id !== ZERO_UUID
  return { name, id, hasId, internal, partitions, count: partitions.length, usable }
}
