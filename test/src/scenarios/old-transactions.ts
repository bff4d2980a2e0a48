// Test support: a cluster with the transaction protocol of Kafka 3.
import { once } from 'node:events'
import { connect } from 'node:net'
import { encodeRequest } from '@actorlog/protocol'
import { updateFeaturesApi } from '@actorlog/protocol/client'
import type { Cluster } from 'actorlog'

/** Lowers `transaction.version` to 0, which the client's admin cannot do. */
export async function useOldProtocol(cluster: Cluster): Promise<void> {
  const [host, port] = cluster.bootstrapServers.split(':')
  const socket = connect(Number(port), host)
  const featureUpdates = [{ feature: 'transaction.version', maxVersionLevel: 0, upgradeType: 2 }]
  const header = { apiVersion: 1, correlationId: 1, clientId: null }
  socket.write(Buffer.concat(encodeRequest(updateFeaturesApi, header, { featureUpdates })))
  await once(socket, 'data')
  socket.destroy()
}
