// Produce below v3 and Fetch below v4, which were made for the message formats 0 and 1. Records are never converted.
// These versions have no field for `errorMessage`, so it reaches only the facts of `exec`.
import { topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { fetchApi, produceApi } from '@actorlog/protocol/client'
import { RecordBatch } from '@actorlog/records'
import { produceHandler } from '../00-produce.ts'
import { fetchHandler } from '../01-fetch.ts'
import { type ApiHandler, mapAnswer, overriding } from '../api.ts'
import { replicaOf } from '../leader-questions.ts'

/** The first version of each API that is for record batches, the message format 2. */
export const RECORD_BATCHES_FROM = { Produce: 3, Fetch: 4 } as const

export const OLD_FORMAT_REASON =
  'message formats before 2 are not supported; set the client to Kafka 0.11 or later'

/** As in Kafka 3.9, an old version may carry a record batch. */
export const kafka3ProduceHandler: ApiHandler = overriding(
  produceApi,
  produceHandler,
  (request, _view, caller, usual) => {
    if (caller.apiVersion >= RECORD_BATCHES_FROM.Produce) return usual()
    const isOld = request.topicData.map(({ partitionData }) =>
      partitionData.map(({ records }) => hasOldFormat(records)),
    )
    // The log refuses old formats with INVALID_RECORD, which these clients do not know.
    const refusal = {
      errorCode: errorCodes.UNSUPPORTED_FOR_MESSAGE_FORMAT,
      errorMessage: OLD_FORMAT_REASON,
    }
    if (request.acks === 0 && isOld.flat().includes(true)) return { close: OLD_FORMAT_REASON }
    return mapAnswer(usual(), (answer) => {
      if (answer === null) return { answer }
      const responses = answer.responses.map((topic, t) => ({
        ...topic,
        partitionResponses: topic.partitionResponses.map((partition, p) =>
          isOld[t]?.[p] && partition.errorCode === errorCodes.INVALID_RECORD
            ? { ...partition, ...refusal }
            : partition,
        ),
      }))
      return { answer: { ...answer, responses } }
    })
  },
)

/** Answers as Kafka 3.9 does with `log.message.downconversion.enable=false`. */
export const kafka3FetchHandler: ApiHandler = overriding(
  fetchApi,
  fetchHandler,
  (request, view, caller, usual) => {
    if (caller.apiVersion >= RECORD_BATCHES_FROM.Fetch) return usual()
    const refusal = {
      errorCode: errorCodes.UNSUPPORTED_VERSION,
      errorMessage: OLD_FORMAT_REASON,
      records: null,
    }
    const errorOf = (topic: string, partition: number): { readonly errorCode: number } => {
      if (caller.isTopicAllowed?.(topic) === false)
        return { errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED }
      const { errorCode } = replicaOf(view, topicByName(view.image, topic), partition)
      return errorCode === errorCodes.NONE ? refusal : { errorCode }
    }
    const responses = request.topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition }) => ({
        partitionIndex: partition,
        records: new Uint8Array(0),
        ...errorOf(topic, partition),
        highWatermark: -1,
      })),
    }))
    return { answer: { responses } }
  },
)

function hasOldFormat(records: Uint8Array | null): boolean {
  if (records === null || records.length < RecordBatch.PREFIX_BYTES) return false
  return RecordBatch.magic(records, 0) < RecordBatch.MAGIC
}
