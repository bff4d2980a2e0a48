// The checks of consumer and share heartbeats that need no group, and their messages.
import { errorCodes as E } from '@actorlog/protocol'
import t from 'tap'
import { shareHeartbeatRequestError } from './76-share-group-heartbeat.ts'
import { heartbeatRequestFault } from './consumer/heartbeat-request.ts'
import type { Fault } from './modern-group.ts'

const MEMBER = { groupId: 'billing', memberId: 'anna', rackId: null, subscribedTopicNames: null }
const BLANK: [object, string][] = [
  [{ memberId: ' ' }, "MemberId can't be empty."],
  [{ groupId: ' ' }, "GroupId can't be empty."],
  [{ rackId: ' ' }, "RackId can't be empty."],
]

function invalid(errorMessage: string): Fault {
  return { errorCode: E.INVALID_REQUEST, errorMessage }
}

t.test('a consumer heartbeat is refused for what it lacks in its epoch', async (t) => {
  const fault = (fields: object, apiVersion = 1) => {
    const unset = { instanceId: null, subscribedTopicRegex: null, topicPartitions: null }
    const beat = { ...MEMBER, ...unset, memberEpoch: 1, rebalanceTimeoutMs: -1 }
    const request = { ...beat, serverAssignor: null, ...fields }
    return heartbeatRequestFault(request, apiVersion, { assignors: ['range'] })
  }
  const join = { memberEpoch: 0, rebalanceTimeoutMs: 1, topicPartitions: [] }
  const named = { ...join, subscribedTopicNames: [] }
  const valid = [
    ...[{}, { serverAssignor: 'range' }, named, { ...join, subscribedTopicRegex: 'o.*' }],
    ...[{ memberEpoch: -1 }, { memberEpoch: -2, instanceId: 'one' }],
  ]
  for (const fields of valid) t.equal(fault(fields), undefined, JSON.stringify(fields))
  const refused: [object, string][] = [
    ...BLANK,
    [{ ...named, memberId: '' }, "MemberId can't be empty."],
    [{ instanceId: '' }, "InstanceId can't be empty."],
    [{ memberEpoch: -2 }, "InstanceId can't be null."],
    [{ memberEpoch: -3 }, 'MemberEpoch is invalid.'],
    [{ ...named, rebalanceTimeoutMs: -1 }, 'RebalanceTimeoutMs must be provided in first request.'],
    [{ ...named, topicPartitions: null }, 'TopicPartitions must be empty when (re-)joining.'],
    [
      join,
      'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.',
    ],
  ]
  for (const [fields, why] of refused) t.same(fault(fields), invalid(why))
  t.equal(fault({ ...named, memberId: '' }, 0), undefined, 'in version 0 the broker gives the id')
  t.same(fault({ memberId: '' }, 0), invalid("MemberId can't be empty."))
  t.equal(fault({ serverAssignor: 'uniform' })?.errorCode, E.UNSUPPORTED_ASSIGNOR)
})

t.test('a share heartbeat is refused for what it lacks in its epoch', async (t) => {
  const fault = (fields: object) =>
    shareHeartbeatRequestError({ ...MEMBER, memberEpoch: 1, ...fields })
  const valid = [{}, { memberEpoch: -1 }, { memberEpoch: 0, subscribedTopicNames: ['orders'] }]
  for (const fields of valid) t.equal(fault(fields), undefined, JSON.stringify(fields))
  const refused: [object, string][] = [
    ...BLANK,
    [{ memberEpoch: 0 }, 'SubscribedTopicNames must be set in first request.'],
    [{ memberEpoch: -2 }, 'MemberEpoch is invalid.'],
  ]
  for (const [fields, why] of refused) t.same(fault(fields), invalid(why))
})
