// The entities that the results of a stage pass through. They change nothing, so the model need not know them.
import type { Topic } from '@actorlog/client'
import { type EntityDefinition, entity } from '@actorlog/stateful-system'
import type { Stage, Value } from './chain.ts'

/** The id of each entity is the key of its results. `hop` is a place in `Relay.hops`. */
export type RelayEntity = EntityDefinition<{ pass(value: Value, hop: number): void }>

/** The stage tells the first kind. */
export function entitiesOf(
  { name, relay }: Stage,
  output: Topic<string, Value>,
  called: () => void,
): readonly RelayEntity[] {
  if (relay === undefined) return []
  const { hops, partitions, slow, asks } = relay
  const kinds: RelayEntity[] = [...new Set(hops)].map((kind) =>
    entity(`${name}${kind}`, {
      partitions,
      on: {
        async pass(_: object, value: Value, hop: number): Promise<void> {
          called()
          if (value.ordinal === slow?.ordinal)
            await new Promise((resolve) => setTimeout(resolve, slow.ms))
          const next = kinds[hops[hop + 1] ?? -1]
          if (next === undefined) this.send(output, { key: this.id, value })
          else await this.entity(next, this.id)[asks ? 'ask' : 'tell'].pass(value, hop + 1)
        },
      },
    }),
  )
  return kinds
}
