// Serves HTTP for a cluster that a program has started from the library.

import { ConsoleContext } from './console/context.ts'
import { serveControl } from './control/control-server.ts'
import { consoleUrlOf } from './control/http-server.ts'
import type { ControlContext } from './control/route.ts'

/** Where the HTTP API is, and the bearer token that it requires. */
export interface HttpAccess {
  /** The base URL of the HTTP API. */
  readonly url: string
  /** The token for the header `Authorization: Bearer TOKEN`. */
  readonly token: string
}

/** The server of a cluster. */
export interface HttpServer extends HttpAccess {
  /** Undefined: the console is off. */
  readonly consoleUrl: string | undefined
  close(): Promise<void>
}

/** Port 0 chooses a free one. */
export async function serve(
  context: ControlContext,
  port: number,
  hasConsole: boolean,
  { host, name, checkout }: Readonly<Record<'host' | 'name' | 'checkout', string | undefined>>,
): Promise<HttpServer> {
  const { cluster, ownClient } = context
  const console = hasConsole
    ? new ConsoleContext(cluster, { name, checkout, ownClient })
    : undefined
  const server = await serveControl({ ...context, console }, port, host)
  const { url, token } = server
  return { url, token, consoleUrl: console && consoleUrlOf(server), close: () => server.close() }
}
