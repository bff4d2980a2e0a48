// The thread of `sqlite.ts`: runs queries on a copy of the user's file in memory.

import { existsSync } from 'node:fs'
import { workerData } from 'node:worker_threads'
import initSqlJs from 'sql.js/dist/sql-wasm-inline.js'
import { serveQueries } from './serve-queries.ts'
import { committedImage } from './sqlite-image.ts'

const paths: readonly string[] = workerData

void initSqlJs().then(({ Database }) => {
  serveQueries(new Database(), () => {
    // A file that the application has yet to create has no tables.
    const path = paths.find((each) => existsSync(each))
    return new Database(path === undefined ? undefined : committedImage(path))
  })
})
