// `actorlog reset`: empties a running cluster, for the next test.

import { shortPath } from '@actorlog/user-io/state-folder'
import { jsonLine, printable } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { askRoute } from '../control/control-client.ts'
import { controlInVariables, type FoundCluster, isNamedBy } from '../control/find-control.ts'
import { expectRunning } from '../control/find-running.ts'
import { runningClusters } from '../control/run-file.ts'
import { command, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { readClaim } from '../life/claim.ts'
import { confirmed } from '../output/confirmed.ts'
import { announceDeletion } from '../project/deletion-target.ts'
import { expectOwnInVariables } from '../project/inherited-variables.ts'
import { isOtherProject } from '../project/project-folder.ts'

export function resetCommand(io: Io): Command {
  return withGlobals(
    command(
      'reset',
      'heal all faults, delete all topics and groups, and create again what the start created',
      'deletes',
    ),
    { talks: false },
  )
    .option('--keep-topics', 'keep the topics with their partitions and settings, and empty them')
    .option('-y, --yes', 'do not ask')
    .action(async (options: Record<string, unknown>, self: Command) => {
      const globals = globalsOf(options)
      const isNamed = self.getOptionValueSource('name') === 'cli'
      const inVariables = isNamed ? undefined : await targetIn(io)
      const target = inVariables ?? (await expectRunning(io, globals.name))
      const { name, bootstrapServers } = target
      await announceDeletion(
        io,
        inVariables === undefined
          ? { name, address: bootstrapServers ?? name }
          : { address: io.env['ACTORLOG_URL'] ?? name, variable: 'ACTORLOG_URL' },
      )
      const project = readClaim(io.env, name)?.project
      const whose =
        project !== undefined && isOtherProject(project)
          ? ` of the project ${printable(shortPath(project))}`
          : ''
      const keepTopics = options['keepTopics'] === true
      const question = `delete all ${keepTopics ? '' : 'topics, '}records and groups of "${name}"${whose}`
      if (!(await confirmed(io, options['yes'] === true, question))) return
      const begun = performance.now()
      const request = {
        method: 'POST',
        path: '/v1/reset',
        ...(keepTopics && { body: { keepTopics } }),
      }
      await askRoute(target, request, globals.timeoutMs, io.interrupted)
      const ms = Math.round(performance.now() - begun)
      if (globals.json) io.stdout.write(jsonLine({ name, reset: true, ms }))
      else if (!globals.quiet) io.stderr.write(`reset "${name}"${whose} in ${ms} ms\n`)
    })
}

/** A command under `exec` means the cluster around it, never another one that runs on this machine. */
async function targetIn(io: Io): Promise<FoundCluster | undefined> {
  const { env } = io
  const target = controlInVariables(env)
  if (target !== undefined) {
    await expectOwnInVariables(io, 'ACTORLOG_URL')
    return (await runningClusters(env)).find((run) => isNamedBy(env, target, run)) ?? target
  }
  if (!env['ACTORLOG_URL']) return undefined
  throw usageError(
    'ACTORLOG_URL must be http://127.0.0.1:PORT, and needs ACTORLOG_TOKEN',
    'actorlog reset --name default',
  )
}
