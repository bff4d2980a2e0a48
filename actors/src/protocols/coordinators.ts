// The internal topics that have coordinators, and the protocol of each.

import type { GroupShardProtocol } from './group-shard-protocol.ts'
import type { ShareCoordinatorProtocol } from './share-protocols.ts'
import type { TransactionShardProtocol } from './transaction-shard-protocol.ts'

/** By the name of the topic. */
export interface CoordinatorProtocols {
  readonly __consumer_offsets: GroupShardProtocol
  readonly __transaction_state: TransactionShardProtocol
  readonly __share_group_state: ShareCoordinatorProtocol
}

/** A topic with one coordinator per partition. */
export type CoordinatedTopic = keyof CoordinatorProtocols

/** The name of each topic's kind of actor. */
export const COORDINATOR_NAMES: { readonly [Topic in CoordinatedTopic]: string } = {
  __consumer_offsets: 'group-shard',
  __transaction_state: 'transaction-shard',
  __share_group_state: 'share-coordinator',
}
