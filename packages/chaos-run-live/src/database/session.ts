// A connection to a user's database that only reads, whatever kind of database it is.

import type { Cells } from '@actorlog/chaos-run'

/** The server ends a statement after this time. */
export const STATEMENT_MS = 5_000
/** A server that cannot end a statement, or has stopped answering, is left after this time. */
export const RESPONSE_MS: number = 2 * STATEMENT_MS

/** One query runs at a time. */
export interface Session {
  /** Later queries see everything that was committed before this call. */
  refresh?(): Promise<void>
  /** The rows of a `select`, with each value as text. */
  query(sql: string): Promise<readonly Cells[]>
  /** False once the connection has failed, so that a new session is needed. */
  readonly isOpen: boolean
  close(): void
}

/** The options of Node's TLS for one attempt to connect. */
export interface TlsOptions {
  readonly rejectUnauthorized: boolean
  /** Whether the certificate must have the host's name. */
  readonly verifyIdentity: boolean
  readonly ca?: string
  readonly cert?: string
  readonly key?: string
}
