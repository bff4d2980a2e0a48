// Starts the actor of a replica, under the name by which operators know the partition.
import { ActorError, type ActorRef, type BaseContext } from '@actorlog/runtime'
import type { PartitionProtocol } from '../protocols/partition-protocol.ts'
import { type PartitionProps, partitionKind } from './partition.ts'

/** The name is `partition-orders-0`, with a number if the actor of a deleted topic of that name has not stopped yet. */
export function spawnPartition(
  context: Pick<BaseContext, 'spawn'>,
  props: PartitionProps,
): ActorRef<PartitionProtocol> {
  const name = `partition-${props.topicName}-${props.index}`
  try {
    return context.spawn(partitionKind, props, { name })
  } catch (error) {
    if (!(error instanceof ActorError && error.code === 'ACTOR_NAME_TAKEN')) throw error
    return context.spawn(partitionKind, props, { name: `${name}.${props.logId}` })
  }
}
