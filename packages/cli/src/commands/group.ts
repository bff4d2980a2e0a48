// `actorlog group`: the groups of a cluster, their members, and their lag.

import type { ActorlogError, GroupDescription, MemberDescription } from '@actorlog/client'
import { partitionName } from '@actorlog/operations'
import {
  blockedText,
  groupLagFields,
  lagOf,
  lastingBlockedWork,
  listingCommand,
  readersOf,
  WHOLE_LAG,
} from '@actorlog/operations/groups'
import type { BlockedWork } from '@actorlog/stateful-system'
import { jsonLine, plural, printable } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { command, type Globals, globalsOf, withGlobals } from '../globals.ts'
import { type Io, type Styles, stylesFor } from '../io.ts'
import { countCell, table } from '../output/table.ts'
import { withPartialAnswer } from '../partial-answer.ts'
import { groupDeleteCommand, offsetDeleteCommand } from './group-delete.ts'
import { groupSeekCommand } from './group-seek.ts'

type Options = Record<string, unknown>

export function groupCommand(io: Io, exit: (code: number) => void): Command {
  const group = withGlobals(
    command('group', 'consumer groups: list, describe, seek, delete, offset-delete'),
  )
  group.action((options: Options) => list(io, globalsOf(options)))
  const listing = withGlobals(command('list', 'list groups'))
    .option('-t, --topic <topic>', 'only those that read this topic, with their lag in it')
    .action(({ topic }: { topic?: string }, its: Command) => {
      const globals = globalsOf(its.optsWithGlobals())
      return topic === undefined ? list(io, globals) : listReaders(io, globals, topic)
    })
  const describe = withGlobals(command('describe', 'show members, offsets and lag'))
    .argument('<group...>')
    .action(async (groups: string[], _own: Options, its: Command) => {
      const globals = globalsOf(its.optsWithGlobals())
      await withPartialAnswer(io, globals, async (client, partial) => {
        const [values, items] = [partial.values(), partial.items()]
        const onUnavailable = (error: ActorlogError): void =>
          (error.group === undefined ? values : items).onUnavailable(error)
        const all = await client.admin.describeGroups(groups, {
          ...values,
          ...WHOLE_LAG,
          onUnavailable,
        })
        const call = partial.values()
        const works = await Promise.all(
          all.map(({ group }) => lastingBlockedWork(client, group, call, call.timeout)),
        )
        for (const [at, described] of all.entries()) {
          const blocked = works[at]
          if (globals.json) io.stdout.write(jsonLine(withNulls(described, blocked)))
          else
            io.stdout.write(
              text(described, blocked, stylesFor(io.stdout, io.env), io.stdout.columns),
            )
        }
      })
    })
  return group
    .addCommand(listing)
    .addCommand(describe)
    .addCommand(groupSeekCommand(io))
    .addCommand(groupDeleteCommand(io, exit))
    .addCommand(offsetDeleteCommand(io, exit))
}

async function list(io: Io, globals: Globals): Promise<void> {
  await withPartialAnswer(io, globals, async ({ admin }, partial) => {
    const groups = await admin.listGroups(partial.items())
    if (globals.json) {
      for (const group of groups) io.stdout.write(jsonLine(group))
      return
    }
    const rows = groups.map(({ group, state, type, protocolType }) => [
      group,
      state || '-',
      type || '-',
      protocolType || '-',
    ])
    io.stdout.write(table(['GROUP', 'STATE', 'TYPE', 'PROTOCOL'], rows, io.stdout.columns))
  })
}

async function listReaders(io: Io, globals: Globals, topic: string): Promise<void> {
  await withPartialAnswer(io, globals, async ({ admin }, partial) => {
    const readers = await readersOf(admin, topic, partial)
    if (globals.json) {
      for (const reader of readers) io.stdout.write(jsonLine(reader))
      return
    }
    const rows = readers.map(({ group, state, type, members, lag, isLagUpperBound }) => [
      ...[group, state, type, members],
      countCell(lag ?? undefined, isLagUpperBound),
    ])
    io.stdout.write(table(['GROUP', 'STATE', 'TYPE', 'MEMBERS', 'LAG'], rows, io.stdout.columns))
  })
}

function withNulls(
  { isLagPartial, ...group }: GroupDescription,
  blocked: BlockedWork | undefined,
): unknown {
  const offsets = group.offsets.map((it) =>
    isLagPartial && it.logEndOffset === undefined ? { ...it, logEndOffset: null, lag: null } : it,
  )
  return { ...group, offsets, ...groupLagFields(group), blockedKeys: blocked?.blockedKeys }
}

function text(
  group: GroupDescription,
  blocked: BlockedWork | undefined,
  styles: Styles,
  columns: number | undefined,
): string {
  // In a share group, a partition may have several members.
  const owners = new Map<string, MemberDescription[]>()
  for (const member of group.members) {
    for (const name of member.assignment.map(partitionName)) {
      owners.set(name, [...(owners.get(name) ?? []), member])
    }
  }
  const rows = group.offsets.map(
    ({ topic, partition, committed, logEndOffset, lag, isLagUpperBound }) => {
      const members = owners.get(partitionName({ topic, partition }))
      return [
        topic,
        partition,
        committed ?? '-',
        logEndOffset ?? '-',
        countCell(lag, isLagUpperBound),
        members?.map(({ memberId }) => memberId).join() ?? '-',
        members?.map(({ clientHost }) => clientHost).join() ?? '-',
      ]
    },
  )
  for (const { memberId, clientHost, assignment } of group.members) {
    if (assignment.length === 0) rows.push(['-', '-', '-', '-', '-', memberId, clientHost])
  }
  const heads = [
    'TOPIC',
    'PARTITION',
    group.type === 'share' ? 'START-OFFSET' : 'CURRENT-OFFSET',
    'LOG-END-OFFSET',
    'LAG',
    'MEMBER-ID',
    'HOST',
  ]
  const type = group.type === 'classic' ? '' : `${group.type} group  `
  const { lag, isLagUpperBound } = lagOf(group.offsets)
  const head = [
    `${styles.bold(printable(group.group))}  ${group.state}  ${type}${printable(group.protocol || 'no protocol')}`,
    `coordinator ${group.coordinator}  ${plural(group.members.length, 'member')}  lag ${lag === null ? 'unknown' : countCell(lag, isLagUpperBound)}`,
  ].join('  ')
  const problem = blocked && blockedText(blocked)
  const warning =
    problem && `  ${styles.red(problem)}\nto list them: ${printable(listingCommand(blocked))}`
  return `${head}${warning ?? ''}\n\n${table(heads, rows, columns)}`
}
