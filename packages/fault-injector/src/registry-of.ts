// Which registry belongs to which brokers, for faults, the console and feeds.

import type { Cluster } from '@actorlog/broker'
import type { RegistryConnection } from '@actorlog/schema-registry/client'

/** The schema registry that a cluster serves. */
export interface GatedRegistry {
  readonly connection: RegistryConnection
  /** From now on, each request waits for the gate, and is refused if that resolves to false. */
  setGate(gate: (request: { readonly line: string }) => Promise<boolean>): void
}

export const registryOf: WeakMap<Cluster, GatedRegistry> = new WeakMap()
