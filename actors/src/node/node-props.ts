// What the owner of a cluster starts a node with.
import type { ListenerOptions } from '@actorlog/access'
import type { KafkaVersion, Timing } from '@actorlog/config'
import type { Address, NameRules } from '@actorlog/io-interfaces'
import type { ActorRef } from '@actorlog/runtime'
import type { DataThreadProtocol } from '../protocols/data-thread-protocol.ts'
import type { BrokerThread } from '../view/placement.ts'

/** Plain data, since it may come from another thread. */
export interface NodeProps {
  readonly brokerId: number
  readonly clusterId: string
  /** Ids of the configured voters; where the log lists them instead, of all nodes that have one. */
  readonly voters: readonly number[]
  /** It is a controller. One that does not vote may ask to, where voters change dynamically (KIP-853). */
  readonly isController: boolean
  readonly dataFolder: string
  /** Further directories, for replicas only: the broker survives the loss of each. */
  readonly moreDataFolders?: readonly string[]
  /** What the disks of all brokers do to names; left out: they keep every name. */
  readonly diskNames?: NameRules
  readonly address: Address
  /** What clients are told to connect to; defaults to the address. */
  readonly advertisedHost?: string
  /** Left out: one PLAINTEXT listener at the address. */
  readonly listeners?: readonly ListenerOptions[] | undefined
  /** Left out: 'default'. The settings that it stands for are in `properties` already. */
  readonly timing?: Timing
  /** Left out: the newest. Its defaults are in `properties` already. */
  readonly kafkaVersion?: KafkaVersion
  /** The broker's properties: name and text. */
  readonly properties: readonly (readonly [string, string])[]
  /** The broker keeps events about its clients from its start. */
  readonly hasHistory?: boolean
  /** The roots of the broker's further threads, from the second on. */
  readonly dataThreads?: readonly ActorRef<DataThreadProtocol>[]
}

/** What the root of a broker's further thread is started with, before the broker's own root. */
export interface DataThreadProps extends NodeProps {
  readonly thread: BrokerThread
}

/** The listeners of a broker; there is at least one. */
export function listenersOf({
  listeners,
  address,
  advertisedHost = address.host,
}: NodeProps): readonly ListenerOptions[] {
  return listeners ?? [{ name: 'PLAINTEXT', protocol: 'PLAINTEXT', ...address, advertisedHost }]
}
