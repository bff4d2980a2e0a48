// Closes the transferred files, sockets, ports and streams that nobody will receive. The other end would wait for ever,
// and Node ends the process when it collects an open FileHandle.

import { types } from 'node:util'
import { objectsIn } from '@actorlog/io-node/object-parts'
import type { ActorDoors } from '../../actor-doors.ts'
import { removeMark, transferMarks } from './transfer.ts'

/** The first that a handle has. A socket or a stream is not ended in order, which would say that its data is whole. */
const ENDINGS = ['destroy', 'abort', 'cancel', 'close']

/** Each may be closed or detached already, which is as good. */
export function closeHandles(handles: readonly object[]): void {
  for (const handle of handles) close(handle).catch(() => {})
}

/** For a value that is dropped before it is packed. */
export function discardUnsent(value: unknown): void {
  if (transferMarks().count > 0) closeMarked(markedIn(value))
}

/**
 * For what a told handler returns. An arrow function may return by accident what the actor keeps: a part of its state,
 * or a collection to which it has added.
 */
export function discardUnreceived(result: unknown, state: unknown): void {
  const { count, lists } = transferMarks()
  if (count === 0 || types.isMap(result) || types.isSet(result)) return
  const marked = markedIn(result)
  if (marked.length === 0) return
  const kept = objectsIn(state, (object) => lists.get(object)?.[0] === object)
  closeMarked(marked.filter((object) => !kept.has(object)))
}

/** As `discardUnsent`, where its sender learns of that, and may pass the value to another receiver at once. */
export function discardUnlessResent(value: unknown, doors: Pick<ActorDoors, 'nextTurn'>): void {
  if (transferMarks().count === 0) return
  const marked = markedIn(value)
  if (marked.length > 0) doors.nextTurn(() => closeMarked(marked))
}

function markedIn(value: unknown): object[] {
  const { lists } = transferMarks()
  const objects = objectsIn(value, (object) => lists.get(object)?.[0] === object)
  return [...objects].filter((object) => lists.get(object)?.some(needsClosing))
}

/** An object that has been sent since has lost its mark. */
function closeMarked(marked: readonly object[]): void {
  for (const object of marked) {
    closeHandles(transferMarks().lists.get(object) ?? [])
    removeMark(object)
  }
}

/** Whether a transferred object must be closed. */
export function needsClosing(transferred: object): boolean {
  return !types.isAnyArrayBuffer(transferred)
}

async function close(handle: object): Promise<void> {
  const end = ENDINGS.map((name) => Reflect.get(handle, name)).find(
    (it) => typeof it === 'function',
  )
  if (end !== undefined) return void (await end.call(handle))
  // The two sides of a TransformStream.
  const { readable, writable } = Object(handle)
  if (readable !== undefined) closeHandles([readable, writable])
}
