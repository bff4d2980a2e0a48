// Connects to a database with the driver of its kind, which is loaded only then.

import { readFileSync } from 'node:fs'
import type { DatabaseAddress, ServerAddress } from '@actorlog/chaos/application'
import type { Session, TlsOptions } from './session.ts'

/** Rejects if the database cannot be reached. */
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
