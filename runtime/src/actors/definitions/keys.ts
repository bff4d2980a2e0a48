// The key of an actor on its thread, and its address.
import type { Address, Target } from '../api/address.ts'
import type { Settings } from '../api/options.ts'
import { checkNoHiddenData } from '../inference/index.ts'
import { isRef } from '../values/thread-ref.ts'
import { type AnyDefinition, streamsOf } from './definition.ts'

/** `scope` makes it unique: a serial number for an actor of the system, the parent's key for a child. */
export function actorKey(scope: string | number, name: string, id: string): string {
  return `${scope}\n${JSON.stringify([name, id])}`
}

/** The serial number in a key: that of the actor, or of its ancestor without a parent. */
export function serialOf(key: string): number {
  return Number.parseInt(key, 10)
}

/** What the addresses of one definition have in common. */
export type Outline = Pick<Address, 'name' | 'messages' | 'streams' | 'isDurable'>

const outlines = new WeakMap<AnyDefinition, Outline>()

/** The actors of a definition share their lists, unless a test has changed its handlers between two spawns. */
export function outlineOf(definition: AnyDefinition): Outline {
  const { name, behavior, openJournal } = definition
  const messages = Object.keys(behavior.on)
  const known = outlines.get(definition)
  if (
    known?.messages.length === messages.length &&
    known.messages.every((it, at) => it === messages[at])
  )
    return known
  const outline = {
    name,
    messages,
    streams: streamsOf(behavior.on),
    ...(openJournal && { isDurable: true }),
  }
  outlines.set(definition, outline)
  return outline
}

/** The address of an actor. */
export function addressOf(
  { name, messages, streams, isDurable }: Outline,
  id: string,
  { capacity, overflow }: Settings,
  targets: readonly Target[],
): Address {
  const address = { name, id, messages, capacity, overflow, isPool: false, targets }
  if (isDurable) return { ...address, isDurable }
  return streams?.[0] === undefined ? address : { ...address, streams }
}

/** For what a durable actor is given. */
export function checkStoredValues(values: readonly unknown[], what: string): void {
  checkNoHiddenData(values, what, isRef)
}
