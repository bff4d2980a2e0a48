// Ports for the variables that frameworks prefer to their own configuration. On Docker, such a variable is not set, and
// the address of the test's container counts. So these ports lead to that container where that is unambiguous.
import { createServer, type Socket } from 'node:net'
import type { Container } from './container.ts'
import type { Engine } from './engine.ts'
import { type LoopbackServer, listenOnLoopback } from './loopback-server.ts'
import { forward } from './published-port.ts'

/** The cluster of `exec` that is no container. */
export interface OtherCluster {
  /** The loopback port of each broker. */
  readonly ports: readonly number[]
  isUnused(): Promise<boolean>
}

/** Opens a port for each broker of the other cluster. A client learns the true addresses from its first response. */
export function openBootstrapSwitch(
  engine: Engine,
  other: OtherCluster,
): Promise<LoopbackServer[]> {
  // Decided once: between two containers, the idle clients of an earlier test may stray to the other cluster.
  let prefersContainers: Promise<boolean> | undefined
  const lead = async (client: Socket, otherPort: number): Promise<void> => {
    const service = onlyKafkaContainer(engine)?.service
    if (service !== undefined) prefersContainers ??= other.isUnused()
    const port =
      service && (await prefersContainers)
        ? service.ports.get(service.publishedListenerPort ?? 0)
        : otherPort
    if (!client.destroyed) forward(client, { port: () => port, unanswered: () => client.destroy() })
  }
  const open = (otherPort: number): Promise<LoopbackServer> =>
    listenOnLoopback(
      createServer({ noDelay: true, allowHalfOpen: true }, (client) => {
        lead(client, otherPort).catch((error: unknown) => {
          engine.report.fail(`a client was led to no cluster: ${error}`)
          client.destroy()
        })
      }),
    )
  return Promise.all(other.ports.map(open))
}

/** A stopped container counts unless another one runs, so that an outage sends no client to the other cluster. */
function onlyKafkaContainer(engine: Engine): Container | undefined {
  const all = [...engine.containers].filter(
    (it) => it.service.publishedListenerPort !== undefined && !engine.abandoned.has(it),
  )
  const [first, second] = all.some((it) => it.isUp) ? all.filter((it) => it.isUp) : all
  return second === undefined ? first : undefined
}
