// Runs a command line and returns an exit code. Every error ends up here and is reported in one format.

import { version } from '@actorlog/user-io/version'
import type { Command, CommanderError } from 'commander'
import { commandTable } from './command-table.ts'
import { exitCodes } from './exit-codes.ts'
import { helpScreen } from './help-screen.ts'
import { ClosedOutputError, type Io, stylesFor } from './io.ts'
import { commandFirst } from './words.ts'

/** Runs one command; resolves to its exit code and never rejects. */
export async function main(words: readonly string[], given: Io): Promise<number> {
  // What follows `--` may be another program's command line.
  const own = words.includes('--') ? words.slice(0, words.indexOf('--')) : words
  const env = own.includes('--no-color') ? { ...given.env, FORCE_COLOR: '0' } : given.env
  const io: Io = { ...given, env, words }
  try {
    return await run(words, io)
  } catch (error) {
    if (error instanceof ClosedOutputError) return exitCodes.done
    return await told(error, own, io)
  }
}

async function run(words: readonly string[], io: Io): Promise<number> {
  const [first, ...rest] = commandFirst(words)
  if (first === undefined || first === '--help' || first === '-h') {
    io.stdout.write(helpScreen)
    return exitCodes.done
  }
  if (first === '--version') {
    io.stdout.write(`${version}\n`)
    return exitCodes.done
  }
  if (first === 'help' && rest[0] === 'options') {
    io.stdout.write((await import('./help/command-help.ts')).commonOptionsHelp())
    return exitCodes.done
  }
  if (first === 'help') return await run(rest.length === 0 ? [] : [...rest, '--help'], io)
  if (first.startsWith('kafka-') && first === words[0])
    return await io.containerStandIn.runScript(first, rest, io)
  if (first === '__image') return await io.containerStandIn.runImageProgram(rest, io, run)
  const load = Object.hasOwn(commandTable, first) ? commandTable[first] : undefined
  if (load === undefined) throw await unknownCommand(io, first, Object.keys(commandTable))
  const [make, { completeHelp }] = await Promise.all([load(), import('./help/command-help.ts')])
  let code: number = exitCodes.done
  let running: Command | undefined
  // The report of an error reads the options too.
  io.command = () => running ?? command
  const command: Command = make(
    io,
    (given) => {
      code = given
    },
    commandTable,
  )
  command.configureOutput({ writeOut: (text) => void io.stdout.write(text) })
  for (const each of command.commands) each.copyInheritedSettings(command)
  completeHelp(command)
  command.hook('preSubcommand', (_, verb) => {
    running = verb
  })
  command.hook('preAction', (_, action) => {
    running = action
  })
  try {
    await command.parseAsync([...rest], { from: 'user' })
  } catch (error) {
    const { CommanderError } = await import('commander')
    if (!(error instanceof CommanderError)) throw error
    // Help was printed.
    if (error.exitCode !== 0) throw await asUsage(io, error, command)
  }
  return code
}

/** `before` is the noun that the word follows, with a space, or empty. */
async function unknownCommand(
  io: Io,
  word: string,
  known: readonly string[],
  before = '',
): Promise<Error> {
  const [{ closestName }, { CommandError, usageError }, { sameCommand }, { composeHints }] =
    await Promise.all([
      import('@actorlog/config'),
      import('./command-error.ts'),
      import('./output/suggestion.ts'),
      import('./help/compose-hints.ts'),
    ])
  const hint = composeHints.get(`${before}${word}`)
  if (hint !== undefined) {
    // No command has read `--name`, which the suggestions must keep.
    const { command } = await import('./globals.ts')
    const typed = command(word, hint.why).option('--name [name]')
    typed.parseOptions([...(io.words ?? [])])
    io.command = () => typed
    const detail = { code: 'USAGE', exitCode: exitCodes.usage, why: [hint.why], tries: hint.tries }
    const error = new CommandError(`unknown command '${word}'`, detail)
    // The -v of `down -v` asks for no stack trace.
    delete error.stack
    return error
  }
  const to = closestName(word, known)
  return usageError(
    `unknown command '${before}${word}'`,
    to === undefined
      ? `actorlog ${before}--help`
      : sameCommand(io, { replace: { from: word, to } }),
  )
}

async function told(thrown: unknown, words: readonly string[], io: Io): Promise<number> {
  const [{ errorJson, errorText, reportable, withShellHint }, { exitCodeOf }] = await Promise.all([
    import('./output/error-report.ts'),
    import('./exit-code-of.ts'),
  ])
  const error = withShellHint(reportable(thrown), io.words ?? [])
  const isVerbose = words.includes('-v') || words.includes('--verbose')
  const text = words.includes('--json')
    ? errorJson(error, io)
    : errorText(error, stylesFor(io.stderr, io.env), isVerbose, io)
  io.stderr.write(text)
  return exitCodeOf(error)
}

/** Converts commander's error to ours, with a suggestion of what to type instead or where to find it. */
async function asUsage(io: Io, error: CommanderError, command: Command): Promise<Error> {
  const { usageError } = await import('./command-error.ts')
  const noun = command.name()
  const [word = ''] = command.args
  const verbs = command.commands.map((each) => each.name())
  const isVerb = verbs.includes(word)
  if (error.code === 'commander.excessArguments' && verbs.length > 0 && !isVerb) {
    return await unknownCommand(io, word, verbs, `${noun} `)
  }
  const [what = '', meant] = error.message.replace(/^error: /, '').split('\n')
  const suggestion = /Did you mean (?:one of )?(.+?)\?/.exec(meant ?? '')?.[1]
  return usageError(what, suggestion ?? `actorlog ${noun}${isVerb ? ` ${word}` : ''} --help`)
}
