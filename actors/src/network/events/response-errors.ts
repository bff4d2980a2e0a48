// Finds the errors in a response of any API, each with the topic or the group that it is about.
import type { Uuid } from '@actorlog/bytes'
import type { MetadataImage } from '@actorlog/metadata'
import { type Subject, shortened } from '../../protocols/client-events.ts'

/** The value of `resourceType` for a topic. */
const TOPIC_RESOURCE = 2
const KEY_TYPES = { group: 0, transaction: 1 }

/** An error code other than NONE; `reason` is the most specific message beside it. */
export interface ResponseError extends Subject {
  readonly errorCode: number
  readonly reason: string | undefined
  readonly partition: number | undefined
}

/** The fields that Kafka's schemas name alike in all responses. */
interface Entry {
  readonly errorCode?: number
  readonly partitionErrorCode?: number
  readonly acknowledgeErrorCode?: number
  readonly acknowledgeErrorMessage?: string | null
  /** Of Produce. */
  readonly recordErrors?: readonly { readonly batchIndexErrorMessage?: string | null }[]
  readonly index?: number
  readonly partitionIndex?: number
  /** Of FindCoordinator. */
  readonly key?: unknown
  readonly keyType?: number | undefined
  readonly errorMessage?: string | null
  readonly name?: string | null
  readonly topic?: unknown
  readonly topicName?: string
  readonly topicId?: Uuid
  readonly resourceType?: number
  readonly resourceName?: string
  readonly groupId?: string | null
  readonly transactionalId?: string | null
}

export function responseErrors(
  request: object,
  response: object,
  image: MetadataImage,
): ResponseError[] {
  const errors: ResponseError[] = []
  const { groupId = null, transactionalId = null, key, keyType }: Entry = request
  const path: Entry[] = [{ groupId, transactionalId, key, keyType }]
  const visit = (entry: Entry): void => {
    path.push(entry)
    const errorCode = entry.errorCode || entry.partitionErrorCode || entry.acknowledgeErrorCode
    if (errorCode) {
      const partition = entry.partitionIndex ?? entry.index
      errors.push({ ...subjectOf(path, image), errorCode, reason: reasonOf(entry), partition })
    } else {
      for (const field in entry) {
        // The records of a Fetch may be a list of byte arrays, whose every byte would be visited.
        if (field === 'records') continue
        const list: unknown = entry[field as keyof Entry]
        if (Array.isArray(list) && typeof list[0] === 'object') for (const it of list) visit(it)
      }
    }
    path.pop()
  }
  visit(response)
  return errors
}

function reasonOf(entry: Entry): string | undefined {
  const { errorMessage, acknowledgeErrorMessage, recordErrors } = entry
  // Beside the errors of records, the message only says that there are some.
  const message =
    recordErrors?.[0]?.batchIndexErrorMessage || errorMessage || acknowledgeErrorMessage
  return message ? shortened(message) : undefined
}

function subjectOf(path: readonly Entry[], image: MetadataImage): Subject {
  const innermost = (field: (entry: Entry) => unknown): string | undefined => {
    const found = path.map(field).findLast((it) => typeof it === 'string' && it !== '')
    return typeof found === 'string' ? shortened(found) : undefined
  }
  const keyType = path[0]?.keyType
  return {
    topic: innermost(
      (it) =>
        it.name ||
        it.topic ||
        it.topicName ||
        (it.resourceType === TOPIC_RESOURCE && it.resourceName) ||
        (it.topicId && image.topics.get(it.topicId)?.name),
    ),
    group: innermost((it) => (keyType === KEY_TYPES.group ? it.key : it.groupId)),
    transactionalId: innermost((it) =>
      keyType === KEY_TYPES.transaction ? it.key : it.transactionalId,
    ),
  }
}
