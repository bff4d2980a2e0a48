// Serves HTTP for a cluster that a program has started from the library.

import type { HttpServer } from '../library/cluster/http.ts'
import { ConsoleContext } from './console/context.ts'
import { serveControl } from './control/control-server.ts'
import { consoleUrlOf } from './control/http-server.ts'
import type { ControlContext } from './control/route.ts'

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
