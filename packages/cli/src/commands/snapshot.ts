// `actorlog snapshot`: saves a running cluster's topics, records and group offsets under a name, and puts them back.

import { existsSync, rmSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { nodeFiles } from '@actorlog/io-node'
import { checkedName, makeSnapshotFolder, shortPath } from '@actorlog/user-io/state-folder'
import { jsonLine, plural, printable } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, type Globals, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { sameCommand } from '../output/suggestion.ts'
import { table } from '../output/table.ts'
import { warner, warnLoudly } from '../output/warning.ts'
import { withClient } from '../session.ts'
import { GUARD_VERB, runGuard } from '../snapshots/guard.ts'
import { inconsistency } from '../snapshots/running-programs.ts'
import { type SnapshotCounts, saveSnapshot } from '../snapshots/save.ts'
import { readHead } from '../snapshots/snapshot-file.ts'
import { type SnapshotFolders, snapshotFolders } from '../snapshots/snapshot-folders.ts'
import { expectSameProject, projectAt } from '../snapshots/snapshot-project.ts'
import { restore } from './snapshot-restore.ts'

const ENDING = '.snapshot.gz'
const NEVER_SAVED =
  'not in a snapshot: users, ACLs, quotas, settings of brokers and groups, metadata of commits, producer ids'
const NAME_HELP = "a name, or a file's path such as ./seed.gz"

export function snapshotCommand(io: Io): Command {
  const save = withGlobals(command('save', 'save topics, committed records and group offsets'))
    .argument('<snapshot>', NAME_HELP)
    .option('--force', 'save even if an open transaction hides records, or a program commits')
    .action(async (name: string, options: Record<string, unknown>) => {
      const globals = globalsOf(options)
      const [own] = await snapshotFolders(io.env, globals.name)
      const path = pathOf(own, name)
      if (path !== name) makeSnapshotFolder(io.env)
      const check = (gaps: readonly string[]): void => {
        if (options['force'] !== true) expectWhole(io, gaps)
      }
      const counts = await withClient(
        io,
        globals,
        async (client, cutoff, _run, _connect, { bootstrap }) => {
          // A file for a repository names no folder of this machine.
          const isNamed = resolve(dirname(path)) === resolve(own)
          const project = isNamed ? await projectAt(io, bootstrap) : undefined
          if (project !== undefined) await expectSameProject(io, 'replace', { name, path }, project)
          return await saveSnapshot(client, path, cutoff, { project: project?.id, check }).catch(
            (error: unknown) => {
              throw cutoff.isReached ? cutoff.error('no snapshot was saved') : error
            },
          )
        },
      )
      warnLoudly(io, globals, [...counts.omissions, ...inconsistency(counts.running)])
      for (const change of counts.changes) warner(io, globals)(change)
      report(io, globals, 'saved', { name, path, ...counts })
      if (!globals.quiet && !globals.json) io.stderr.write(`${NEVER_SAVED}\n`)
    })
  const restoring = withGlobals(
    command('restore', "replace the cluster's topics and groups with a snapshot's", 'deletes'),
  )
    .argument('<snapshot>', NAME_HELP)
    .option('--keep-others', 'leave topics and groups that the snapshot does not have')
    .option('-y, --yes', 'do not ask before deleting')
    .action(async (name: string, options: Record<string, unknown>) => {
      const globals = globalsOf(options)
      const folders = await snapshotFolders(io.env, globals.name)
      const path = existingPath(folders, name)
      const counts = await restore(io, globals, {
        path,
        keepsOthers: options['keepOthers'] === true,
        isSure: options['yes'] === true,
        check: async (bootstrap) =>
          expectSameProject(io, 'restore', { name, path }, await projectAt(io, bootstrap)),
        pathOf: (backup) => pathOf(folders[0], backup),
      })
      if (counts !== undefined) report(io, globals, 'restored', { name, path, ...counts })
    })
  const listing = withGlobals(command('list', 'list the named snapshots'), { talks: false }).action(
    (options: Record<string, unknown>) => list(io, globalsOf(options)),
  )
  const remove = command('delete', 'delete a named snapshot')
    .argument('<snapshot>')
    .action((name: string) => deleteNamed(io, checkedName(name, 'snapshot')))
  return command('snapshot', 'seeded test data: save, list, restore, delete')
    .addCommand(save)
    .addCommand(listing, { isDefault: true })
    .addCommand(restoring)
    .addCommand(remove)
    .addCommand(
      command(GUARD_VERB, 'end a restore that was killed').action(() => runGuard(io)),
      { hidden: true },
    )
}

function expectWhole(io: Io, gaps: readonly string[]): void {
  if (gaps.length === 0) return
  throw new CommandError('no snapshot was saved, because it would be incomplete', {
    code: 'CONCURRENT_TRANSACTIONS',
    exitCode: exitCodes.clusterError,
    why: gaps,
    tries: [sameCommand(io, { add: ['--force'] })],
  })
}

function pathOf(folder: string, name: string): string {
  return /[/\\]|\.gz$/.test(name) ? name : join(folder, checkedName(name, 'snapshot') + ENDING)
}

async function deleteNamed(io: Io, name: string): Promise<void> {
  const folders = await snapshotFolders(io.env)
  const path = existingPath(folders, name)
  await expectSameProject(io, 'delete', { name, path }, await projectAt(io, undefined))
  if (path === pathOf(folders[0], name)) return rmSync(path)
  throw new CommandError(`snapshot ${name} is shared by all checkouts; nothing was deleted`, {
    code: 'USAGE',
    exitCode: exitCodes.usage,
    why: [`if no other checkout needs it, delete the file ${shortPath(path)}`],
  })
}

function existingPath(folders: SnapshotFolders, name: string): string {
  const path = folders.map((folder) => pathOf(folder, name)).find((it) => existsSync(it))
  if (path !== undefined) return path
  throw new CommandError(`there is no snapshot ${name}`, {
    code: 'NO_SUCH_SNAPSHOT',
    exitCode: exitCodes.notFound,
    tries: ['actorlog snapshot list'],
  })
}

async function list(io: Io, globals: Globals): Promise<void> {
  const paths = new Map<string, string>()
  for (const folder of (await snapshotFolders(io.env, globals.name)).filter((it) =>
    existsSync(it),
  )) {
    for (const file of nodeFiles.list(folder).files)
      if (file.endsWith(ENDING) && !paths.has(file)) paths.set(file, join(folder, file))
  }
  const found = []
  for (const [file, path] of [...paths].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const head = await readHead(path).catch((error: Error) => warner(io, globals)(error.message))
    if (head === undefined) continue
    const topics = head.topics.map(({ name }) => name)
    found.push({
      name: file.slice(0, -ENDING.length),
      savedAt: head.savedAt,
      topics,
      bytes: statSync(path).size,
      path,
    })
  }
  const rows = found.map(({ name, savedAt, topics, bytes }) => [
    name,
    savedAt,
    topics.length,
    bytes,
  ])
  const heads = ['SNAPSHOT', 'SAVED', 'TOPICS', 'BYTES']
  io.stdout.write(
    globals.json ? found.map((it) => jsonLine(it)).join('') : table(heads, rows, io.stdout.columns),
  )
}

function report(
  io: Io,
  globals: Globals,
  verb: string,
  result: SnapshotCounts & { name: string; path: string },
): void {
  const counts = [
    plural(result.topics, 'topic'),
    plural(result.records, 'record'),
    plural(result.groups, 'group'),
  ]
  if (globals.json) io.stdout.write(jsonLine(result))
  else if (!globals.quiet)
    io.stderr.write(`${verb} ${printable(result.name)}: ${counts.join(', ')}\n`)
}
