// Calls to the share coordinator, each about one share partition: the contents of Kafka's APIs 83 to 87 as plain data.
import { isUuid, type Uuid } from '@actorlog/bytes'
import type { StateBatch } from './state-batches.ts'

/** One partition of a topic as one share group consumes it. */
export interface SharePartitionKey {
  readonly groupId: string
  readonly topicId: Uuid
  readonly partition: number
}

/** What a leader stores of a share partition. */
export interface StateWrite {
  readonly stateEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: number
  /** Acknowledged and archived records from `startOffset` on; -1 if unknown. */
  readonly deliveryCompleteCount: number
  readonly stateBatches: readonly StateBatch[]
}

/** A request to the share coordinator. */
export type StateCall = SharePartitionKey &
  (
    | { readonly api: 'initialize'; readonly stateEpoch: number; readonly startOffset: number }
    | { readonly api: 'read'; readonly leaderEpoch: number }
    | ({ readonly api: 'write' } & StateWrite)
    | { readonly api: 'delete' }
    | { readonly api: 'summary' }
  )

/** The coordinator's response; the state is set only for `read` and `summary`. */
export interface StateResult extends StateWrite {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** A response without state. */
export function stateResult(errorCode: number, errorMessage: string | null = null): StateResult {
  return {
    errorCode,
    errorMessage,
    stateEpoch: 0,
    leaderEpoch: 0,
    startOffset: 0,
    deliveryCompleteCount: -1,
    stateBatches: [],
  }
}

/** The key of FindCoordinator, whose hash selects the partition of __share_group_state. */
export function coordinatorKey({ groupId, topicId, partition }: SharePartitionKey): string {
  return `${groupId}:${topicId}:${partition}`
}

/** Parses a key of FindCoordinator; undefined if it is invalid. A group id may contain colons. */
export function parseCoordinatorKey(key: string): SharePartitionKey | undefined {
  const parts = key.split(':')
  const [topicId = '', index = ''] = parts.splice(-2)
  const groupId = parts.join(':')
  const partition = Number(index)
  const isInt32 = /^[+-]?\d+$/.test(index) && partition === (partition | 0)
  if (groupId.trim() === '' || !isUuid(topicId) || !isInt32) return undefined
  return { groupId, topicId, partition }
}
