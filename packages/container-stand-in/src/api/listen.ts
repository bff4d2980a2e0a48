// The HTTP server behind DOCKER_HOST, on a Unix socket or a named pipe.
import { once } from 'node:events'
import {
  createServer,
  type IncomingMessage,
  type ServerOptions,
  type ServerResponse,
} from 'node:http'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { Report } from '../containers/report.ts'
import { CONNECTIONS_MAX } from '../decisions/limits.ts'

interface Handlers {
  /** Left out: Node's defaults. */
  readonly limits?: Pick<ServerOptions, 'requestTimeout' | 'maxHeaderSize'>
  request(request: IncomingMessage, response: ServerResponse): void
  upgrade(request: IncomingMessage, stream: Duplex, head: Buffer): void
}

/** Resolves to the function that closes the socket with all its connections. */
export async function listen(path: string, report: Report, on: Handlers): Promise<() => void> {
  const sockets = new Set<Socket>()
  const server = createServer({
    // The libraries keep idle connections for as long as a suite runs, and do not repeat a request on a closed one.
    keepAliveTimeout: 0,
    requireHostHeader: false,
    ...on.limits,
  })
  server.maxConnections = CONNECTIONS_MAX
  server.on('connection', (socket) => sockets.add(socket.on('close', () => sockets.delete(socket))))
  server.on('request', on.request).on('upgrade', on.upgrade)
  await once(server.listen(path), 'listening')
  server.on('error', (error) => report.fail(`a connection to DOCKER_HOST failed: ${error.message}`))
  return () => {
    server.close()
    for (const socket of sockets) socket.destroy()
  }
}
