// Options for connecting to a cluster.

import type { Address } from '@actorlog/io-interfaces'
import type { TlsOptions } from '@actorlog/io-node'
import type { ClientDoors } from './doors.ts'
import type { CallOptions, Duration } from './duration.ts'
import type { ClientEvent } from './events.ts'
import type { SaslOptions } from './security/sasl-options.ts'
import { callOptionNames, type OptionNames } from './unknown-options.ts'

/** Options of `Client.connect`. `timeout` limits connecting; default 10 s, or `requestTimeout` if longer. */
export interface ClientOptions extends CallOptions {
  /** Shown in the brokers' logs and metrics. Default 'actorlog'. */
  readonly clientId?: string
  /** Replaces parts of the environment, as for simulation. Default: Node's TCP, clock and timers. */
  readonly doors?: Partial<ClientDoors>
  /** The timeout of a single request. Default 30 s. */
  readonly requestTimeout?: Duration
  /** Encrypts all connections; `true` trusts the authorities that Node trusts. An address with `SSL://` implies it. */
  readonly tls?: boolean | TlsOptions
  /** Authenticates all connections, and again before their sessions end. */
  readonly sasl?: SaslOptions
  /**
   * Receives what no call reports: retries, failed commits, offset resets, skipped and late records. Left out: they
   * become process warnings, at most one a minute of each type.
   */
  readonly onEvent?: ((event: ClientEvent) => void) | undefined
  /** False for actorlog's own clients, which make no spans or metrics. @internal */
  readonly isTraced?: boolean
  /** The default of its producers' option of this name. @internal */
  readonly allowExpiredTimestamps?: boolean
  /** What its connections call their software in ApiVersions. @internal */
  readonly softwareName?: string
  /** Hears the name of each request that is sent. @internal */
  readonly onRequest?: (api: string) => void
}

/** The ids of spans are random, so a simulation, which brings its own random numbers, has none. */
export function isTraced(options: ClientOptions): boolean {
  return options.isTraced ?? options.doors?.random === undefined
}

export const clientOptionNames: OptionNames<ClientOptions> = {
  ...callOptionNames,
  clientId: true,
  doors: true,
  requestTimeout: true,
  tls: true,
  sasl: true,
  onEvent: true,
  isTraced: true,
  allowExpiredTimestamps: true,
  softwareName: true,
  onRequest: true,
}

export const tlsOptionNames: OptionNames<TlsOptions> = {
  ca: true,
  cert: true,
  key: true,
  pfx: true,
  passphrase: true,
  servername: true,
  verifyHostname: true,
  rejectUnauthorized: true,
}

/** `'host:port,host:port'`, or a list of such strings and address objects. The default port is 9092. */
export type Bootstrap = string | readonly (string | Address)[]
