// Finds out whether the brokers remember producers for long. Only then does a partition refuse a fenced owner's write
// outside a transaction, however late that arrives.
import type { Client } from '@actorlog/client'
import { codeOf } from '@actorlog/runtime/actors'

const SETTINGS = ['producer.id.expiration.ms', 'transactional.id.expiration.ms']
/** Far longer than a request can be on its way. The defaults are a day and a week. */
const EXPIRY_MS_MIN = 3_600_000
const LOOK_EVERY_MS = 300_000
const RETRY_MS = 10_000

/** By the monotonic clock. */
interface Known {
  lookAt: number
  trustedUntil: number
}

const known = new WeakMap<Client, Known>()

/** False until the brokers have said so, and if this client may not read their settings. */
export function remembersProducers(client: Client): boolean {
  const now = client.doors.clock.now()
  const its = known.get(client) ?? { lookAt: now, trustedUntil: now }
  if (now >= its.lookAt) {
    known.set(client, its)
    void look(client, its, now)
  }
  return now < its.trustedUntil
}

async function look({ admin, doors }: Client, its: Known, now: number): Promise<void> {
  its.lookAt = now + LOOK_EVERY_MS
  try {
    const { brokers } = await admin.describeCluster()
    const settings = await Promise.all(
      brokers.map(({ id }) => admin.describeConfigs({ type: 'broker', name: `${id}` })),
    )
    const isLong = settings.every((all) =>
      SETTINGS.every((name) => Number(all.find((it) => it.name === name)?.value) >= EXPIRY_MS_MIN),
    )
    its.trustedUntil = isLong && settings.length > 0 ? now + 2 * LOOK_EVERY_MS : now
  } catch (error) {
    // Transactions need neither setting, and report what is wrong with the cluster.
    if (codeOf(error) !== 'CLUSTER_AUTHORIZATION_FAILED') its.lookAt = doors.clock.now() + RETRY_MS
  }
}
