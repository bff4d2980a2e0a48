// `kafka-topics`: --create, --list, --describe, --alter and --delete.

import { CommandError, usageError } from '@actorlog/cli/command-parts'
import {
  ActorlogError,
  type Client,
  type ConfigDescription,
  type PartitionReassignment,
  type TopicDescription,
} from '@actorlog/client'
import { partitionName } from '@actorlog/operations'
import { alterTopic } from '@actorlog/operations/topics'
import {
  type DescribeTopicPartitionsResponse,
  describeTopicPartitionsApi,
} from '@actorlog/protocol/client'
import type { Flags } from './flags.ts'
import {
  type Call,
  connected,
  inHashOrder,
  isBeforeRelease,
  print,
  type Script,
  topicPattern,
} from './script.ts'

/** The rest of a description needs no controller. */
const CONTROLLER_MS = 5_000
const NO_TOPIC_ID = 'A'.repeat(22)

type Action = (call: Call, client: Client) => Promise<void>
type EligibleLeaders = DescribeTopicPartitionsResponse['topics'][number]['partitions'][number]

/** What a partition is judged by. */
interface Health {
  readonly hasLeader: boolean
  readonly replicas: number
  readonly isr: number
  readonly minIsr: number
}

/** The flags of --describe that show only some partitions. */
const FILTERS: Readonly<Record<string, (partition: Health) => boolean>> = {
  'under-replicated-partitions': ({ isr, replicas }) => isr < replicas,
  'unavailable-partitions': ({ hasLeader }) => !hasLeader,
  'under-min-isr-partitions': ({ hasLeader, isr, minIsr }) => !hasLeader || isr < minIsr,
  'at-min-isr-partitions': ({ isr, minIsr }) => isr === minIsr,
}
const ACTIONS = {
  create: ['if-not-exists', 'partitions', 'replication-factor', 'replica-assignment', 'config'],
  list: ['exclude-internal'],
  describe: ['exclude-internal', 'if-exists', 'topics-with-overrides', ...Object.keys(FILTERS)],
  alter: ['if-exists', 'partitions', 'replica-assignment'],
  delete: ['if-exists'],
}

export const topics: Script = {
  flags: {
    switches: [...Object.keys(ACTIONS), ...ACTIONS.describe, 'if-not-exists'],
    valued: [
      ...['topic', 'topic-id', 'partitions', 'replication-factor', 'replica-assignment', 'config'],
      ...['delete-config', 'partition-size-limit-per-response'],
    ],
  },
  failureText: (message) => `Error while executing topic command : ${message}`,
  async run(call) {
    const { flags } = call
    const action = flags.action(ACTIONS)
    if (action !== 'list' && action !== 'describe') flags.required('topic')
    if (action === 'alter') flags.required('partitions')
    if (flags.has('if-exists') && !flags.has('topic-id')) flags.required('topic')
    if (
      action === 'describe' &&
      flags.has('if-exists') &&
      flags.has('topic') &&
      flags.has('topic-id')
    )
      print(
        call,
        'Only topic id will be used when both --topic and --topic-id are specified and topicId is not Uuid.ZERO_UUID',
      )
    if (action !== 'describe' && flags.has('topic-id')) call.warn('only --describe uses --topic-id')
    if (flags.has('delete-config'))
      call.warn('--delete-config has no effect, as in Kafka 4: use kafka-configs --alter')
    const filter = Object.keys(FILTERS).find((name) => flags.has(name))
    if (filter !== undefined && flags.has('topics-with-overrides'))
      throw usageError(`--${filter} cannot be used with --topics-with-overrides`)
    const actions = { create, list, describe, alter, delete: remove }
    await connected(call, (client) => actions[action](call, client))
  },
}

const create: Action = async (call, { admin }) => {
  const { flags } = call
  const name = flags.required('topic')
  const partitions = flags.number('partitions', 1)
  const replicas = flags.number('replication-factor', 1)
  const assignment = assignmentOf(flags)
  const config = Object.fromEntries([...flags.pairs('config')].map(([k, v]) => [k, v.trim()]))
  if (/[._]/.test(name)) {
    print(
      call,
      "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. To avoid issues it is best to use either, but not both.",
    )
  }
  const shape = { ...(partitions && { partitions }), ...(replicas && { replicas }) }
  const created = await admin.createTopics(
    { name, config, ...(assignment ? { assignment } : shape) },
    { ifNotExists: flags.has('if-not-exists') },
  )
  if (created.length > 0) print(call, `Created topic ${name}.`)
}

function assignmentOf(flags: Flags): number[][] | undefined {
  const typed = flags.one('replica-assignment')?.replaceAll(' ', '')
  if (typed === undefined) return undefined
  if (flags.has('create') && flags.has('partitions', 'replication-factor'))
    throw usageError('--replica-assignment replaces --partitions and --replication-factor')
  if (!/^\d{1,9}([:,]\d{1,9})*$/.test(typed))
    throw usageError('--replica-assignment takes broker ids, such as 1:2,2:3')
  return typed.split(',').map((ids) => ids.split(':').map(Number))
}

const list: Action = async (call, client) => {
  print(call, (await matching(call, client)).join('\n'))
}

const alter: Action = async (call, client) => {
  const count = call.flags.number('partitions', 1) ?? 0
  const { admin } = client
  const all = assignmentOf(call.flags)
  for (const name of await existing(call, client)) {
    // The flag lists the existing partitions too, and Kafka's tool passes over those.
    const [topic] = all ? await admin.describeTopics([name], { offsets: false }) : []
    const assignment = all?.slice(topic?.partitions.length)
    await alterTopic(admin, name, { partitions: count, assignment })
  }
}

const remove: Action = async (call, client) => {
  const names = await existing(call, client)
  if (names.length > 0) await client.admin.deleteTopics(names)
}

const describe: Action = async (call, client) => {
  const { admin } = client
  const filters = Object.entries(FILTERS).filter(([flag]) => call.flags.has(flag))
  const onlyOverrides = call.flags.has('topics-with-overrides')
  const described = await chosenTopics(call, client)
  const moves = new Map((await reassignments(call, client)).map((it) => [partitionName(it), it]))
  for (const { name, id, partitions } of inHashOrder(described, (it) => it.name, 1)) {
    const moveOf = (partition: number): PartitionReassignment | undefined =>
      moves.get(partitionName({ topic: name, partition }))
    // A replica that is being added does not count yet.
    const factors = partitions.map(
      ({ partition, replicas }) =>
        replicas.filter((id) => !moveOf(partition)?.addingReplicas.includes(id)).length,
    )
    const settings = await admin.describeConfigs({ type: 'topic', name })
    const overrides = overridesOf(settings)
    if (filters.length === 0 && (overrides !== '' || !onlyOverrides)) {
      const size = `PartitionCount: ${partitions.length}\tReplicationFactor: ${factors[0]}`
      const shownId = isBeforeRelease(call, 2, 8) ? '' : `\tTopicId: ${id}`
      print(call, `Topic: ${name}${shownId}\t${size}\tConfigs: ${overrides}`)
    }
    if (onlyOverrides) continue
    const minIsr = Number(settings.find((it) => it.name === 'min.insync.replicas')?.value)
    const eligible = await eligibleLeaders(client, name)
    for (const { partition, leader, replicas, isr } of partitions) {
      const health = {
        hasLeader: leader >= 0,
        replicas: factors[partition] ?? 0,
        isr: isr.length,
        minIsr,
      }
      if (filters.length > 0 && !filters.some(([, applies]) => applies(health))) continue
      const its = eligible.get(partition)
      const move = moveOf(partition)
      const fields = [
        `Topic: ${name}\tPartition: ${partition}\tLeader: ${leader < 0 ? 'none' : leader}`,
        `Replicas: ${replicas}\tIsr: ${isr}`,
        ...(move
          ? [`Adding Replicas: ${move.addingReplicas}\tRemoving Replicas: ${move.removingReplicas}`]
          : []),
      ]
      if (!isBeforeRelease(call, 3, 8))
        fields.push(
          `Elr: ${its?.eligibleLeaderReplicas ?? 'N/A'}\tLastKnownElr: ${its?.lastKnownElr ?? 'N/A'}`,
        )
      print(call, `\t${fields.join('\t')}`)
    }
  }
}

async function chosenTopics(call: Call, client: Client): Promise<TopicDescription[]> {
  const { flags } = call
  const { admin } = client
  const id = flags.one('topic-id') ?? NO_TOPIC_ID
  if (id === NO_TOPIC_ID)
    return await admin.describeTopics(await existing(call, client), { offsets: false })
  const all = await admin.listTopics({ internal: !flags.has('exclude-internal') })
  const described = await admin.describeTopics(
    all.map(({ name }) => name),
    { offsets: false },
  )
  const found = described.filter((it) => it.id === id)
  if (found.length > 0 || flags.has('if-exists')) return found
  throw new CommandError(`TopicId '${id}' does not exist as expected`, {
    code: 'UNKNOWN_TOPIC_ID',
    exitCode: 1,
  })
}

/** None for a user who may describe topics but not the cluster, as in Kafka's tool. */
async function reassignments({ warn }: Call, { admin }: Client): Promise<PartitionReassignment[]> {
  return await admin.listReassignments({ timeout: CONTROLLER_MS }).catch((error: unknown) => {
    const code = error instanceof ActorlogError ? error.code : undefined
    if (code === 'CLUSTER_AUTHORIZATION_FAILED' || code === 'UNSUPPORTED_VERSION') return []
    if (!(error instanceof ActorlogError && error.retriable)) throw error
    warn('replicas that are being added or removed are unknown: no controller responds')
    return []
  })
}

function overridesOf(settings: readonly ConfigDescription[]): string {
  return inHashOrder(settings, ({ name }) => name)
    .filter(({ source }) => source !== 'DEFAULT_CONFIG')
    .map(({ name, value }) => `${name}=${value}`)
    .join()
}

/** By partition; empty for a cluster that is too old to tell. */
async function eligibleLeaders(
  client: Client,
  name: string,
): Promise<Map<number, EligibleLeaders>> {
  const found = new Map<number, EligibleLeaders>()
  let cursor: DescribeTopicPartitionsResponse['nextCursor'] = null
  try {
    do {
      const page: DescribeTopicPartitionsResponse = await client.request(
        describeTopicPartitionsApi,
        { topics: [{ name }], cursor },
      )
      for (const each of page.topics[0]?.partitions ?? []) found.set(each.partitionIndex, each)
      cursor = page.nextCursor
    } while (cursor !== null)
  } catch (error) {
    if (!(error instanceof ActorlogError && error.code === 'UNSUPPORTED_VERSION')) throw error
  }
  return found
}

async function matching({ flags }: Call, { admin }: Client): Promise<string[]> {
  const pattern = topicPattern(flags.one('topic') ?? '.*')
  const all = await admin.listTopics({ internal: !flags.has('exclude-internal') })
  return all.map(({ name }) => name).filter((name) => pattern.test(name))
}

async function existing(call: Call, client: Client): Promise<string[]> {
  const names = await matching(call, client)
  const typed = call.flags.one('topic')
  if (names.length > 0 || typed === undefined || call.flags.has('if-exists')) return names
  throw new CommandError(`Topic '${typed}' does not exist as expected`, {
    code: 'UNKNOWN_TOPIC_OR_PARTITION',
    exitCode: 1,
  })
}
