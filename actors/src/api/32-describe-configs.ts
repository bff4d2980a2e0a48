// DescribeConfigs: the settings of topics, brokers, groups and metrics subscriptions, with where each value comes
// from. Version notes: v1 sources and synonyms; v3 types and documentation.
import {
  type BrokerLayers,
  type DescribedConfig,
  describeBrokerConfigs,
  describeBrokerDefaults,
  describeClientMetricsConfigs,
  describeGroupConfigs,
  describeTopicConfigs,
  type InheritedConfigs,
  withListeners,
} from '@actorlog/config'
import { ConfigResource, configOf } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import {
  type DescribeConfigsRequest,
  type DescribeConfigsRequestDescribeConfigsResource,
  type DescribeConfigsResponseDescribeConfigsResourceResultInput,
  type DescribeConfigsResponseDescribeConfigsResultInput,
  describeConfigsApi,
} from '@actorlog/protocol/client'
import type { BrokerView } from '../view/broker-view.ts'
import { type ApiHandler, handler } from './api.ts'
import { isTopicName } from './cluster-answers.ts'
import { BROKER_LOGGER } from './config-changes.ts'

type Resource = DescribeConfigsRequestDescribeConfigsResource

/** The settings of a resource, or what is wrong with the request. */
type Described =
  | { readonly configs: readonly DescribedConfig[] }
  | { readonly errorCode: number; readonly errorMessage: string }

/** What all resources of one request are described from. */
interface Sources {
  readonly view: BrokerView
  readonly layers: BrokerLayers
  readonly inherited: InheritedConfigs
}

/** The most settings in one response, enough for 10,000 topics. A long value counts once more for each 128 bytes. */
const CONFIGS_MAX = 400_000
const CONFIGS_OF_RESOURCE_MIN = 8
const TOO_MANY: Described = {
  errorCode: errorCodes.POLICY_VIOLATION,
  errorMessage: 'The response is too large: describe fewer resources at once.',
}

export const describeConfigsHandler: ApiHandler = handler({
  api: describeConfigsApi,
  scatter: (request, view) => {
    const sources: Sources = { view, layers: layersOf(view), inherited: new Map() }
    let left = CONFIGS_MAX
    const results = request.resources.map((resource) => {
      const result = resultOf(request, resource, left > 0 ? describe(resource, sources) : TOO_MANY)
      if (result.errorCode !== errorCodes.NONE) return result
      // A resource is work even if few of its settings are wanted.
      left -= Math.max(result.configs.length, CONFIGS_OF_RESOURCE_MIN)
      for (const { value } of result.configs) left -= (value?.length ?? 0) >> 7
      return result
    })
    return { answer: { throttleTimeMs: 0, results } }
  },
})

function resultOf(
  request: DescribeConfigsRequest,
  resource: Resource,
  described: Described,
): DescribeConfigsResponseDescribeConfigsResultInput {
  const { resourceType, resourceName } = resource
  if ('errorCode' in described) {
    const { errorCode, errorMessage } = described
    return { errorCode, errorMessage, resourceType, resourceName, configs: [] }
  }
  return {
    errorCode: errorCodes.NONE,
    errorMessage: '',
    resourceType,
    resourceName,
    configs: described.configs.map((config) => configResult(config, request)),
  }
}

function describe(resource: Resource, { view, layers, inherited }: Sources): Described {
  const { resourceType, resourceName, configurationKeys } = resource
  // An empty list of names also asks for all of them.
  const keys = configurationKeys?.length === 0 ? null : configurationKeys
  const overrides = configOf(view.image, resourceType, resourceName)
  switch (resourceType) {
    case ConfigResource.topic:
      if (!isTopicName(resourceName)) {
        return wrong('INVALID_TOPIC_EXCEPTION', `Topic name is invalid: ${resourceName}`)
      }
      return view.image.topicIds.has(resourceName)
        ? { configs: describeTopicConfigs(overrides, layers, keys, inherited) }
        : wrong('UNKNOWN_TOPIC_OR_PARTITION', '')
    case ConfigResource.broker:
      if (resourceName === '')
        return { configs: describeBrokerDefaults(overrides, keys, layers.kafkaVersion) }
      return (
        otherBroker(resourceName, view) ?? {
          configs: describeBrokerConfigs(layers, keys, inherited),
        }
      )
    case BROKER_LOGGER:
      // A broker here has no loggers with levels of their own.
      return otherBroker(resourceName, view) ?? { configs: [] }
    case ConfigResource.clientMetrics:
      return unnamed(resource) ?? { configs: describeClientMetricsConfigs(overrides, keys) }
    case ConfigResource.group:
      return (
        unnamed(resource) ?? { configs: describeGroupConfigs(overrides, layers, keys, inherited) }
      )
    default:
      return wrong('INVALID_REQUEST', `Unsupported resource type: ${resourceType}`)
  }
}

/** A broker's settings can only be read from that broker. */
function otherBroker(resourceName: string, { brokerId }: BrokerView): Described | undefined {
  if (resourceName === String(brokerId)) return undefined
  const expected = `expected ${brokerId} or empty string, but received ${resourceName}`
  return wrong('INVALID_REQUEST', `Unexpected broker id, ${expected}`)
}

function unnamed({ resourceName }: Resource): Described | undefined {
  return resourceName === ''
    ? wrong('INVALID_REQUEST', 'The resource name must not be empty.')
    : undefined
}

function wrong(name: keyof typeof errorCodes, errorMessage: string): Described {
  return { errorCode: errorCodes[name], errorMessage }
}

/** Read from the image: dynamic values count as soon as they are committed. */
function layersOf({ image, brokerId, settings }: BrokerView): BrokerLayers {
  return {
    ...settings.layers,
    dynamicBroker: configOf(image, ConfigResource.broker, String(brokerId)),
    dynamicDefault: configOf(image, ConfigResource.broker, ''),
    fixed: withListeners(settings.layers.fixed, image.brokers.get(brokerId)?.listeners ?? []),
  }
}

function configResult(
  config: DescribedConfig,
  { includeSynonyms, includeDocumentation }: DescribeConfigsRequest,
): DescribeConfigsResponseDescribeConfigsResourceResultInput {
  const { name, value, isReadOnly, isSensitive, source, type, documentation, synonyms } = config
  return {
    name,
    value,
    readOnly: isReadOnly,
    configSource: source,
    isSensitive,
    synonyms: includeSynonyms ? synonyms : [],
    configType: type,
    documentation: includeDocumentation ? documentation : null,
  }
}
