// Stands in for Redpanda's server: a Kafka broker, a schema registry, and ports that refuse its other services.
import { createServer } from 'node:http'
import type { Server } from 'node:net'
import { Refusal } from '../decisions/errors.ts'
import { REDPANDA_READY } from '../decisions/ready-lines.ts'
import { nodeFileOf, redpandaConfig, redpandaFlags } from '../decisions/redpanda-config.ts'
import { type RedpandaSettings, redpandaSettings } from '../decisions/redpanda-settings.ts'
import { environmentOf, type Process, pathIn } from '../shell/process.ts'
import type { Container } from './container.ts'
import { LazyRegistry } from './lazy-registry.ts'
import { type LoopbackServer, listenOnLoopback } from './loopback-server.ts'
import type { Service } from './services.ts'

const NODE_FILE_WAIT_MS = 1000
const UNREAD_VARIABLE = /^(KAFKA|RP|REDPANDA)_(?!BROKERS$)/

type Checks = ReadonlyMap<string, readonly [status: number, body: object]>

/** What wait strategies ask the Admin API. Its port leads nowhere until the broker is ready. */
const ADMIN_CHECKS: Checks = new Map([
  ['GET /', [404, { message: 'Not found', code: 404 }]],
  ['GET /v1/status/ready', [200, { status: 'ready' }]],
])

export async function launchRedpanda(
  container: Container,
  args: readonly string[],
  process: Process,
): Promise<Service> {
  const { broker: settings, ports, ignored } = await readSettings(container, args, process)
  container.engine.report.warn("Redpanda's image gets a broker that behaves as Apache Kafka does")
  const variables = Object.keys(environmentOf(process)).filter((it) => UNREAD_VARIABLE.test(it))
  for (const name of [...ignored, ...variables]) container.warn(`${name} has no effect here`)
  const registry = new LazyRegistry(container, process.signal)
  const servers: LoopbackServer[] = []
  const otherPorts = new Map<number, number>()
  const open = async (inside: readonly number[], server: Server): Promise<void> => {
    const opened = await listenOnLoopback(server)
    servers.push(opened)
    for (const port of inside) otherPorts.set(port, opened.port)
  }
  const close = (): void => {
    for (const server of servers) server.close()
  }
  try {
    await open(ports.registry, registry.server)
    await open(ports.admin, refusingServer(container, 'Admin API', ADMIN_CHECKS))
    await open(ports.proxy, refusingServer(container, 'HTTP Proxy', new Map()))
    const broker = await container.service.launchBroker({
      env: {},
      settings,
      otherPorts,
      readyLines: REDPANDA_READY,
    })
    return {
      async pause() {
        await (await registry.started)?.pause?.()
        await broker.pause?.()
      },
      async resume() {
        await broker.resume?.()
        await (await registry.started)?.resume?.()
      },
      async stop(how) {
        close()
        await (await registry.started)?.stop(how)
        await broker.stop(how)
      },
    }
  } catch (error) {
    close()
    throw error
  }
}

async function readSettings(
  container: Container,
  args: readonly string[],
  process: Process,
): Promise<RedpandaSettings> {
  const { files, engine } = container
  const flags = redpandaFlags(args)
  const read = (path: string): string | undefined => files.read(pathIn(process, path))?.toString()
  // Node's module copies the node's file after its start script, and relies on the time that Redpanda needs to start.
  if (
    files.hasStartCopy &&
    !flags.has('advertise-kafka-addr') &&
    read(nodeFileOf(flags)) === undefined
  ) {
    files.isNextCopyAwaited = true
    engine.changes.announce()
    await engine.changes.until(() => read(nodeFileOf(flags)), process.signal, NODE_FILE_WAIT_MS)
    files.isNextCopyAwaited = false
  }
  return redpandaSettings(redpandaConfig(flags, read), container.namesFor(container))
}

function refusingServer(container: Container, service: string, checks: Checks): Server {
  return createServer(({ method, url = '' }, response) => {
    const asked = `${method} ${url.replace(/\?.*/, '')}`
    if (container.service.isPaused) return void response.destroy()
    const [status, body] = checks.get(asked) ?? [
      501,
      { message: container.fail(new Refusal(`Redpanda's ${service} (${asked})`)), code: 501 },
    ]
    response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body))
  })
}
