// Connects to a database with the driver of its kind, which is loaded only then.

import type { DatabaseAddress } from '@actorlog/chaos-run'
import type { Session } from './session.ts'
import { tlsOptions } from './tls-options.ts'

/** Rejects if the database cannot be reached. */
export async function openSession(address: DatabaseAddress): Promise<Session> {
  if (address.dialect === 'sqlite') return (await import('./sqlite.ts')).openSqlite(address)
  if (address.dialect === 'mongodb') return (await import('./sqlite.ts')).openMongo(address)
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
