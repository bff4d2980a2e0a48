// Tells the clients apart that share an id, such as their library's default, by what they do and for which group.
import type { HistoryEvent } from '@actorlog/broker'
import { groupBy, keyOf } from '@actorlog/cluster-history/facts'

const ADMIN_KINDS: ReadonlySet<HistoryEvent['kind']> = new Set([
  'topic-deleted',
  'partitions-added',
  'records-deleted',
  'offset-deleted',
  'share-offsets-deleted',
  'group-deleted',
])
const CONSUMER_KINDS: ReadonlySet<HistoryEvent['kind']> = new Set([
  'positioned',
  'sent',
  'held-back',
  'below-minimum',
  'acknowledged',
  'unacknowledged',
  'archived',
  'joining',
  'joined',
  'assigned',
  'left',
  'disconnected',
  'removed',
])
const PRODUCER_APIS = /^(Produce|InitProducerId|Add\w+ToTxn|TxnOffsetCommit|EndTxn)$/
const CONSUMER_APIS = /^((Share)?Fetch|ShareAcknowledge|(Join|Sync)Group|\w*Heartbeat)$/

/**
 * The result gives the role of an event's client, such as `producer`. Any client may ask for metadata or offsets, so
 * such an event has a role only if its client id, or that id with its group, has no second role.
 */
export function clientRoles(
  events: readonly HistoryEvent[],
): (event: HistoryEvent) => string | undefined {
  const known = events.flatMap((event) => {
    const role = ownRole(event)
    return role === undefined ? [] : [{ client: event.client, group: event.group, role }]
  })
  const onlyRoles = new Map<string, string>()
  for (const [key, same] of [
    ...groupBy(known, (it) => [it.client]),
    ...groupBy(known, (it) => [it.client, it.group]),
  ])
    if (same.every(({ role }) => role === same[0].role)) onlyRoles.set(key, same[0].role)
  return (event) => {
    const { client, group } = event
    return (
      ownRole(event) ?? onlyRoles.get(group === undefined ? keyOf(client) : keyOf(client, group))
    )
  }
}

function ownRole(event: HistoryEvent): string | undefined {
  if (event.client === undefined) return undefined
  const consumer =
    event.group === undefined ? 'consumer' : `consumer in ${JSON.stringify(event.group)}`
  switch (event.kind) {
    case 'written':
    case 'transaction-ended':
      return 'producer'
    case 'committed':
      if (event.transactionalId !== undefined) return 'producer'
      return event.isByMember ? consumer : undefined
    case 'topic-created':
      return event.isAutoCreated ? undefined : 'admin'
    case 'refused':
      if (PRODUCER_APIS.test(event.api)) return 'producer'
      return CONSUMER_APIS.test(event.api) ? consumer : undefined
    default:
      if (ADMIN_KINDS.has(event.kind)) return 'admin'
      return CONSUMER_KINDS.has(event.kind) ? consumer : undefined
  }
}
