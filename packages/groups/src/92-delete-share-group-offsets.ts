// DeleteShareGroupOffsets: a share group without members forgets topics. DeleteGroups does the same for all its topics.
import { ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import type { CallOf } from './call.ts'
import type { Shard } from './shard.ts'
import {
  nonEmptyError,
  notFoundError,
  type ShareGroupError,
  shareGroupOf,
} from './share/share-group.ts'
import { deleteState, topicsWithState } from './share/state-partitions.ts'

export function deleteShareGroupOffsets<W>(
  shard: Shard<W>,
  call: CallOf<'deleteShareGroupOffsets'>,
  waiter: W,
): void {
  const { groupId } = call.request
  const names = new Set(call.request.topics.map(({ topicName }) => topicName))
  shard.shareState.enqueue(groupId, (queueError, done) => {
    const refuse = (error: ShareGroupError): void => {
      shard.reply(waiter, { throttleTimeMs: 0, ...error, responses: [] })
      done()
    }
    if (queueError !== 0) return refuse({ errorCode: queueError })
    if (shareGroupOf(shard, groupId) === undefined) return refuse(notFoundError(shard, groupId))
    const error = nonEmptyError(shard, groupId)
    if (error !== undefined) return refuse(error)
    const topics = topicsWithState(shard, groupId).filter(({ topicName }) => names.has(topicName))
    deleteState(shard, groupId, topics, (errorCode, errors) => {
      if (errorCode !== 0) return refuse({ errorCode })
      const deleted = new Map(
        topics.map((topic, at) => [topic.topicName, { ...topic, errorCode: errors[at] ?? 0 }]),
      )
      const responses = Array.from(names, (topicName) => {
        const exists = shard.topics.idOf(topicName) !== undefined
        const errorMessage = exists
          ? 'There is no offset information to delete.'
          : 'The topic does not exist.'
        const errorCode = errorCodes.UNKNOWN_TOPIC_OR_PARTITION
        return deleted.get(topicName) ?? { topicName, topicId: ZERO_UUID, errorCode, errorMessage }
      })
      shard.reply(waiter, { throttleTimeMs: 0, errorCode, responses })
      done()
    })
  })
}

/** Deletes all state of those groups that are empty share groups; `outcome` gets the errors by group. */
export function deleteShareState<W>(
  shard: Shard<W>,
  groupIds: readonly string[],
  outcome: (errors: ReadonlyMap<string, number>) => void,
): void {
  const errors = new Map<string, number>()
  const shareGroupIds = groupIds.filter((groupId) => shareGroupOf(shard, groupId) !== undefined)
  if (shareGroupIds.length === 0) outcome(errors)
  for (const groupId of shareGroupIds) {
    shard.shareState.enqueue(groupId, (queueError, done) => {
      const end = (errorCode: number, topicErrors: readonly number[] = []): void => {
        errors.set(groupId, errorCode || (topicErrors.find((code) => code !== 0) ?? 0))
        if (errors.size === shareGroupIds.length) outcome(errors)
        done()
      }
      const errorCode = queueError || (nonEmptyError(shard, groupId)?.errorCode ?? 0)
      if (errorCode !== 0) end(errorCode)
      else deleteState(shard, groupId, topicsWithState(shard, groupId), end)
    })
  }
}
