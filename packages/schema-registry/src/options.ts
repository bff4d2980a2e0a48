// How a registry listens and connects. All of it is plain data, so that it can be sent to a thread.

import type { ClientOptions } from '@actorlog/client'
import type { TlsServerOptions } from '@actorlog/io-interfaces'
import type { CompatibilityLevel } from '@actorlog/record-schemas'

/** Where the registry listens. */
export interface ListenOptions {
  /** `localhost` stands for both loopback addresses. */
  readonly host: string
  /** The first free one is used; 0 chooses any. */
  readonly ports: readonly number[]
  /** Serves HTTPS. */
  readonly tls?: TlsServerOptions | undefined
  /** The names that requests may have in `Host`, besides `localhost` and addresses. */
  readonly hostNames?: readonly string[]
}

/** How the brokers are asked who a caller is, and what it may do. */
export interface CallerOptions {
  readonly bootstrapServers: string
  readonly tls?: ClientOptions['tls']
  /** The brokers' SASL mechanisms. Empty: there are no passwords, and every caller is anonymous. */
  readonly mechanisms: readonly string[]
  /** A bearer token that may do everything: for the commands of whoever started the cluster. */
  readonly ownerToken?: string
}

/** The cluster that stores the schemas. */
export interface KafkaOptions {
  readonly bootstrapServers: string
  readonly client?: ClientOptions
  /** Left out: everybody may do everything. */
  readonly callers?: CallerOptions | undefined
  /** The level that applies while the topic stores none. Default: BACKWARD. */
  readonly defaultCompatibility?: CompatibilityLevel | undefined
}
