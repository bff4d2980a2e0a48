// `actorlog env`: prints the variables that `exec` gives its command, for a cluster that is running.

import { dirname, join } from 'node:path'
import { addressVariables } from '@actorlog/cluster-api/start'
import { CLIENT_VARIABLES, variablesOf } from '@actorlog/listeners/clients'
import type { Warn } from '@actorlog/user-io'
import { runFolder } from '@actorlog/user-io/state-folder'
import { jsonLine, shellExport } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { controlInVariables } from '../control/find-control.ts'
import { expectRunning } from '../control/find-running.ts'
import type { RunFile } from '../control/run-file.ts'
import { command, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { claimedNames, readClaim } from '../life/claim.ts'
import { warner } from '../output/warning.ts'
import { withEnvFlag } from '../start/address-variables.ts'

type Flags = { readonly env: readonly string[] }
type Variables = Readonly<Record<string, string>>

export function envCommand(io: Io): Command {
  const made = command('env', "print the cluster's addresses and credentials, for a shell")
  return withEnvFlag(withGlobals(made, { talks: false })).action(async (flags: Flags) => {
    const globals = globalsOf(flags)
    // A shell runs the output, and would run any other name as code.
    const wrong = flags.env.find((name) => !/^[A-Za-z_]\w*$/.test(name))
    if (wrong !== undefined)
      throw usageError(`--env takes a name of letters, digits and '_', not '${wrong}'`)
    const warn = warner(io, globals)
    const run = await expectRunning(io, globals.name ?? enclosingExec(io.env))
    const { bootstrapServers, schemaRegistry, control } = run
    const variables: Variables = {
      ...addressVariables(bootstrapServers),
      ...Object.fromEntries(flags.env.map((name) => [name, bootstrapServers])),
      ...securityVariables(io.env, run, warn),
      ...(schemaRegistry && { SCHEMA_REGISTRY_URL: schemaRegistry.url }),
      ACTORLOG_URL: `http://127.0.0.1:${control.port}`,
      ACTORLOG_TOKEN: control.token,
    }
    const foreign = [...CLIENT_VARIABLES, 'SCHEMA_REGISTRY_URL'].filter(
      (name) => io.env[name] && !(name in variables),
    )
    if (foreign.length > 0)
      warn(`these variables stay set, and are not of cluster "${run.name}": ${foreign.join(', ')}`)
    const lines = Object.entries(variables).map(([name, value]) => `${shellExport(name, value)}\n`)
    io.stdout.write(globals.json ? jsonLine(variables) : lines.join(''))
  })
}

/**
 * The cluster of `exec` around this command. Variables that name a cluster of `start` do not count, because this
 * command is the way to replace them after a change of the project.
 */
function enclosingExec(env: Io['env']): string | undefined {
  const token = controlInVariables(env)?.control.token
  if (token === undefined) return undefined
  return claimedNames(env).find((name) => readClaim(env, name)?.run?.control.token === token)
}

/** For the listener at `bootstrapServers`. The credentials of the commands' own listener are not for applications. */
function securityVariables(env: Io['env'], run: RunFile, warn: Warn): Variables {
  const { listeners: [listener] = [], clientServers, clientProperties = {} } = run
  if (listener === undefined || listener.protocol === 'PLAINTEXT') return {}
  const isOwn = clientServers === undefined
  if (!isOwn)
    warn(`the listener uses ${listener.protocol}: give your client its credentials yourself`)
  const caFile =
    isOwn && 'ssl.ca.pem' in clientProperties
      ? join(dirname(runFolder(env)), 'tls', 'ca.pem')
      : readClaim(env, run.name)?.ready?.hints?.caFile
  return variablesOf({
    ...(isOwn && clientProperties),
    'security.protocol': listener.protocol,
    'ssl.ca.location': listener.protocol.endsWith('SSL') ? caFile : undefined,
  })
}
