// What the handlers of share groups have in common: the feature, the group's shard, and the leaders of partitions.
import type { GroupRequests, GroupResponses } from '@actorlog/groups'
import { featureFault } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { ShareFetchResponseInput } from '@actorlog/protocol/client'
import { errorResponse } from '@actorlog/share-groups'
import type { BrokerView } from '../view/broker-view.ts'
import { type Endpoint, endpointById } from '../view/endpoints.ts'
import { askOne, type Caller, type Outcome } from './api.ts'
import { shardAsk, shardOf } from './group-shards.ts'

/** An error for a whole request. */
export interface RequestError {
  readonly errorCode: number
  readonly errorMessage?: string | undefined
}

/** The error of every share API in a cluster without the feature; undefined if it has it. */
export function shareFeatureError({
  image,
}: BrokerView): { readonly errorCode: number; readonly errorMessage: string } | undefined {
  const errorMessage = featureFault(image, 'share.version', 1)
  return errorMessage === undefined
    ? undefined
    : { errorCode: errorCodes.UNSUPPORTED_VERSION, errorMessage }
}

type OneGroupApi = 'shareGroupHeartbeat' | 'alterShareGroupOffsets' | 'deleteShareGroupOffsets'

/** A request about one share group, answered by its shard, or by `refused` with the reason why not. */
export function askShareGroup<A extends OneGroupApi>(
  {
    api,
    request,
    error,
  }: {
    readonly api: A
    readonly request: GroupRequests[A]
    readonly error?: RequestError | undefined
  },
  view: BrokerView,
  caller: Caller,
  refused: (error: RequestError) => GroupResponses[A],
): Outcome<GroupResponses[A]> {
  const noName = request.groupId === '' ? { errorCode: errorCodes.INVALID_GROUP_ID } : undefined
  const first = shareFeatureError(view) ?? error ?? noName
  if (first !== undefined) return { answer: refused(first) }
  const { shard, errorCode } = shardOf(view, request.groupId)
  if (shard === undefined) return { answer: refused({ errorCode }) }
  return askOne(shardAsk(shard, api, request, caller), (reply) => ({
    answer: reply?.response ?? refused({ errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE }),
  }))
}

/** The response if the actor that keeps the sessions is gone: members open a new one. */
export const NO_SESSION: ShareFetchResponseInput = errorResponse({
  errorCode: errorCodes.SHARE_SESSION_NOT_FOUND,
  errorMessage: null,
})

/** The addresses of the leaders that a response names. */
export function leaderEndpoints(
  { responses }: ShareFetchResponseInput,
  view: BrokerView,
): Endpoint[] {
  const leaders = new Set<number>()
  for (const { partitions } of responses) {
    for (const { errorCode, acknowledgeErrorCode, currentLeader } of partitions) {
      if (MOVED.has(errorCode) || MOVED.has(acknowledgeErrorCode))
        leaders.add(currentLeader.leaderId)
    }
  }
  return [...leaders].flatMap((id) => endpointById(view, id) ?? [])
}

const MOVED: ReadonlySet<number> = new Set([
  errorCodes.NOT_LEADER_OR_FOLLOWER,
  errorCodes.FENCED_LEADER_EPOCH,
])
