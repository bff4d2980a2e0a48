// TCP proxies between the applications and the services of their scenario. Each direction holds one read at most: while
// that is delayed, held or not taken, nothing more is read.

import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { pipeline, Transform } from 'node:stream'
import type { ServicePlan } from '@actorlog/chaos/plan'
import { ScenarioError, serviceAddress, whyNoAddress } from '@actorlog/chaos/scenario'
import { type ApplicationRunner, serviceConnection } from '@actorlog/chaos-run/runner'
import { expectNoListener } from '@actorlog/io-node/port-probe'
import { keptAtProxy } from './database/replica-set.ts'
import type { Environment } from './process-system.ts'
import { messageOf } from './run-context.ts'

const HOST = '127.0.0.1'
const CONNECTIONS_MAX = 1_024
const CONNECT_MS = 10_000
/** A connection that a fault refuses is reset at its first bytes, or after this time, as MySQL speaks first. */
const FIRST_CALL_MS = 500
/** What a machine without IPv6 answers. */
const NO_IPV6: readonly unknown[] = ['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EPROTONOSUPPORT']
const OPTIONS = { allowHalfOpen: true, noDelay: true }

type Runner = Pick<ApplicationRunner, 'context' | 'services' | 'instances'>
type Target = NonNullable<ReturnType<typeof serviceAddress>> & {
  readonly text: string
  open(): Socket
}

/**
 * Starts a proxy for each service without `listen`, for the processes of one slot, until the signal aborts; resolves
 * to their variables. Throws a ScenarioError if a service does not accept a connection. One without an address has it
 * in `given`.
 */
export async function startProxies(
  runner: Runner,
  services: readonly ServicePlan[],
  signal: AbortSignal,
  given: Environment = {},
  slot = 0,
): Promise<Record<string, string>> {
  const env: Record<string, string> = {}
  for (const [at, service] of services.entries()) {
    const target = await reached(service, at, given, signal)
    const accept = (socket: Socket): void => forward(runner, slot, service.name, socket, target)
    const port = service.listen ?? (await serve(HOST, 0, signal, accept))
    if (service.env !== undefined)
      env[service.env] = await keptAtProxy(target.text, target.via(port))
  }
  return env
}

/** Starts the proxies with `listen`. All processes share such a port, and so may the user's commands, which pass. */
export async function startFixedProxies(
  runners: readonly Runner[],
  services: readonly ServicePlan[],
  signal: AbortSignal,
  given: Environment,
): Promise<void> {
  for (const [at, service] of services.entries()) {
    const { name, listen } = service
    if (listen === undefined) continue
    const target = await reached(service, at, given, signal)
    const accept = (socket: Socket): void => {
      const peer = { host: HOST, port: socket.remotePort ?? 0 }
      for (const runner of runners) {
        // Windows does not tell the process of a connection.
        const own = runner.instances.alive.find(
          (each) => process.platform === 'win32' || each.process.owns(peer),
        )
        if (own !== undefined) return forward(runner, own.slot, name, socket, target)
      }
      pipeline(socket, target.open(), socket, () => {})
    }
    // `localhost` may mean either address.
    for (const host of [HOST, '::1'])
      await serve(host, listen, signal, accept).catch((error: unknown) => {
        if (host !== HOST && NO_IPV6.includes(codeOf(error))) return
        const why = `the proxy cannot listen at port ${listen} of ${host} (${codeOf(error)}); run the service itself at another port, so that only the proxy has this one`
        throw new ScenarioError(`services[${at}].listen`, why)
      })
  }
}

async function reached(
  { name, address, env = '' }: ServicePlan,
  at: number,
  given: Environment,
  signal: AbortSignal,
): Promise<Target> {
  const text = address ?? given[env]
  if (!text) throw new ScenarioError(`the service ${name}`, `the variable ${env} is not set`)
  const target = serviceAddress(text, given)
  // Not quoted in the error, since it may hold a password.
  if (target === undefined)
    throw new ScenarioError(`the service ${name}`, `${env} ${whyNoAddress(text, undefined, given)}`)
  const { host, port } = target
  const open = (): Socket => connect({ ...OPTIONS, host, port, signal })
  const probe = open()
  try {
    await once(probe, 'connect', { signal: AbortSignal.timeout(CONNECT_MS) })
  } catch (error) {
    signal.throwIfAborted()
    const why = `${name} is not running at ${host}:${port}: ${codeOf(error)}`
    throw new ScenarioError(`services[${at}]`, why)
  } finally {
    probe.destroy()
  }
  return { ...target, text, open }
}

function codeOf(error: unknown): unknown {
  return error instanceof Error && 'code' in error ? error.code : messageOf(error)
}

/** Resolves to the port. */
async function serve(
  host: string,
  port: number,
  signal: AbortSignal,
  accept: (socket: Socket) => void,
): Promise<number> {
  await expectNoListener(host, port)
  const server = createServer(OPTIONS, accept)
  server.maxConnections = CONNECTIONS_MAX
  await once(server.listen({ host, port, signal }), 'listening')
  const own = server.address()
  return typeof own === 'object' && own !== null ? own.port : port
}

function forward(runner: Runner, slot: number, service: string, own: Socket, target: Target): void {
  const peer = { host: HOST, port: own.remotePort ?? 0 }
  const reset = (): void => void (own.destroyed || own.resetAndDestroy())
  const carry = serviceConnection(runner, slot, service, peer)
  if (carry === undefined) {
    // Node's `fetch` can hang for good if its connection is reset before its first write.
    const cancel = runner.context.world.later(FIRST_CALL_MS, reset)
    return void own.once('data', reset).on('error', reset).once('close', cancel)
  }
  const upstream = target.open()
  const cut = (): void => {
    reset()
    upstream.destroy()
  }
  let isAnswered = false
  const faults = (type: 'call' | 'response'): Transform =>
    new Transform({
      transform(chunk: Buffer, _, next) {
        // The rest of a request that has had its answer.
        if (type === 'call' && isAnswered) return next()
        const answer = (status: number): void => {
          isAnswered = true
          own.end(`HTTP/1.1 ${status} Error\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`)
          next()
        }
        carry(type, chunk, { pass: (bytes = chunk) => next(null, bytes), cut, answer })
      },
    })
  // The application sees an error of either side as that of its own connection.
  const ended = (error: unknown): void => void (error && cut())
  pipeline(own, faults('call'), upstream, ended)
  pipeline(upstream, faults('response'), own, ended)
}
