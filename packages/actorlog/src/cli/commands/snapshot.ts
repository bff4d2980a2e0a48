// `actorlog snapshot`: saves a running cluster's topics, records and group offsets under a name, and puts them back.

import { existsSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { nodeFiles } from '@actorlog/node-ports'
import type { Command } from 'commander'
import { checkedName, snapshotFolder } from '../../library/state-folder.ts'
import { jsonLine } from '../../library/text/json.ts'
import { plural } from '../../library/text/plural.ts'
import { printable } from '../../library/text/printable.ts'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, type Globals, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { table } from '../output/table.ts'
import { warner, warnLoudly } from '../output/warning.ts'
import { withClient } from '../session.ts'
import { GUARD_VERB, runGuard } from '../snapshots/guard.ts'
import { inconsistency } from '../snapshots/running-programs.ts'
import { type SnapshotCounts, saveSnapshot } from '../snapshots/save.ts'
import { readHead } from '../snapshots/snapshot-file.ts'
import { restore } from './snapshot-restore.ts'

const ENDING = '.snapshot.gz'
const NEVER_SAVED =
  'not in a snapshot: users, ACLs, quotas, settings of brokers and groups, metadata of commits, producer ids'
const NAME_HELP = "a name, or a file's path such as ./seed.gz"

export function snapshotCommand(io: Io): Command {
  const save = withGlobals(command('save', 'save topics, committed records and group offsets'))
    .argument('<snapshot>', NAME_HELP)
    .action(async (name: string, options: Record<string, unknown>) => {
      const globals = globalsOf(options)
      const path = pathOf(io, name)
      const counts = await withClient(io, globals, (client, cutoff) =>
        saveSnapshot(client, path, cutoff).catch((error: unknown) => {
          throw cutoff.isReached ? cutoff.error('no snapshot was saved') : error
        }),
      )
      warnLoudly(io, globals, [...counts.omissions, ...inconsistency(counts.running)])
      for (const change of counts.changes) warner(io, globals)(change)
      report(io, globals, 'saved', { name, path, ...counts })
      if (!globals.quiet && !globals.json) io.stderr.write(`${NEVER_SAVED}\n`)
    })
  const restoring = withGlobals(
    command('restore', "replace the cluster's topics and groups with a snapshot's"),
  )
    .argument('<snapshot>', NAME_HELP)
    .option('--keep-others', 'leave topics and groups that the snapshot does not have')
    .option('-y, --yes', 'do not ask before deleting')
    .action(async (name: string, options: Record<string, unknown>) => {
      const globals = globalsOf(options)
      const path = existingPath(io, name)
      const counts = await restore(io, globals, {
        path,
        keepsOthers: options['keepOthers'] === true,
        isSure: options['yes'] === true,
        pathOf: (backup) => pathOf(io, backup),
      })
      if (counts !== undefined) report(io, globals, 'restored', { name, path, ...counts })
    })
  const listing = withGlobals(command('list', 'list the named snapshots'), { talks: false }).action(
    (options: Record<string, unknown>) => list(io, globalsOf(options)),
  )
  const remove = command('delete', 'delete a named snapshot')
    .argument('<snapshot>')
    .action((name: string) => rmSync(existingPath(io, checkedName(name, 'snapshot'))))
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

function pathOf(io: Io, name: string): string {
  return /[/\\]|\.gz$/.test(name)
    ? name
    : join(snapshotFolder(io.env), checkedName(name, 'snapshot') + ENDING)
}

function existingPath(io: Io, name: string): string {
  const path = pathOf(io, name)
  if (existsSync(path)) return path
  throw new CommandError(`there is no snapshot ${name}`, {
    code: 'NO_SUCH_SNAPSHOT',
    exitCode: exitCodes.notFound,
    tries: ['actorlog snapshot list'],
  })
}

async function list(io: Io, globals: Globals): Promise<void> {
  const folder = snapshotFolder(io.env)
  const files = existsSync(folder)
    ? nodeFiles.list(folder).files.filter((file) => file.endsWith(ENDING))
    : []
  const found = []
  for (const file of files.sort()) {
    const path = join(folder, file)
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
