// Tells a topic from an earlier one of the same name, whose offsets mean nothing in it.

import type { Admin, CallOptions, TopicPartition } from '@actorlog/client'
import { placesIn } from '@actorlog/operations/records'
import { HttpError } from '../control/http-error.ts'

/** A topic by its name. With `topicId`, a later topic of that name is refused. */
export interface NamedTopic {
  readonly topic: string
  readonly topicId?: string | undefined
}

/** The id of the topic, and its partitions or the chosen partition. */
export async function findTopic(
  admin: Admin,
  { topic, topicId, partition }: NamedTopic & { readonly partition?: number | undefined },
  call: CallOptions,
): Promise<{ topicId: string | undefined; places: TopicPartition[] }> {
  const described = await admin.describeTopics([topic], { ...call, offsets: false })
  const id = described[0]?.id
  if (topicId !== undefined && topicId !== id)
    throw new HttpError(
      409,
      'INCONSISTENT_TOPIC_ID',
      `the topic '${topic}' was deleted and created again`,
      'read the new topic first',
    )
  return {
    topicId: id,
    places: placesIn(described, partition === undefined ? undefined : [partition]),
  }
}

/** Throws if the request names the id of a topic that is gone. */
export async function expectSameTopic(
  admin: Admin,
  { topic, topicId }: NamedTopic,
  call: CallOptions,
): Promise<void> {
  if (topicId !== undefined) await findTopic(admin, { topic, topicId }, call)
}
