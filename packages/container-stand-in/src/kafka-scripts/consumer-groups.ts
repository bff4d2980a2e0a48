// `kafka-consumer-groups`: its flags, --list, --describe and --delete. Like Kafka's tool, it ends with 0 when the
// cluster refuses or does not respond.

import { compileRe2 } from '@actorlog/bytes'
import { refuse, usageError } from '@actorlog/cli/command-parts'
import { ActorlogError, type Admin, type GroupListing } from '@actorlog/client'
import { deleteGroup } from '@actorlog/operations/topics'
import { deleteOffsets, GOAL_SWITCHES, GOAL_VALUES, resetOffsets } from './group-offsets.ts'
import {
  assignmentsTable,
  type Column,
  membersTable,
  offsetsTable,
  stateTable,
  table,
} from './group-tables.ts'
import {
  API_TIMEOUT_MS,
  type Call,
  connected,
  inHashOrder,
  isBeforeRelease,
  print,
  type Script,
} from './script.ts'

type Action = (call: Call, admin: Admin) => Promise<void>

const RESET_SWITCHES = ['all-topics', 'execute', 'dry-run', 'export', ...GOAL_SWITCHES]
/** Kafka's tool takes these with every action, also where they mean nothing. */
const HARMLESS = ['all-groups', 'all-topics', 'execute']
const ACTIONS = {
  list: ['state', 'type', 'dry-run', ...HARMLESS],
  describe: ['group', 'state', 'members', 'offsets', 'verbose', 'dry-run', ...HARMLESS],
  'reset-offsets': ['group', 'all-groups', 'topic', ...RESET_SWITCHES, ...GOAL_VALUES],
  delete: ['group', ...HARMLESS],
  'delete-offsets': ['group', 'topic', 'execute'],
  'validate-regex': [],
}
const TYPES = ['Classic', 'Consumer']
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
    switches: [
      ...['list', 'describe', 'reset-offsets', 'delete', 'delete-offsets'],
      ...['all-groups', 'members', 'offsets', 'verbose', 'new-consumer', ...RESET_SWITCHES],
    ],
    valued: ['group', 'topic', 'timeout', 'validate-regex', ...GOAL_VALUES],
    optional: ['state', 'type'],
  },
  async run(call) {
    const { flags } = call
    const action = flags.action(ACTIONS)
    if (action === 'validate-regex') return validateRegex(call)
    if (action === 'delete-offsets' && !(flags.has('group') && flags.has('topic')))
      throw usageError('--delete-offsets takes --group and --topic')
    if (action !== 'list' && flags.has('group') === flags.has('all-groups'))
      throw usageError(`--${action} takes one of --group, --all-groups`)
    if (['state', 'members', 'offsets'].filter((name) => flags.has(name)).length > 1)
      throw usageError('--describe takes at most one of --state, --members, --offsets')
    if (action === 'describe' && flags.one('state'))
      throw usageError('--state takes no value with --describe')
    // Before the wait for a broker.
    wordsOf(call, 'state', STATES)
    wordsOf(call, 'type', TYPES)
    const reset: Action = async (_, admin) => resetOffsets(call, admin, await named(call, admin))
    const actions = {
      list,
      describe,
      'reset-offsets': reset,
      delete: remove,
      'delete-offsets': deleteOffsets,
    }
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

async function listed(call: Call, admin: Admin): Promise<GroupListing[]> {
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

/** The states or types that a flag lists, in Kafka's spelling. */
function wordsOf({ flags }: Call, flag: string, known: readonly string[]): string[] {
  const words = flags.one(flag)?.toLowerCase().split(',').filter(Boolean) ?? []
  return words.map((word) => {
    const found = known.find((it) => it.toLowerCase() === word.trim())
    if (found === undefined) throw usageError(`--${flag} takes a list of ${known.join(', ')}`)
    return found
  })
}

const list: Action = async (call, admin) => {
  const { flags } = call
  const groups = await listed(call, admin)
  if (!flags.has('state', 'type')) return print(call, ...groups.map(({ group }) => group))
  const [types, states] = [wordsOf(call, 'type', TYPES), wordsOf(call, 'state', STATES)]
  const isIn = (words: string[], word: string) => words.length === 0 || words.includes(word)
  const rows = groups
    .map(
      ({ group, type, state }) =>
        [
          group,
          TYPES.find((it) => it.toLowerCase() === type.toLowerCase()) ?? 'Unknown',
          state,
        ] as const,
    )
    .filter(([, type, state]) => isIn(types, type) && isIn(states, state))
  const width = Math.max(15, ...rows.map(([group]) => group.length)) + 10
  const column = (flag: string): Column | undefined =>
    flags.has(flag) ? [flag.toUpperCase(), 20] : undefined
  print(call, ...table([['GROUP', width], column('type'), column('state')], rows))
}

/** Brokers read the patterns of subscriptions with RE2/J. */
function validateRegex(call: Call): void {
  const pattern = call.flags.required('validate-regex')
  const compiled = compileRe2(pattern)
  const verdict = typeof compiled === 'string' ? `invalid: ${compiled}` : 'valid'
  print(call, `The regular expression \`${pattern}\` is ${verdict}.`)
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
    const isKafka3 = isBeforeRelease(call, 4, 0)
    const isBefore38 = isBeforeRelease(call, 3, 8)
    const epochs =
      flags.has('verbose') && !isKafka3 ? await admin.describeGroupEpochs(found) : undefined
    if (flags.has('members') && flags.has('verbose') && isKafka3)
      print(call, '', ...assignmentsTable(found, isBefore38))
    else if (flags.has('members')) print(call, '', ...membersTable(found, epochs))
    else if (flags.has('state'))
      print(call, '', ...(await stateTable(admin, found, epochs, { isKafka3, isBefore38 })))
    else if (found.offsets.length + found.members.length > 0)
      print(call, '', ...offsetsTable(found, epochs))
  }
}

const remove: Action = async (call, admin) => {
  const deleted: string[] = []
  const failures: string[] = []
  for (const group of inHashOrder(await named(call, admin), (it) => it)) {
    try {
      await deleteGroup(admin, group, {})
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
