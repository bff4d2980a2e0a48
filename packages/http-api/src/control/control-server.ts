// The HTTP servers of a running cluster, of a console for any cluster, and of the facts of tests.

import type { Client } from '@actorlog/client'
import { type FactsSource, factsOf } from '@actorlog/cluster-history/facts'
import { ownConnection } from '@actorlog/listeners/clients'
import type { ConsoleContext } from '../console/context.ts'
import { LentClients } from '../console/lent-clients.ts'
import { MetricsContext } from '../metrics/context.ts'
import { type ControlServer, listenOn, served } from './http-server.ts'
import type { ClientContext, ControlContext, FactsContext, Route } from './route.ts'

/** Listens on a loopback port, and on the same port of `host`; 0 chooses a free one. */
export async function serveControl(
  context: ControlContext,
  wanted = 0,
  host?: string,
): Promise<ControlServer> {
  const listening = await listenOn(wanted, host)
  const metrics = new MetricsContext(context.cluster, context.ownClient)
  const clients = new LentClients(() => connectTo(context))
  const routes = async (): Promise<readonly Route[]> => (await import('./routes/index.ts')).routes
  const close = (): Promise<unknown> =>
    Promise.all([context.console?.close(), metrics.close(), clients.close()])
  return served(
    listening,
    {
      context: {
        ...context,
        metrics,
        clients,
        facts: factsOf(context.cluster),
        access: listening.access,
      },
      routes,
      close,
    },
    host,
  )
}

/** The client is loaded for the first request that needs one, since a start does without it. */
async function connectTo({ cluster, ownClient }: ControlContext): Promise<Client> {
  const { Client } = await import('@actorlog/client')
  const own = ownClient ?? { listener: 'PLAINTEXT' }
  const [servers, options] = ownConnection(own, cluster.listeners)
  // An idle client must not report a broker that a test has stopped.
  return await Client.connect(servers, { ...options, clientId: 'actorlog-http', onEvent: () => {} })
}

/** The same with only the console, for a cluster that runs elsewhere. */
export async function serveConsole(
  console: ConsoleContext,
  wanted: number,
  host?: string,
): Promise<ControlServer> {
  const routes = async (): Promise<readonly Route<ClientContext>[]> =>
    (await import('./routes/console.ts')).consoleClientRoutes
  const close = (): Promise<void> => console.close()
  return served(await listenOn(wanted, host), { context: { console }, routes, close }, host)
}

/** The same with only the facts of tests. */
export async function serveFacts(facts: FactsSource): Promise<ControlServer> {
  const routes = async (): Promise<readonly Route<FactsContext>[]> =>
    (await import('./routes/facts.ts')).factRoutes
  return served(await listenOn(0), { context: { facts }, routes, close: async () => {} }, undefined)
}
