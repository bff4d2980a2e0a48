// Asks MongoDB for the transactions whose client is gone. A transaction there belongs to a session, so the server keeps
// its locks until `transactionLifetimeLimitSeconds`. PostgreSQL and MySQL roll back when the connection closes.

import type { MongoAddress, RunWorld } from '@actorlog/chaos-run'
import { type MongoClient, MongoServerError } from 'mongodb'
import { messageOf, type RunContext } from '../run-context.ts'
import { connectMongo } from './mongodb.ts'
import { STATEMENT_MS } from './session.ts'

const UNAUTHORIZED = 13

/** The fields of `$currentOp` that are read. */
interface Operation {
  readonly type: string
  readonly connectionId?: number
  readonly transaction?: { readonly timeOpenMicros?: number }
}

/** Connects at the first call, until the signal aborts. A server that cannot be asked gives one warning. */
export function abandonedTransactions(
  addresses: readonly MongoAddress[],
  { signal, warn }: Pick<RunContext, 'signal' | 'warn'>,
): NonNullable<RunWorld['abandonedTransactions']> {
  const readers = addresses.map((address) => {
    let client: Promise<MongoClient> | undefined
    let hasWarned = false
    signal.addEventListener('abort', () => void client?.then((it) => it.close()).catch(() => {}))
    return async (): Promise<number[]> => {
      if (signal.aborted) return []
      client ??= connectMongo(address)
      return await client.then(operationsOf).then(agesOf, (error: unknown) => {
        if (!hasWarned && !signal.aborted)
          warn(
            `MongoDB does not list its transactions, so the locks of a dead client are not waited out: ${messageOf(error)}`,
          )
        hasWarned = true
        return []
      })
    }
  })
  return async () => (await Promise.all(readers.map((read) => read()))).flat()
}

/** Without the privilege `inprog`, only those of the same user. */
async function operationsOf(client: MongoClient): Promise<Operation[]> {
  const list = (allUsers: boolean): Promise<Operation[]> =>
    client
      .db('admin')
      .aggregate<Operation>(
        [
          { $currentOp: { allUsers, idleConnections: true, idleSessions: true, localOps: true } },
          { $project: { type: 1, connectionId: 1, 'transaction.timeOpenMicros': 1 } },
        ],
        { maxTimeMS: STATEMENT_MS },
      )
      .toArray()
  return await list(true).catch((error: unknown) => {
    if (error instanceof MongoServerError && error.code === UNAUTHORIZED) return list(false)
    throw error
  })
}

/** An idle session names the connection that has used it last. */
function agesOf(operations: readonly Operation[]): number[] {
  const open = new Set(operations.flatMap((it) => (it.type === 'op' ? it.connectionId : [])))
  return operations.flatMap(({ type, connectionId, transaction }) =>
    type === 'idleSession' && transaction?.timeOpenMicros && !open.has(connectionId)
      ? Number(transaction.timeOpenMicros) / 1_000
      : [],
  )
}
