// What a listener is: its addresses, and how its clients authenticate. Plain JSON, since it crosses threads and
// processes. It holds keys and passwords, so it is never logged or shown.
import type { JwtOptions, TlsServerOptions } from '@actorlog/io-interfaces'

/** In the order of Kafka's ids for them. */
export const SECURITY_PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const
export type SecurityProtocol = (typeof SECURITY_PROTOCOLS)[number]

export const SASL_MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const
export type SaslMechanism = (typeof SASL_MECHANISMS)[number]

/** For the cluster's own commands, where they cannot use the first listener: on loopback, with a random password. */
export const ADMIN_LISTENER = 'ACTORLOG_ADMIN'

/** One listener of a broker. */
export interface ListenerOptions {
  readonly name: string
  readonly protocol: SecurityProtocol
  /** The address to bind. */
  readonly host: string
  /** 0 chooses a free one. */
  readonly port: number
  readonly advertisedHost: string
  /** Left out: the port that is bound. */
  readonly advertisedPort?: number | undefined
  readonly tls?: TlsServerOptions | undefined
  /** `ssl.principal.mapping.rules`. */
  readonly principalRules?: string | undefined
  readonly sasl?: SaslOptions | undefined
}

/** How a listener authenticates by SASL. */
export interface SaslOptions {
  /** The enabled mechanisms, with `connections.max.reauth.ms` for each. */
  readonly mechanisms: readonly { readonly name: SaslMechanism; readonly reauthMs: number }[]
  /** Users from the configuration. For SCRAM, a credential in the metadata log takes precedence. */
  readonly users: readonly StaticUser[]
  /** Left out: OAUTHBEARER takes unsigned tokens, like Kafka's validator for development. */
  readonly jwt?: JwtOptions | undefined
  /** The largest frame before authentication. */
  readonly frameBytesMax: number
  /** The pause before a failure is answered, which slows down guessing. */
  readonly failureDelayMs: number
}

/** A user whose password is in the configuration. */
export interface StaticUser {
  readonly name: string
  readonly password: string
  /** For PLAIN. Left out: `User:` and the name. */
  readonly principal?: string
  readonly mechanisms: readonly SaslMechanism[]
}
