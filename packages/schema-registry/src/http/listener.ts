// The registry's port. It opens before anything else is loaded, so that a start does not wait; requests do.

import { once } from 'node:events'
import { createServer, type RequestListener, type Server } from 'node:http'
import { expectNoListener } from '@actorlog/io-node/port-probe'
import type { ListenOptions } from '../options.ts'

const CONNECTIONS_MAX = 1_024
/** For the headers and the body. */
const RECEIVE_MS = 30_000

/** An open port. */
export interface Listener {
  readonly port: number
  /** For clients on this machine. */
  readonly url: string
  /** Hands over the requests, including those that have waited. */
  serve(handle: RequestListener): void
  close(): Promise<void>
}

/** Rejects with the system's error for the last port, such as EADDRINUSE. */
export async function listen({ host, ports, tls }: ListenOptions): Promise<Listener> {
  let serve: Listener['serve'] = () => {}
  const handler = new Promise<RequestListener>((resolve) => {
    serve = resolve
  })
  const secure = tls && (await import('@actorlog/io-node')).secureContextOptions(tls)
  const servers: Server[] = []
  const open = async (address: string, port: number): Promise<number> => {
    const server = secure
      ? process.getBuiltinModule('node:https').createServer(secure)
      : createServer()
    server.maxConnections = CONNECTIONS_MAX
    server.headersTimeout = RECEIVE_MS
    server.requestTimeout = RECEIVE_MS
    server.on(
      'request',
      (request, response) => void handler.then((handle) => handle(request, response)),
    )
    await once(server.listen({ port, ...(address !== '' && { host: address }) }), 'listening')
    servers.push(server)
    const bound = server.address()
    return typeof bound === 'object' && bound !== null ? bound.port : port
  }
  const close = async (): Promise<void> => {
    const closing = servers.splice(0).map((server) => {
      server.close().closeAllConnections()
      return once(server, 'close')
    })
    await Promise.all(closing)
  }
  let failure: unknown
  // A port that the system has chosen for IPv4 may be taken for IPv6.
  for (const wanted of ports.flatMap((it) => (it === 0 ? [0, 0, 0] : it))) {
    try {
      await expectNoListener(host, wanted)
      const port = await open(host === 'localhost' ? '127.0.0.1' : host, wanted)
      if (host === 'localhost') await open('::1', port).catch(unlessNoIpv6)
      const name = ['', '0.0.0.0', '::'].includes(host)
        ? 'localhost'
        : host.includes(':')
          ? `[${host}]`
          : host
      return { port, url: `${tls ? 'https' : 'http'}://${name}:${port}`, serve, close }
    } catch (error) {
      failure = error
      await close()
    }
  }
  throw failure
}

function unlessNoIpv6(error: NodeJS.ErrnoException): void {
  if (error.code === 'EADDRINUSE') throw error
}
