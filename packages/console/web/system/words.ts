// How the page of a system names threads, actors and handlers.

import type { HandlerName } from '@actorlog/runtime/actors'

export function threadName(worker: number): string {
  return worker === 0 ? 'Main thread' : `Worker ${worker}`
}

export function actorName({ name, id }: Pick<HandlerName, 'name' | 'id'>): string {
  return `${name}/${id}`
}

export function handlerName(handler: HandlerName): string {
  return `'${handler.message}' of ${actorName(handler)}`
}
