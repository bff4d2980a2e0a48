// Reads SQLite, or a copy of MongoDB in SQLite, in a thread of its own, which can be ended when a query
// takes too long, and holds up no broker.

import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import type { Cells, FileAddress, MongoAddress } from '@actorlog/chaos-run'
import { RESPONSE_MS, type Session } from './session.ts'

/** Without a query, the thread makes its copy anew. */
export type SqliteRequest = { readonly sql?: string }

export type SqliteResponse = { readonly rows: readonly Cells[] } | { readonly error: string }

/** Resolves when the thread has loaded SQLite. The file need not exist yet. */
export function openSqlite({ paths }: FileAddress): Promise<Session> {
  return sessionWith(
    new Worker(new URL('./sqlite-worker.ts', import.meta.url), { workerData: paths }),
    RESPONSE_MS,
  )
}

/** Resolves when the thread has connected. A copy takes several statements, each with its own limit. */
export function openMongo(address: MongoAddress): Promise<Session> {
  return sessionWith(
    new Worker(new URL('./mongodb-worker.ts', import.meta.url), { workerData: address }),
    3 * RESPONSE_MS,
  )
}

async function sessionWith(worker: Worker, limitMs: number): Promise<Session> {
  let isOpen = true
  const close = (): void => {
    isOpen = false
    void worker.terminate()
  }
  worker.on('error', close)
  await once(worker, 'message')
  const ask = async (request: SqliteRequest): Promise<readonly Cells[]> => {
    const signal = AbortSignal.timeout(limitMs)
    worker.postMessage(request)
    const messages = await once(worker, 'message', { signal }).catch((error: unknown) => {
      close()
      throw signal.aborted ? new Error(`a query took more than ${limitMs / 1000} s`) : error
    })
    const response: SqliteResponse = messages[0]
    if ('error' in response) throw new Error(response.error)
    return response.rows
  }
  return {
    refresh: async () => void (await ask({})),
    query: (sql) => ask({ sql }),
    get isOpen() {
      return isOpen
    },
    close,
  }
}
