// The catalogues of broker, topic and group settings: name, type, default, range, meaning.
export { BROKER_KEYS, isKnownToKafkaOnly } from './broker-keys.ts'
export { faultOfBrokerLayers, STANDARD_AUTHORIZER } from './broker-rules.ts'
export {
  BrokerSettings,
  faultOfDynamicBrokerConfig,
  isCustomBrokerConfig,
} from './broker-settings.ts'
export { Catalogue, type ConfigKind } from './catalogue.ts'
export { settingOfVariable } from './container-name.ts'
export { deadLetterPolicy, isDeadLetterTopic } from './dead-letter-config.ts'
export {
  type DescribedConfig,
  type DescribedSynonym,
  describeBrokerConfigs,
  describeBrokerDefaults,
  describeClientMetricsConfigs,
  describeGroupConfigs,
  describeTopicConfigs,
  type InheritedConfigs,
} from './describe.ts'
export { closestName } from './did-you-mean.ts'
export { faultOfGroupConfig, type GroupConfig, groupConfig } from './group-config.ts'
export { CLIENT_METRICS_KEYS, GROUP_KEYS } from './group-keys.ts'
export { formatJaas, type JaasEntry, parseJaas, parseJaasFile } from './jaas.ts'
export {
  DEFAULT_KAFKA_VERSION,
  KAFKA_VERSIONS,
  type KafkaVersion,
  kafkaVersionProperties,
} from './kafka-version.ts'
export type { ConfigKey, ConfigType, ConfigValue, UpdateMode } from './key.ts'
export {
  type BrokerLayers,
  brokerValue,
  ConfigSource,
  type ConfigTexts,
  NO_LAYERS,
} from './layers.ts'
export { formatValue, type Parsed, parseValue } from './parse.ts'
export {
  isListenerSetting,
  isPlacementSetting,
  nodeIdIn,
  withListeners,
  withPlacement,
} from './placement-settings.ts'
export { formatProperties, parseProperties, propertyEntries, unescapeValue } from './properties.ts'
export { settingText } from './setting-text.ts'
export { ignoredWarnings, securityWarnings, whyIgnored } from './setting-warnings.ts'
export { TIMINGS, type Timing, timingProperties } from './timing.ts'
export {
  type CompressionType,
  faultOfTopicConfig,
  type TopicConfig,
  topicConfig,
} from './topic-config.ts'
export { TOPIC_KEYS } from './topic-keys.ts'
export { OWN_DEFAULTS } from './values-in-use.ts'
export {
  brokerKeysOf,
  groupKeysOf,
  NEWEST_BROKER_KEYS,
  NEWEST_TOPIC_KEYS,
  topicKeysOf,
} from './version-keys.ts'
export { whyWithoutEffect } from './without-effect.ts'
