// Keeps the variables of Spring and Quix from overriding the address that a test takes from its container.

import type { Io } from '@actorlog/cli/io'
import type { Cluster } from '@actorlog/cluster-api'
import { frameworkVariables } from '@actorlog/cluster-api/start'
import { notesOf, outcomeOf } from '@actorlog/cluster-history/facts'
import { type Engine, openBootstrapSwitch } from '../index.ts'

/** Undefined for a cluster with TLS, SASL or another host: whoever has asked for those means that cluster. */
export async function switchFrameworkVariables(
  engine: Engine,
  cluster: Cluster,
): Promise<{ env: Io['env']; close(): void } | undefined> {
  const ports = cluster.bootstrapServers
    .split(',')
    .map((it) => Number(/^(?:127\.0\.0\.1|localhost):(\d+)$/.exec(it)?.[1]))
  if (
    ports.some(Number.isNaN) ||
    (cluster.env.KAFKA_SECURITY_PROTOCOL ?? 'PLAINTEXT') !== 'PLAINTEXT'
  )
    return undefined
  const servers = await openBootstrapSwitch(engine, {
    ports,
    async isUnused() {
      const { activity, registry } = await notesOf(cluster.ownBrokers).read('run')
      // A connection that has said nothing, such as a port check, has not chosen this cluster.
      const requests = activity && { ...activity, hasStalls: false }
      return outcomeOf({ activity: requests, registry }, 'none').isUnused
    },
  })
  return {
    env: frameworkVariables(servers.map(({ port }) => `127.0.0.1:${port}`).join()),
    close() {
      for (const server of servers) server.close()
    },
  }
}
