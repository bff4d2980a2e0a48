// How the commands, and the library's own client, get into a cluster that they started.
import type { ListenerAddresses } from '@actorlog/broker'
import type { ClientOptions } from '@actorlog/client'

/** The listener to use, and its credentials. */
export interface OwnClient {
  readonly listener: string
  /** The authority to trust, as PEM; left out: no TLS. */
  readonly ca?: string | undefined
  readonly sasl?: {
    readonly mechanism: 'PLAIN'
    readonly username: string
    readonly password: string
  }
}

/** The arguments of `Client.connect` for a cluster with these listeners. */
export function ownConnection(
  own: OwnClient,
  listeners: readonly ListenerAddresses[] = [],
): [servers: string, options: ClientOptions] {
  const { ca, sasl } = own
  const servers = listeners.find(({ name }) => name === own.listener)?.bootstrapServers ?? ''
  return [servers, { ...(ca === undefined ? {} : { tls: { ca } }), ...(sasl && { sasl }) }]
}

/** The same credentials as client properties; undefined if none are needed. */
export function ownProperties({ ca, sasl }: OwnClient): Record<string, string> | undefined {
  const tls = ca === undefined ? {} : { 'ssl.ca.pem': ca }
  if (sasl === undefined)
    return ca === undefined ? undefined : { 'security.protocol': 'SSL', ...tls }
  return {
    'security.protocol': ca === undefined ? 'SASL_PLAINTEXT' : 'SASL_SSL',
    'sasl.mechanism': sasl.mechanism,
    'sasl.username': sasl.username,
    'sasl.password': sasl.password,
    ...tls,
  }
}
