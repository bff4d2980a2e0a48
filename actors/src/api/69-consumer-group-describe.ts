// ConsumerGroupDescribe: epochs, members and assignments of consumer groups (KIP-848). Clients ask it first, and
// DescribeGroups after GROUP_ID_NOT_FOUND or UNSUPPORTED_VERSION. Version notes: v1 member type.

import { type Fault, undescribedGroup } from '@actorlog/groups'
import {
  type ConsumerGroupDescribeRequest,
  type ConsumerGroupDescribeResponseInput,
  consumerGroupDescribeApi,
} from '@actorlog/protocol/client'
import type { BrokerView } from '../view/broker-view.ts'
import { type ApiHandler, type Caller, handler, type Outcome } from './api.ts'
import { describeModernGroups } from './group-descriptions.ts'
import { disabledProtocol } from './group-protocols.ts'
import { shardAsk } from './group-shards.ts'

export const consumerGroupDescribeHandler: ApiHandler = handler({
  api: consumerGroupDescribeApi,
  scatter: (request, view, caller) =>
    describeConsumerGroups(request, view, caller, disabledProtocol(view, 'consumer')),
})

/** With `disabled`, every group has that error. */
export function describeConsumerGroups(
  request: ConsumerGroupDescribeRequest,
  view: BrokerView,
  caller: Caller,
  disabled: Fault | undefined,
): Outcome<ConsumerGroupDescribeResponseInput> {
  return describeModernGroups(request, view, {
    disabled,
    ask: (shard, groupIds) =>
      shardAsk(shard, 'consumerGroupDescribe', { ...request, groupIds }, caller),
    undescribed: (groupId, fault) => undescribedGroup(groupId, fault.errorCode, fault.errorMessage),
  })
}
