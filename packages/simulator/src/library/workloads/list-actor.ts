// The durable actor of the workloads. Its state is the list of its events.
import { codec, topic } from '@actorlog/client'
import type { ActorDefinition, RefOf } from '@actorlog/runtime/actors'
import { actor } from '@actorlog/stateful-system'
import { NEW } from './deployment.ts'

/** The parameters of a workload that shape its actors. */
export type ListParams = {
  readonly partitions: number
  /** What the journal holds. */
  readonly writes: string
  readonly snapshotEvery: number
}

export type ListDefinition = ActorDefinition<{
  add(events: readonly string[], throws: boolean): string[]
  get(): string[]
}>
export type ListRef = RefOf<ListDefinition>

const THROWN = 'the handler refuses'

export function listActor(
  name: string,
  { writes, snapshotEvery, partitions }: ListParams,
  version: number,
): ListDefinition {
  const hasEvents = writes === 'events'
  const apply = (state: { events: string[] }, event: string): void => {
    state.events.push(event)
  }
  return actor(name, {
    journal: topic(`${name}-journal`, { key: codec.string, value: codec.string, partitions }),
    state: (): { events: string[] } => ({ events: [] }),
    ...(hasEvents ? { apply } : {}),
    ...(version === NEW && { version, migrate: (state: { events: string[] }) => state }),
    snapshotEvery,
    on: {
      add(state, events: readonly string[], throws: boolean): string[] {
        for (const event of events) {
          if (hasEvents) this.persist(event)
          else apply(state, event)
        }
        if (throws) throw new Error(THROWN)
        return state.events
      },
      get: (state): string[] => state.events,
    },
  })
}
