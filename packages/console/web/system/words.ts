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
