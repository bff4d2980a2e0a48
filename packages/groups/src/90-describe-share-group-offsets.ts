// DescribeShareGroupOffsets, as far as the group coordinator knows it: which partitions have state. The offsets
// themselves are the share coordinator's.
import { errorCodes } from '@actorlog/protocol'
import type { CallOf } from './call.ts'
import type { Shard } from './shard.ts'
import { shareGroupOf } from './share/share-group.ts'

export function describeShareGroupOffsets<W>(
  shard: Shard<W>,
  call: CallOf<'describeShareGroupOffsets'>,
  waiter: W,
): void {
  const groups = call.request.groups.map(({ groupId }) => {
    const initialized = shareGroupOf(shard, groupId)?.statePartitions.initializedTopics ?? []
    const topics = initialized
      .filter(({ topicId }) => shard.topics.nameOf(topicId) !== undefined)
      .map(({ topicId, topicName, partitions }) => ({
        topicId,
        topicName,
        partitions: partitions.map((partitionIndex) => {
          return { partitionIndex, startOffset: -1, leaderEpoch: 0, errorCode: errorCodes.NONE }
        }),
      }))
    return { groupId, topics, errorCode: errorCodes.NONE }
  })
  shard.reply(waiter, { throttleTimeMs: 0, groups })
}
