// The schema registry of a cluster that was started from the library.

import type { ClusterOptions as BrokerOptions, Cluster as Brokers } from '@actorlog/broker'
import { ActorlogError } from '@actorlog/client'
import { notesOf } from '@actorlog/cluster-history/facts'
import { registryOf } from '@actorlog/fault-injector'
import { emitRedactedWarning } from '@actorlog/io-node/credentials'
import type { OwnClient } from '@actorlog/listeners/clients'
import type { OwnRegistry } from '../schemas/own-registry.ts'
import type { ProvidedSchema } from '../schemas/provide.ts'
import type { ClusterOptions } from './cluster-options.ts'

interface Started {
  readonly brokers: Brokers
  readonly startOptions: BrokerOptions
  readonly ownClient?: OwnClient
}

/** Starts the registry if the option asks for one. */
export async function serveSchemaRegistry(
  { brokers, startOptions, ownClient }: Started,
  { schemaRegistry = false }: ClusterOptions,
  {
    schemas,
    clientId,
  }: {
    readonly schemas: readonly ProvidedSchema[] | undefined
    readonly clientId: string | undefined
  },
): Promise<OwnRegistry | undefined> {
  if (schemaRegistry === false) return undefined
  const port = schemaRegistry === true ? 0 : schemaRegistry
  if (!Number.isInteger(port) || port < 0 || port > 65_535)
    throw new ActorlogError(
      'INVALID_ARGUMENT',
      `schemaRegistry must be true or a port, not ${schemaRegistry}`,
    )
  const { OwnRegistry } = await import('../schemas/own-registry.ts')
  const { host, listeners, properties } = startOptions
  const warn = (text: string): void => emitRedactedWarning(text, 'ActorlogWarning')
  const registry = await OwnRegistry.open({ host, listeners, ports: [port] }, warn).catch(
    (cause: Error) => {
      const hint = port === 0 ? {} : { hint: 'schemaRegistry: true picks a free port' }
      throw new ActorlogError('START_FAILED', cause.message, { cause, ...hint })
    },
  )
  try {
    await registry.connect(brokers.listeners, {
      ownClient,
      clientId,
      properties,
      provision: { schemas },
    })
    registryOf.set(brokers, registry)
    registry.onAnswer(notesOf(brokers).registryAnswered)
    return registry
  } catch (error) {
    await registry.close()
    throw error
  }
}
