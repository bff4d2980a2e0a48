// `actorlog entity ids` and `delete`: finding the entities of a kind, and removing one.

import { ENTITIES, knownEntity, ofKnown } from '@actorlog/operations/programs'
import { deleteEntity, listEntityIds } from '@actorlog/stateful-system'
import { jsonLine, printable } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { command, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { warner } from '../output/warning.ts'
import { withPartialAnswer } from '../partial-answer.ts'
import { confirmedOnCluster, withClient } from '../session.ts'

interface IdOptions {
  readonly after?: string
  readonly prefix?: string
  readonly limit?: string
}

export function idsCommand(io: Io): Command {
  return withGlobals(command('ids', 'list the ids of a kind, in order'))
    .argument('<entity-kind>')
    .option('--prefix <text>', 'only the ids that begin with this text')
    .option('--after <id>', 'only the ids after this one, for the next page')
    .option('--limit <count>', 'the most ids that are shown; default: 1000')
    .action(async (kind: string, { after, prefix, ...own }: IdOptions, its: Command) => {
      const globals = globalsOf(its.optsWithGlobals())
      const limit = wholeNumber(own.limit, '--limit', { min: 1, max: 1_000_000 })
      await withPartialAnswer(io, globals, async (client, partial) => {
        const read = listEntityIds(client, kind, { after, prefix, limit, ...partial.items() })
        const { ids, next } = await ofKnown(ENTITIES, client, kind, read)
        io.stdout.write(
          ids.map((id) => (globals.json ? jsonLine({ kind, id }) : `${printable(id)}\n`)).join(''),
        )
        if (next !== undefined)
          warner(io, globals)('there are more: pass the last id to --after, or raise --limit')
      })
    })
}

export function deleteCommand(io: Io): Command {
  return withGlobals(
    command('delete', "delete an entity's state and timers, even if it is blocked", 'deletes'),
  )
    .argument('<entity-kind>')
    .argument('<id>')
    .option('-y, --yes', 'skip the confirmation')
    .action(async (kind: string, id: string, own: { readonly yes?: boolean }, its: Command) => {
      const globals = globalsOf(its.optsWithGlobals())
      if (
        !(await confirmedOnCluster(
          io,
          globals,
          own.yes === true,
          `delete the entity ${kind}/${id}`,
        ))
      )
        return
      const call = { timeout: globals.timeoutMs }
      const { isAnswered } = await withClient(io, globals, async (client) => {
        await knownEntity(client, kind, id, call)
        return await deleteEntity(client, kind, id, call)
      })
      const text = isAnswered
        ? `deleted ${kind}/${id}`
        : `${kind}/${id} will be deleted once a process has handled its earlier messages`
      if (globals.json) io.stdout.write(jsonLine({ kind, id, action: 'delete', done: isAnswered }))
      else if (!globals.quiet) io.stdout.write(`${printable(text)}\n`)
    })
}
