// Keeps the highest schema id through a reset: clients remember ids, so a registry must not give one again.

import type { CallOptions, Client } from '@actorlog/client'

/** Runs `remove`, which deletes all topics. If ids were given, `_schemas` then has only the highest. */
export async function keepingSchemaIds(
  client: Client,
  call: CallOptions,
  remove: () => Promise<void>,
): Promise<void> {
  const topics = await client.admin.listTopics(call)
  if (!topics.some(({ name }) => name === '_schemas')) return await remove()
  const { SchemaStore } = await import('@actorlog/schema-registry')
  // The registry itself warns of records that it cannot read.
  const store = new SchemaStore(client, () => {})
  try {
    await store.keepingIds(remove)
  } finally {
    await store.close()
  }
}
