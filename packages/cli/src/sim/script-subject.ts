// Adds the command of `actorlog sim FILE -- node app.mjs` to a scenario, as a program.
import { existsSync } from 'node:fs'
import { basename, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { PROGRAM_WORKLOAD } from '@actorlog/chaos/plan'
import type { CompileOptions } from '@actorlog/chaos/scenario'
import { withApplicationDefaults } from '@actorlog/chaos-run'
import type { Subject } from '@actorlog/cluster-api/sim'
import { simCatalogue } from '@actorlog/simulator/library'
import { CommandError, usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'

/** The subject with the script of a command; throws unless that is `node SCRIPT ARGS…`. */
export function withScript(
  subject: Subject,
  command: readonly string[],
  options: CompileOptions,
): Subject {
  const [program = '', script, ...args] = command
  if (!/^node(\.exe)?$/.test(basename(program)))
    throw usageError(
      `only Node scripts run in virtual time, not '${program}'; other programs run against a live cluster`,
      'actorlog chaos run FILE -- COMMAND',
    )
  if (script === undefined || script.startsWith('-'))
    throw usageError(
      'node must be followed by a script, without options',
      'actorlog sim FILE -- node app.mjs',
    )
  if (!existsSync(script))
    throw new CommandError(`${script} does not exist`, {
      code: 'NO_FILE',
      exitCode: exitCodes.notFound,
    })
  if ('swarm' in subject)
    throw usageError('a script needs a scenario, not a swarm', 'actorlog sim --example')
  const scenario = withApplicationDefaults(subject, { ...options, catalogue: simCatalogue })
  const { workloads = [] } = scenario
  const params = { module: pathToFileURL(resolve(script)).href, args }
  return {
    ...scenario,
    workloads: [...workloads, { id: 'script', kind: PROGRAM_WORKLOAD, params }],
  }
}
