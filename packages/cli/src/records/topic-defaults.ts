// Asks the brokers for the settings that a new topic would get.

import { ActorlogError, type Admin } from '@actorlog/client'

/** None if the brokers do not tell. A topic's own settings would hide them. */
export async function topicDefaults(
  admin: Admin,
  like: string,
  replicas?: number,
): Promise<Readonly<Record<string, string | null>>> {
  // An ACL for a prefix allows this name too.
  const name = `${like.slice(0, 200)}-actorlog-probe`
  const probe = { name, partitions: 1, ...(replicas !== undefined && { replicas }) }
  try {
    const [found] = await admin.createTopics(probe, { validateOnly: true, withConfig: true })
    return found?.config ?? {}
  } catch (error) {
    if (error instanceof ActorlogError && !error.retriable) return {}
    throw error
  }
}
