// Serves the HTTP API of a running cluster.

export { serveConsole, serveControl, serveFacts } from './control/control-server.ts'
export { type ControlServer, consoleUrlOf } from './control/http-server.ts'
export type { ControlContext } from './control/route.ts'
export { type HttpAccess, type HttpServer, serve } from './serve.ts'
