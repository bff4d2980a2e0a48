// Keeps a driver of MongoDB at the proxy. A replica set would tell it the server's own address.

import { withDirectConnection } from '@actorlog/chaos/scenario'
import { databaseAddress } from '@actorlog/chaos-run'

/**
 * The address for the application, from those of a service and of its proxy. Only that of a replica set gets an
 * option, since an application may append the name of its database to a URL.
 */
export async function keptAtProxy(service: string, proxy: string): Promise<string> {
  const address = databaseAddress(service)
  if (typeof address === 'string' || address.dialect !== 'mongodb') return proxy
  const direct = withDirectConnection(proxy)
  if (direct === proxy) return proxy
  const { isReplicaSet } = await import('./mongodb.ts')
  // Only the application may have the certificates. If it then goes past the proxy, the run stops at the plan.
  return (await isReplicaSet(address).catch(() => false)) ? direct : proxy
}
