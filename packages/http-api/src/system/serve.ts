// Serves the page of a system of actors, on loopback and behind a token.

import type { SystemPage } from '@actorlog/stateful-system'
import { consoleUrlOf, listenOn, served } from '../control/http-server.ts'
import type { SystemContext } from './routes.ts'
import { SystemSampler } from './sampler.ts'

/** Port 0 chooses a free one. */
export async function serveSystem(
  parts: Omit<SystemContext, 'sampler'>,
  port: number,
): Promise<SystemPage> {
  const listening = await listenOn(port)
  const sampler = new SystemSampler(() => parts.inspectActors({ top: 0 }))
  const service = {
    context: { ...parts, sampler },
    routes: async () => (await import('./routes.ts')).systemRoutes,
    close: async () => sampler.close(),
  }
  const server = served(listening, service, undefined)
  return { url: consoleUrlOf(server), close: server.close }
}
