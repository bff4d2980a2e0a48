// One request of the Engine API with its response.

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Writable } from 'node:stream'
import { finished } from 'node:stream/promises'
import type { Engine } from '../containers/engine.ts'
import type { Output } from '../containers/processes.ts'
import { EngineError, LimitError } from '../decisions/errors.ts'
import { filterOf, type Listed } from '../decisions/filters.ts'
import { JSON_BYTES_MAX, OUTPUT_BYTES_MAX } from '../decisions/limits.ts'
import { filtersOf } from '../decisions/requests.ts'

/** What a route gets. */
export interface Exchange {
  readonly engine: Engine
  readonly request: IncomingMessage
  readonly response: ServerResponse
  /** The part of the path that `*` stands for. */
  readonly key: string
  readonly query: URLSearchParams
  /** Aborts when the client has gone. */
  readonly signal: AbortSignal
  /** The connection, if the client has asked to take it over. Such a request's body is not read. */
  readonly upgraded: Writable | undefined
}

/** A status with its JSON, or undefined from a route that has written the response itself. */
export type Reply = readonly [status: number, body?: unknown] | undefined

/** Routes by their method and path. */
export type Routes = Readonly<Record<string, (exchange: Exchange) => Reply | Promise<Reply>>>

/** A body over the limit is read to its end and dropped, since clients read no response while they send. */
export async function bodyOf({ request, engine }: Exchange, bytesMax: number): Promise<Buffer> {
  const chunks: Buffer[] = []
  let bytes = 0
  try {
    for await (const chunk of request.iterator({ destroyOnReturn: false })) {
      if (bytes + chunk.length > bytesMax)
        throw new LimitError(bytesMax, 'bytes in the body of this request')
      engine.quota.add(chunk.length)
      bytes += chunk.length
      chunks.push(chunk)
    }
    return Buffer.concat(chunks)
  } catch (error) {
    await finished(request.resume())
    throw error
  } finally {
    engine.quota.add(-bytes)
  }
}

export async function jsonOf(exchange: Exchange): Promise<unknown> {
  return parseJson((await bodyOf(exchange, JSON_BYTES_MAX)).toString())
}

export function isOn({ query }: Exchange, name: string): boolean {
  return !/^(|0|no|false|none)$/i.test(query.get(name) ?? '')
}

export function filtered<T extends Listed>({ query }: Exchange, items: Iterable<T>): T[] {
  return [...items].filter(filterOf(parseJson(query.get('filters') ?? '')))
}

export function hasFilter({ query }: Exchange, name: string): boolean {
  return filtersOf(parseJson(query.get('filters') ?? '')).some(([it]) => it === name)
}

/** Begins a response of output. Without a terminal, each write has a header with its stream and its length. */
export function openStream({ response, upgraded }: Exchange, hasTty: boolean): Output {
  const type = `application/vnd.docker.${hasTty ? 'raw' : 'multiplexed'}-stream`
  if (upgraded)
    response.writeHead(101, 'UPGRADED', {
      'Content-Type': type,
      Connection: 'Upgrade',
      Upgrade: 'tcp',
    })
  else response.writeHead(200, { 'Content-Type': type })
  response.flushHeaders()
  const target = upgraded ?? response
  return (stream, data) => {
    if (target.destroyed || target.writableEnded || data.length === 0) return
    if (target.writableLength > OUTPUT_BYTES_MAX)
      throw new LimitError(OUTPUT_BYTES_MAX, 'bytes of unread output')
    const header = Buffer.from([stream, 0, 0, 0, 0, 0, 0, 0])
    header.writeUInt32BE(Buffer.byteLength(data), 4)
    target.write(hasTty ? data : Buffer.concat([header, Buffer.from(data)]))
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text || '{}')
  } catch {
    throw new EngineError(400, 'invalid request: it is not JSON')
  }
}
