// Describes every topic of a cluster.

import {
  ActorlogError,
  type Admin,
  type CallOptions,
  type TopicDescription,
} from '@actorlog/client'

const ATTEMPTS_MAX = 5

/** A topic may be deleted between the two requests; then they are repeated. */
export async function allTopics(
  admin: Admin,
  { internal = false, ...call }: CallOptions & { readonly internal?: boolean },
): Promise<TopicDescription[]> {
  for (let attempt = 1; ; attempt++) {
    const names = (await admin.listTopics({ ...call, internal })).map(({ name }) => name)
    try {
      return names.length === 0
        ? []
        : await admin.describeTopics(names, { ...call, offsets: false })
    } catch (error) {
      const isGone = error instanceof ActorlogError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION'
      if (!isGone || attempt === ATTEMPTS_MAX) throw error
    }
  }
}
