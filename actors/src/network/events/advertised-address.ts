// Decides whether the address that a broker advertises is the address on which a client has reached it.
import type { Address } from '@actorlog/io-interfaces'

const LOOPBACK: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '::1', '::ffff:127.0.0.1'])

/** How a connection has arrived. */
export interface Arrival {
  /** With the port that it is bound to. */
  readonly listener: Address
  readonly peerHost: string
}

/** The advertised address as text. Undefined if the connection proves that its client can reach that address. */
export function unprovenAddress(
  { host, port }: Address,
  { listener, peerHost }: Arrival,
): string | undefined {
  const isLocal = LOOPBACK.has(peerHost) || LOOPBACK.has(listener.host)
  const isSameHost = LOOPBACK.has(host) ? isLocal : host === listener.host || host === peerHost
  if (isSameHost && port === listener.port) return undefined
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}
