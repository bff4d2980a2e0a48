// Admin calls for the settings of topics, brokers and groups.

import { ALWAYS_IGNORED, ignoredNoteOf, ignoredWarnings } from '@actorlog/config/setting-warnings'
import { describeConfigsApi, incrementalAlterConfigsApi } from '@actorlog/protocol/client'
import { ActorlogError } from '../errors.ts'
import { expectNone } from '../wire/refused.ts'
import type { ConfigChange, ConfigDescription, ConfigResource } from './admin.ts'
import type { Calls } from './calls.ts'

const resourceTypes = { topic: 2, broker: 4, 'client-metrics': 16, group: 32 }
const operations = { set: 0, delete: 1, append: 2, subtract: 3 }

/** Kafka's names for the source of a setting, by number. */
const configSources: readonly string[] = [
  'UNKNOWN',
  'DYNAMIC_TOPIC_CONFIG',
  'DYNAMIC_BROKER_CONFIG',
  'DYNAMIC_DEFAULT_BROKER_CONFIG',
  'STATIC_BROKER_CONFIG',
  'DEFAULT_CONFIG',
  'DYNAMIC_BROKER_LOGGER_CONFIG',
  'DYNAMIC_CLIENT_METRICS_CONFIG',
  'GROUP_CONFIG',
]

/** The settings of a topic, broker or group: all, or the named ones. */
export async function describeConfigs(
  calls: Calls,
  resource: ConfigResource,
  names: readonly string[] | null = null,
  includeSynonyms = false,
  broker: number | undefined = brokerOf(resource),
): Promise<ConfigDescription[]> {
  const request = () => ({
    resources: [
      {
        resourceType: resourceTypes[resource.type],
        resourceName: resource.name,
        configurationKeys: names,
      },
    ],
    includeDocumentation: true,
    includeSynonyms,
  })
  const answer =
    broker === undefined
      ? await calls.any(describeConfigsApi, request)
      : await calls.broker(broker, describeConfigsApi, request)
  const result = answer.results[0]
  if (result === undefined) return []
  expectNone(result.errorCode, askedOf(resource), result.errorMessage)
  return result.configs.map(
    ({ name, value, configSource, readOnly, isSensitive, documentation, synonyms }) => {
      const withoutEffect = ignoredNoteOf(documentation)
      return {
        name,
        value,
        source: sourceName(configSource),
        readOnly,
        sensitive: isSensitive,
        ...(withoutEffect === undefined ? {} : { withoutEffect }),
        ...(includeSynonyms && {
          synonyms: synonyms.map((it) => ({ ...it, source: sourceName(it.source) })),
        }),
      }
    },
  )
}

function sourceName(source: number): string {
  return configSources[source] ?? 'UNKNOWN'
}

/** Changes settings of one resource, all or none; other settings are unaffected. */
export async function alterConfigs(
  calls: Calls,
  resource: ConfigResource,
  changes: readonly ConfigChange[],
  validateOnly: boolean,
): Promise<void> {
  const request = () => ({
    resources: [
      {
        resourceType: resourceTypes[resource.type],
        resourceName: resource.name,
        configs: changes.map(({ name, operation, value }) => ({
          name,
          configOperation: operations[operation],
          value: value ?? null,
        })),
      },
    ],
    validateOnly,
  })
  const broker = brokerOf(resource)
  const answer =
    broker === undefined
      ? await calls.any(incrementalAlterConfigsApi, request)
      : await calls.broker(broker, incrementalAlterConfigsApi, request)
  for (const { errorCode, errorMessage } of answer.responses) {
    expectNone(errorCode, askedOf(resource), errorMessage)
  }
  const given = changes.filter(({ operation }) => operation !== 'delete')
  await warnOfIgnored(
    calls,
    resource.type,
    given.map(({ name, value }) => [name, value ?? '']),
  )
}

/** Warns of accepted settings that have no effect, unless the cluster is another Kafka, where they have one. */
export async function warnOfIgnored(
  calls: Calls,
  owner: ConfigResource['type'],
  settings: readonly (readonly [name: string, value: string])[],
): Promise<void> {
  if (owner === 'client-metrics') return
  const warnings = ignoredWarnings(owner, settings)
  if (warnings.length === 0) return
  const { brokers, controllerId } = calls.cluster.view
  const name = String((brokers.find(({ id }) => id === controllerId) ?? brokers[0])?.id)
  // The change has been made; a failure to describe it must not fail the call.
  const [probe] = await describeConfigs(calls, { type: 'broker', name }, [ALWAYS_IGNORED]).catch(
    () => [],
  )
  if (probe?.withoutEffect === undefined) return
  for (const warning of warnings) calls.cluster.doors.warn?.(warning)
}

function askedOf({ type, name }: ConfigResource): { topic?: string; group?: string } {
  if (type === 'topic') return { topic: name }
  return type === 'group' ? { group: name } : {}
}

/** The broker that must answer; defaults for all brokers have no name, and any broker can return them. */
export function brokerOf({ type, name }: ConfigResource): number | undefined {
  if (type !== 'broker' || name === '') return undefined
  const id = Number(name)
  if (Number.isInteger(id) && id >= 0) return id
  throw new ActorlogError('INVALID_ARGUMENT', `invalid broker id '${name}'`)
}
