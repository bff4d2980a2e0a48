// Answers that no broker has sent: refusals built from the request alone, and answers modified on their way.
import { Reader } from '@actorlog/bytes'
import { encodeResponse, readResponseHeader } from '@actorlog/protocol'
import { apis } from '@actorlog/protocol/apis'
import { FRAME_HEAD } from './frames.ts'
import type { Asked } from './request.ts'

const NO_BYTES = new Uint8Array(0)
const API_VERSIONS = 18
const UNSUPPORTED_VERSION = 35
/** The errors of a fetch session are those of the whole request. */
const OF_SESSION = [70, 71, 106]

// biome-ignore lint/suspicious/noExplicitAny: requests of all APIs come through here, each with its own fields.
type Fields = any

/** Answers with an error per topic or partition, for the APIs that have one there. */
const partial: Readonly<
  Record<number, (request: Fields, errorCode: number, version: number) => object | undefined>
> = {
  0: (request, errorCode) => ({
    responses: request.topicData.map(({ name, topicId, partitionData }: Fields) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }: Fields) => ({
        index,
        errorCode,
        baseOffset: -1,
      })),
    })),
  }),
  1: (request, errorCode) => ({
    errorCode: request.topics.length === 0 || OF_SESSION.includes(errorCode) ? errorCode : 0,
    responses: (OF_SESSION.includes(errorCode) ? [] : request.topics).map(
      ({ topic, topicId, partitions }: Fields) => ({
        topic,
        topicId,
        partitions: partitions.map(({ partition }: Fields) => ({
          partitionIndex: partition,
          errorCode,
          highWatermark: -1,
          abortedTransactions: null,
          records: NO_BYTES,
        })),
      }),
    ),
  }),
  2: (request, errorCode) => ({ topics: byPartition(request.topics, errorCode) }),
  3: (request, errorCode) => ({
    brokers: [],
    topics: (request.topics ?? []).map(({ name, topicId }: Fields) => ({
      name,
      topicId,
      errorCode,
      partitions: [],
    })),
  }),
  8: (request, errorCode) => ({ topics: byPartition(request.topics, errorCode) }),
  9: ({ groups = [], topics }, errorCode, version) => {
    // Versions 0 and 1 only have partition errors. Without one, the group would appear to have no offsets.
    if (version < 2) return { topics: withoutOffsets(topics ?? [], errorCode) }
    if (groups.length === 0) return { errorCode, topics: [] }
    return { groups: groups.map(({ groupId }: Fields) => ({ groupId, errorCode, topics: [] })) }
  },
  10: ({ coordinatorKeys = [] }, errorCode) => {
    if (coordinatorKeys.length === 0) return undefined
    const nobody = { nodeId: -1, host: '', port: -1, errorMessage: null, errorCode }
    return { coordinators: coordinatorKeys.map((key: string) => ({ key, ...nobody })) }
  },
  23: (request, errorCode) => ({
    topics: request.topics.map(({ topic, partitions }: Fields) => ({
      topic,
      partitions: partitions.map(({ partition }: Fields) => ({ partition, errorCode })),
    })),
  }),
  24: ({ v3AndBelowTopics = [] }, errorCode) => ({
    errorCode,
    resultsByTransaction: [],
    resultsByTopicV3AndBelow: v3AndBelowTopics.map(({ name, partitions }: Fields) => ({
      name,
      resultsByPartition: partitions.map((partitionIndex: number) => ({
        partitionIndex,
        partitionErrorCode: errorCode,
      })),
    })),
  }),
  28: (request, errorCode) => ({ topics: byPartition(request.topics, errorCode) }),
  68: withoutMember,
  76: withoutMember,
  88: withoutMember,
}

function withoutMember(_: Fields, errorCode: number): object {
  const tasks = { status: [], activeTasks: null, standbyTasks: null, warmupTasks: null }
  const member = { memberId: '', memberEpoch: 0, heartbeatIntervalMs: 0, assignment: null }
  const streams = { taskOffsetIntervalMs: 0, endpointInformationEpoch: 0 }
  return { errorCode, errorMessage: null, ...member, ...streams, ...tasks }
}

/** An answer with this error, as a frame in parts; undefined when the API has no place for it. */
export function refusalOf(asked: Asked, errorCode: number): readonly Uint8Array[] | undefined {
  const api = apis.get(asked.apiKey)
  const request: Fields = asked.body()
  if (api === undefined || request === undefined) return undefined
  // Clients expect this error in version 0, and brokers send it so (KIP-511).
  const isOldest = asked.apiKey === API_VERSIONS && errorCode === UNSUPPORTED_VERSION
  const options = isOldest ? { ...asked, apiVersion: 0 } : asked
  try {
    const response =
      partial[asked.apiKey]?.(request, errorCode, asked.apiVersion) ??
      emptyAnswer(request, errorCode)
    return encodeResponse(api, options, { throttleTimeMs: 0, ...response } as never)
  } catch {
    return undefined
  }
}

/** The answer after `change`, as a frame in parts. An answer that cannot be decoded or encoded stays as it was. */
export function altered(
  asked: Asked,
  frame: Uint8Array,
  change: (response: unknown) => unknown,
): readonly Uint8Array[] {
  const [api, response] = [apis.get(asked.apiKey), responseIn(asked, frame)]
  if (api === undefined || response === undefined) return [frame]
  try {
    return encodeResponse(api, asked, change(response) as never)
  } catch {
    return [frame]
  }
}

/** The decoded response in a frame; undefined if it cannot be decoded. */
export function responseIn(asked: Asked, frame: Uint8Array): unknown {
  const api = apis.get(asked.apiKey)
  if (api === undefined) return undefined
  const reader = new Reader(frame.subarray(FRAME_HEAD))
  try {
    readResponseHeader(reader, api.responseHeaderVersion(asked.apiVersion))
    return api.response.decode(reader, asked.apiVersion)
  } catch {
    return undefined
  }
}

/** Top-level fields of most APIs; a codec only writes the ones it knows. */
function emptyAnswer(request: Fields, errorCode: number): object {
  return {
    errorCode,
    acquisitionLockTimeoutMs: 0,
    apiKeys: [],
    assignment: NO_BYTES,
    brokers: [],
    controllerId: -1,
    errorMessage: null,
    generationId: -1,
    groups: [],
    host: '',
    leader: '',
    memberId: request.memberId ?? '',
    members: [],
    nodeEndpoints: [],
    nodeId: -1,
    port: -1,
    producerEpoch: -1,
    producerId: -1,
    protocolName: '',
    results: [],
    responses: [],
    topics: [],
  }
}

function withoutOffsets(topics: readonly Fields[], errorCode: number): readonly object[] {
  return topics.map(({ name, partitionIndexes }: Fields) => ({
    name,
    partitions: partitionIndexes.map((partitionIndex: number) => ({
      partitionIndex,
      committedOffset: -1,
      metadata: '',
      errorCode,
    })),
  }))
}

function byPartition(topics: readonly Fields[], errorCode: number): readonly object[] {
  return topics.map(({ name, topicId, partitions }: Fields) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex }: Fields) => ({ partitionIndex, errorCode })),
  }))
}
