// `kafka-consumer-groups`: --list, --describe, --reset-offsets and --delete. Like Kafka's tool, it ends with 0 when the
// cluster refuses or does not respond.

import { ActorlogError, type Admin, type GroupDescription } from '@actorlog/client'
import { usageError } from '../../library/command-error.ts'
import { partitionName } from '../../library/partitions/partition-name.ts'
import { chosenBy, placesOf, seeksOf } from '../commands/group-seek.ts'
import { refuse } from '../partial-answer.ts'
import { goalOf } from '../partitions/seek-goal.ts'
import { API_TIMEOUT_MS, type Call, connected, inHashOrder, print, type Script } from './script.ts'

type Action = (call: Call, admin: Admin) => Promise<void>
type Row = readonly (string | number | bigint | undefined)[]
/** A heading, and its width; with `+`, the column grows with its cells. */
type Column = readonly [heading: string, width: number, grows?: '+']

const GOAL_SWITCHES = ['to-earliest', 'to-latest', 'to-current']
const GOAL_VALUES = ['to-offset', 'shift-by', 'to-datetime', 'by-duration']
const RESET_SWITCHES = ['all-topics', 'execute', 'dry-run', ...GOAL_SWITCHES]
const ACTIONS = {
  list: ['state'],
  describe: ['group', 'all-groups', 'state', 'members', 'offsets'],
  'reset-offsets': ['group', 'all-groups', 'topic', ...RESET_SWITCHES, ...GOAL_VALUES],
  delete: ['group', 'all-groups'],
}
const GROUP: Column = ['GROUP', 15, '+']
const TOPIC: Column = ['TOPIC', 15, '+']
const MEMBER: readonly Column[] = [
  ['CONSUMER-ID', 15, '+'],
  ['HOST', 15, '+'],
]
const EXCEPTIONS: Readonly<Record<string, string>> = {
  GROUP_ID_NOT_FOUND: 'GroupIdNotFoundException: The group id does not exist.',
  NON_EMPTY_GROUP: 'GroupNotEmptyException: The group is not empty.',
}
const STATES = [
  ...['Stable', 'Empty', 'Dead'],
  ...['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling'],
]
const ERRORS_PACKAGE = 'org.apache.kafka.common.errors'

export const consumerGroups: Script = {
  flags: {
    switches: [...Object.keys(ACTIONS), 'all-groups', 'members', 'offsets', ...RESET_SWITCHES],
    valued: ['group', 'topic', 'timeout', ...GOAL_VALUES],
    optional: ['state'],
  },
  async run(call) {
    const { flags } = call
    const action = flags.action(ACTIONS)
    if (action !== 'list' && flags.has('group') === flags.has('all-groups'))
      throw usageError(`--${action} takes one of --group, --all-groups`)
    if (['state', 'members', 'offsets'].filter((name) => flags.has(name)).length > 1)
      throw usageError('--describe takes at most one of --state, --members, --offsets')
    if (action === 'describe' && flags.one('state'))
      throw usageError('--state takes no value with --describe')
    if (statesOf(call).includes(undefined))
      throw usageError(`--state takes a list of ${STATES.join(', ')}`)
    const actions = { list, describe, 'reset-offsets': resetOffsets, delete: remove }
    const connectMs = flags.number('timeout', 0) ?? API_TIMEOUT_MS / 2
    try {
      await connected(call, ({ admin }) => actions[action](call, admin), { connectMs })
    } catch (error) {
      if (!(error instanceof ActorlogError) || error.code === 'INVALID_ARGUMENT') throw error
      const why =
        error.code === 'GROUP_ID_NOT_FOUND'
          ? `${ERRORS_PACKAGE}.GroupIdNotFoundException: Group ${error.group} not found.`
          : error.message
      print(call, '', `Error: Executing consumer group command failed due to ${why}`)
    }
  },
}

async function listed(call: Call, admin: Admin): Promise<{ group: string; state: string }[]> {
  // A change to all groups must not pass over some.
  const isChange = call.flags.has('reset-offsets') || call.flags.has('delete')
  const onUnavailable = isChange ? refuse : ({ message }: Error) => call.warn(message)
  const all = await admin.listGroups({ onUnavailable })
  const ofConsumers = all.filter(({ protocolType }) => /^(consumer)?$/.test(protocolType))
  return inHashOrder(ofConsumers, ({ group }) => group)
}

async function named(call: Call, admin: Admin): Promise<string[]> {
  const { flags } = call
  const names = flags.has('group')
    ? flags.all('group')
    : (await listed(call, admin)).map((it) => it.group)
  return [...new Set(names)].sort()
}

/** The states that `--state` lists; undefined for a word that is none. */
function statesOf({ flags }: Call): (string | undefined)[] {
  const words = flags.one('state')?.toLowerCase().split(',').filter(Boolean) ?? []
  return words.map((word) => STATES.find((state) => state.toLowerCase() === word.trim()))
}

const list: Action = async (call, admin) => {
  const groups = await listed(call, admin)
  if (!call.flags.has('state')) return print(call, ...groups.map(({ group }) => group))
  const states = statesOf(call)
  const shown = groups.filter(({ state }) => states.length === 0 || states.includes(state))
  const width = Math.max(15, ...shown.map(({ group }) => group.length)) + 10
  const rows = shown.map(({ group, state }) => [group, state])
  print(
    call,
    ...table(
      [
        ['GROUP', width],
        ['STATE', 20],
      ],
      rows,
    ),
  )
}

const describe: Action = async (call, admin) => {
  const { flags, io } = call
  const onUnavailable = ({ message }: ActorlogError): void => call.warn(message)
  const names = await named(call, admin)
  for (const found of await admin.describeGroups(names, { lag: 'offsets', onUnavailable })) {
    const { group, state } = found
    if (state === 'Empty') io.stderr.write(`\nConsumer group '${group}' has no active members.\n`)
    else if (state !== 'Stable')
      io.stderr.write(`\nWarning: Consumer group '${group}' is rebalancing.\n`)
    if (flags.has('members')) print(call, '', ...membersTable(found))
    else if (flags.has('state')) print(call, '', ...(await stateTable(admin, found)))
    else if (found.offsets.length + found.members.length > 0)
      print(call, '', ...offsetsTable(found))
  }
}

function offsetsTable({ group, members, offsets }: GroupDescription): string[] {
  const owners = new Map(
    members.flatMap((member) => member.assignment.map((it) => [partitionName(it), member])),
  )
  const cellsOf = (member: GroupDescription['members'][number] | undefined): Row => [
    member?.memberId,
    member?.clientHost,
    member?.clientId,
  ]
  const rows = offsets.map(({ topic, partition, committed, logEndOffset }): Row => {
    const isKnown = committed !== undefined && logEndOffset !== undefined
    const lag = isKnown ? logEndOffset - committed : undefined
    const owner = owners.get(partitionName({ topic, partition }))
    return [group, topic, partition, committed, logEndOffset, lag, ...cellsOf(owner)]
  })
  const numbers = ['CURRENT-OFFSET', 'LOG-END-OFFSET', 'LAG'].map((it): Column => [it, 15])
  return table([GROUP, TOPIC, ['PARTITION', 10], ...numbers, ...MEMBER, ['CLIENT-ID', 0]], rows)
}

function membersTable({ group, members }: GroupDescription): string[] {
  const rows = members.map((it) => [
    group,
    it.memberId,
    it.clientHost,
    it.clientId,
    it.assignment.length,
  ])
  return table([GROUP, ...MEMBER, ['CLIENT-ID', 15, '+'], ['#PARTITIONS', 15]], rows).map(
    (line) => `${line} `,
  )
}

async function stateTable(admin: Admin, found: GroupDescription): Promise<string[]> {
  const { group, coordinator, protocol, state, members } = found
  const broker = (await admin.describeCluster()).brokers.find(({ id }) => id === coordinator)
  const address = `${broker?.host}:${broker?.port}  (${coordinator})`
  return table(
    [
      GROUP,
      ['COORDINATOR (ID)', 25, '+'],
      ['ASSIGNMENT-STRATEGY', 20],
      ['STATE', 20],
      ['#MEMBERS', 0],
    ],
    [[group, address, protocol || undefined, state, members.length]],
  )
}

const resetOffsets: Action = async (call, admin) => {
  const { flags, warn } = call
  if (flags.has('topic') === flags.has('all-topics'))
    throw usageError('--reset-offsets takes one of --topic, --all-topics')
  if (flags.has('execute') && flags.has('dry-run'))
    throw usageError('--reset-offsets takes only one of --execute, --dry-run')
  if (!flags.has('execute', 'dry-run')) warn('nothing is changed without --execute')
  const goals = flags.given.filter(({ name }) => [...GOAL_SWITCHES, ...GOAL_VALUES].includes(name))
  if (goals.length !== 1)
    throw usageError(
      `--reset-offsets takes one of --${[...GOAL_SWITCHES, ...GOAL_VALUES].join(', --')}`,
    )
  const goalFlags = Object.fromEntries(
    goals.map(({ name, value }) => [
      name.replace(/-./, (it) => it.slice(1).toUpperCase()),
      value ?? true,
    ]),
  )
  const goal = goalOf(goalFlags, '', 'kafka-consumer-groups --help', warn)
  const chosen = chosenBy({ topic: flags.all('topic') }, goal)
  const rows: Row[] = []
  for (const group of await named(call, admin)) {
    const [found] = await admin.describeGroups([group], { lag: 'offsets', onError: unlessMissing })
    if (found !== undefined && found.members.length > 0) {
      const why = `the group '${group}' is inactive, but the current state is ${found.state}.`
      print(call, '', `Error: Assignments can only be reset if ${why}`)
      continue
    }
    if (chosen === undefined && !found?.offsets.length) continue
    const places = await placesOf(admin, group, { chosen, only: undefined }, API_TIMEOUT_MS)
    const seeks = await seeksOf(admin, places, goal, {
      call: () => ({ timeout: API_TIMEOUT_MS }),
      warn,
    })
    const offsets = seeks.map(({ topic, partition, to }) => ({ topic, partition, offset: to }))
    if (flags.has('execute')) await admin.alterGroupOffsets(group, offsets)
    rows.push(...offsets.map(({ topic, partition, offset }) => [group, topic, partition, offset]))
  }
  print(call, '', ...table([GROUP, TOPIC, ['PARTITION', 10], ['NEW-OFFSET', 0]], rows))
}

function unlessMissing(_group: string, error: ActorlogError): void {
  if (error.code !== 'GROUP_ID_NOT_FOUND') throw error
}

const remove: Action = async (call, admin) => {
  const deleted: string[] = []
  const failures: string[] = []
  for (const group of inHashOrder(await named(call, admin), (it) => it)) {
    try {
      await admin.deleteGroups([group])
      deleted.push(group)
    } catch (error) {
      if (!(error instanceof ActorlogError)) throw error
      const exception = EXCEPTIONS[error.code]
      const why = exception === undefined ? error.message : `${ERRORS_PACKAGE}.${exception}`
      failures.push(`* Group '${group}' could not be deleted due to: ${why}`)
    }
  }
  const names = `'${deleted.join("', '")}'`
  if (failures.length === 0)
    return print(call, `Deletion of requested consumer groups (${names}) was successful.`)
  print(call, '', 'Error: Deletion of some consumer groups failed:', ...failures)
  if (deleted.length > 0)
    print(call, '', `These consumer groups were deleted successfully: ${names}`)
}

function table(columns: readonly Column[], rows: readonly Row[]): string[] {
  const lines = [
    columns.map(([heading]) => heading),
    ...rows.map((row) => row.map((it) => `${it ?? '-'}`)),
  ]
  const widths = columns.map(([, width, grows], at) =>
    grows ? lines.reduce((most, line) => Math.max(most, line[at]?.length ?? 0), width) : width,
  )
  return lines.map((line) => line.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(' '))
}
