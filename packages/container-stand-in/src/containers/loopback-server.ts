// Opens the small servers that the engine runs itself, behind a port of a container.
import { once } from 'node:events'
import type { Server, Socket } from 'node:net'
import { CONNECTIONS_MAX } from '../decisions/limits.ts'

/** A server on a free port. Closing it also ends its connections. */
export interface LoopbackServer {
  readonly port: number
  close(): void
}

export async function listenOnLoopback(server: Server): Promise<LoopbackServer> {
  const sockets = new Set<Socket>()
  server.maxConnections = CONNECTIONS_MAX
  server.on('connection', (socket) => {
    sockets.add(socket)
    socket.on('error', () => socket.destroy()).on('close', () => sockets.delete(socket))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  // A later error is that of one `accept`, and the server goes on.
  const address = server.on('error', () => {}).address()
  return {
    port: typeof address === 'object' && address !== null ? address.port : 0,
    close() {
      server.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}
