// The key of an actor on its thread. It spells out the actor's name and id, so that a message that arrives after the
// actor has stopped can still be reported with them.
import type { AnyDefinition } from './definition.ts'
import type { Settings } from './options.ts'
import type { Address, Target } from './ref.ts'

/** `scope` makes it unique: a serial number for an actor of the system, the parent's key for a child. */
export function actorKey(scope: string | number, name: string, id: string): string {
  return `${scope}\n${JSON.stringify([name, id])}`
}

/** The name and id in a key. */
export function identityIn(key: string): Pick<Address, 'name' | 'id'> {
  const [name, id]: [string, string] = JSON.parse(key.slice(key.lastIndexOf('\n') + 1))
  return { name, id }
}

/** The address of an actor. */
export function addressOf(
  definition: AnyDefinition,
  id: string,
  { capacity, overflow }: Settings,
  targets: readonly Target[],
): Address {
  const messages = Object.keys(definition.behavior.on)
  return { name: definition.name, id, messages, capacity, overflow, isPool: false, targets }
}
