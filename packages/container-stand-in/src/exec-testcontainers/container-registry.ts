// The schema registry that stands in for a cp-schema-registry container.

import type { Cluster as Brokers } from '@actorlog/broker'
import { OwnRegistry } from '@actorlog/cluster-api/schemas'
import { EXEC_CLIENT_ID, notesOf } from '@actorlog/cluster-history/facts'
import type { OwnClient } from '@actorlog/listeners/clients'
import { COMPATIBILITY_LEVELS } from '@actorlog/record-schemas'
import type { Registry, RegistrySettings } from '../index.ts'

const READY_MS_MAX = 30_000

export async function startRegistry(
  brokers: Brokers,
  ownClient: OwnClient,
  { compatibility }: RegistrySettings,
  log: (text: string) => void,
): Promise<Registry> {
  const defaultCompatibility = COMPATIBILITY_LEVELS.find((it) => it === compatibility)
  if (defaultCompatibility !== compatibility)
    throw new Error(
      `the compatibility level must be one of ${COMPATIBILITY_LEVELS.join(', ')}, not '${compatibility}'`,
    )
  const registry = await OwnRegistry.open({ host: '127.0.0.1', ports: [0] }, (text) =>
    log(`${text}\n`),
  )
  const { url, token } = registry.connection
  try {
    await registry.connect(brokers.listeners, {
      ownClient,
      clientId: EXEC_CLIENT_ID,
      properties: {},
      defaultCompatibility,
    })
    // The registry answers once it has read its topic.
    const response = await fetch(`${url}/config`, {
      headers: { authorization: `Bearer ${token}` },
      signal: AbortSignal.timeout(READY_MS_MAX),
    })
    const text = await response.text()
    if (!response.ok) throw new Error(`the schema registry did not start: ${text}`)
  } catch (error) {
    await registry.close()
    throw error
  }
  registry.onAnswer(notesOf(brokers).registryAnswered)
  let resume = (): void => {}
  return {
    port: Number(new URL(url).port),
    async pause() {
      const resumed = new Promise<true>((resolve) => {
        resume = () => resolve(true)
      })
      registry.setGate(() => resumed)
    },
    resume: async () => resume(),
    stop: () => registry.close(),
  }
}
