// The Hono application: refuses pages of other origins, authenticates the caller, and gives errors the API's form.

import type { IncomingHttpHeaders, RequestListener } from 'node:http'
import { isIP } from 'node:net'
import { InvalidSchemaError } from '@actorlog/record-schemas'
import { getRequestListener, type HttpBindings } from '@hono/node-server'
import { type Context, Hono } from 'hono'
import { type Answer, CONTENT_TYPE, ERROR_CODES, RegistryError } from '../api.ts'
import type { Access } from './access.ts'
import type { Store } from './call.ts'
import { contextPrefixOf } from './request.ts'
import { routes } from './routes.ts'

/** What the requests share. */
export interface AppContext {
  /** Connects at its first call, and again after a failure. */
  readonly store: () => Promise<Store>
  readonly access: Access
  readonly hostNames: readonly string[]
  /** Beyond loopback, names without a dot count as ours too: containers have them, and no web site does. */
  readonly isOpen: boolean
  readonly warn: (message: string) => void
  readonly onAnswer?: AnswerListener | undefined
}

/** Called before the response is sent, with the request's header `authorization`. */
export type AnswerListener = (answer: Answer, authorization: string | undefined) => void

interface Env {
  Bindings: HttpBindings
  Variables: { subject: string | undefined }
}
type HttpContext = Context<Env>

const TEXT_MAX = 1_000

export function requestListener(context: AppContext): RequestListener {
  // In a library, the globals Request and Response belong to the user's program.
  return getRequestListener(application(context).fetch, { overrideGlobalObjects: false })
}

export function application(context: AppContext): Hono<Env> {
  const { store, access, warn, onAnswer } = context
  const answered = (c: HttpContext, error?: RegistryError): void => {
    const { req } = c
    const request = `${req.method} ${req.path}`.slice(0, TEXT_MAX)
    const refusal = error && { error: error.code, reason: error.message.slice(0, TEXT_MAX) }
    const subject = c.get('subject')?.slice(0, TEXT_MAX)
    onAnswer?.({ request, subject, refusal }, req.header('authorization'))
  }
  const refuse = (c: HttpContext, error: RegistryError): Response => {
    answered(c, error)
    return errorResponse(error)
  }
  const app = new Hono<Env>({ strict: false })
  app.use(async (c, next) => {
    checkOrigin(c.env.incoming.headers, context)
    await next()
  })
  // A client is confined to a context by a URL that ends with it.
  const inContext = Object.entries(routes)
    .filter(([path]) => path !== '/')
    .map(([path, methods]) => [`/contexts/:within${path}`, methods] as const)
  for (const [path, methods] of [...Object.entries(routes), ...inContext]) {
    for (const [method, handle] of Object.entries(methods)) {
      app.on(method, path, async (c) => {
        const { incoming } = c.env
        const params: Record<string, string | undefined> = c.req.param()
        c.set('subject', params['subject'])
        const caller = await access.caller(incoming.headers.authorization)
        const { searchParams: query } = new URL(c.req.url)
        const call = {
          caller,
          incoming,
          params,
          query,
          context: contextPrefixOf(params['within'] ?? ''),
        }
        const body = await handle({ ...call, store: await store() })
        answered(c)
        return body === undefined ? new Response(null, { status: 204 }) : respond(body, 200)
      })
    }
    app.all(path, (c) =>
      refuse(c, new RegistryError('METHOD_NOT_ALLOWED', 'HTTP 405 Method Not Allowed')),
    )
  }
  app.notFound((c) => refuse(c, new RegistryError('NOT_FOUND', 'HTTP 404 Not Found')))
  app.onError((error, c) => {
    if (error instanceof RegistryError) return refuse(c, error)
    if (error instanceof InvalidSchemaError)
      return refuse(c, new RegistryError('INVALID_SCHEMA', `Invalid schema: ${error.message}`))
    if (!c.env.incoming.errored) warn(`a request failed: ${error.stack}`)
    return refuse(c, new RegistryError('INTERNAL', `Internal error: ${error.message}`))
  })
  return app
}

/** A page can choose a host name that resolves to us, and a browser names the page's origin. */
function checkOrigin(
  { host = '', origin }: IncomingHttpHeaders,
  { hostNames, isOpen }: AppContext,
): void {
  const name = host
    .replace(/:\d+$/, '')
    .replace(/^\[(.*)\]$/, '$1')
    .toLowerCase()
  const isOurs =
    (/^[\w-]+$/.test(name) && (isOpen || name === 'localhost')) ||
    isIP(name) !== 0 ||
    hostNames.some((it) => it.toLowerCase() === name)
  if (!isOurs)
    throw new RegistryError(
      'FORBIDDEN',
      'The host name is not one of this registry: use its address, or name it with --advertise',
    )
  if (origin !== undefined && origin.replace(/^https?:\/\//, '') !== host)
    throw new RegistryError('FORBIDDEN', 'Pages of other origins have no access')
}

function errorResponse({ code, message, status }: RegistryError): Response {
  const response = respond({ error_code: ERROR_CODES[code], message }, status)
  if (status === 401) response.headers.set('www-authenticate', 'Basic realm="schema registry"')
  // The rest of the body may be unread.
  if (code === 'SCHEMA_TOO_LARGE') response.headers.set('connection', 'close')
  return response
}

function respond(body: unknown, status: number): Response {
  return new Response(typeof body === 'string' ? body : JSON.stringify(body), {
    status,
    headers: { 'content-type': CONTENT_TYPE, 'x-content-type-options': 'nosniff' },
  })
}
