// Checks before the start whether the ports are free, and who owns them if not.

import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { basename } from 'node:path'
import { expectNoListener } from '@actorlog/io-node/port-probe'
import { portsFrom } from '@actorlog/listeners/addresses'
import { ownCommand } from '@actorlog/user-io'
import { shortPath } from '@actorlog/user-io/state-folder'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Io } from '../io.ts'
import { failureError, portTaken } from './failure.ts'
import { clusterAt, portOwner } from './port-owner.ts'
import type { StartOptions } from './start-options.ts'

const probeMs = 1000
const LOOPBACKS: Partial<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' }

/** Throws if one of the ports is taken; port 0 is always free. */
export async function expectFreePorts(
  options: StartOptions,
  command: 'start' | 'exec' | 'chaos run' = 'start',
  env: Io['env'] = process.env,
): Promise<void> {
  const { listeners, portStep = 1, brokers } = options
  const addresses =
    listeners?.flatMap(({ host, port }) =>
      portsFrom(port, portStep, brokers).map((each) => ({ host, port: each })),
    ) ?? options.ports.map((port) => ({ host: options.host, port }))
  for (const { host, port } of addresses) {
    if (port === 0 || (await isFree(host, port))) continue
    await expectNoCluster(env, port, `${command} --port`, options)
    const failure = portTaken(port, portOwner(port), command)
    const other = await otherBroker(options.host, port)
    throw failureError(other === undefined ? failure : { ...failure, why: [other] })
  }
  // If another program has one of these ports, its server says so when it fails to listen.
  const others = {
    'schema-registry-port': options.schemaRegistryPorts,
    'console-port': options.http?.ports,
  }
  for (const [flag, [port = 0, next] = []] of Object.entries(others)) {
    if (port !== 0 && next === undefined && !(await isFree('127.0.0.1', port).catch(() => true)))
      await expectNoCluster(env, port, `${command} --${flag}`, options)
  }
}

/** Throws if one of this user's clusters has the port. `words` are the command and the flag that chooses another. */
async function expectNoCluster(
  env: Io['env'],
  port: number,
  words: string,
  { configFile = 'actorlog.config.yaml' }: StartOptions,
): Promise<void> {
  const holder = await clusterAt(env, port)
  if (holder === undefined) return
  const { name, claim, pids } = holder
  const project = claim === undefined ? '' : ` of the project ${shortPath(claim.project)}`
  const rest = words.startsWith('start ') ? '' : ' -- …'
  const lasting = `with a name and perCheckout: true in ${basename(configFile)}, each project's cluster and its tests get ports of their own`
  throw new CommandError(`port ${port} is in use by cluster "${name}"${project} (pid ${pids[0]})`, {
    code: 'PORT_TAKEN',
    exitCode: exitCodes.taken,
    why: words.startsWith('chaos ') ? [] : [lasting],
    tries: [`${ownCommand()} ${words} auto${rest}`, `actorlog stop --name ${name}`],
  })
}

export async function isFree(host: string, port: number): Promise<boolean> {
  if (host !== 'localhost') return await isFreeAt(host, port)
  return (await isFreeAt('127.0.0.1', port)) && (await isFreeAt('::1', port))
}

/** Also true if the machine has no such address. */
async function isFreeAt(host: string, port: number): Promise<boolean> {
  try {
    await bind(host, port)
    await expectNoListener(host, port)
    return true
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'EADDRINUSE') return false
    if (host === '::1') return true
    throw cannotListen(host, port, code)
  }
}

/**
 * Binds the port for a moment without listening on it: a client that waits for the broker would connect, and be
 * dropped. Node does that only for the local end of a connection, so one is made to a server on another port.
 */
async function bind(host: string, localPort: number): Promise<void> {
  const server = createServer((accepted) => accepted.on('error', () => {}).resume())
  await once(server.listen({ host, port: 0, exclusive: true }), 'listening')
  const { address, port } = server.address() as AddressInfo
  // The system has chosen this very port, so it was free.
  if (port === localPort) return void (await once(server.close(), 'close'))
  const socket = connect({
    host: LOOPBACKS[address] ?? address,
    port,
    localAddress: address,
    localPort,
  })
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(probeMs) })
    // An orderly end would leave the port in TIME_WAIT.
    await once(socket.resetAndDestroy(), 'close')
  } catch (error) {
    socket.destroy()
    if ((error as NodeJS.ErrnoException).syscall === 'bind') throw error
  } finally {
    server.close()
  }
}

/** The error for a port that the system refuses. */
export function cannotListen(host: string, port: number, code: string | undefined): CommandError {
  const reserved =
    process.platform === 'win32'
      ? 'Windows may have reserved it, as for Hyper-V or WSL; see netsh interface ipv4 show excludedportrange protocol=tcp'
      : 'ports below 1024 need privileges'
  return new CommandError(`cannot listen on ${host}:${port}: ${code}`, {
    code: 'CANNOT_LISTEN',
    exitCode: 8,
    ...(code === 'EACCES' && { why: [reserved], tries: [`${ownCommand()} start --port auto`] }),
  })
}

/** What the owner of the port reports about itself, if it speaks Kafka. */
async function otherBroker(host: string, port: number): Promise<string | undefined> {
  const { Client } = await import('@actorlog/client')
  try {
    const client = await Client.connect([{ host, port }], { timeout: probeMs })
    const { clusterId } = await client.admin.describeCluster({ timeout: probeMs })
    await client.close()
    return `a broker of the Kafka cluster ${clusterId} is listening there`
  } catch {
    return undefined
  }
}
