// The console's use of a schema registry: the cluster's own, or else that of SCHEMA_REGISTRY_URL.

import { ActorlogError } from '@actorlog/client'
import type { Page, SubjectView, TopicSubjects } from '@actorlog/console'
import { isFound } from '@actorlog/console/name-search'
import { pageOf } from '@actorlog/console/paging'
import { registryOf } from '@actorlog/fault-injector'
import { messagesOf, readableSchema } from '@actorlog/record-schemas'
import {
  type RegistryConnection,
  SchemaCache,
  SchemaRegistryClient,
} from '@actorlog/schema-registry/client'
import { PARTS } from '@actorlog/schema-registry/record-decoder'
import type { ConsoleContext } from './context.ts'
import { isExternal } from './external-cluster.ts'

const CALL = { timeout: 10_000 }

export function registryFor({ cluster }: ConsoleContext): RegistryConnection | undefined {
  if (isExternal(cluster)) return cluster.registry
  const url = process.env['SCHEMA_REGISTRY_URL']
  return registryOf.get(cluster)?.connection ?? (url ? { url } : undefined)
}

function expectRegistry(context: ConsoleContext): RegistryConnection {
  const found = registryFor(context)
  if (found !== undefined) return found
  throw new ActorlogError('SCHEMA_REGISTRY_NOT_FOUND', 'This cluster has no schema registry.', {
    hint: isExternal(context.cluster)
      ? 'name one with actorlog console --schema-registry URL'
      : 'start it with --schema-registry, or with SCHEMA_REGISTRY_URL set',
  })
}

export async function listSubjects(
  context: ConsoleContext,
  search: string,
  page: number,
): Promise<Page<string>> {
  const all = await new SchemaRegistryClient(expectRegistry(context)).subjects(CALL)
  return pageOf(all.filter((it) => isFound(it, search)).sort(), page)
}

export async function describeSubject(
  context: ConsoleContext,
  subject: string,
  version: number | 'latest',
): Promise<SubjectView> {
  const registry = new SchemaRegistryClient(expectRegistry(context))
  const [shown, versions, compatibility] = await Promise.all([
    registry.version(subject, version, CALL),
    registry.versions(subject, CALL),
    registry.compatibility(subject, CALL),
  ])
  return { ...shown, schema: readableSchema(shown), versions, compatibility }
}

/** Rejects while the registry does not answer, since the topic may then have subjects. */
export async function subjectsOfTopic(
  context: ConsoleContext,
  topic: string,
): Promise<TopicSubjects> {
  const registry = registryFor(context)
  if (registry === undefined) return {}
  const all = await new SchemaRegistryClient(registry).subjects(CALL)
  const [key, value] = PARTS.map((part) => all.find((it) => it === `${topic}-${part}`))
  const similar = all.filter((it) => it.includes(`${topic}-`)).sort()
  return { key, value, suggestions: pageOf(similar, 0).items }
}

/** The first is the one that is written by default. */
export async function messagesOfSubject(
  context: ConsoleContext,
  subject: string,
): Promise<string[]> {
  const { schema } = await schemasOf(context).version(subject)
  return schema.schemaType === 'PROTOBUF' ? [...messagesOf(schema).byName.keys()] : []
}

export function schemasOf(context: ConsoleContext): SchemaCache {
  return new SchemaCache(expectRegistry(context), { timeoutMs: CALL.timeout })
}
