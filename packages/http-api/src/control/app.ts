// The Hono application behind the HTTP API. It can kill brokers, so every request must carry the token and must not
// come from a page of another origin.

import { timingSafeEqual } from 'node:crypto'
import type { RequestListener } from 'node:http'
import { isRoundedInteger, parseJsonExactly } from '@actorlog/bytes'
import { jsonLine } from '@actorlog/user-io/text'
import { getRequestListener, type HttpBindings } from '@hono/node-server'
import { type Context, Hono } from 'hono'
import { HttpError, httpErrorOf } from './http-error.ts'
import { openApiDocument } from './openapi.ts'
import { type Route, route } from './route.ts'

const defaultBodyBytesMax = 16 * 1024
/** Validation and error messages recurse into a body. */
const bodyDepthMax = 32

type Environment = { Bindings: HttpBindings }

/** Handles the requests of a server at `url`. `isOpen`: other machines reach it too, by names that it cannot know. */
export function requestListener<Reach>(
  context: Reach,
  routes: readonly Route<Reach>[],
  {
    url,
    token,
    isOpen,
  }: { readonly url: string; readonly token: string; readonly isOpen: boolean },
): RequestListener {
  const openApi: Route<Reach> = route({
    method: 'GET',
    path: '/v1/openapi.json',
    summary: 'This document',
    handle: () => openApiDocument([...routes, openApi], url),
  })
  const app = new Hono<Environment>()
  for (const each of [...routes, openApi]) {
    app.on(each.method, each.path, (c) => {
      checkAccess(c, each.isPublic ? undefined : token, isOpen)
      return respond(c, each, context)
    })
  }
  app.all('*', (c) => {
    checkAccess(c, token, isOpen)
    const message = `unknown request: ${c.req.method} ${c.req.path}`
    throw new HttpError(404, 'UNKNOWN_ROUTE', message, 'GET /v1/openapi.json lists the routes')
  })
  app.onError((cause) => {
    const { status, message, code, hint } = httpErrorOf(cause)
    return json({ error: message, code, hint }, status)
  })
  // In a library, the globals Request and Response belong to the user's program.
  return getRequestListener(app.fetch, { overrideGlobalObjects: false })
}

function checkAccess(c: Context<Environment>, token: string | undefined, isOpen: boolean): void {
  // A page can choose a host name that resolves to us, and a browser names the page's origin.
  const { host = '', origin, authorization = '' } = c.env.incoming.headers
  const isLocal = /^(127\.0\.0\.1|localhost):\d+$/.test(host)
  if (!(isLocal || isOpen) || (origin !== undefined && origin !== `http://${host}`)) {
    throw notAllowed('use the host 127.0.0.1; pages of other origins have no access')
  }
  if (token === undefined) return
  const given = Buffer.from(authorization)
  const wanted = Buffer.from(`Bearer ${token}`)
  if (given.length === wanted.length && timingSafeEqual(given, wanted)) return
  throw notAllowed('send the header "Authorization: Bearer TOKEN"')
}

function notAllowed(hint: string): HttpError {
  return new HttpError(401, 'NOT_ALLOWED', 'not allowed', hint)
}

async function respond<Reach>(
  c: Context<Environment>,
  { handle, method, query, body, bodyBytesMax = defaultBodyBytesMax, hasBigints }: Route<Reach>,
  context: Reach,
): Promise<Response> {
  const { incoming, outgoing } = c.env
  const ended = new AbortController()
  outgoing.once('close', () => ended.abort())
  const given = method === 'GET' ? undefined : await jsonBody(incoming, bodyBytesMax, hasBigints)
  if (given !== undefined) {
    // What a route ignored might have been its limit: `DELETE /v1/faults?id=f1`, `?dryRun=true`.
    const [field] = [
      ...(query === undefined ? Object.keys(c.req.query()) : []),
      ...(body === undefined ? Object.keys(given) : []),
    ]
    if (field !== undefined) throw invalid(`${field.slice(0, 100)}: unknown field`)
    const [twice] =
      Object.entries(c.req.queries()).find(([, values = []]) => values.length > 1) ?? []
    if (twice !== undefined) throw invalid(`${twice.slice(0, 100)}: given more than once`)
  }
  const result = await handle({
    ...context,
    params: c.req.param(),
    query: c.req.query(),
    body: given,
    signal: ended.signal,
    afterResponse: (action) => outgoing.once('close', action),
  })
  return result instanceof Response ? result : json(result, 200)
}

async function jsonBody(
  incoming: HttpBindings['incoming'],
  bytesMax: number,
  hasBigints = false,
): Promise<object> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of incoming.iterator({ destroyOnReturn: false })) {
    bytes += chunk.length
    if (bytes > bytesMax) {
      const hint = `a body has at most ${bytesMax} bytes`
      throw new HttpError(400, 'TOO_LARGE', 'the request is too large', hint)
    }
    chunks.push(chunk)
  }
  let body: unknown
  try {
    const text = Buffer.concat(chunks).toString()
    body = bytes === 0 ? {} : parseJsonExactly(text, hasBigints ? undefined : numberOrDigits)
  } catch {
    // Reported below, like any other invalid body.
  }
  if (typeof body !== 'object' || body === null || Array.isArray(body))
    throw invalid('the request is not a JSON object')
  if (isDeeperThan(body, bodyDepthMax))
    throw invalid(`the request is nested more than ${bodyDepthMax} levels deep`)
  return body
}

/** Responses too have such an integer as a string. */
function numberOrDigits(digits: string): number | string {
  return isRoundedInteger(digits) ? digits : Number(digits)
}

function isDeeperThan(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false
  return levels === 0 || Object.values(value).some((each) => isDeeperThan(each, levels - 1))
}

function invalid(message: string): HttpError {
  return new HttpError(400, 'INVALID_ARGUMENT', message)
}

function json(value: unknown, status: number): Response {
  const headers = { 'content-type': 'application/json', 'cache-control': 'no-store' }
  return new Response(jsonLine(value), { status, headers })
}
