// Reads SQLite in a thread of its own, which can be ended when a query takes too long, and holds up no broker.

import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import type { Cells, FileAddress } from '@actorlog/chaos/application'
import { RESPONSE_MS, type Session } from './session.ts'

/** Without a query, the thread copies the file anew. */
export type SqliteRequest = { readonly sql?: string }

export type SqliteResponse = { readonly rows: readonly Cells[] } | { readonly error: string }

/** Resolves when the thread has loaded SQLite. The file need not exist yet. */
export async function openSqlite({ paths }: FileAddress): Promise<Session> {
  const worker = new Worker(new URL('./sqlite-worker.js', import.meta.url), { workerData: paths })
  let isOpen = true
  const close = (): void => {
    isOpen = false
    void worker.terminate()
  }
  worker.on('error', close)
  await once(worker, 'message')
  const ask = async (request: SqliteRequest): Promise<readonly Cells[]> => {
    const signal = AbortSignal.timeout(RESPONSE_MS)
    worker.postMessage(request)
    const messages = await once(worker, 'message', { signal }).catch((error: unknown) => {
      close()
      throw signal.aborted ? new Error(`a query took more than ${RESPONSE_MS / 1000} s`) : error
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
