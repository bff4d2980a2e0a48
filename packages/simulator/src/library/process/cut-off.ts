// An outage of the cluster as one process meets it, while the other workloads go on.
import type { SimWorld } from '../../world/sim-world.ts'

const REFUSAL = { type: 'refuse', code: 'ECONNREFUSED' } as const

/** Resets the client's connections, and refuses new ones for so long. */
export function cutOff(world: SimWorld, client: number, forMs: number): void {
  const { network } = world
  const party = `client-${client}`
  const heal = network.attempts.add(({ link }) => (link.from === party ? REFUSAL : undefined))
  for (const { connection, link } of network.connections())
    if (link.from === party) network.reset(connection)
  world.later(forMs, heal)
}
