// What a running cluster tells other commands about itself.

import type { Cluster } from '@actorlog/broker'
import type { OwnRegistry } from '@actorlog/cluster-api/schemas'
import { ownConnection, ownProperties } from '@actorlog/listeners/clients'
import { version } from '@actorlog/user-io/version'
import type { RunFile } from '../control/run-file.ts'
import { shownListeners } from './access-lines.ts'
import type { StartOptions } from './start-options.ts'

/** With the brokers that the cluster has now. */
export function runFileOf(
  options: StartOptions,
  cluster: Cluster,
  { port, token }: RunFile['control'],
  registry: OwnRegistry | undefined,
): RunFile {
  const { name, folder, origins, warnings = [] } = options
  const brokers = cluster.brokers.map(({ id, host, port }) => ({ id, host, port }))
  return {
    name,
    pid: process.pid,
    version,
    startedAt: Date.now(),
    clusterId: cluster.clusterId,
    brokers,
    bootstrapServers: brokers.map(({ host, port }) => `${host}:${port}`).join(','),
    ...clientAccessOf(options, cluster),
    origins,
    schemaRegistry: registry?.connection,
    control: { port, token },
    ...(folder === undefined ? {} : { folder }),
    ...(warnings.length === 0 ? {} : { warnings }),
  }
}

function clientAccessOf(
  options: StartOptions,
  { listeners }: Cluster,
): Pick<RunFile, 'listeners' | 'clientProperties' | 'clientServers'> {
  const { ownClient } = options
  if (ownClient === undefined) return {}
  const isFirst = listeners[0]?.name === ownClient.listener
  return {
    listeners: shownListeners(options, listeners),
    clientProperties: ownProperties(ownClient),
    clientServers: isFirst ? undefined : ownConnection(ownClient, listeners)[0],
  }
}
