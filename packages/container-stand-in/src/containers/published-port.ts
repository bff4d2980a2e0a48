// A loopback port that leads to a port of a container. It is open before the broker starts, as with Docker, because the
// modules need its number for `advertised.listeners`.
import { once } from 'node:events'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { expectNoListener } from '@actorlog/io-node/port-probe'

const NO_IPV6 = ['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EINVAL']
const ATTEMPTS = 5
const OPTIONS = { noDelay: true, allowHalfOpen: true }

/** Where connections go. */
export interface Destination {
  /** A loopback port, or undefined while nothing listens. */
  port(): number | undefined
  /** A client has sent bytes that nothing takes. */
  unanswered(): void
}

/** An open port. Closing it also ends its connections. */
export interface PublishedPort {
  readonly hostPort: number
  close(): void
}

/** Listens on both addresses of `localhost`. The port 0 chooses a port that is free on both. */
export async function publish(
  wanted: number,
  destination: Destination,
  attempt = 1,
): Promise<PublishedPort> {
  await expectNoListener('localhost', wanted)
  const sockets = new Set<Socket>()
  const servers: Server[] = []
  const close = (): void => {
    for (const server of servers) server.close()
    for (const socket of sockets) socket.destroy()
  }
  const listen = async (host: string, port: number): Promise<number> => {
    const server = createServer(OPTIONS, (client) => {
      sockets.add(client.on('close', () => sockets.delete(client)))
      forward(client, destination)
    })
    await once(server.listen({ host, port, backlog: 1024 }), 'listening')
    // A later error is that of one `accept`, and the server goes on.
    servers.push(server.on('error', () => {}))
    const address = server.address()
    return typeof address === 'object' && address !== null ? address.port : port
  }
  const hostPort = await listen('127.0.0.1', wanted)
  try {
    await listen('::1', hostPort)
  } catch (error) {
    if (error instanceof Error && 'code' in error && NO_IPV6.includes(String(error.code)))
      return { hostPort, close }
    close()
    if (wanted !== 0 || attempt === ATTEMPTS) throw error
    return await publish(wanted, destination, attempt + 1)
  }
  return { hostPort, close }
}

export function forward(client: Socket, destination: Destination): void {
  client.on('error', () => client.destroy())
  const port = destination.port()
  if (port === undefined) {
    client.once('data', () => destination.unanswered()).end()
    return
  }
  const service = connect({ ...OPTIONS, host: '127.0.0.1', port })
  service.on('error', () => client.destroy())
  // After an orderly end, the last bytes of a producer with acks=0 may still be on their way.
  client.on('close', () => (client.readableEnded ? service.destroySoon() : service.destroy()))
  client.pipe(service).pipe(client)
}
