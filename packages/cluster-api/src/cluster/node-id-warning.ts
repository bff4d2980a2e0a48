// Says so when a data directory keeps a cluster from having the id that its settings ask for.

import { nodeIdIn } from '@actorlog/config'

/** One message, or none. */
export function nodeIdWarnings(
  properties: Readonly<Record<string, string>>,
  brokers: readonly { readonly id: number }[],
): string[] {
  const wanted = nodeIdIn(properties)
  const ids = brokers.map(({ id }) => id)
  if (wanted === undefined || ids.includes(wanted)) return []
  return [
    `the node id ${wanted} has no effect here: the stored data belongs to broker ${ids.join(', ')}`,
  ]
}
