// Lays out the help of a command: its own options, the common ones briefly, then notes and examples.

import { type Command, Help } from 'commander'
import { command, isCommonOption, withGlobals } from '../globals.ts'
import { brokersHelp, inspectionHelp, securityHelp } from './administration.ts'
import { chaosHelp } from './chaos.ts'
import { clusterHelp } from './cluster.ts'
import type { HelpSection, HelpText } from './help-text.ts'
import { groupOptions, optionGroups } from './option-groups.ts'
import {
  entitiesHelp,
  processorsHelp,
  recordsHelp,
  schemasHelp,
  topicsHelp,
  workflowsHelp,
} from './records.ts'

const COLUMNS = 80
/** The help of a command with subcommands shows an example of this many of them. */
const SUBCOMMAND_EXAMPLES = 3

/** The examples and notes of all commands, in the order of the manual. */
export const helpSections: readonly HelpSection[] = [
  clusterHelp,
  recordsHelp,
  topicsHelp,
  schemasHelp,
  entitiesHelp,
  workflowsHelp,
  processorsHelp,
  chaosHelp,
  brokersHelp,
  securityHelp,
  inspectionHelp,
]

/** The manual has a section on this in another page. */
const clusterNote =
  'A command finds its cluster by the first of these: `-b`; `--name`; the variables `KAFKA_BOOTSTRAP_SERVERS`, `KAFKA_BROKERS`, `RPK_BROKERS` and `ACTORLOG_BROKERS`; the `name` in the configuration file of the project; the only running cluster, or the one called `default`, but none that the file of another project has named; `localhost:9092`. The commands that use the HTTP API, such as `chaos`, `actor` and `status`, read `ACTORLOG_URL` and `ACTORLOG_TOKEN` in place of those variables, so under `exec` they mean its cluster.'

/** What holds for the options that most commands have. */
export const commonNotes: readonly string[] = [
  'Data goes to stdout, and messages go to stderr. With `--json`, errors and warnings are JSON too, and integers beyond 2^53 are strings. `NO_COLOR=1` and `FORCE_COLOR=0` turn colors off, and `FORCE_COLOR=1` colors a pipe.',
  'A duration is a number with `ms`, `s`, `m` or `h`, or several of them, as in `1h30m`. `--timeout` limits the whole command. At its end, or at Ctrl-C, a command says what it had done. Some take up to 3 s more to finish their requests; a second Ctrl-C ends them at once.',
]

/** The examples and notes of the command with these words, such as `topic create`. */
export function helpTextOf(words: string): HelpText {
  const all = helpSections.flatMap(({ commands }) => Object.entries(commands))
  const own = all.find(([name]) => name === words)?.[1]
  if (own !== undefined && own.examples.length > 0) return own
  const below = all.filter(([name]) => name.startsWith(`${words} `)).slice(0, SUBCOMMAND_EXAMPLES)
  return { ...own, examples: below.flatMap(([, text]) => text.examples.slice(0, 1)) }
}

/** Completes the help of a command and its subcommands. */
export function completeHelp(made: Command, words: string = made.name()): void {
  const groups = optionGroups[words]
  if (groups !== undefined) groupOptions(made, groups)
  made.addHelpText('after', () => {
    const { examples, notes = [] } = helpTextOf(words)
    const shown =
      examples.length === 0 ? [] : [`Examples:\n${indented(examples.flatMap(exampleLines))}`]
    return [...commonOptionsOf(made), ...notes.map((note) => wrapped(note, COLUMNS)), ...shown]
      .map((part) => `\n${part}`)
      .join('\n')
  })
  for (const each of made.commands) completeHelp(each, `${words} ${each.name()}`)
}

/** A command that has all common options, and no others. */
export function commonCommand(): Command {
  return withGlobals(command('options', 'the options that most commands have'))
}

/** The output of `actorlog help options`. */
export function commonOptionsHelp(): string {
  const { options } = commonCommand()
  const width = Math.max(...options.map(({ flags }) => flags.length))
  const help = new Help()
  const rows = options.map((it) => `${it.flags.padEnd(width)}  ${help.optionDescription(it)}`)
  const notes = [clusterNote, ...commonNotes].map((note) => wrapped(note, COLUMNS))
  return `${[`Common options:\n${indented(rows)}`, ...notes].join('\n\n')}\n`
}

/** A remark is never shown as a comment: at the prompt of zsh, `#` begins none. */
export function partsOf(example: string): { line: string; remark: string | undefined } {
  const [line = '', remark] = example.split('  # ')
  return { line, remark }
}

function exampleLines(example: string): string[] {
  const { line, remark } = partsOf(example)
  return remark === undefined ? [line] : [line, `    ${remark}`]
}

function commonOptionsOf({ options }: Command): string[] {
  const names = options.filter(isCommonOption).map(({ short, long }) => short ?? long)
  if (names.length === 0) return []
  const lines = wrapped(names.join(' '), COLUMNS - 2).split('\n')
  return [`Common options (see \`actorlog help options\`):\n${indented(lines)}`]
}

function wrapped(text: string, columns: number): string {
  return new Help().boxWrap(text, columns)
}

function indented(lines: readonly string[]): string {
  return lines.map((line) => `  ${line}`).join('\n')
}
