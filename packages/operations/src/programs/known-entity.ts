// The errors for an entity, or a key of a processor, for which nothing is stored.

import type { CallOptions, Client } from '@actorlog/client'
import {
  type EntityDescription,
  type ProcessorKeyDescription,
  readEntity,
  readProcessorKey,
} from '@actorlog/stateful-system'
import { ExplainedError } from '@actorlog/user-io'
import { isKnown } from './entity-values.ts'
import { ENTITIES, ofKnown, PROCESSORS } from './program-types.ts'

/** Throws if nothing is stored for it. */
export async function knownEntity(
  client: Client,
  kind: string,
  id: string,
  call: CallOptions,
): Promise<EntityDescription> {
  const entity = await ofKnown(ENTITIES, client, kind, readEntity(client, kind, id, call))
  if (isKnown(entity)) return entity
  throw new ExplainedError(`the entity ${kind}/${id} has no state and no timer`, {
    code: 'UNKNOWN_ENTITY',
    why: ['no message has changed it yet, or it was deleted'],
  })
}

/** Throws if nothing is stored for it. */
export async function knownKey(
  client: Client,
  name: string,
  key: string,
  call: Parameters<typeof readProcessorKey>[3],
): Promise<ProcessorKeyDescription> {
  const found = await ofKnown(PROCESSORS, client, name, readProcessorKey(client, name, key, call))
  if (found !== undefined) return found
  throw new ExplainedError(`the key ${key} of ${name} has no state and no timer`, {
    code: 'UNKNOWN_PROCESSOR_KEY',
    why: ['no record has changed it yet, or its state was deleted, or its windows have closed'],
  })
}
