// `actorlog purge`: deletes the data that a stopped cluster keeps under its name.

import { existsSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { FileError } from '@actorlog/io-interfaces'
import { nodeFiles } from '@actorlog/io-node'
import {
  browsersFile,
  changesFile,
  checkedName,
  dataFolder,
  logFile,
  shortPath,
} from '@actorlog/user-io/state-folder'
import { jsonLine, printable } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { CommandError, usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { forget } from '../life/end-cluster.ts'
import { lifeOf, stateText } from '../life/find-life.ts'
import { answer } from '../life/life-cycle.ts'
import { confirmed } from '../output/confirmed.ts'
import { releasePorts } from '../project/checkout-ports.ts'
import { originOfData, ownerOfData } from '../project/data-owner.ts'
import { announceDeletion } from '../project/deletion-target.ts'
import { warnOfInheritedName } from '../project/inherited-variables.ts'
import { expectDataOfPackage } from '../project/ownership.ts'
import { isOtherProject } from '../project/project-folder.ts'
import { namingFile } from '../project/project-name.ts'
import { forgetLastStart } from '../restart/last-start.ts'

export function purgeCommand(io: Io): Command {
  return withGlobals(
    command('purge', "delete a stopped cluster's data; a folder given as --dir stays", 'deletes'),
    { talks: false },
  )
    .option('-y, --yes', 'do not ask')
    .action(async (options: Record<string, unknown>) => {
      const globals = globalsOf(options)
      const file = globals.name === undefined ? await namingFile(io) : undefined
      const name = checkedName(globals.name ?? file?.name ?? 'default')
      const folder = dataFolder(io.env, name)
      const owner = ownerOfData(folder)
      if (globals.name !== undefined) warnOfInheritedName(io, name, originOfData(folder))
      else if (owner !== undefined && isOtherProject(owner, file?.path))
        throw usageError(
          `the data of cluster "${name}" belongs to the project ${shortPath(owner)}; nothing was deleted`,
          `actorlog purge --name ${name}`,
        )
      if (file !== undefined && existsSync(folder))
        expectDataOfPackage(io, originOfData(folder), file)
      if (existsSync(folder)) await announceDeletion(io, { name, address: shortPath(folder) })
      await expectStopped(io, name)
      const isPurged = existsSync(folder)
      const whose = owner === undefined ? '' : `, of the project ${printable(shortPath(owner))}`
      if (isPurged) {
        const question = `delete all topics, records and groups in ${shortPath(folder)}${whose}`
        if (!(await confirmed(io, options['yes'] === true, question))) return
        // The question may have been open for long.
        await expectStopped(io, name)
        expectUnlocked(name, folder)
        rmSync(folder, { recursive: true })
        rmSync(changesFile(io.env, name), { force: true })
        rmSync(logFile(io.env, name), { force: true })
      }
      forgetLastStart(io.env, name)
      releasePorts(io.env, name)
      rmSync(browsersFile(io.env, name), { force: true })
      const text = isPurged
        ? `deleted "${name}" in ${shortPath(folder)}${whose}`
        : `"${name}" has no data`
      if (globals.json)
        io.stdout.write(jsonLine({ name, folder, purged: isPurged, project: owner ?? null }))
      else if (!globals.quiet) io.stderr.write(`${text}\n`)
    })
}

/** Also forgets a dead cluster, which `status --all` would go on listing. */
async function expectStopped({ env }: Io, name: string): Promise<void> {
  const life = await lifeOf(env, name)
  if (answer('purge', life.state) === 'taken') throw inUse(stateText(life), 'actorlog stop')
  if (life.claim !== undefined) forget(env, life.claim)
}

/** A cluster in a program, and Apache Kafka, have no run file, but they lock their directories. */
function expectUnlocked(name: string, folder: string): void {
  const directories = [folder, ...readdirSync(folder).map((each) => join(folder, each))]
  for (const directory of directories.filter((each) => existsSync(join(each, 'meta.properties')))) {
    try {
      nodeFiles.lock(directory).release()
    } catch (error) {
      throw error instanceof FileError && error.code === 'EBUSY'
        ? inUse(`cluster "${name}" is running`)
        : error
    }
  }
}

function inUse(state: string, ...tries: readonly string[]): CommandError {
  return new CommandError(`${state}; nothing was deleted`, {
    code: 'EBUSY',
    exitCode: exitCodes.taken,
    tries,
  })
}
