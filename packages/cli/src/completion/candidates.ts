// The words that may come next on a command line. They are read from the commands' own definitions, and the names of
// topics, groups, kinds of entities and workflows from the cluster.

import { printable } from '@actorlog/user-io/text'
import type { Command, Option } from 'commander'
import type { CommandTable } from '../command-table.ts'
import { globalsOf } from '../globals.ts'
import type { Io } from '../io.ts'
import { withClient } from '../session.ts'
import { commandFirst } from '../words.ts'

/** A person is waiting, so a slow cluster completes nothing. */
const CLUSTER_TIMEOUT = '1s'

/** `words` end with the one that is being typed, which may be empty. */
export async function candidates(
  io: Io,
  commands: CommandTable,
  words: readonly string[],
): Promise<string[]> {
  const typed = words.at(-1) ?? ''
  const all = await allAfter(io, commands, commandFirst(words.slice(0, -1)), typed.startsWith('-'))
  return all.filter((word) => word.startsWith(typed) && printable(word) === word).sort()
}

async function allAfter(
  io: Io,
  commands: CommandTable,
  [name, ...rest]: readonly string[],
  isFlag: boolean,
): Promise<readonly string[]> {
  if (name === undefined) return Object.keys(commands).filter((each) => !each.startsWith('_'))
  const load = Object.hasOwn(commands, name) ? commands[name] : undefined
  if (load === undefined) return []
  let command: Command = (await load())(io, () => {}, commands)
  const given: Record<string, string> = {}
  let awaiting: Option | undefined
  let position = 0
  for (const word of rest) {
    const verb = command.commands.find((each) => each.name() === word)
    if (awaiting !== undefined) {
      given[awaiting.attributeName()] = word
      awaiting = undefined
    } else if (word.startsWith('-')) {
      awaiting = command.options.find((it) => it.required && [it.short, it.long].includes(word))
    } else if (verb !== undefined) command = verb
    else position += 1
  }
  if (awaiting !== undefined)
    return awaiting.argChoices ?? (await namesOf(io, awaiting.name(), given))
  if (isFlag) return command.options.flatMap(({ long, hidden }) => (long && !hidden ? [long] : []))
  if (command.commands.length > 0)
    return command
      .createHelp()
      .visibleCommands(command)
      .map((each) => each.name())
      .filter((name) => name !== 'help')
  const { registeredArguments: all } = command
  const argument = all[position] ?? all.find(({ variadic }) => variadic)
  return argument === undefined
    ? []
    : (argument.argChoices ?? (await namesOf(io, argument.name(), given)))
}

async function namesOf(
  io: Io,
  kind: string,
  given: Readonly<Record<string, string>>,
): Promise<string[]> {
  if (!['topic', 'group', 'broker', 'entity-kind', 'workflow', 'processor'].includes(kind))
    return []
  const globals = globalsOf({
    name: io.env['ACTORLOG_NAME'],
    ...given,
    timeout: CLUSTER_TIMEOUT,
    quiet: true,
  })
  return await withClient(
    io,
    globals,
    async (client) => {
      const { admin } = client
      if (kind === 'entity-kind')
        return await (await import('@actorlog/stateful-system')).listEntityKinds(client)
      if (kind === 'workflow')
        return await (await import('@actorlog/stateful-system')).listWorkflows(client)
      if (kind === 'processor')
        return await (await import('@actorlog/stateful-system')).listProcessors(client)
      if (kind === 'topic') return (await admin.listTopics()).map(({ name }) => name)
      if (kind === 'group') return (await admin.listGroups()).map(({ group }) => group)
      return (await admin.describeCluster()).brokers.map(({ id }) => String(id))
    },
    { guessMs: 0 },
  ).catch(() => [])
}
