// The settings of a broker that were changed through the Admin API, as the metadata has them.
import { ConfigResource, configKey, configOf } from '@actorlog/metadata'
import type { BrokerView } from '../view/broker-view.ts'

/** Without the settings of properties and the defaults, which DescribeConfigs lists too. */
export interface StoredSettings {
  /** The names of those for this broker alone. */
  readonly own: readonly string[]
  /** Those for all brokers. */
  readonly shared: readonly (readonly [name: string, value: string])[]
  /** The groups that have settings. */
  readonly groups: readonly string[]
  /** The topics that have settings. */
  readonly topics: readonly string[]
}

export function storedSettings({ image, brokerId }: BrokerView): StoredSettings {
  const namesOf = (resource: Parameters<typeof configKey>[0]): string[] => {
    const prefix = configKey(resource, '')
    return [...image.configs.keys()].flatMap((key) =>
      key.startsWith(prefix) ? key.slice(prefix.length) : [],
    )
  }
  return {
    groups: namesOf(ConfigResource.group),
    topics: namesOf(ConfigResource.topic),
    own: [...configOf(image, ConfigResource.broker, `${brokerId}`).keys()],
    shared: [...configOf(image, ConfigResource.broker, '')],
  }
}
