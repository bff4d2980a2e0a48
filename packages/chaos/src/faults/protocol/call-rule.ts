// What all faults of requests have in common: selecting the requests that the target means, and reporting each action.
import { API_KEYS, apiKeyOf } from '@actorlog/protocol'
import type { CallTarget, Target } from '../../plan/target.ts'
import type { Call, CallFate } from '../../world/calls.ts'
import type { Removal } from '../../world/hook.ts'
import type { World } from '../../world/world.ts'
import type { BegunFault } from '../fault.ts'

/** Keys of the APIs that faults refer to. */
export const API = {
  produce: 0,
  fetch: 1,
  listOffsets: 2,
  metadata: 3,
  offsetCommit: 8,
  offsetFetch: 9,
  findCoordinator: 10,
  joinGroup: 11,
  heartbeat: 12,
  syncGroup: 14,
  apiVersions: 18,
  addPartitionsToTxn: 24,
  endTxn: 26,
} as const

/**
 * Asks `fateOf` about each request that the target means. With `only`, a fault acts on just these APIs, even if the
 * target names another one. A target that does not describe calls means every request.
 */
export function callRule<Params>(
  { calls, cluster }: World,
  fault: BegunFault<Params>,
  fateOf: (call: Call) => CallFate | undefined,
  only?: readonly number[],
): Removal {
  const target = callsOf(fault.target)
  const keys = keysOf(target.api, only)
  const brokers = target.broker === undefined ? undefined : new Set(fault.brokers())
  let matches = 0
  return calls.requests.add((call) => {
    const api = apiKeyOf(call.apiKey)
    if (api === undefined || keys?.has(api.key) === false) return undefined
    if (!isMeant(call, target) || brokers?.has(call.broker) === false) return undefined
    const { topic } = target
    if (topic !== undefined && !namesTopic(call.body, topic, cluster.topicId?.(topic)))
      return undefined
    matches++
    if (target.nth !== undefined && matches !== target.nth) return undefined
    if (target.eachNth !== undefined && matches % target.eachNth !== 0) return undefined
    if (target.rate !== undefined && fault.random.next() >= target.rate) return undefined
    const fate = fateOf(call)
    if (fate !== undefined) fault.fired(`${call.from} > broker-${call.broker}, ${api.name}`)
    return fate
  })
}

/** Undefined means all. */
function keysOf(
  named: string | undefined,
  only: readonly number[] | undefined,
): ReadonlySet<number> | undefined {
  const key = API_KEYS.find(({ name }) => name === named)?.key
  if (key !== undefined && (only === undefined || only.includes(key))) return new Set([key])
  return only === undefined ? undefined : new Set(only)
}

function isMeant(call: Call, target: Partial<CallTarget>): boolean {
  if (target.plane !== undefined && target.plane !== call.plane) return false
  if (target.clientId !== undefined && target.clientId !== call.clientId) return false
  return target.client === undefined || call.from === `client-${target.client}`
}

function callsOf(target: Target): Partial<CallTarget> {
  if ('client' in target && target.client !== 'any') return { client: target.client }
  if (!('calls' in target)) return {}
  const { api } = target.calls
  const isKnown = api === 'any' || API_KEYS.some(({ name }) => name === api)
  if (!isKnown) throw new RangeError(`no API is called ${api}`)
  return target.calls
}

/** Requests list their topics at the top, or below their groups, by name or by id. */
function namesTopic(value: unknown, topic: string, id: string | undefined, list = ''): boolean {
  if (Array.isArray(value)) return value.some((each) => namesTopic(each, topic, id, list))
  const isTopic = /topic/i.test(list) && list !== 'forgottenTopicsData'
  if (typeof value === 'string') return isTopic && value === topic
  if (typeof value !== 'object' || value === null) return false
  return Object.entries(value).some(([name, field]) => {
    if (Array.isArray(field)) return namesTopic(field, topic, id, name)
    if (!isTopic) return false
    return name === 'topicId' ? field === id : ['name', 'topic'].includes(name) && field === topic
  })
}
