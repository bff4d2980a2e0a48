// Creates the topics that entities, processors and journals keep for themselves, and checks them at each take-over.
import type { Client, ConfigDescription } from '@actorlog/client'
import { codeOf, invalid, messageOf } from '@actorlog/runtime/actors'
import { isFirst, warn } from './thread-client.ts'
import {
  BATCH_BYTES,
  flawsOf,
  type OwnTopic,
  type TopicNeeds,
  type TopicSettings,
  unchosenLimits,
  wantedBatchBytes,
  wantedSettings,
} from './topic-needs.ts'
import { type EnsuredTopic, ensureTopic, onceKnown } from './topics.ts'

/** One of our topics that may be used. */
export interface CheckedTopic extends EnsuredTopic {
  /** Undefined if we may not read them. */
  readonly settings: TopicSettings | undefined
}

type Described = readonly ConfigDescription[] | undefined

/** A topic of an earlier release lacks this setting, and gets it unless its user has chosen a value. */
const TIMESTAMP_TYPE = 'message.timestamp.type'

/** The partitions that arrive together share a request. */
const describing = new WeakMap<Client, Map<string, Promise<Described>>>()

/** Creates the topic unless it exists. */
export function ensureOwnTopic(client: Client, topic: OwnTopic): Promise<EnsuredTopic> {
  const { name, partitions, replicas, config = {}, needs } = topic
  const shape = {
    ...(partitions === undefined ? {} : { partitions }),
    ...(replicas === undefined ? {} : { replicas }),
  }
  return ensureTopic(client, { name, config, ...shape }, wantedSettings(needs))
}

/** Like `ensureOwnTopic`, but throws if the topic's settings would lose data, and warns of others that are wrong. */
export async function checkOwnTopic(client: Client, topic: OwnTopic): Promise<CheckedTopic> {
  const found = await ensureOwnTopic(client, topic)
  const warnOnce = (text: string): void => {
    if (isFirst(client, `${found.id} ${text}`)) warn(text)
  }
  const described = await describeSettings(client, topic.name)
  if (described === undefined) {
    warnOnce(`The settings of '${topic.name}' cannot be checked. Allow DescribeConfigs on it.`)
    return { ...found, settings: undefined }
  }
  const settings = new Map(described.map(({ name, value }) => [name, value ?? '']))
  for (const [name, value] of found.isNew ? [] : updatesOf(topic, described)) {
    if (!isFirst(client, `${found.id} ${name}=${value}`)) continue
    const changes = [{ name, operation: 'set', value } as const]
    await client.admin.alterConfigs({ type: 'topic', name: topic.name }, changes).then(
      () => settings.set(name, value),
      // If the topic needs the change, the check below says so.
      () => {},
    )
  }
  const inherited = described.filter(({ source }) => source !== 'DYNAMIC_TOPIC_CONFIG')
  const limits = unchosenLimits(topic, settings, new Set(inherited.map(({ name }) => name)))
  if (limits.length > 0) await liftLimits(client, topic, limits)
  for (const name of limits) settings.set(name, '-1')
  const { error, warnings } = flawsOf(topic, settings, found.replicas)
  if (error !== undefined) throw invalid(error)
  for (const warning of warnings) warnOnce(warning)
  return { ...found, settings }
}

/** A topic that another client has created gets the brokers' retention, which would delete what it holds. */
async function liftLimits(
  client: Client,
  { name: topic, needs }: OwnTopic,
  limits: readonly string[],
): Promise<void> {
  const changes = limits.map((name) => ({ name, operation: 'set', value: '-1' }) as const)
  try {
    await onceKnown(client, () =>
      client.admin.alterConfigs({ type: 'topic', name: topic }, changes),
    )
  } catch (error) {
    if (!/AUTHORIZATION|POLICY|INVALID_CONFIG/.test(codeOf(error) ?? '')) throw error
    throw invalid(
      `The topic '${topic}' has the brokers' ${limits.join(' and ')}, so it would delete ${needs.holds}. Set that to -1 on the topic. To accept the loss, give the limit in the option 'topics'. ${messageOf(error)}`,
    )
  }
}

/** What a topic needs to take any record of these, as far as we may read their settings. */
export async function sizeFor(
  client: Client,
  sources: readonly string[],
): Promise<Pick<TopicNeeds, 'batchBytes' | 'isDefaultSize'>> {
  const described = await Promise.all(sources.map((name) => describeSettings(client, name)))
  const limits = described.flatMap(
    (all) => all?.find((it) => it.name === 'max.message.bytes') ?? [],
  )
  const batchBytes = Math.max(BATCH_BYTES, ...limits.map(({ value }) => Number(value)))
  const isDefault = ({ value, source }: ConfigDescription): boolean =>
    Number(value) === batchBytes && source !== 'DYNAMIC_TOPIC_CONFIG'
  return { batchBytes, isDefaultSize: limits.some(isDefault) }
}

/** Undefined without the right to read them, which reading and writing a topic do not need. */
export function describeSettings(client: Client, name: string): Promise<Described> {
  const running = describing.get(client) ?? new Map<string, Promise<Described>>()
  describing.set(client, running)
  const described =
    running.get(name) ??
    onceKnown(client, () => client.admin.describeConfigs({ type: 'topic', name }))
      .catch((error: unknown) => {
        if (codeOf(error) === 'TOPIC_AUTHORIZATION_FAILED') return undefined
        throw error
      })
      .finally(() => running.delete(name))
  running.set(name, described)
  return described
}

/** The changes that lose nothing: a limit that the topic's source has outgrown is raised. */
function updatesOf(
  { needs, config = {} }: OwnTopic,
  described: readonly ConfigDescription[],
): [name: string, value: string][] {
  return described.flatMap(({ name, value, source }): [string, string][] => {
    if (name in config) return []
    // Only a topic with a source has an overhead. A lower limit on another is its user's choice.
    if (name === 'max.message.bytes' && needs.overheadBytes !== undefined)
      return Number(value) < (needs.batchBytes ?? 0) ? [[name, `${wantedBatchBytes(needs)}`]] : []
    const wanted = name === TIMESTAMP_TYPE ? needs.tuning?.[name] : undefined
    const isUnset = source !== 'DYNAMIC_TOPIC_CONFIG' && value !== wanted
    return wanted !== undefined && isUnset ? [[name, `${wanted}`]] : []
  })
}
