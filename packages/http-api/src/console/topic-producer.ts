// The producer with which a client of the console writes.

import type { CallOptions, Client, Producer } from '@actorlog/client'

const DELIVERY_MS = 10_000

/** For the topic that each client has last written. It is closed with the client. */
const kept = new WeakMap<Client, { readonly id: string | undefined; readonly producer: Producer }>()

/** Refuses a missing topic at once, and renews what the client knows of its partitions. */
export async function producerFor(
  client: Client,
  topic: string,
  call: CallOptions,
): Promise<Producer> {
  const [described] = await client.admin.describeTopics([topic], { ...call, offsets: false })
  const last = kept.get(client)
  // By the topic's id, since a cluster that has lost its data gives the same producer ids to others.
  if (last !== undefined && last.id === described?.id) return last.producer
  await last?.producer.close()
  const producer = client.producer({ deliveryTimeout: DELIVERY_MS, allowAutoTopicCreation: false })
  kept.set(client, { id: described?.id, producer })
  return producer
}
