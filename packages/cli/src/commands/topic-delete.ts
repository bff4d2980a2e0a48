// `actorlog topic delete`: deletes topics by their names, or by patterns after showing what they match.

import { ActorlogError, type Admin } from '@actorlog/client'
import { topicsToDelete, wholeName } from '@actorlog/console/topic-pattern'
import { explained } from '@actorlog/operations/topics'
import type { Warn } from '@actorlog/user-io'
import { plural } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { CommandError, usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { confirmed } from '../output/confirmed.ts'
import { eachOf } from '../output/outcomes.ts'
import { table } from '../output/table.ts'
import { warner } from '../output/warning.ts'
import { confirmedOnCluster, withClient } from '../session.ts'

export function topicDeleteCommand(io: Io, exit: (code: number) => void): Command {
  return withGlobals(command('delete', 'delete topics and all their records', 'deletes'))
    .argument('<topic...>')
    .option('-r, --regex', "the topics are regular expressions for whole names: 'test-.*'")
    .option('-d, --dry-run', 'only show what would be deleted')
    .option('-y, --yes', 'skip the confirmation')
    .action(async (words: string[], _own: object, its: Command) => {
      const options = its.optsWithGlobals()
      const globals = globalsOf(options)
      const call = { timeout: globals.timeoutMs }
      const [isSure, isDry] = [options['yes'] === true, options['dryRun'] === true]
      const patterns = options['regex'] === true ? words.map(checkedPattern) : undefined
      const what = `delete ${words.join(', ')} and all records`
      if (patterns === undefined && !(await confirmedOnCluster(io, globals, isSure || isDry, what)))
        return
      await withClient(io, globals, async ({ admin }) => {
        const names =
          patterns === undefined
            ? words
            : await matching(admin, patterns, call, warner(io, globals))
        if (patterns !== undefined && !isSure && !isDry) {
          if (!globals.json)
            io.stderr.write(
              table(
                ['TOPIC'],
                names.map((name) => [name]),
              ),
            )
          const question = `delete ${plural(names.length, 'topic')} and all records`
          if (!(await confirmed(io, false, question))) return
        }
        await eachOf(io, exit, globals, { head: 'topic', names }, async (name) => {
          try {
            if (!isDry) await admin.deleteTopics([name], call)
            else if (patterns === undefined)
              await admin.describeTopics([name], { ...call, offsets: false })
          } catch (error) {
            throw withDeletionHint(error, name)
          }
          return isDry ? 'WOULD BE DELETED' : 'OK'
        })
      })
    })
}

/** The usual hint for a missing topic is to create it. */
function withDeletionHint(error: unknown, topic: string): unknown {
  if (!(error instanceof ActorlogError) || error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') return error
  const hint = topic.includes('*')
    ? 'for a pattern, add --regex; any text is then .*'
    : "'actorlog topic list' shows the names"
  return explained(error, error.message, hint)
}

function checkedPattern(pattern: string): string {
  try {
    wholeName(pattern)
    return pattern
  } catch (error) {
    throw usageError(error instanceof Error ? error.message : String(error))
  }
}

/** Never Kafka's internal topics. */
async function matching(
  admin: Admin,
  words: readonly string[],
  call: { readonly timeout: number },
  warn: Warn,
): Promise<string[]> {
  const all = (await admin.listTopics(call)).map(({ name }) => name)
  const { names: found, note } = topicsToDelete(all, words)
  if (note !== undefined) warn(note)
  if (found.length > 0) return found
  const glob = words.find((word) => /(?<![.\])])\*$/.test(word))
  throw new CommandError(`no topic's whole name matches ${words.join(' or ')}`, {
    code: 'UNKNOWN_TOPIC_OR_PARTITION',
    exitCode: exitCodes.notFound,
    why: glob === undefined ? [] : ['in a regular expression, any text is .*'],
    tries: ['actorlog topic list'],
  })
}
