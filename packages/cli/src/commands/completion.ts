// `actorlog completion SHELL` prints a script, which calls the hidden `actorlog __complete` at each Tab.

import { Argument, type Command } from 'commander'
import type { CommandTable } from '../command-table.ts'
import { candidates } from '../completion/candidates.ts'
import { completionScripts } from '../completion/scripts.ts'
import { command } from '../globals.ts'
import type { Io } from '../io.ts'

export function completionCommand(io: Io): Command {
  return command(
    'completion',
    'print a script for Tab completion: eval "$(actorlog completion bash)"',
  )
    .addArgument(new Argument('<shell>').choices(Object.keys(completionScripts)))
    .action((shell: string) => void io.stdout.write(completionScripts[shell] ?? ''))
}

export function completeCommand(io: Io, _exit: unknown, commands: CommandTable): Command {
  return command('__complete', 'print the words that may complete the last one')
    .argument('[word...]')
    .action(async (words: string[]) => {
      for (const word of await candidates(io, commands, words)) io.stdout.write(`${word}\n`)
    })
}
