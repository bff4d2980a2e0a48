// `kafka-broker-api-versions`: the API versions of each broker. Compose files use it as a health check.

import { ActorlogError, type ApiVersionRange, type Client } from '@actorlog/client'
import { API_KEYS, type ApiKey } from '@actorlog/protocol'
import { type Call, connected, print, type Script } from './script.ts'

/** Unlike the other tools, Kafka's does not wait for a broker that is not there. */
const CONNECT_MS = 5_000

export const brokerApiVersions: Script = {
  flags: { switches: [], valued: [] },
  run: (call) =>
    connected(call, (client) => printApiVersions(call, client), { connectMs: CONNECT_MS }),
}

/** Also what `kafka-cluster api-versions` prints. */
export async function printApiVersions(call: Call, { admin }: Client): Promise<void> {
  for (const { id, host, port, rack } of (await admin.describeCluster()).brokers) {
    const broker = `${host}:${port} (id: ${id} rack: ${rack} isFenced: false)`
    const ranges = await admin.apiVersions(id, { timeout: CONNECT_MS }).catch((error: unknown) => {
      if (!(error instanceof ActorlogError && error.retriable)) throw error
      // One broker's health check must not fail because another is down.
      print(call, `${broker} -> ERROR: ${error.message}`)
    })
    if (ranges === undefined) continue
    const lines = API_KEYS.flatMap((api) => {
      const range = ranges.find(({ apiKey }) => apiKey === api.key)
      const isShown = range !== undefined || (api.listeners.includes('broker') && api.advertised)
      return isShown ? [`\t${api.name}(${api.key}): ${versionsOf(api, range)}`] : []
    })
    print(call, `${broker} -> (`, lines.join(',\n'), ')')
  }
}

function versionsOf({ versions }: ApiKey, range: ApiVersionRange | undefined): string {
  if (range === undefined) return 'UNSUPPORTED'
  const { minVersion: min, maxVersion: max } = range
  return `${min === max ? min : `${min} to ${max}`} [usable: ${Math.min(max, versions[1])}]`
}
