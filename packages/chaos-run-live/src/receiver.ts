// An HTTP server that stands in for an API which the application calls, and keeps each call that would have an effect.

import { once } from 'node:events'
import { createServer } from 'node:http'
import { jsonOf, type Row, type Step } from '@actorlog/chaos-run'
import type { Receiver } from '@actorlog/chaos-run/stores'

const CALLS_MAX = 200_000
/** The id of a record is expected within so much of a body. */
const BODY_BYTES_MAX = 64 * 1024
const BYTES_MAX = 64 * 1024 * 1024
const REUSED_MAX = 3
const READS = ['GET', 'HEAD', 'OPTIONS']

/** Serves until the signal aborts. Of `given`, the URL that the variable had, only the path is kept. */
export async function startReceiver(
  given: string | undefined,
  now: () => number,
  signal: AbortSignal,
): Promise<Receiver> {
  const calls: Row[] = []
  /** The body that came with each key. */
  const bodies = new Map<string, string>()
  const reused: Step[] = []
  let bytes = 0
  const isFull = (): boolean => calls.length >= CALLS_MAX || bytes >= BYTES_MAX
  const server = createServer((request, response) => {
    const { method = '', url = '', headers } = request
    const absentMs = now()
    let value = Buffer.alloc(0)
    request.on('data', (chunk: Buffer) => {
      if (value.length < BODY_BYTES_MAX) value = Buffer.concat([value, chunk])
    })
    request.on('end', () => {
      const line = `${method} ${url}`
      const key = String(headers['idempotency-key'] ?? headers['x-idempotency-key'] ?? '')
      const scope = `${line.replace(/\?.*/s, '')} ${key}`
      const body = key === '' ? '' : canonical(value, headers['content-type'] ?? '')
      const first = bodies.get(scope)
      const isReused = first !== undefined && first !== body
      if (isReused && reused.length < REUSED_MAX)
        reused.push({ atMs: now(), text: `${line} came with the key ${key} and another body` })
      if (!READS.includes(method) && first === undefined && !isFull()) {
        if (key !== '') bodies.set(scope, body)
        bytes += value.length + line.length + scope.length
        const own = key === '' ? [] : [{ key: 'key', value: Buffer.from(key) }]
        calls.push({ key: Buffer.from(line), value, headers: own, absentMs, seenMs: now() })
      }
      // As the IETF's draft on the header has it.
      response.writeHead(isReused ? 422 : 200, { 'content-type': 'application/json' }).end('{}')
    })
  })
  // A connection that the server closed would fail a call without any fault.
  server.keepAliveTimeout = 0
  signal.addEventListener('abort', () => server.closeAllConnections())
  await once(server.listen({ host: '127.0.0.1', port: 0, signal }), 'listening')
  const address = server.address()
  const path = /^https?:\/\/[^/?]*(.*)$/.exec(given ?? '')?.[1] ?? ''
  return {
    url: `http://127.0.0.1:${typeof address === 'object' ? address?.port : ''}${path}`,
    read: () => (isFull() ? 'the receiver has got more calls than it can keep' : calls),
    reused,
  }
}

/** One text for all bodies that have the same JSON or the same form, in whatever order their fields are. */
export function canonical(body: Buffer, type: string): string {
  const text = body.toString('latin1')
  const boundary = /^multipart\/form-data.*boundary="?([^";]+)/i.exec(type)?.[1]
  if (boundary !== undefined) return JSON.stringify(text.split(`--${boundary}`).sort())
  const json = jsonOf({ key: null, value: body.toString(), headers: [] }, 'value')
  if (json !== undefined) return JSON.stringify(json, withSortedFields)
  if (!/x-www-form-urlencoded/i.test(type)) return text
  // As bytes, since the form may not be in UTF-8.
  const decoded = (part: string): string =>
    part
      .replaceAll('+', ' ')
      .replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
  const fields = text.split('&').map((field) => field.split('=').map(decoded))
  return JSON.stringify(fields.sort(([a = ''], [b = '']) => Number(a > b) - Number(a < b)))
}

function withSortedFields(_: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
}
