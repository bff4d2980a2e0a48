// The protection that a data directory asks for, and that which a cluster enforces.

import { ADMIN_LISTENER } from '@actorlog/access'
import { plural } from '@actorlog/io-interfaces/wording'
import type { ClusterOptions } from './cluster-options.ts'
import type { ListenerAddresses } from './listeners.ts'

/** What keeps a client from the data. */
export type Protection = 'authentication' | 'acls'

type Listener = Pick<ListenerAddresses, 'name' | 'protocol'> & {
  readonly requiresCertificate?: boolean
}

interface Status {
  readonly keptRecords: Readonly<Record<string, number>>
  readonly hasAuthorizer?: boolean
}

/** What a cluster with these options enforces. */
export function protectionOf({
  properties,
  listeners = [],
}: Pick<ClusterOptions, 'properties' | 'listeners'>): Protection[] {
  const described = listeners.map((it) => ({
    ...it,
    requiresCertificate: it.tls?.clientAuth === 'required',
  }))
  const found: Protection[] = authenticates(described) ? ['authentication'] : []
  return properties['authorizer.class.name']?.trim() ? [...found, 'acls'] : found
}

/** The warnings for the statuses of a cluster's brokers. */
export function unenforcedWarnings(
  statuses: readonly Status[],
  listeners: readonly Listener[] = [],
): string[] {
  const isAuthenticated = authenticates(listeners)
  const warning = (type: string, what: string, text: (found: string) => string): string[] => {
    const count = countOf(statuses, type)
    if (count === 0) return []
    return [text(`the data directory holds ${plural(count, what)}`)]
  }
  const unauthenticated = (found: string): string =>
    `CLIENTS ARE NOT AUTHENTICATED: ${found}, but no client is asked for a password`
  return [
    ...(statuses.some((it) => it.hasAuthorizer)
      ? []
      : warning('accessControlEntry', 'ACL', (found) => {
          return `ACCESS IS NOT CONTROLLED: ${found}, but every client may read, write and delete everything; add --acl`
        })),
    ...(isAuthenticated ? [] : warning('userScramCredential', 'SCRAM credential', unauthenticated)),
    ...(isAuthenticated ? [] : warning('delegationToken', 'delegation token', unauthenticated)),
  ]
}

function authenticates(listeners: readonly Listener[]): boolean {
  const ofClients = listeners.filter(({ name }) => name !== ADMIN_LISTENER)
  return (
    ofClients.some((it) => it.protocol.startsWith('SASL')) ||
    (ofClients.length > 0 && ofClients.every((it) => it.requiresCertificate))
  )
}

function countOf(statuses: readonly Status[], type: string): number {
  return Math.max(0, ...statuses.map(({ keptRecords }) => keptRecords[type] ?? 0))
}
