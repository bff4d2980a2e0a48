// The thread of `sqlite.ts`: runs queries on a copy of the user's file in memory.

import { existsSync } from 'node:fs'
import { parentPort, workerData } from 'node:worker_threads'
import initSqlJs from 'sql.js/dist/sql-wasm-inline.js'
import type { SqliteRequest, SqliteResponse } from './sqlite.ts'
import { committedImage } from './sqlite-image.ts'

const paths: readonly string[] = workerData

void initSqlJs().then(({ Database }) => {
  let database = new Database()
  const answer = ({ sql }: SqliteRequest): SqliteResponse => {
    if (sql !== undefined) {
      const rows = database.exec(sql, null, { useBigInt: true })[0]?.values ?? []
      return { rows: rows.map((row) => row.map((cell) => (cell === null ? null : String(cell)))) }
    }
    // A file that the application has yet to create has no tables.
    const path = paths.find((each) => existsSync(each))
    const image = path === undefined ? undefined : committedImage(path)
    database.close()
    database = new Database(image)
    return { rows: [] }
  }
  parentPort?.on('message', (request: SqliteRequest) => {
    try {
      parentPort?.postMessage(answer(request))
    } catch (error) {
      parentPort?.postMessage({ error: error instanceof Error ? error.message : String(error) })
    }
  })
  parentPort?.postMessage({ rows: [] })
})
