// Answers the requests of `sqlite.ts` in a thread that has a copy of a database.

import { parentPort } from 'node:worker_threads'
import type { Database } from 'sql.js/dist/sql-wasm-inline.js'
import type { SqliteRequest, SqliteResponse } from './sqlite.ts'

/** Each result of `copy` takes the place of the database before it. */
export function serveQueries(empty: Database, copy: () => Database | Promise<Database>): void {
  let database = empty
  const answer = async ({ sql }: SqliteRequest): Promise<SqliteResponse> => {
    if (sql !== undefined) {
      const rows = database.exec(sql, null, { useBigInt: true })[0]?.values ?? []
      return { rows: rows.map((row) => row.map((cell) => (cell === null ? null : String(cell)))) }
    }
    const next = await copy()
    database.close()
    database = next
    return { rows: [] }
  }
  parentPort?.on('message', async (request: SqliteRequest) => {
    try {
      parentPort?.postMessage(await answer(request))
    } catch (error) {
      parentPort?.postMessage({ error: error instanceof Error ? error.message : String(error) })
    }
  })
  parentPort?.postMessage({ rows: [] })
}
