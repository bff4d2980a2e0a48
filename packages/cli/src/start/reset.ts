// Empties the cluster of `start`, which has no client of its own until then.

import { type Cluster, effectiveProperties } from '@actorlog/broker'
import { type Admin, Client } from '@actorlog/client'
import { resetCluster } from '@actorlog/cluster-api/reset'
import type { OwnRegistry } from '@actorlog/cluster-api/schemas'
import { RESET_CLIENT_ID } from '@actorlog/cluster-history/facts'
import { ownConnection } from '@actorlog/listeners/clients'
import type { ResetOptions } from '@actorlog/operations'
import { createAtStart } from './provision.ts'
import type { StartOptions } from './start-options.ts'

/** Afterwards it has the settings, topics and schemas that its flags, variables and files name. */
export async function resetStarted(
  options: StartOptions,
  brokers: Cluster,
  registry: OwnRegistry | undefined,
  call: ResetOptions,
): Promise<void> {
  let client: Client | undefined
  const connect = async (): Promise<Client> => {
    const listener = options.ownClient ?? { listener: 'PLAINTEXT' }
    const [servers, own] = ownConnection(listener, brokers.listeners)
    client = await Client.connect(servers, { ...own, clientId: RESET_CLIENT_ID })
    return client
  }
  const provide = async (admin: Admin): Promise<void> => {
    await createAtStart(admin, options)
    await registry?.provideAgain()
  }
  // The one setting that a new cluster stores.
  const defaults = new Map(
    effectiveProperties(options).filter(([name]) => name === 'min.insync.replicas'),
  )
  try {
    await resetCluster({ brokers, connect, defaults, provide }, call)
  } finally {
    await client?.close()
  }
}
