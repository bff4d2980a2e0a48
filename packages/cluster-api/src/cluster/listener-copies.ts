// Further listeners like the first. A client stays with the listener that it began at, so its ports tell who it is.

import type { ClusterOptions as BrokerOptions } from '@actorlog/broker'

/** The options with one more listener for each name, on free ports. */
export function withListenerCopies(
  options: BrokerOptions,
  names: readonly string[] = [],
): BrokerOptions {
  if (names.length === 0) return options
  const { host } = options
  const plain = {
    name: 'PLAINTEXT',
    protocol: 'PLAINTEXT',
    host,
    port: 0,
    advertisedHost: host,
  } as const
  const [first = plain, ...others] = options.listeners ?? []
  const copies = names.map((name) => ({ ...first, name, port: 0, advertisedPort: undefined }))
  return { ...options, listeners: [first, ...others, ...copies] }
}
