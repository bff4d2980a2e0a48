// Version 0 of OffsetCommit and OffsetFetch keeps offsets in ZooKeeper. Without ZooKeeper, Kafka 3.9 advertises that
// version and refuses each partition. The responses have no field for `errorMessage`, so it reaches only the facts of
// `exec`.
import { errorCodes } from '@actorlog/protocol'
import { offsetCommitApi, offsetFetchApi } from '@actorlog/protocol/client'
import { offsetCommitHandler } from '../08-offset-commit.ts'
import { offsetFetchHandler } from '../09-offset-fetch.ts'
import { type ApiHandler, overriding } from '../api.ts'

export const ZOOKEEPER_REASON =
  'version 0 keeps offsets in ZooKeeper; set the client to keep them in Kafka'

const REFUSAL = { errorCode: errorCodes.UNSUPPORTED_VERSION, errorMessage: ZOOKEEPER_REASON }

export const kafka3OffsetCommitHandler: ApiHandler = overriding(
  offsetCommitApi,
  offsetCommitHandler,
  (request, _view, caller, usual) => {
    if (caller.apiVersion > 0) return usual()
    const topics = request.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...REFUSAL })),
    }))
    return { answer: { topics } }
  },
)

export const kafka3OffsetFetchHandler: ApiHandler = overriding(
  offsetFetchApi,
  offsetFetchHandler,
  (request, _view, caller, usual) => {
    if (caller.apiVersion > 0) return usual()
    const topics = (request.topics ?? []).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({
        partitionIndex,
        committedOffset: -1,
        metadata: '',
        ...REFUSAL,
      })),
    }))
    return { answer: { topics } }
  },
)
