// Writes the page of error codes and exit codes.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ActorlogError } from '@actorlog/client'
import { ROOT } from '../style/repository.ts'
import {
  ACTOR_ACTIONS,
  CLIENT_ERRORS,
  CLUSTER_ERRORS,
  COMMAND_ERRORS,
  type Explanations,
  KAFKA_ERRORS,
  SCHEMA_ERRORS,
} from './error-texts.ts'
import { code, page, sentence, table } from './markdown.ts'

const HEADS = ['Code', 'What happened', 'What to do']

export function errorsPage(): string {
  const actors = commented('runtime/src/errors.ts', "\\| '(\\w+)'").map(([name, meaning]) => [
    code(name),
    meaning,
    ACTOR_ACTIONS[name] ?? 'Follow the message.',
  ])
  return page('Errors', 'the errors in the code, and test/src/reference/error-texts.ts', [
    'Every error has a `code` that never changes its meaning, so compare the code and not the message. The client and the cluster throw an `ActorlogError`, and actors throw an `ActorError` or pass on the `RefusalError` of a handler. A command prints its error with a command to try next; with `--json` it prints the code too.',
    '## Was my record written?',
    'The error of a send, a commit or a transaction has an `outcome`. Decide by it whether to send again; `retriable` only says that another try may succeed.',
    table(
      ['`outcome`', 'Meaning'],
      [
        ['`not-written`', 'The records are not in the log, and never will be.'],
        ['`aborted`', 'Their transaction does not take effect.'],
        [
          '`unknown`',
          'They may be in the log, now or later. Sending them again may write them twice.',
        ],
      ],
    ),
    '## Errors of the client',
    explained(CLIENT_ERRORS),
    "## Kafka's errors",
    "A broker's error has Kafka's name as its `code`, and Kafka's number as its `errno`. These are the usual ones.",
    explained(KAFKA_ERRORS),
    '## Errors of schemas',
    explained(SCHEMA_ERRORS),
    '## Errors of actors, entities and processors',
    table(HEADS, actors.sort()),
    '## Errors of clusters, faults and simulations',
    explained(CLUSTER_ERRORS),
    '## Errors of commands',
    explained(COMMAND_ERRORS),
    '## Exit codes',
    '`actorlog exec` passes on the exit code of its command. All other commands use these:',
    table(['Code', 'Meaning'], commented('packages/cli/src/exit-codes.ts', '\\w+: (\\d+),')),
  ])
}

function hintOf(name: string): string | undefined {
  const { hint } = new ActorlogError(name, '')
  return hint === undefined ? undefined : sentence(hint)
}

function explained(errors: Explanations): string {
  const rows = Object.entries(errors).map(([name, [meaning, action = hintOf(name)]]) => {
    if (action === undefined) throw new Error(`${name} has no hint: say what to do`)
    return [code(name), meaning, action]
  })
  return table(HEADS, rows)
}

/** What the group of `pattern` matches in each line that has a comment above it, with that comment. */
function commented(path: string, pattern: string): [string, string][] {
  const text = readFileSync(join(ROOT, path), 'utf8')
  const found = text.matchAll(new RegExp(`/\\*\\* (.*) \\*/\\s+${pattern}`, 'g'))
  return [...found].map(([, comment = '', value = '']) => [value, comment])
}
