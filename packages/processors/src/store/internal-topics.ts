// Checks a processor's topics before it joins its group and at each take-over, and creates its own.

import type { Client } from '@actorlog/client'
import { processorNames } from '@actorlog/client/library-topics'
import { invalid } from '@actorlog/runtime/actors'
import {
  checkOwnTopic,
  describeGivenTopic,
  findTopic,
  optionsFor,
  partitionsOf,
  SMALL_COMPACTED_SEGMENTS,
  sizeFor,
  type TopicIdentity,
  type TopicNeeds,
  type TopicOptions,
} from '@actorlog/stateful-engine/cluster'
import type { ProcessorSettings } from '../settings.ts'

type Role = 'changelog' | 'repartition' | 'deadLetters'

const MIB = 1024 * 1024
/** Dead letters keep the timestamps of their records. */
const ANY_TIME = '9223372036854775807'
const NEEDS: Readonly<Record<Role, TopicNeeds>> = {
  changelog: { keeps: 'latest', holds: 'states', tuning: SMALL_COMPACTED_SEGMENTS },
  repartition: {
    keeps: 'all',
    holds: 'records that are not processed yet',
    tuning: { 'segment.bytes': 64 * MIB },
  },
  deadLetters: {
    keeps: 'all',
    holds: 'dead letters',
    tuning: {
      'message.timestamp.before.max.ms': ANY_TIME,
      'message.timestamp.after.max.ms': ANY_TIME,
    },
  },
}

export function deadLettersOf({ name }: Pick<ProcessorSettings, 'name'>): string {
  return processorNames(name).deadLetters
}

/** Creates `<name>-dead-letters` unless it exists. */
export async function prepareDeadLetters(
  client: Client,
  settings: ProcessorSettings,
): Promise<void> {
  const check = await checkerOf(client, settings, settings.topics)
  await check('deadLetters', deadLettersOf(settings), 1)
}

export async function prepareTopics(
  client: Client,
  settings: ProcessorSettings,
  options?: TopicOptions,
): Promise<void> {
  const { name, changelog, repartition, isStateful } = settings
  const [inputs, check] = await Promise.all([
    Promise.all(settings.inputs.map((it) => describeGivenTopic(client, it.name))),
    checkerOf(client, settings, options),
    ...settings.tables.map(({ topic }) => describeGivenTopic(client, topic.name)),
  ])
  const partitions = Math.max(...inputs.map((input) => input.partitions))
  if (repartition !== undefined) {
    await checkHistory(client, settings, repartition)
    const keyed = await check('repartition', repartition, partitions)
    await check('changelog', changelog, Math.max(partitions, keyed.partitions))
  } else if (!isStateful || inputs.every((it) => it.partitions === partitions))
    await check('changelog', changelog, partitions)
  else {
    const counts = inputs.map((input) => `'${input.name}' has ${input.partitions}`).join(', ')
    throw invalid(
      `The inputs of the processor '${name}' differ in their numbers of partitions (${counts}), so the records of a key would not meet. Add 'keyBy: (record) => record.key'.`,
    )
  }
}

/** Each topic takes the largest record of the inputs, with a new key that may be as large as Kafka's usual record. */
async function checkerOf(
  client: Client,
  { inputs }: ProcessorSettings,
  options: TopicOptions | undefined,
): Promise<(role: Role, name: string, partitions: number) => Promise<TopicIdentity>> {
  const size = await sizeFor(
    client,
    inputs.map(({ name }) => name),
  )
  return (role, name, partitions) => {
    const needs = { ...NEEDS[role], ...size, overheadBytes: MIB }
    return checkOwnTopic(client, { name, partitions, needs, ...optionsFor(options, role) })
  }
}

/** Throws if only one of the two topics is left of an earlier run. */
async function checkHistory(
  client: Client,
  { name, changelog }: ProcessorSettings,
  repartition: string,
): Promise<void> {
  if ((await findTopic(client, changelog)) && (await findTopic(client, repartition))) return
  // Both topics exist before either is written, also when several members start at once.
  if ((await isWritten(client, changelog)) && !(await findTopic(client, repartition))) {
    throw invalid(
      `The processor '${name}' has run before, but '${repartition}' does not exist: 'keyBy' is new, or that topic was deleted. To process the input from its start, give the processor a new name.`,
    )
  }
  if ((await isWritten(client, repartition)) && !(await findTopic(client, changelog))) {
    throw invalid(
      `'${changelog}' was deleted, so the processor '${name}' would count the records in '${repartition}' twice. To start over, delete that topic too, or give the processor a new name.`,
    )
  }
}

async function isWritten(client: Client, name: string): Promise<boolean> {
  const topic = await findTopic(client, name)
  if (topic === undefined) return false
  const ends = await client.admin.listOffsets(partitionsOf(topic), 'latest')
  return ends.some(({ offset }) => offset !== 0n)
}
