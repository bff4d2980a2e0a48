// The errors for a kind or an entity that does not exist.

import type { CallOptions, Client } from '@actorlog/client'
import { type EntityDescription, listEntityKinds, readEntity } from '@actorlog/streams'
import { ExplainedError } from '../explained-error.ts'
import { isKnown } from './entity-values.ts'

/** Throws if nothing is stored for it. */
export async function knownEntity(
  client: Client,
  kind: string,
  id: string,
  call: CallOptions,
): Promise<EntityDescription> {
  const entity = await ofKnownKind(client, kind, readEntity(client, kind, id, call))
  if (isKnown(entity)) return entity
  throw new ExplainedError(`the entity ${kind}/${id} has no state and no timer`, {
    code: 'UNKNOWN_ENTITY',
    why: ['no message has changed it yet, or it was deleted'],
  })
}

/** Names the kind, and not one of its topics, if that does not exist. */
export async function ofKnownKind<Result>(
  client: Client,
  kind: string,
  read: Promise<Result>,
): Promise<Result> {
  try {
    return await read
  } catch (cause) {
    // If the cluster cannot list the kinds either, the first error says why.
    const kinds = await listEntityKinds(client).catch(() => [kind])
    if (kinds.includes(kind)) throw cause
    throw new ExplainedError(`there is no kind of entity '${kind}'`, {
      code: 'UNKNOWN_ENTITY_KIND',
      tries: ['actorlog entity list'],
      cause,
    })
  }
}
