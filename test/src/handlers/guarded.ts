// Interceptors and the definitions that they guard, for worker threads to import.
import { threadId } from 'node:worker_threads'
import {
  type ActorDefinition,
  actor,
  type EntityDefinition,
  entity,
  type Interceptor,
  interceptor,
  RefusalError,
} from 'actorlog/actors'

const module = import.meta.url

export function refusing(word: string): Interceptor {
  return interceptor('refusing', {
    module,
    around({ kind, name, id, message, args }, next) {
      if (args[0] === word) throw new RefusalError(`${kind} ${name}/${id} refuses ${message}`)
      return next()
    },
  })
}

export const noMallory: Interceptor = refusing('mallory')

export function greet(user: string): string {
  return `hello ${user}`
}

interface Door {
  enter(user: string): number
  thread(): number
}

export const door: ActorDefinition<Door> = actor('door', {
  module,
  state: () => ({ count: 0 }),
  on: { enter: (state, _user: string) => ++state.count, thread: () => threadId },
})

export const gate: EntityDefinition<Door> = entity('gate', {
  module,
  partitions: 1,
  state: () => ({ count: 0 }),
  on: { enter: (state, _user: string) => ++state.count, thread: () => threadId },
})
