// Decides whether a broker's description of settings includes a change.

import type { ConfigChange, ConfigDescription, ConfigResource } from './admin.ts'

const ownSources = {
  topic: 'DYNAMIC_TOPIC_CONFIG',
  broker: 'DYNAMIC_BROKER_CONFIG',
  group: 'GROUP_CONFIG',
  'client-metrics': 'DYNAMIC_CLIENT_METRICS_CONFIG',
}

/** Of a secret, only the source can be compared. */
export function showsConfigChange(
  resource: ConfigResource,
  settings: readonly ConfigDescription[],
  { name, operation, value }: ConfigChange,
): boolean {
  const isOfAllBrokers = resource.type === 'broker' && resource.name === ''
  const source = isOfAllBrokers ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : ownSources[resource.type]
  const own = settings.find((it) => it.name === name && it.source === source)
  if (operation === 'delete') return own === undefined
  // An actorlog broker does not list its settings for a single listener, so there is no old value to wait out.
  const isUnlisted = source === ownSources.broker && name.startsWith('listener.name.')
  if (own === undefined) return isUnlisted && !settings.some((it) => it.name === name)
  if (own.sensitive) return true
  const [shown, given] = [itemsOf(own.value ?? ''), itemsOf(value ?? '')]
  if (operation === 'set') return shown.join() === given.join()
  return given.every((item) => shown.includes(item) === (operation === 'append'))
}

/** A broker describes the value that it has parsed: `0.50` as `0.5`, `TRUE` as `true`, and `a, b, a` as `a,b`. */
function itemsOf(value: string): string[] {
  const items = value.split(',').map((item) => item.trim())
  const parsed = items.filter(Boolean).map((item) => {
    if (/^(true|false)$/i.test(item)) return item.toLowerCase()
    return Number.isNaN(Number(item)) ? item : String(Number(item))
  })
  return [...new Set(parsed)]
}
