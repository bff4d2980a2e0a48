// AlterShareGroupOffsets: sets the start offsets of a share group without members, and creates the group if need be.
import { ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import type { CallOf } from './call.ts'
import type { Shard } from './shard.ts'
import { nonEmptyError, otherTypeError, type ShareGroupError } from './share/share-group.ts'
import { initializeState, type StartOffset } from './share/state-partitions.ts'

export function alterShareGroupOffsets<W>(
  shard: Shard<W>,
  call: CallOf<'alterShareGroupOffsets'>,
  waiter: W,
): void {
  const { groupId, topics } = call.request
  shard.shareState.enqueue(groupId, (queueError, done) => {
    const refuse = (error: ShareGroupError): void => {
      shard.reply(waiter, { throttleTimeMs: 0, ...error, responses: [] })
      done()
    }
    if (queueError !== 0) return refuse({ errorCode: queueError })
    const error = otherTypeError(shard, groupId) ?? nonEmptyError(shard, groupId)
    if (error !== undefined) return refuse(error)
    // Of a partition that is named twice, the last offset counts.
    const offsets = new Map<string, StartOffset>()
    for (const { topicName, partitions } of topics) {
      const topicId = shard.topics.idOf(topicName) ?? ZERO_UUID
      for (const { partitionIndex: partition, startOffset } of partitions) {
        if (partition < 0 || partition >= shard.topics.partitionCount(topicName)) continue
        offsets.set(`${topicName}:${partition}`, { topicId, topicName, partition, startOffset })
      }
    }
    initializeState(shard, groupId, [...offsets.values()], (errorCode, errors) => {
      if (errorCode !== 0) return refuse({ errorCode })
      const errorOf = new Map(Array.from(offsets.keys(), (key, at) => [key, errors[at]]))
      const responses = topics.map(({ topicName, partitions }) => ({
        topicName,
        topicId: shard.topics.idOf(topicName) ?? ZERO_UUID,
        partitions: partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          errorCode:
            errorOf.get(`${topicName}:${partitionIndex}`) ?? errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
        })),
      }))
      shard.reply(waiter, { throttleTimeMs: 0, errorCode, responses })
      done()
    })
  })
}
