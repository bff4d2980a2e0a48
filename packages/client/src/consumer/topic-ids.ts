// Lets a reader say which topic its offsets were taken from. Otherwise a consumer learns the id from its first
// response, and would apply the offsets to a new topic of that name that was created before then.

import { ZERO_UUID } from '@actorlog/bytes'
import type { AnyTopic } from '../topic.ts'

const ids = new WeakMap<AnyTopic, string>()

/**
 * The same topic, for a consumer without a group whose offsets in `from` and `seek` belong to this id. It marks the
 * object, so no other consumer may get that object.
 */
export function withTopicId<T extends AnyTopic>(topic: T, id: string): T {
  if (id !== ZERO_UUID) ids.set(topic, id)
  return topic
}

/** Undefined unless the topic was given to `withTopicId`. */
export function topicIdOf(topic: AnyTopic): string | undefined {
  return ids.get(topic)
}
