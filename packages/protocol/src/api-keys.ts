// Key, name and versions of every API, without its codec: enough for ApiVersions, for headers, and to decide whether to
// accept a request.
import { API_KEYS } from './generated/api-keys.ts'

/** Properties of an API that are available before its codec is loaded. */
export interface ApiKey {
  readonly key: number
  readonly name: string
  /** The versions of Kafka 4 that the codec supports. */
  readonly versions: readonly [min: number, max: number]
  /** The newest finished version of Kafka 4.3; -1 for an API that came after it. */
  readonly latestStable: number
  /** The first version with compact lengths and tagged fields. */
  readonly flexibleFrom: number
  readonly listeners: readonly ('broker' | 'controller')[]
  /** The versions that a stock Kafka 4.3 broker advertises to clients; Produce from 0, see KAFKA-18659. */
  readonly advertised: readonly [min: number, max: number] | undefined
  /** Requires CLUSTER_ACTION: only used between brokers. */
  readonly clusterAction: boolean
  readonly forwardedToController: boolean
}

const byKey: readonly (ApiKey | undefined)[] = tableOf(API_KEYS)

export { API_KEYS }

/** The API with that key; undefined if it is unknown. */
export function apiKeyOf(key: number): ApiKey | undefined {
  return byKey[key]
}

/** For messages: `Metadata`, or `API 999` for a key that Kafka does not have. */
export function apiName(key: number): string {
  return apiKeyOf(key)?.name ?? `API ${key}`
}

function tableOf(keys: readonly ApiKey[]): (ApiKey | undefined)[] {
  const table: (ApiKey | undefined)[] = []
  for (const key of keys) {
    while (table.length < key.key) table.push(undefined)
    table.push(key)
  }
  return table
}
