// Serves the Engine API on a Unix socket or a named pipe.
import { type IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { Engine } from '../containers/engine.ts'
import { EngineError, messageOf, Refusal } from '../decisions/errors.ts'
import { ARCHIVE_ROUTES } from './archive-routes.ts'
import { CONTAINER_ROUTES } from './container-routes.ts'
import type { Exchange, Reply } from './exchange.ts'
import { EXEC_ROUTES } from './exec-routes.ts'
import { listen } from './listen.ts'
import { NETWORK_ROUTES } from './network-routes.ts'
import { API_VERSION, SYSTEM_ROUTES } from './system-routes.ts'

const ROUTES = Object.entries({
  ...SYSTEM_ROUTES,
  ...CONTAINER_ROUTES,
  ...ARCHIVE_ROUTES,
  ...EXEC_ROUTES,
  ...NETWORK_ROUTES,
}).map(([route, handle]) => ({ pattern: new RegExp(`^${route.replace('*', '(.+)')}$`), handle }))

/** Resolves to the function that closes the socket with all its connections. */
export function serveEngine(engine: Engine, path: string): Promise<() => void> {
  return listen(path, engine.report, {
    request: (request, response) => void answer(engine, request, response),
    upgrade(request, stream) {
      const { socket } = request.resume()
      stream.on('error', () => stream.destroy()).resume()
      const response = new ServerResponse(request)
      response.shouldKeepAlive = false
      response.assignSocket(socket)
      void answer(engine, request, response, socket).then(() => socket.end())
    },
  })
}

async function answer(
  engine: Engine,
  request: IncomingMessage,
  response: ServerResponse,
  upgraded?: Socket,
): Promise<void> {
  const gone = new AbortController()
  response.on('close', () => gone.abort())
  response.setHeader('Api-Version', API_VERSION).setHeader('Ostype', 'linux')
  const reply = await route({ engine, request, response, upgraded, signal: gone.signal }).catch(
    (error: unknown): Reply => {
      const status = error instanceof EngineError ? error.status : 500
      // Libraries expect the other statuses, such as 404 for a container that they have removed.
      const isNews = status === 400 || !(error instanceof EngineError || gone.signal.aborted)
      if (isNews) engine.report.fail(messageOf(error))
      return [status, { message: messageOf(error) }]
    },
  )
  if (reply === undefined || response.headersSent) return void response.end()
  const [status, body] = reply
  response.statusCode = status
  if (body === undefined) response.end()
  else response.setHeader('Content-Type', 'application/json').end(`${JSON.stringify(body)}\n`)
}

async function route(exchange: Omit<Exchange, 'key' | 'query'>): Promise<Reply> {
  const { method, url = '' } = exchange.request
  const { pathname, searchParams: query } = new URL(url, 'http://localhost')
  const asked = `${method} ${decodeURIComponent(pathname)
    .replace(/^\/v\d+\.\d+/, '')
    .replace(/\/$/, '')}`
  for (const { pattern, handle } of ROUTES) {
    const match = pattern.exec(asked)
    if (match !== null) return await handle({ ...exchange, query, key: match[1] ?? '' })
  }
  throw new Refusal(`Docker's route ${asked.replace(/[0-9a-f]{64}/, '{id}')}`)
}
