// Lists every command and subcommand that people use.

import type { Command } from 'commander'
import { commandTable } from '../command-table.ts'
import type { Io } from '../io.ts'

/** New commands by their words, such as `topic create`; a command comes before its subcommands. */
export async function allCommands(io: Io): Promise<Map<string, Command>> {
  const all = new Map<string, Command>()
  const add = (command: Command, words: string): void => {
    if (command.name().startsWith('_')) return
    all.set(words, command)
    for (const each of command.commands) add(each, `${words} ${each.name()}`)
  }
  for (const [name, load] of Object.entries(commandTable)) {
    add(
      (await load())(io, () => {}, commandTable),
      name,
    )
  }
  return all
}
