// ConsumerGroupDescribe while the consumer protocol is off, as it is by default in Kafka 3.9. A data directory may have
// such groups from a run without the option. DescribeGroups does not know them, so they are still described here.
import { undescribedGroup } from '@actorlog/groups'
import { errorCodes } from '@actorlog/protocol'
import { consumerGroupDescribeApi } from '@actorlog/protocol/client'
import { describeConsumerGroups } from '../69-consumer-group-describe.ts'
import { type ApiHandler, handler, mapAnswer } from '../api.ts'
import { disabledProtocol } from '../group-protocols.ts'

const NO_SUCH_GROUP: readonly number[] = [
  errorCodes.GROUP_ID_NOT_FOUND,
  errorCodes.INVALID_GROUP_ID,
]

export const kafka3ConsumerGroupDescribeHandler: ApiHandler = handler({
  api: consumerGroupDescribeApi,
  scatter: (request, view, caller) =>
    mapAnswer(describeConsumerGroups(request, view, caller, undefined), (answer) => {
      const disabled = disabledProtocol(view, 'consumer')
      if (answer === null || disabled === undefined) return { answer }
      const groups = answer.groups.map((group) =>
        NO_SUCH_GROUP.includes(group.errorCode)
          ? undescribedGroup(group.groupId, disabled.errorCode, disabled.errorMessage)
          : group,
      )
      return { answer: { ...answer, groups } }
    }),
})
