// Maps each of Kafka's scripts to its file, which is loaded only when it is used.

import type { Script } from './script.ts'

/** The scripts by their names, without `.sh`. */
export const scriptTable: ReadonlyMap<string, () => Promise<Script>> = new Map([
  ['kafka-topics', async () => (await import('./topics.ts')).topics],
  ['kafka-console-producer', async () => (await import('./console-producer.ts')).consoleProducer],
  ['kafka-console-consumer', async () => (await import('./console-consumer.ts')).consoleConsumer],
  ['kafka-consumer-groups', async () => (await import('./consumer-groups.ts')).consumerGroups],
  ['kafka-configs', async () => (await import('./configs.ts')).configs],
  ['kafka-broker-api-versions', async () => (await import('./api-versions.ts')).brokerApiVersions],
  ['kafka-cluster', async () => (await import('./cluster.ts')).cluster],
  ['kafka-metadata-quorum', async () => (await import('./metadata-quorum.ts')).metadataQuorum],
  ['kafka-get-offsets', async () => (await import('./get-offsets.ts')).getOffsets],
  ['kafka-acls', async () => (await import('./acls.ts')).acls],
])
