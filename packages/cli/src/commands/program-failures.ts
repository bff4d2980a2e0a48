// `dead-letters`, `retry` and `skip` of `actorlog entity` and `actorlog processor`: what has failed, and what a person
// decides for it.

import {
  callText,
  ofKnown,
  type ProgramType,
  plainOf,
  timeText,
} from '@actorlog/operations/programs'
import type { FailureChoice, Failures, SettledFailures } from '@actorlog/stateful-system'
import { jsonLine, plural } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { CommandError, usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, type Globals, globalsOf, repeated, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { table } from '../output/table.ts'
import { warner } from '../output/warning.ts'
import { withPartialAnswer } from '../partial-answer.ts'
import { confirmedOnCluster, withClient } from '../session.ts'

type Verb = 'retry' | 'skip'

interface ChoiceOptions {
  readonly offset: readonly string[]
  readonly blocked?: boolean
  readonly all?: boolean
  readonly yes?: boolean
}

const LIMIT = 1000
const CALL_LENGTH_MAX = 48

const WORDS = {
  entity: {
    argument: 'entity-kind',
    list: 'list dead letters, and messages that block an entity',
    all: 'for all entities of the kind',
  },
  processor: {
    argument: 'processor',
    list: 'list dead letters, and blocked keys',
    all: 'for all keys of the processor',
  },
}

export function deadLettersCommand(io: Io, type: ProgramType): Command {
  const { argument, list: summary } = WORDS[type.command]
  const { name, id } = type.fields
  return withGlobals(command('dead-letters', summary))
    .argument(`[${argument}]`)
    .argument(`[${id}]`)
    .option('--limit <count>', `the most of each that are shown for a ${name}; default: ${LIMIT}`)
    .action((kind: string | undefined, id: string | undefined, _own: object, its: Command) => {
      const options = its.optsWithGlobals()
      const limit = wholeNumber(options['limit'], '--limit', { min: 1 }) ?? LIMIT
      return list(io, globalsOf(options), type, kind, { id, limit })
    })
}

export function settleCommand(io: Io, type: ProgramType, verb: Verb): Command {
  const { argument, all } = WORDS[type.command]
  const { fields, work, failures } = type
  const summary =
    verb === 'retry'
      ? `send dead letters again, each once, and attempt blocked ${work}s now`
      : `take dead letters off the list, and give up blocked ${work}s`
  const settling = withGlobals(command(verb, summary, verb === 'skip' ? 'deletes' : undefined))
    .argument(`<${argument}>`)
    .argument(`[${fields.id}]`)
    .option('--offset <offset>', 'only the dead letter at this offset (repeatable)', repeated, [])
    .option('--blocked', `only ${work}s that are held, or wait for their next attempt`)
    .option('--all', all)
  if (verb === 'skip') settling.option('-y, --yes', 'with --all: skip the confirmation')
  return settling.action(
    async (kind: string, id: string | undefined, own: ChoiceOptions, its: Command) => {
      const globals = globalsOf(its.optsWithGlobals())
      const choice = choiceOf(type, verb, kind, id, own)
      const isSure = verb === 'retry' || own.all !== true || own.yes === true
      if (!(await confirmedOnCluster(io, globals, isSure, `skip all failed ${work}s of ${kind}`)))
        return
      const settled = await withClient(io, globals, (client) =>
        ofKnown(type, client, kind, failures.settle(client, kind, verb, choice)),
      )
      report(io, globals, { type, kind, verb, choice }, settled)
    },
  )
}

async function list(
  io: Io,
  globals: Globals,
  type: ProgramType,
  only: string | undefined,
  options: { readonly id: string | undefined; readonly limit: number },
): Promise<void> {
  await withPartialAnswer(io, globals, async (client, partial) => {
    const kinds = new Map<string, Failures>()
    for (const kind of only === undefined ? await type.names(client, partial.items()) : [only]) {
      const read = type.failures.list(client, kind, { ...options, ...partial.items() })
      kinds.set(kind, await ofKnown(type, client, kind, read))
    }
    print(io, globals, type, kinds)
  })
}

function print(
  io: Io,
  globals: Globals,
  { fields }: ProgramType,
  kinds: ReadonlyMap<string, Failures>,
): void {
  const rows = [...kinds].flatMap(([kind, { blocked, deadLetters }]) => [
    ...blocked.map((it) => ({ kind, ...it, at: it.since, offset: undefined, args: undefined })),
    ...deadLetters.map((it) => ({ kind, status: 'dead', ...it })),
  ])
  const cells = rows.map((it) => [
    it.kind,
    'decodedKey' in it && it.decodedKey !== undefined ? `${it.id} (${it.decodedKey})` : it.id,
    'pending' in it && it.pending ? `${it.status}, ${it.pending} pending` : it.status,
    it.offset ?? '-',
    it.at === undefined ? '-' : timeText(it.at),
    it.attempts ?? '-',
    callText(it, CALL_LENGTH_MAX),
    it.error,
  ])
  const names = [fields.name.toUpperCase(), fields.id.toUpperCase()]
  const heads = [...names, 'STATUS', 'OFFSET', 'SINCE', 'ATTEMPTS', 'MESSAGE', 'CAUSE']
  const lineOf = ({ kind, id, ...rest }: (typeof rows)[number]): string =>
    jsonLine(plainOf({ [fields.name]: kind, [fields.id]: id, ...rest }))
  // Not cut to the terminal's width, as the cause comes last.
  io.stdout.write(globals.json ? rows.map(lineOf).join('') : table(heads, cells))
  const all = [...kinds.values()].reduce((sum, it) => sum + it.blockedCount + it.deadLetterCount, 0)
  if (all > rows.length)
    warner(io, globals)(`${all - rows.length} more are not shown: raise --limit`)
}

function choiceOf(
  type: ProgramType,
  verb: Verb,
  kind: string,
  id: string | undefined,
  { offset, blocked, all = false }: ChoiceOptions,
): FailureChoice {
  const offsets = offset.map((it) => BigInt(wholeNumber(it, '--offset', { min: 0 }) ?? 0))
  if (all === (id !== undefined || offsets.length > 0))
    throw usageError(
      `${type.command} ${verb} takes ${type.command === 'entity' ? 'an id' : 'a key'}, --offset, or else --all`,
      `actorlog ${type.command} dead-letters ${kind}`,
    )
  if (blocked && offsets.length > 0)
    throw usageError('--offset chooses a dead letter, so it cannot go with --blocked')
  return {
    id,
    offsets: offsets.length > 0 ? [...new Set(offsets)] : undefined,
    blocked: blocked || undefined,
  }
}

function report(
  io: Io,
  globals: Globals,
  {
    type,
    kind,
    verb,
    choice,
  }: { type: ProgramType; kind: string; verb: Verb; choice: FailureChoice },
  { deadLetters, blocked, kept, isRunning }: SettledFailures,
): void {
  const wanted = choice.offsets?.length ?? Number(choice.id !== undefined)
  const tries = [`actorlog ${type.command} dead-letters ${kind}`]
  const subject = wanted > 0 ? 'it' : `each ${type.work}`
  const why = [`${subject} was retried or skipped already, or has never failed`]
  if (deadLetters + blocked === 0 && kept !== undefined)
    throw keptError(kept, exitCodes.foundWanting)
  if (deadLetters + blocked === 0) {
    const detail = { code: 'NO_SUCH_DEAD_LETTER', exitCode: exitCodes.notFound, why, tries }
    throw new CommandError(`there is nothing to ${verb}`, detail)
  }
  const lines = [`${verb === 'retry' ? 'sent' : 'skipped'} ${plural(deadLetters, 'dead letter')}`]
  if (verb === 'retry') lines[0] += ' again'
  if (blocked > 0) {
    const what = verb === 'retry' ? 'attempted' : 'given up'
    const when = isRunning === false ? 'once a process runs' : 'by the process that runs'
    lines.push(`${plural(blocked, `blocked ${type.work}`)} will be ${what} ${when} ${kind}`)
  }
  if (globals.json)
    io.stdout.write(jsonLine({ [type.fields.name]: kind, action: verb, deadLetters, blocked }))
  else if (!globals.quiet)
    io.stdout.write(`${lines.slice(Number(deadLetters === 0 && blocked > 0)).join('\n')}\n`)
  if (kept !== undefined) throw keptError(kept, exitCodes.partly)
  if (deadLetters + blocked < wanted) {
    const detail = { code: 'NO_SUCH_DEAD_LETTER', exitCode: exitCodes.partly, why, tries }
    throw new CommandError(`no dead letter at ${wanted - deadLetters} of the offsets`, detail)
  }
}

function keptError(kept: NonNullable<SettledFailures['kept']>, exitCode: number): CommandError {
  return new CommandError(`${plural(kept.count, 'dead letter')} cannot be retried`, {
    code: 'DEAD_LETTER_NOT_RETRIED',
    exitCode,
    why: [kept.reason],
  })
}
