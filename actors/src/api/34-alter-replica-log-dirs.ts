// AlterReplicaLogDirs: moves replicas to another data directory of this broker. The answer says that the moves have
// begun; DescribeLogDirs shows their progress. Version notes: v1 and v2 only changed the encoding.
import { errorCodes } from '@actorlog/protocol'
import { alterReplicaLogDirsApi } from '@actorlog/protocol/client'
import type { WantedMove } from '../protocols/host-protocol.ts'
import { threadOfPartition } from '../view/placement.ts'
import { type ApiHandler, askAll, handler, roomAsk } from './api.ts'

export const alterReplicaLogDirsHandler: ApiHandler = handler({
  api: alterReplicaLogDirsApi,
  scatter({ dirs }, { hosts }) {
    // Until a thread has answered for them, in the order of the request.
    const errors = new Map<string, Map<number, number>>()
    const byThread = hosts.map((): WantedMove[] => [])
    for (const { path, topics } of dirs) {
      for (const { name: topic, partitions } of topics) {
        const its = errors.get(topic) ?? new Map<number, number>()
        errors.set(topic, its)
        for (const partition of partitions) {
          its.set(partition, errorCodes.REQUEST_TIMED_OUT)
          const thread = threadOfPartition(topic, Math.max(0, partition), hosts.length)
          byThread[thread]?.push({ topic, partition, path })
        }
      }
    }
    const asks = hosts.map((host, at) => {
      return roomAsk(host, { type: 'moveReplicas', moves: byThread[at] ?? [] })
    })
    return askAll(asks, (replies) => {
      for (const [thread, moves] of byThread.entries()) {
        for (const [at, { topic, partition }] of moves.entries()) {
          const errorCode = replies[thread]?.errorCodes[at]
          if (errorCode !== undefined) errors.get(topic)?.set(partition, errorCode)
        }
      }
      const results = Array.from(errors, ([topicName, its]) => ({
        topicName,
        partitions: Array.from(its, ([partitionIndex, errorCode]) => ({
          partitionIndex,
          errorCode,
        })),
      }))
      return { answer: { throttleTimeMs: 0, results } }
    })
  },
})
