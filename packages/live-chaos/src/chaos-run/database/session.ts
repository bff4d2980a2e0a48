// A connection to a user's database that only reads, whatever kind of database it is.

import { readFileSync } from 'node:fs'
import type { Cells, DatabaseAddress, ServerAddress } from '@actorlog/chaos/application'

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
  readonly ca?: string
  readonly cert?: string
  readonly key?: string
}

/** Loads the driver, and connects. */
export async function openSession(address: DatabaseAddress): Promise<Session> {
  if (address.dialect === 'sqlite') return (await import('./sqlite.ts')).openSqlite(address)
  const connect =
    address.dialect === 'postgres'
      ? (await import('./postgres.ts')).connectPostgres
      : (await import('./mysql.ts')).connectMysql
  if (address.tls === 'never') return await connect(address, undefined)
  if (address.tls !== 'if-needed') return await connect(address, tlsOptions(address))
  return await connect(address, undefined).catch((error: unknown) =>
    // Most servers have no TLS, so the first error says more.
    connect(address, tlsOptions(address)).catch(() => Promise.reject(error)),
  )
}

function tlsOptions({ tls, tlsFiles }: ServerAddress): TlsOptions {
  const files = Object.entries(tlsFiles).map(([part, path]) => [part, readFileSync(path, 'utf8')])
  return { rejectUnauthorized: tls === 'verified', ...Object.fromEntries(files) }
}
