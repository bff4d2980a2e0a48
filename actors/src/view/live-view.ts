// The view of one thread as its root keeps it: what other actors read, and how the root changes it.

import type { Uuid } from '@actorlog/bytes'
import {
  BrokerSettings,
  type ConfigTexts,
  DEFAULT_KAFKA_VERSION,
  type KafkaVersion,
  type Timing,
  type TopicConfig,
  topicConfig,
} from '@actorlog/config'
import {
  ConfigResource,
  configOf,
  EMPTY_IMAGE,
  type MetadataImage,
  topicConfig as topicOverrides,
} from '@actorlog/metadata'
import type { ActorRef, Context } from '@actorlog/runtime'
import type { BrokerReport } from '../protocols/client-events.ts'
import type { CoordinatorProtocol } from '../protocols/coordinator-protocol.ts'
import type { CoordinatedTopic, CoordinatorProtocols } from '../protocols/coordinators.ts'
import type { RouteChange } from '../protocols/data-thread-protocol.ts'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import type { HostProtocol } from '../protocols/host-protocol.ts'
import type { PartitionProtocol } from '../protocols/partition-protocol.ts'
import type { Rooms } from '../protocols/rooms.ts'
import { BrokerAccess } from './broker-access.ts'
import { type BrokerView, INTERNAL_TOPICS } from './broker-view.ts'
import { targetKey } from './partition-key.ts'
import { type BrokerThread, ONLY_THREAD } from './placement.ts'

/** The broker, and its static settings. */
export interface LiveViewOptions {
  readonly brokerId: number
  readonly clusterId: string
  readonly listenerName: string
  /** The broker's properties file. */
  readonly fixed: ConfigTexts
  readonly timing?: Timing | undefined
  readonly kafkaVersion?: KafkaVersion | undefined
  /** Default: the broker's only one. */
  readonly thread?: BrokerThread
}

type Time = Pick<Context<object>, 'now' | 'timestamp' | 'random'>

/** The view that the node changes; all others hold it as a read-only BrokerView. */
export class LiveView implements BrokerView {
  readonly brokerId: number
  readonly clusterId: string
  readonly listenerName: string
  readonly timing: Timing
  readonly kafkaVersion: KafkaVersion
  brokerEpoch = -1
  isStopping = false
  image: MetadataImage = EMPTY_IMAGE
  settings: BrokerSettings
  rooms: Rooms
  readonly access: BrokerAccess = new BrokerAccess()
  readonly partitions: Map<string, ActorRef<PartitionProtocol>> = new Map()
  /** By the key of their partition's topic name and index. */
  readonly coordinators: Map<string, ActorRef<CoordinatorProtocol>> = new Map()
  readonly gates: Map<number, ActorRef<GateProtocol>> = new Map()
  readonly failedAt: Map<number, number> = new Map()
  readonly createdAt: Map<string, number> = new Map()
  readonly thread: BrokerThread
  dataFolders: readonly string[] = []
  hosts: readonly ActorRef<HostProtocol>[] = []
  report: ((event: BrokerReport) => void) | undefined
  readonly #fixed: ConfigTexts
  readonly #time: Time
  readonly #topicConfigs = new Map<string, TopicConfig>()

  constructor(options: LiveViewOptions, time: Time, rooms: Rooms) {
    this.brokerId = options.brokerId
    this.clusterId = options.clusterId
    this.listenerName = options.listenerName
    this.timing = options.timing ?? 'default'
    this.kafkaVersion = options.kafkaVersion ?? DEFAULT_KAFKA_VERSION
    this.thread = options.thread ?? ONLY_THREAD
    this.#fixed = options.fixed
    this.#time = time
    this.rooms = rooms
    this.settings = this.#layered()
  }

  get now(): number {
    return this.#time.now
  }

  get timestamp(): number {
    return this.#time.timestamp
  }

  draw(): number {
    return this.#time.random.next()
  }

  topicConfig(topicName: string): TopicConfig {
    let config = this.#topicConfigs.get(topicName)
    if (config === undefined) {
      const overrides = textsOf(topicOverrides(this.image, topicName))
      config = topicConfig(overrides, this.settings.layers)
      this.#topicConfigs.set(topicName, config)
    }
    return config
  }

  partition(topicId: Uuid, index: number): ActorRef<PartitionProtocol> | undefined {
    return this.partitions.get(targetKey(topicId, index))
  }

  coordinator<Topic extends CoordinatedTopic>(
    topic: Topic,
    index: number,
  ): ActorRef<CoordinatorProtocols[Topic]> | undefined {
    // It was spawned from the table of kinds, which has the topic's protocol.
    return this.coordinators.get(targetKey(topic, index)) as ActorRef<CoordinatorProtocols[Topic]>
  }

  gate(brokerId: number): ActorRef<GateProtocol> | undefined {
    return this.gates.get(brokerId)
  }

  /** Records where an actor is, on this thread or another. */
  route(change: RouteChange): void {
    if (change.ref === undefined) {
      const table = change.of === 'partition' ? this.partitions : this.coordinators
      table.delete(change.key)
    } else if (change.of === 'partition') this.partitions.set(change.key, change.ref)
    else this.coordinators.set(change.key, change.ref)
  }

  /** Switches to another image, and drops cached settings that may have changed. */
  show(image: MetadataImage): void {
    const haveConfigsChanged = image.configs !== this.image.configs
    for (const name of this.image === EMPTY_IMAGE ? [] : INTERNAL_TOPICS) {
      if (image.topicIds.has(name) && !this.image.topicIds.has(name))
        this.createdAt.set(name, this.now)
    }
    this.image = image
    if (!haveConfigsChanged) return this.#forgetDeleted()
    this.#topicConfigs.clear()
    this.settings = this.#layered()
  }

  #forgetDeleted(): void {
    if (this.#topicConfigs.size <= this.image.topicIds.size) return
    for (const name of this.#topicConfigs.keys()) {
      if (!this.image.topicIds.has(name)) this.#topicConfigs.delete(name)
    }
  }

  #layered(): BrokerSettings {
    const of = (name: string): ConfigTexts => {
      return textsOf(configOf(this.image, ConfigResource.broker, name))
    }
    const dynamicDefault = of('')
    const dynamicBroker = of(String(this.brokerId))
    return new BrokerSettings({
      fixed: this.#fixed,
      dynamicDefault,
      dynamicBroker,
      kafkaVersion: this.kafkaVersion,
    })
  }
}

function textsOf(config: Iterable<readonly [string, string]>): ConfigTexts {
  return new Map(config)
}
