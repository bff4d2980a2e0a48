// What a user may say about the topics that entities, processors and journals create for themselves.
import { checkInteger, checkKeys, invalid } from '@actorlog/runtime/actors'

/** Topic settings under Kafka's names. */
export type TopicConfig = Readonly<Record<string, string | number | boolean>>

/** What one of those topics is for. */
export type TopicRole =
  'changelog' | 'inbox' | 'replies' | 'deadLetters' | 'repartition' | 'snapshots'

/** The replicas and settings of all the topics, and under its role the settings of each. They replace ours. */
export type TopicOptions<Role extends TopicRole = TopicRole> = {
  /** The number of replicas. The default is the brokers' `default.replication.factor`, or up to three if that is 1. */
  readonly replicas?: number
  /** Settings for all the topics. */
  readonly config?: TopicConfig
} & { readonly [Name in Role]?: TopicConfig }

const REPLICAS_MAX = 32_767

export function checkTopicOptions(
  options: TopicOptions,
  owner: string,
  roles: readonly TopicRole[],
): void {
  const what = `'topics' of ${owner.replace(/^The/, 'the')}`
  if (!isObject(options)) throw invalid(`${what} takes an object, such as { replicas: 3 }.`)
  checkKeys(options, ['replicas', 'config', ...roles], what)
  if (options.replicas !== undefined) checkInteger(options.replicas, 'replicas', 1, REPLICAS_MAX)
  for (const key of ['config', ...roles] as const) {
    const { [key]: config = {} } = options
    if (!isObject(config) || config instanceof Promise || !Object.values(config).every(isSetting))
      throw invalid(`'${key}' in ${what} takes settings, such as { 'min.insync.replicas': 2 }.`)
    const stray = Object.keys(config).find((name) => !name.includes('.') && name !== 'preallocate')
    if (stray !== undefined)
      throw invalid(`'${key}' in ${what} takes settings under Kafka's names, unlike '${stray}'.`)
    if ('cleanup.policy' in config)
      throw invalid(`${what} cannot set cleanup.policy, since each topic needs its own.`)
  }
}

/** The user's part of one topic. */
export function optionsFor(
  options: TopicOptions | undefined,
  role: TopicRole,
): { readonly replicas: number | undefined; readonly config: TopicConfig } {
  return { replicas: options?.replicas, config: { ...options?.config, ...options?.[role] } }
}

function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function isSetting(value: unknown): boolean {
  return ['string', 'number', 'boolean'].includes(typeof value)
}
