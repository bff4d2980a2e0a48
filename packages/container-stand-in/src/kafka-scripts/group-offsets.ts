// `kafka-consumer-groups --reset-offsets` and `--delete-offsets`.

import { usageError } from '@actorlog/cli/command-parts'
import { chosenBy, goalOf, readOffsetsFile } from '@actorlog/cli/script-parts'
import { ActorlogError, type Admin, type TopicPartition } from '@actorlog/client'
import { type Goal, seekGroup } from '@actorlog/operations/groups'
import { type Column, GROUP, type Row, TOPIC, table } from './group-tables.ts'
import { API_TIMEOUT_MS, type Call, isBeforeRelease, print } from './script.ts'

export const GOAL_SWITCHES: readonly string[] = ['to-earliest', 'to-latest', 'to-current']
export const GOAL_VALUES: readonly string[] = [
  'to-offset',
  'shift-by',
  'to-datetime',
  'by-duration',
  'from-file',
]

/** Kafka's texts for the errors of a whole group. */
const OF_GROUP: Readonly<Record<string, string>> = {
  GROUP_ID_NOT_FOUND: 'The group id does not exist.',
  GROUP_AUTHORIZATION_FAILED: 'Group authorization failed.',
  NON_EMPTY_GROUP: 'The group is not empty.',
}

export async function resetOffsets(
  call: Call,
  admin: Admin,
  groups: readonly string[],
): Promise<void> {
  const { flags, warn } = call
  const goalFor = goalsOf(call)
  const rows: Row[] = []
  // A mistake in the file must show before the first group is changed.
  for (const [group, goal] of groups.map((it) => [it, goalFor(it)] as const)) {
    if (goal === undefined) {
      print(call, '', `Error: No reset plan for group ${group} found`)
      continue
    }
    const chosen = chosenBy({ topic: goal.kind === 'listed' ? [] : flags.all('topic') }, goal)
    const [found] = await admin.describeGroups([group], { lag: 'offsets', onError: unlessMissing })
    if (found !== undefined && found.members.length > 0) {
      const why = `the group '${group}' is inactive, but the current state is ${found.state}.`
      print(call, '', `Error: Assignments can only be reset if ${why}`)
      continue
    }
    if (chosen === undefined && !found?.offsets.length) continue
    const request = { group, goal, chosen, executes: flags.has('execute') }
    const seeks = await seekGroup(admin, request, { timeout: API_TIMEOUT_MS, warn })
    rows.push(...seeks.map(({ topic, partition, to }) => [group, topic, partition, to]))
  }
  const columns: Column[] = isBeforeRelease(call, 4, 2)
    ? [
        ['GROUP', 30],
        ['TOPIC', 30],
        ['PARTITION', 10],
        ['NEW-OFFSET', 15],
      ]
    : [GROUP, TOPIC, ['PARTITION', 10], ['NEW-OFFSET', 0]]
  if (!flags.has('export')) return print(call, '', ...table(columns, rows))
  const first = flags.all('group').length === 1 ? 1 : 0
  print(call, ...rows.map((row) => row.slice(first).map(csvCell).join()), '')
}

/** The goal of each group; undefined for one that the file does not list. */
function goalsOf({ flags, warn }: Call): (group: string) => Goal | undefined {
  const file = flags.one('from-file')
  if (file === undefined && flags.has('topic') === flags.has('all-topics'))
    throw usageError('--reset-offsets takes one of --topic, --all-topics')
  if (flags.has('execute') && flags.has('dry-run'))
    throw usageError('--reset-offsets takes only one of --execute, --dry-run')
  if (!flags.has('execute', 'dry-run')) warn('nothing is changed without --execute')
  const goals = flags.given.filter(({ name }) => [...GOAL_SWITCHES, ...GOAL_VALUES].includes(name))
  if (goals.length !== 1)
    throw usageError(
      `--reset-offsets takes one of --${[...GOAL_SWITCHES, ...GOAL_VALUES].join(', --')}`,
    )
  if (file !== undefined) {
    if (flags.has('topic')) warn('--topic has no effect: the file names the partitions')
    const isAlone = flags.all('group').length === 1
    return (group) => {
      const offsets = readOffsetsFile(file, group, warn, isAlone)
      return offsets.length === 0 ? undefined : { kind: 'listed', offsets }
    }
  }
  const goalFlags = Object.fromEntries(
    goals.map(({ name, value }) => [
      name.replace(/-./, (it) => it.slice(1).toUpperCase()),
      value ?? true,
    ]),
  )
  const goal = goalOf(goalFlags, '', 'kafka-consumer-groups --help', warn)
  return () => goal
}

function csvCell(cell: Row[number]): string {
  return /[,"\s]/.test(`${cell}`) ? `"${`${cell}`.replaceAll('"', '""')}"` : `${cell}`
}

function unlessMissing(_group: string, error: ActorlogError): void {
  if (error.code !== 'GROUP_ID_NOT_FOUND') throw error
}

export async function deleteOffsets(call: Call, admin: Admin): Promise<void> {
  const group = call.flags.required('group')
  const rows: Row[] = []
  const errors: ActorlogError[] = []
  const attempt = async (
    topic: string,
    partition: number | undefined,
    work: () => Promise<unknown>,
  ) => {
    try {
      await work()
      if (partition !== undefined) rows.push([topic, partition, 'Successful'])
    } catch (error) {
      if (!(error instanceof ActorlogError) || error.code === 'CLOSED') throw error
      errors.push(error)
      rows.push([topic, partition, `Error: ${error.message}`])
    }
  }
  const places: TopicPartition[] = []
  for (const [topic, numbers] of chosenBy(
    { topic: call.flags.all('topic') },
    { kind: 'current' },
  ) ?? [])
    await attempt(topic, undefined, async () => {
      const [found] = await admin.describeTopics([topic], { offsets: false })
      for (const partition of numbers ?? found?.partitions.keys() ?? [])
        if (found?.partitions[partition] !== undefined) places.push({ topic, partition })
        else
          throw new ActorlogError(
            'UNKNOWN_TOPIC_OR_PARTITION',
            `${topic} has no partition ${partition}`,
          )
    })
  for (const place of places)
    await attempt(place.topic, place.partition, () => admin.deleteGroupOffsets(group, [place]))
  const why =
    errors.map(({ code }) => OF_GROUP[code]).find(Boolean) ??
    'Encountered some partition-level error, see the follow-up details.'
  if (errors.length > 0) print(call, '', `Error: ${why}`)
  else print(call, `Request succeeded for deleting offsets from group ${group}.`)
  rows.sort((a, b) => (`${a[0]}${a[1]}` < `${b[0]}${b[1]}` ? -1 : 1))
  print(call, '', ...table([TOPIC, ['PARTITION', 10], ['STATUS', 15]], rows))
}
