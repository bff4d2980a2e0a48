// A cluster that runs elsewhere, for `actorlog console`.

import type { Cluster } from '@actorlog/broker'
import type { Client } from '@actorlog/client'
import type { RegistryConnection } from '@actorlog/schema-registry/client'

/** Any Kafka cluster, of which the console is only a client. */
export interface ExternalCluster {
  /** Makes a client with the user's addresses and credentials. */
  readonly connect: (options: NonNullable<Parameters<typeof Client.connect>[1]>) => Promise<Client>
  readonly registry: RegistryConnection | undefined
  /** The flags that take a command to this cluster, without secrets. */
  readonly flags: readonly string[]
}

export function isExternal(cluster: Cluster | ExternalCluster): cluster is ExternalCluster {
  return 'flags' in cluster
}
