// `actorlog schema serve`: our schema registry in front of any Kafka cluster, until Ctrl-C.

import type { Client } from '@actorlog/client'
import { listenFailure } from '@actorlog/cluster-api/schemas'
import { isLoopback } from '@actorlog/listeners/addresses'
import type { CallerOptions } from '@actorlog/schema-registry'
import { jsonLine } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { CommandError, usageError } from '../command-error.ts'
import { Cutoff } from '../cutoff.ts'
import { exitCodeOf } from '../exit-code-of.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, globalsOf, repeated, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { warner, warnLoudly } from '../output/warning.ts'
import { portOf, USUAL_REGISTRY_PORT } from '../schemas/registry-flags.ts'
import { withClient } from '../session.ts'

interface Flags extends Record<string, unknown> {
  readonly port: string
  readonly host: string
  readonly advertise: readonly string[]
  readonly auth: boolean
}

export function schemaServeCommand(io: Io): Command {
  return withGlobals(command('serve', 'serve a schema registry for any Kafka cluster'), {
    isEndless: true,
  })
    .option('-p, --port <port>', 'its port, or auto', String(USUAL_REGISTRY_PORT))
    .option('--host <address>', 'listen on this address, such as 0.0.0.0', 'localhost')
    .option('--advertise <host>', 'a name by which clients reach it (repeatable)', repeated, [])
    .option(
      '--no-auth',
      "on loopback: let callers use this command's SASL user, without a password",
    )
    .action((flags: Flags) => serve(io, flags))
}

async function serve(io: Io, flags: Flags): Promise<void> {
  const globals = globalsOf(flags)
  const { host, auth } = flags
  if (!auth && !isLoopback(host)) throw usageError('--no-auth cannot be combined with --host')
  const options = {
    host,
    ports: [portOf(flags.port, '--port')],
    hostNames: [host, ...flags.advertise],
  }
  const { listen, Registry } = await import('@actorlog/schema-registry')
  // The command's own client only finds the brokers and the credentials: the registry outlives its time limit.
  const { bootstrapServers, client } = await withClient(
    io,
    globals,
    async ({ connection }, _, run) => {
      if (auth && run?.clientServers !== undefined)
        throw usageError(
          'name the listener that checks callers with -b, or use --no-auth',
          'actorlog start --schema-registry',
        )
      const { signal: _signal, ...client } = connection.options
      return {
        bootstrapServers: String(connection.bootstrap),
        client: { ...client, clientId: 'actorlog-schema-registry' },
      }
    },
  )
  const callers = auth ? callersOf(bootstrapServers, client) : undefined
  const listener = await listen(options).catch((error: unknown) => {
    throw listenFailure(error, options.ports, 'actorlog schema serve --port auto')
  })
  const registry = new Registry({ bootstrapServers, client, callers }, options, warner(io, globals))
  const cutoff = new Cutoff(io, globals.limitMs)
  const stopped = new Promise<void>((resolve) => cutoff.onReached(resolve))
  try {
    listener.serve(registry.handle)
    await Promise.race([stopped, registry.open().catch(throwOpenFailure)])
    if (cutoff.isReached) return
    const exposure = callers
      ? 'passwords reach it unencrypted'
      : 'OPEN WITHOUT A PASSWORD: other machines can connect'
    if (!isLoopback(host))
      warnLoudly(io, globals, [`the schema registry is on ${host}: ${exposure}`])
    const ready = {
      event: 'ready',
      schemaRegistryUrl: listener.url,
      bootstrapServers,
      pid: process.pid,
    }
    io.stdout.write(
      globals.json
        ? jsonLine(ready)
        : `schema registry at ${listener.url}, stored in ${bootstrapServers}\n`,
    )
    await stopped
  } finally {
    cutoff.end()
    await listener.close()
    await registry.close()
  }
}

/** Where we need a password, so do our callers. */
function callersOf(
  bootstrapServers: string,
  { sasl, tls }: Client['connection']['options'],
): CallerOptions | undefined {
  if (sasl === undefined) return undefined
  const mechanisms = [...new Set([sasl.mechanism, 'PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'])]
  return { bootstrapServers, tls, mechanisms }
}

function throwOpenFailure(cause: Error): never {
  const isDenied = exitCodeOf(cause) === exitCodes.accessDenied
  throw new CommandError('the schema registry cannot start', {
    code: 'START_FAILED',
    exitCode: isDenied ? exitCodes.accessDenied : exitCodes.clusterError,
    why: [cause.message],
    cause,
  })
}
