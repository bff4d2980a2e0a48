// The key of an actor on its thread, and its address.
import type { Settings } from './options.ts'
import type { Address, Target } from './ref.ts'

/** `scope` makes it unique: a serial number for an actor of the system, the parent's key for a child. */
export function actorKey(scope: string | number, name: string, id: string): string {
  return `${scope}\n${JSON.stringify([name, id])}`
}

/** The address of an actor. */
export function addressOf(
  { name, messages }: Pick<Address, 'name' | 'messages'>,
  id: string,
  { capacity, overflow }: Settings,
  targets: readonly Target[],
): Address {
  return { name, id, messages, capacity, overflow, isPool: false, targets }
}
