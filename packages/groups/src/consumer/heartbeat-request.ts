// The checks of a ConsumerGroupHeartbeat that need no group. Any broker makes them, coordinator or not.
import { errorCodes } from '@actorlog/protocol'
import type { ConsumerGroupHeartbeatRequest } from '@actorlog/protocol/client'
import type { GroupSettings } from '../call.ts'
import { JOIN_EPOCH, STATIC_LEAVE_EPOCH } from '../member-epochs.ts'
import type { Fault } from '../modern-group.ts'
import { assignorNames } from './target-assignment.ts'

const VERSION_WITH_CLIENT_MEMBER_ID = 1

/** Why the request is invalid; undefined if it is valid. */
export function heartbeatRequestFault(
  request: ConsumerGroupHeartbeatRequest,
  apiVersion: number,
  settings: Pick<GroupSettings, 'assignors'>,
): Fault | undefined {
  const invalid = whyInvalid(request, apiVersion)
  if (invalid !== undefined) return { errorCode: errorCodes.INVALID_REQUEST, errorMessage: invalid }
  const { serverAssignor } = request
  if (serverAssignor === null || assignorNames(settings).includes(serverAssignor)) return undefined
  const errorMessage = `ServerAssignor ${serverAssignor} is not supported. Supported assignors: ${assignorNames(settings).join(', ')}.`
  return { errorCode: errorCodes.UNSUPPORTED_ASSIGNOR, errorMessage }
}

function whyInvalid(
  request: ConsumerGroupHeartbeatRequest,
  apiVersion: number,
): string | undefined {
  const { memberEpoch, instanceId } = request
  const isBlank = (text: string | null): boolean => text?.trim() === ''
  const needsId = apiVersion >= VERSION_WITH_CLIENT_MEMBER_ID || memberEpoch !== JOIN_EPOCH
  if (needsId && isBlank(request.memberId)) return "MemberId can't be empty."
  if (isBlank(request.groupId)) return "GroupId can't be empty."
  if (isBlank(instanceId)) return "InstanceId can't be empty."
  if (isBlank(request.rackId)) return "RackId can't be empty."
  if (memberEpoch === STATIC_LEAVE_EPOCH && instanceId === null) return "InstanceId can't be null."
  if (memberEpoch < STATIC_LEAVE_EPOCH) {
    return 'MemberEpoch is invalid.'
  }
  if (memberEpoch !== JOIN_EPOCH) return undefined
  if (request.rebalanceTimeoutMs === -1)
    return 'RebalanceTimeoutMs must be provided in first request.'
  if (request.topicPartitions?.length !== 0)
    return 'TopicPartitions must be empty when (re-)joining.'
  return request.subscribedTopicNames === null && request.subscribedTopicRegex === null
    ? 'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.'
    : undefined
}
