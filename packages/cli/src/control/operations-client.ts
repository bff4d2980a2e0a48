// The client of the routes for actors and brokers. The caller's signal ends a request, and the error of a refusal keeps
// the cluster's code and hint.

import type { IncomingMessage } from 'node:http'
import { createInterface } from 'node:readline'
import { json } from 'node:stream/consumers'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { type ControlTarget, send, silent } from './control-client.ts'

/** A request; values of the query that are undefined are left out. */
export interface Operation {
  readonly method: 'GET' | 'POST' | 'DELETE'
  readonly path: string
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>
  readonly body?: object
  readonly signal?: AbortSignal | undefined
}

/** The cluster's answer; rejects with the signal's reason if that aborts. */
export async function operate<Answer>(file: ControlTarget, operation: Operation): Promise<Answer> {
  const response = await accepted(file, operation)
  return (await json(response).catch((cause) => lost(file, operation, cause))) as Answer
}

/** Resolves once the cluster has accepted the request, with the values of its answer's lines. */
export async function follow<Value>(
  file: ControlTarget,
  operation: Operation,
): Promise<AsyncIterable<Value>> {
  const input = await accepted(file, operation)
  return {
    async *[Symbol.asyncIterator]() {
      try {
        for await (const line of createInterface({ input })) yield JSON.parse(line) as Value
      } catch (cause) {
        lost(file, operation, cause)
      } finally {
        input.destroy()
      }
    },
  }
}

async function accepted(file: ControlTarget, operation: Operation): Promise<IncomingMessage> {
  const { query = {}, signal = new AbortController().signal } = operation
  const search = new URLSearchParams()
  for (const [name, value] of Object.entries(query))
    if (value !== undefined) search.set(name, String(value))
  const request = { ...operation, path: `${operation.path}?${search}` }
  const failed = (cause: unknown): never => lost(file, operation, cause)
  const response = await send(file, request, signal).catch(failed)
  if (response.statusCode === 200) return response
  throw refusal(response.statusCode, await json(response).catch(failed))
}

function lost(file: ControlTarget, { signal }: Operation, cause: unknown): never {
  signal?.throwIfAborted()
  throw silent(file, cause)
}

function refusal(status: number | undefined, body: unknown): CommandError {
  const { error = `HTTP status ${status}`, code = 'REFUSED', hint } = Object(body)
  const byStatus =
    status === 404 ? exitCodes.notFound : status === 400 ? exitCodes.usage : undefined
  const exitCode = code === 'PORT_IN_USE' ? exitCodes.taken : (byStatus ?? exitCodes.clusterError)
  const why = hint === undefined ? [] : [String(hint)]
  return new CommandError(String(error), { code: String(code), exitCode, why })
}
