// Creates a topic on a cluster whose rules are unknown. A policy says only that it refuses a request, so what it
// accepts is found out with requests that create nothing.
import { ActorlogError, type Client, type NewTopic } from '@actorlog/client'
import { codeOf } from '@actorlog/runtime/actors'
import { warn } from './thread-client.ts'
import type { TopicConfig } from './topic-options.ts'

/** A setting that we would like a topic to have. */
export interface WantedSetting {
  readonly name: string
  /** The best first. */
  readonly values: readonly TopicConfig[string][]
  /** Otherwise it is left out if it is refused. */
  readonly isNeeded: boolean
}

/** The brokers' answer to a request that creates nothing. */
interface Trial {
  readonly refusal?: ActorlogError
  /** -1 if they do not tell. */
  readonly replicas?: number | undefined
  readonly inSync?: string | null | undefined
}

type Validate = (topic: NewTopic) => Promise<Trial>

const REPLICAS = 3
const IN_SYNC = 'min.insync.replicas'

/** Resolves with whether this call has created it. `topic.config` replaces the wanted settings, and is needed. */
export async function createTopic(
  client: Client,
  given: NewTopic,
  wanted: readonly WantedSetting[],
): Promise<boolean> {
  const { admin } = client
  const ask: Validate = (topic) =>
    admin.createTopics(topic, { ifNotExists: true, validateOnly: true, withConfig: true }).then(
      ([valid]) => ({ replicas: valid?.replicas, inSync: valid?.config?.[IN_SYNC] }),
      (error: unknown) => {
        const isRefusal = codeOf(error) === 'POLICY_VIOLATION' || codeOf(error) === 'INVALID_CONFIG'
        if (isRefusal && error instanceof ActorlogError) return { refusal: error }
        throw error
      },
    )
  const trials = new Map<string, Trial>()
  const validate: Validate = async (topic) => {
    const key = JSON.stringify(topic)
    const trial = trials.get(key) ?? (await ask(topic))
    trials.set(key, trial)
    return trial
  }
  const brokers = (await admin.describeCluster()).brokers.length
  // Kafka's own default is a single replica, with which the loss of one broker would lose state.
  const replicas = Math.min(REPLICAS, brokers)
  const mayRaise = given.replicas === undefined && replicas > 1
  let topic = await acceptedTopic(validate, given, wanted).catch(async (error: unknown) => {
    if (!mayRaise || codeOf(error) !== 'POLICY_VIOLATION') throw error
    return acceptedTopic(validate, { ...given, replicas }, wanted).catch(() =>
      Promise.reject(error),
    )
  })
  if (mayRaise && (await validate(topic)).replicas === 1) {
    const raised = { ...topic, replicas }
    if ((await validate(raised)).refusal === undefined) topic = raised
  }
  const [created] = await admin.createTopics(await withTwoInSync(validate, topic), {
    ifNotExists: true,
  })
  if (created !== undefined && mayRaise && (topic.replicas ?? REPLICAS) < REPLICAS)
    warn(
      `'${topic.name}' was created with ${replicas} replicas, as only ${brokers} brokers are running. To decide the number, set the brokers' default.replication.factor.`,
    )
  return created !== undefined
}

/** With Kafka's default of 1, a leader that is alone in sync acknowledges what is lost with it. */
export async function withTwoInSync(validate: Validate, topic: NewTopic): Promise<NewTopic> {
  if (topic.config?.[IN_SYNC] !== undefined) return topic
  const { replicas = 0, inSync } = await validate(topic)
  if (replicas < REPLICAS || inSync !== '1') return topic
  const raised = { ...topic, config: { ...topic.config, [IN_SYNC]: 2 } }
  return (await validate(raised)).refusal === undefined ? raised : topic
}

/** The topic with as many of the wanted settings as are accepted. Throws if one that is needed is not. */
export async function acceptedTopic(
  validate: Validate,
  topic: NewTopic,
  wanted: readonly WantedSetting[],
): Promise<NewTopic> {
  const ours = wanted.filter(({ name }) => topic.config?.[name] === undefined)
  const optional = ours.filter(({ isNeeded }) => !isNeeded)
  const refusalOf = async (config: TopicConfig): Promise<Trial['refusal']> =>
    (await validate({ ...topic, config })).refusal
  const best = { ...configOf(ours, 0), ...topic.config }
  if ((await refusalOf(best)) === undefined) return { ...topic, config: best }
  const needed = ours.filter(({ isNeeded }) => isNeeded)
  const least = { ...configOf(needed, -1), ...topic.config }
  let config = least
  const refusal = await refusalOf(least)
  if (refusal !== undefined) {
    // A policy may also demand that a setting is given.
    for (const { name } of optional) {
      config = without(best, name)
      if ((await refusalOf(config)) === undefined) return { ...topic, config }
    }
    throw await refusedError(topic, least, refusal, refusalOf)
  }
  for (const { name, values } of ours) {
    for (const value of values) {
      if (config[name] !== value && (await refusalOf({ ...config, [name]: value }))) continue
      config = { ...config, [name]: value }
      break
    }
  }
  return { ...topic, config }
}

/** Names the settings that are refused. */
async function refusedError(
  topic: NewTopic,
  config: TopicConfig,
  refusal: ActorlogError,
  refusalOf: (config: TopicConfig) => Promise<Trial['refusal']>,
): Promise<ActorlogError> {
  const refused: string[] = []
  if ((await refusalOf({})) === undefined) {
    for (const [name, value] of Object.entries(config))
      if (await refusalOf({ [name]: value })) refused.push(`${name}=${value}`)
  }
  const all = Object.entries(config).map(([name, value]) => `${name}=${value}`)
  const what =
    refused.length > 0
      ? `needs ${refused.join(' and ')}, which the brokers refuse`
      : `is refused by the brokers${all.length > 0 ? `, with ${all.join(', ')}` : ''}`
  const hint = "have it allowed, or give a value that is allowed in the option 'topics'"
  const text = `The topic '${topic.name}' ${what} (${refusal.message})`
  return new ActorlogError(refusal.code, text, { topic: topic.name, cause: refusal, hint })
}

function configOf(settings: readonly WantedSetting[], at: 0 | -1): TopicConfig {
  return Object.fromEntries(settings.map(({ name, values }) => [name, values.at(at) ?? '']))
}

function without(config: TopicConfig, name: string): TopicConfig {
  return Object.fromEntries(Object.entries(config).filter(([each]) => each !== name))
}
