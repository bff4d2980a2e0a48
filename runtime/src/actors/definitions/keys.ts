// The key of an actor on its thread, and its address.
import type { Address, Target } from '../api/address.ts'
import { invalid, type Settings } from '../api/options.ts'
import { checkNoHiddenData } from '../inference/index.ts'
import { isRef } from '../values/thread-ref.ts'
import { type AnyDefinition, streamsOf } from './definition.ts'

/** The scope of the actors by key. */
export const BY_KEY = 'k'
/** The scope of the sets of subscribers, to which a thread sends as to an actor. */
export const BROADCAST = 'b'
const KEY_CHARACTERS_MAX = 1024

/**
 * `scope` makes it unique: a serial number for an actor of the system, the parent's key for a child. The key of a child
 * on another thread goes on after the bracket (`life/placement/placed-keys.ts`).
 */
export function actorKey(scope: string | number, name: string, id: string): string {
  return `${scope}\n${JSON.stringify([name, id])}`
}

/** A key may come from a user's request, and stays in memory while its actor or set lives. */
export function checkKeyLength(key: string, owner: string): void {
  if (key.length > KEY_CHARACTERS_MAX)
    throw invalid(
      `A key of '${owner}' may have ${KEY_CHARACTERS_MAX} characters, not ${key.length}.`,
    )
}

/** The name and the id in a key of the scope `BY_KEY` or `BROADCAST`. */
export function identityIn(key: string): [name: string, id: string] {
  return JSON.parse(key.slice(key.indexOf('\n')))
}

/** The serial number in the key of an actor without a parent. An actor by key counts as spawned after all others. */
export function serialOf(key: string): number {
  return key.startsWith(BY_KEY) ? Number.MAX_SAFE_INTEGER : Number.parseInt(key, 10)
}

/** The key of the actor's ancestor without a parent, or its own. */
export function rootOf(key: string): string {
  return key.split('\n', 2).join('\n')
}

export function isByKey(key: string): boolean {
  return key.startsWith(BY_KEY) && key.lastIndexOf('\n') === BY_KEY.length
}

/** Whether the key is that of a child on another thread than its parent's. */
export function isPlaced(key: string): boolean {
  return !key.endsWith(']')
}

/** A key without the threads of placed children, which may differ from one spawn to the next. */
export function withoutPlaces(key: string): string {
  return key.replace(/\]@[^\n\]]*(?=\n|$)/g, ']')
}

/** FNV-1a. Its low bits depend only on the low bits of the characters, so the high ones are folded in. */
export function hashOf(key: string): number {
  let hash = 0x811c9dc5
  for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193)
  return (hash ^ (hash >>> 16)) >>> 0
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
