// Starts the cluster that the flags of `start` describe inside this process, for a command that outlives it.

import { readFileSync } from 'node:fs'
import { type ClusterOptions as BrokerOptions, syncProperties } from '@actorlog/broker'
import { Cluster } from '@actorlog/cluster-api'
import type { SecuredOptions } from '@actorlog/cluster-api/start'
import { EXEC_CLIENT_ID, RUN_HISTORY } from '@actorlog/cluster-history/facts'
import { DEFAULT_KAFKA_VERSION } from '@actorlog/config'
import type { LogLine } from '@actorlog/telemetry'
import { checkoutFolder } from '../project/project-folder.ts'
import { createAtStart } from './provision.ts'
import type { HttpOptions, StartOptions } from './start-options.ts'

export function startInProcess(
  options: StartOptions & { readonly http: HttpOptions },
  onLog?: (line: LogLine) => void,
  claimedName?: string,
): Promise<Cluster> {
  const { brokers, threadsPerBroker = 1, racks, folder, http, schemaRegistryPorts } = options
  return Cluster.start(
    {
      brokers,
      threadsPerBroker,
      port: 'auto',
      http: http.ports[0] ?? true,
      console: http.hasConsole,
      timing: options.timing ?? 'default',
      kafkaVersion: options.kafkaVersion ?? DEFAULT_KAFKA_VERSION,
      config: syncProperties(options),
      ...(racks && { racks }),
      ...(folder !== undefined && { storage: 'durable', dir: folder }),
      schemaRegistry: schemaRegistryPorts?.[0] ?? false,
    },
    {
      client: { clientId: EXEC_CLIENT_ID },
      secure: (plain) => asForStart({ ...plain, history: RUN_HISTORY }, options),
      data: options,
      schemas: options.provision?.schemas,
      httpHost: http.host,
      name: claimedName,
      checkout: checkoutFolder(options.configFile),
      onLog,
      prepare: (admin) => createAtStart(admin, options),
    },
  )
}

/** The brokers' options with the nodes, ports and listeners that `start` would have. */
export function asForStart(plain: BrokerOptions, options: StartOptions): SecuredOptions {
  const { host, ports, portStep = 1, controllers, moreFolders = [], listeners, ownClient } = options
  // Programs that have the port written into them say `localhost`, which may be ::1.
  const hasFixedPorts = ports.some((port) => port > 0)
  const nodes = { ...plain, ports, controllers, moreFolders, ...(hasFixedPorts && { host }) }
  if (listeners === undefined || ownClient === undefined) return { brokerOptions: nodes }
  const caFile = options.hints?.caFile
  const ca = caFile === undefined ? undefined : readFileSync(caFile, 'utf8')
  return { brokerOptions: { ...nodes, host, portStep, listeners }, ownClient, ca }
}
