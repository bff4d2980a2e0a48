// A counter that worker threads can import. Its name is in this module's URL.
import type { EntityDefinition } from 'actorlog/actors'
import { type Counter, counterEntity } from './counter-load.ts'

export const counter: EntityDefinition<Counter> = counterEntity(
  new URL(import.meta.url).searchParams.get('name') ?? '',
  undefined,
  import.meta.url,
)
