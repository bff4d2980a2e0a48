// An HTTP server with a token, on loopback unless more is asked for. It listens at once, but loads the framework and
// the routes only for the first request, so that a start does not wait for them.

import { once } from 'node:events'
import { createServer, type RequestListener, type Server } from 'node:http'
import { assert } from '@actorlog/assert'
import { expectNoListener } from '@actorlog/io-node/port-probe'
import { isWildcard } from '@actorlog/listeners/addresses'
import { jsonLine } from '@actorlog/user-io/text'
import { nanoid } from 'nanoid'
import type { Route, ServerAccess } from './route.ts'

const connectionsMax = 256
const LOOPBACK = '127.0.0.1'

/** An HTTP server that is listening. */
export interface ControlServer extends ServerAccess {
  close(): Promise<void>
}

interface Listening {
  readonly servers: readonly Server[]
  readonly access: ServerAccess
}

interface Service<Context> {
  readonly context: Context
  readonly routes: () => Promise<readonly Route<Context>[]>
  readonly close: () => Promise<unknown>
}

/** Answers the requests of servers that are listening. */
export function served<Context>(
  { servers, access }: Listening,
  service: Service<Context>,
  host: string | undefined,
): ControlServer {
  const isOpen = host !== undefined
  let loading: Promise<RequestListener> | undefined
  const handle: RequestListener = (request, response) => {
    loading ??= Promise.all([import('./app.ts'), service.routes()]).then(
      ([{ requestListener }, routes]) =>
        requestListener(service.context, routes, { ...access, isOpen }),
      (error: unknown) => {
        // The files may be back for the next request, as after `npm ci`.
        loading = undefined
        throw error
      },
    )
    loading
      .then((listener) => listener(request, response))
      .catch((error: unknown) => {
        if (response.headersSent) response.destroy()
        else response.writeHead(500).end(jsonLine({ error: String(error), code: 'INTERNAL' }))
      })
  }
  for (const server of servers) server.on('request', handle)
  return {
    ...access,
    async close() {
      await Promise.all(servers.map(closed))
      await service.close()
    },
  }
}

/** Commands always come to 127.0.0.1, which a wildcard includes. */
export async function listenOn(wanted: number, host: string = LOOPBACK): Promise<Listening> {
  const servers: Server[] = []
  let port = wanted
  try {
    for (const each of new Set(isWildcard(host) ? [host] : [host, LOOPBACK])) {
      await expectNoListener(each, wanted)
      const server = createServer()
      server.maxConnections = connectionsMax
      await once(server.listen(port, each), 'listening')
      servers.push(server)
      const address = server.address()
      assert(address !== null && typeof address === 'object', 'a TCP listener has an address')
      port = address.port
    }
  } catch (error) {
    await Promise.all(servers.map(closed))
    throw error
  }
  return { servers, access: { port, url: `http://127.0.0.1:${port}`, token: nanoid(43) } }
}

function closed(server: Server): Promise<unknown> {
  return new Promise((resolve) => {
    server.close(resolve)
    server.closeAllConnections()
  })
}

/** The address to open. Browsers do not send the fragment, so the token appears in no request line. */
export function consoleUrlOf({ url, token }: { url: string; token: string }): string {
  return `${url}/#token=${token}`
}
