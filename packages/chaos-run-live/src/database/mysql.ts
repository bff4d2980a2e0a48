// Reads MySQL and MariaDB through `mysql2`.

import type { Cells, ServerAddress } from '@actorlog/chaos-run'
import { createConnection, type RowDataPacket } from 'mysql2/promise'
import { RESPONSE_MS, type Session, STATEMENT_MS, type TlsOptions } from './session.ts'

/** Each query is a transaction of its own, so it sees what was committed before it. */
export async function connectMysql(
  { host, port, user = 'root', password = '', database = '' }: ServerAddress,
  tls: TlsOptions | undefined,
): Promise<Session> {
  const connection = await createConnection({
    ...(host.startsWith('/') ? { socketPath: host } : { host, port }),
    ...{ user, password, database, connectTimeout: RESPONSE_MS, ...(tls && { ssl: tls }) },
    rowsAsArray: true,
    typeCast: (field) => field.string('utf8'),
    flags: ['-LOCAL_FILES'],
  })
  let isOpen = true
  const close = (): void => {
    isOpen = false
    connection.destroy()
  }
  connection.on('error', close)
  const query = async (sql: string): Promise<readonly Cells[]> => {
    try {
      return (await connection.query<RowDataPacket[][]>({ sql, timeout: RESPONSE_MS }))[0].map(
        (row) => row.map((cell) => (cell === null ? null : String(cell))),
      )
    } catch (error) {
      // Only an error that the server has sent leaves the connection fit for the next query.
      if (!(error instanceof Error && Reflect.get(error, 'sqlState'))) close()
      throw error
    }
  }
  try {
    const seconds = STATEMENT_MS / 1000
    const [[version] = []] = await query('select version()')
    const limit = version?.includes('MariaDB')
      ? `max_statement_time = ${seconds}`
      : `max_execution_time = ${STATEMENT_MS}`
    await connection.query(`set session autocommit = 1, lock_wait_timeout = ${seconds}, ${limit}`)
    await connection.query('set session transaction isolation level read committed, read only')
  } catch (error) {
    close()
    throw error
  }
  return {
    query,
    get isOpen() {
      return isOpen
    },
    close: () => void connection.end().catch(close),
  }
}
