// The thread of `openMongo`: runs queries on a copy of the user's collections in memory.

import { workerData } from 'node:worker_threads'
import type { MongoAddress } from '@actorlog/chaos-run'
import initSqlJs from 'sql.js/dist/sql-wasm-inline.js'
import { CollectionTables } from './collection-tables.ts'
import { LargeCollections } from './large-collections.ts'
import { connectMongo, contentsOf } from './mongodb.ts'
import { serveQueries } from './serve-queries.ts'

const address: MongoAddress = workerData

// A failure to connect ends the thread with that error.
void Promise.all([initSqlJs(), connectMongo(address)]).then(([{ Database }, client]) => {
  const tables = new CollectionTables()
  const large = new LargeCollections()
  serveQueries(new Database(), async () => {
    const copy = new Database()
    try {
      await tables.fill(copy, contentsOf(client, address.database, large))
    } catch (error) {
      copy.close()
      throw error
    }
    return copy
  })
})
