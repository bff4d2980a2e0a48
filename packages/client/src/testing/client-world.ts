// Test support: a client and an in-memory cluster on virtual time.

import { Client } from '../client.ts'
import type { ClientOptions } from '../client-options.ts'
import type { ActorlogError } from '../errors.ts'
import { MemoryCluster } from './memory-cluster.ts'
import { VirtualWorld } from './virtual-world.ts'

/** A virtual world that contains a cluster and a client. */
export interface ClientWorld {
  readonly world: VirtualWorld
  readonly cluster: MemoryCluster
  readonly client: Client
  /** Advances the world until the promise settles. */
  until<T>(promise: Promise<T>, withinMs?: number): Promise<T>
  /** Closes the client and returns the number of resources left open. */
  end(): Promise<number>
}

/** Creates a world with a connected client. */
export async function clientWorld(
  brokers = 1,
  { seed = 1, ...options }: ClientOptions & { readonly seed?: number } = {},
): Promise<ClientWorld> {
  const world = new VirtualWorld(seed)
  const cluster = new MemoryCluster(world, brokers)
  const connecting = Client.connect(cluster.bootstrap, { doors: world.doors, ...options })
  const client = await world.until(connecting)
  return {
    world,
    cluster,
    client,
    until: (promise, withinMs) => world.until(promise, withinMs),
    end: async () => {
      await world.until(client.close())
      await world.pass(20_000)
      return world.pending
    },
  }
}

/** The outcomes of all sends: undefined, or the code of the failure. */
export async function outcomes(
  sends: readonly Promise<unknown>[],
): Promise<(string | undefined)[]> {
  const settled = await Promise.allSettled(sends)
  return settled.map((each) =>
    each.status === 'fulfilled' ? undefined : (each.reason as ActorlogError).code,
  )
}
