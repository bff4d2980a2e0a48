// TCP proxies between the application and the services of its scenario. Each direction holds one read at most: while
// that is delayed, held or not taken, nothing more is read.

import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { pipeline, Transform } from 'node:stream'
import type { Origin } from '@actorlog/chaos/application'
import type { ServicePlan } from '@actorlog/chaos/plan'
import type { ApplicationRunner, ServiceEvent } from '@actorlog/chaos/runner'
import { ScenarioError, serviceAddress, whyNoAddress } from '@actorlog/chaos/scenario'
import type { Environment } from './process-system.ts'
import { messageOf } from './run-context.ts'

const HOST = '127.0.0.1'
const CONNECTIONS_MAX = 1_024
const CONNECT_MS = 10_000

type Runner = Pick<ApplicationRunner, 'context' | 'services'>

/**
 * Starts a proxy for each service, until the signal aborts; resolves to the application's variables. Throws a
 * ScenarioError if a service does not accept a connection. One without an address has it in `given`.
 */
export async function startProxies(
  runner: Runner,
  services: readonly ServicePlan[],
  signal: AbortSignal,
  given: Environment = {},
): Promise<Record<string, string>> {
  const env: Record<string, string> = {}
  for (const [at, { name, address, env: variable }] of services.entries()) {
    const text = address ?? given[variable]
    if (!text) throw new ScenarioError(`the service ${name}`, `the variable ${variable} is not set`)
    const target = serviceAddress(text)
    // Not quoted in the error, since it may hold a password.
    if (target === undefined)
      throw new ScenarioError(`the service ${name}`, `${variable} ${whyNoAddress(text)}`)
    const { host, port } = target
    const probe = connect({ host, port, signal })
    try {
      await once(probe, 'connect', { signal: AbortSignal.timeout(CONNECT_MS) })
    } catch (error) {
      signal.throwIfAborted()
      const why = error instanceof Error && 'code' in error ? error.code : messageOf(error)
      throw new ScenarioError(
        `services[${at}]`,
        `${name} is not running at ${host}:${port}: ${why}`,
      )
    } finally {
      probe.destroy()
    }
    const options = { allowHalfOpen: true, noDelay: true }
    const server = createServer(options, (socket) =>
      forward(runner, name, socket, () => connect({ ...options, host, port, signal })),
    )
    server.maxConnections = CONNECTIONS_MAX
    await once(server.listen({ host: HOST, port: 0, signal }), 'listening')
    const own = server.address()
    if (typeof own === 'object' && own !== null) env[variable] = target.via(own.port)
  }
  return env
}

function forward(
  { context, services }: Runner,
  service: string,
  own: Socket,
  open: () => Socket,
): void {
  const peer = { host: HOST, port: own.remotePort ?? 0 }
  let known: Origin | undefined
  const origin = (): Origin => (known ??= { peer, instance: context.history.tap.instanceOf(peer) })
  const reset = (): void => void (own.destroyed || own.resetAndDestroy())
  if (services.rules.fateOf({ service, type: 'connect', origin })?.type === 'reset') return reset()
  const upstream = open()
  const cut = (): void => {
    reset()
    upstream.destroy()
  }
  let isAnswered = false
  const faults = (type: ServiceEvent['type']): Transform =>
    new Transform({
      transform(chunk: Buffer, _, next) {
        const pass = (): void => next(null, chunk)
        // The rest of a request that has had its answer.
        if (type === 'call' && isAnswered) return next()
        if (type === 'call') {
          services.calls += 1
          services.called.add(service)
        }
        if (
          type === 'call' &&
          services.gate.takes(origin, (how) => (how === 'drop' ? cut() : pass()))
        )
          return
        const fate = services.rules.fateOf({ service, type, origin })
        if (fate === undefined) pass()
        else if (fate.type === 'delay') context.world.later(fate.ms, pass)
        else if (fate.type === 'reset') cut()
        else {
          isAnswered = true
          own.end(`HTTP/1.1 ${fate.status} Error\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`)
          next()
        }
      },
    })
  // The application sees an error of either side as that of its own connection.
  const ended = (error: unknown): void => void (error && cut())
  pipeline(own, faults('call'), upstream, ended)
  pipeline(upstream, faults('response'), own, ended)
}
