// What the controller mutation quota counts (KIP-599): the partitions that a request creates or deletes.

import { ZERO_UUID } from '@actorlog/bytes'
import { PARTITIONS_PER_REQUEST_MAX, topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type {
  CreatePartitionsRequest,
  CreateTopicsRequest,
  DeleteTopicsRequest,
} from '@actorlog/protocol/client'
import type { BrokerView } from '../view/broker-view.ts'
import { topicOf } from './topic-identity.ts'

const EXCEEDED = {
  errorCode: errorCodes.THROTTLING_QUOTA_EXCEEDED,
  errorMessage: 'The throttling quota has been exceeded.',
}

/** The mutations of one request. */
export interface Mutations {
  readonly count: number
  /** The response to a client that is over its quota; undefined in versions that do not know the error. */
  readonly refusal: object | undefined
  /** How many of them did not happen. */
  failedIn(response: unknown): number
}

interface Result {
  readonly name: string | null
  readonly errorCode: number
}

/** Undefined for a request that changes no partitions. */
export function mutationsOf(
  api: string,
  request: object,
  { image, settings }: Pick<BrokerView, 'image' | 'settings'>,
  apiVersion: number,
): Mutations | undefined {
  if ('validateOnly' in request && request.validateOnly === true) return undefined
  if (api === 'CreateTopics') {
    const topics = (request as CreateTopicsRequest).topics.map(
      ({ name, numPartitions, assignments }) => {
        const given = assignments.length || numPartitions
        return { name, count: given < 0 ? settings.number('num.partitions') : given }
      },
    )
    return mutations('topics', topics, apiVersion >= 6)
  }
  if (api === 'CreatePartitions') {
    const topics = (request as CreatePartitionsRequest).topics.map(({ name, count }) => {
      return {
        name,
        count: Math.max(0, count - (topicByName(image, name)?.partitions.length ?? count)),
      }
    })
    return mutations('results', topics, apiVersion >= 3)
  }
  if (api !== 'DeleteTopics') return undefined
  const { topics, topicNames } = request as DeleteTopicsRequest
  const asked = [...topics, ...topicNames.map((name) => ({ name, topicId: ZERO_UUID }))]
  const counted = asked.map(({ name, topicId }) => {
    return {
      name,
      topicId,
      count: topicOf(image, { name: name ?? '', topicId })?.partitions.length ?? 0,
    }
  })
  return mutations('responses', counted, apiVersion >= 5)
}

/** `field` is the response's list of topics. */
function mutations(
  field: 'topics' | 'results' | 'responses',
  topics: readonly {
    readonly name: string | null
    readonly topicId?: string
    readonly count: number
  }[],
  knowsError: boolean,
): Mutations {
  // The controller refuses more, so a larger number would only lock the client out until it is given back.
  const sumOf = (some: typeof topics): number =>
    some.reduce((sum, { count }) => sum + Math.min(count, PARTITIONS_PER_REQUEST_MAX), 0)
  return {
    count: sumOf(topics),
    refusal: knowsError
      ? { throttleTimeMs: 0, [field]: topics.map((it) => ({ ...it, ...EXCEEDED })) }
      : undefined,
    failedIn(response) {
      const results = (
        response as Record<typeof field, readonly (Result & { readonly topicId?: string })[]>
      )[field]
      const done = results.filter(({ errorCode }) => errorCode === errorCodes.NONE)
      const keys = new Set(done.flatMap(({ name, topicId }) => [name, topicId]))
      return sumOf(topics.filter(({ name, topicId }) => !keys.has(name ?? topicId)))
    },
  }
}
