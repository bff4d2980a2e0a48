// How the page of a system names threads, actors and handlers.

import type { HandlerName } from '@actorlog/runtime/actors'

export function threadName(worker: number): string {
  return worker === 0 ? 'Main thread' : `Worker ${worker}`
}

export function actorName({ name, id }: Pick<HandlerName, 'name' | 'id'>): string {
  return `${name}/${id}`
}

/** The address that finds and chooses an actor. */
export function actorLink(
  actor: Pick<HandlerName, 'name' | 'id'> & { readonly key?: string },
): string {
  const name = actorName(actor)
  return `#/?${new URLSearchParams({ id: name, ...(actor.key === undefined ? { named: name } : { actor: actor.key }) })}`
}

/** An entity, a key of a processor, or a run of a workflow. `kind` and `name` are those of its program. */
export interface ProgramKey {
  readonly kind: string
  readonly name: string
  readonly id: string
}

/** The address that chooses a key. Its `id` has another name there, since the list of actors searches for that. */
export function keyLink({ kind, name, id }: ProgramKey): string {
  return `#/?${new URLSearchParams({ kind, name, key: id })}`
}
