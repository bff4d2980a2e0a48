// Reads PostgreSQL through `pg`.

import { userInfo } from 'node:os'
import { quoted, type ServerAddress } from '@actorlog/chaos-run'
import pg from 'pg'
import { RESPONSE_MS, type Session, STATEMENT_MS, type TlsOptions } from './session.ts'

/** The settings last for one transaction: a pooler such as PgBouncer gives the connection to the application next. */
export async function connectPostgres(
  { host, port, user = userInfo().username, password, database, schemas }: ServerAddress,
  tls: TlsOptions | undefined,
): Promise<Session> {
  const ssl = tls && {
    ...tls,
    ...(!tls.verifyIdentity && { checkServerIdentity: () => undefined }),
  }
  const client = new pg.Client({
    ...{ host, port, user, password, database, ssl: ssl ?? false, application_name: 'actorlog' },
    ...{ connectionTimeoutMillis: RESPONSE_MS, query_timeout: RESPONSE_MS },
    types: { getTypeParser: () => String },
  })
  let isOpen = true
  const close = (): void => {
    isOpen = false
    client.connection.stream.destroy()
  }
  client.on('error', close)
  let needsPassword = false
  client.connection.once('authenticationSASL', () => {
    needsPassword = password === undefined
  })
  await client.connect().catch((error: unknown) => {
    close()
    throw needsPassword ? new Error('it asks for a password, and the address has none') : error
  })
  const path = schemas.map((each) => quoted('postgres', each)).join(', ')
  const begin = [
    'begin read only',
    `set local statement_timeout = ${STATEMENT_MS}`,
    // A policy would hide rows in silence. This way the query fails.
    'set local row_security = off',
    ...(path === '' ? [] : [`set local search_path = ${path}`]),
  ].join('; ')
  return {
    async query(text) {
      try {
        await client.query(begin)
        // The extended protocol takes a single statement.
        const query = { text, rowMode: 'array', queryMode: 'extended' } as const
        return (await client.query<(string | null)[]>(query)).rows
      } finally {
        await client.query('rollback').catch(close)
      }
    },
    get isOpen() {
      return isOpen
    },
    close: () => void client.end().catch(close),
  }
}
