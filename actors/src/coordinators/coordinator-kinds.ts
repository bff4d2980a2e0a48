// The kind of actor that coordinates each internal topic: the broker starts one for every partition that it leads.

import type { ActorKind, AnyKind } from '@actorlog/runtime'
import type { CoordinatorProps, CoordinatorProtocol } from '../protocols/coordinator-protocol.ts'
import type { CoordinatedTopic, CoordinatorProtocols } from '../protocols/coordinators.ts'
import { groupShardKind } from './group-shard.ts'
import { shareCoordinatorKind } from './share-coordinator.ts'
import { transactionShardKind } from './transaction-shard.ts'

type KindOf<Protocol extends CoordinatorProtocol> = ActorKind<Protocol, CoordinatorProps>

const KINDS: { readonly [Topic in CoordinatedTopic]: KindOf<CoordinatorProtocols[Topic]> } = {
  __consumer_offsets: groupShardKind,
  __transaction_state: transactionShardKind,
  __share_group_state: shareCoordinatorKind,
}

/** By the name of the topic, in the order of `COORDINATOR_NAMES`. */
export const coordinatorKinds: ReadonlyMap<string, AnyKind> = new Map(Object.entries(KINDS))
