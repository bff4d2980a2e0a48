// What a run needs of a cluster. The library's `Cluster` has all of it.

import type { LocalClusterOptions } from '@actorlog/broker'
import type { ClusterPlan } from '@actorlog/chaos/plan'
import type { CallOptions, Client, ClientOptions } from '@actorlog/client'
import type { Fault, FaultSpec } from '@actorlog/fault-injector'
import type { RegistryConnection } from '@actorlog/schema-registry/client'
import type { Environment } from './process-system.ts'

/** A cluster in this process. */
export interface RunCluster
  extends Pick<Client, 'admin' | 'producer' | 'consumer'>,
    AsyncDisposable {
  /** The variables by which an application finds it. */
  readonly env: Environment
  readonly bootstrapServers: string
  readonly listeners: readonly { readonly name: string; readonly bootstrapServers: string }[]
  /** The certificate that clients must trust, as PEM, if it uses TLS. */
  readonly ca: string | undefined
  readonly chaos: {
    inject(spec: FaultSpec): Promise<Fault>
    partition(side: readonly number[], other: readonly number[]): Promise<Fault>
    healAll(): Promise<void>
  }
  readonly until: {
    leader(topic: string, partition: number, options?: CallOptions): Promise<number>
    healthy(options?: CallOptions): Promise<void>
  }
  readonly ownRegistry:
    | { readonly connection: RegistryConnection; sparesOwner: boolean }
    | undefined
  events(): AsyncIterable<{
    readonly type: string
    readonly detail: Readonly<Record<string, unknown>>
  }>
}

/** The cluster that a run asks for. */
export interface RunClusterOptions extends Pick<LocalClusterOptions, 'wrapSockets'> {
  readonly brokers: number
  readonly config: Readonly<Record<string, string>>
  /** The plan has faults of the schema registry. */
  readonly needsRegistry: boolean
  readonly kafkaVersion: ClusterPlan['kafkaVersion']
  /** The names of further listeners like the first, one for each of several processes. */
  readonly listenerCopies: readonly string[]
  /** For the cluster's own client. */
  readonly client: ClientOptions
}
