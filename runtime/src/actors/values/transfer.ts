// `transfer()`: marks a value, so that the next message that holds it moves its buffers and ports.
import { invalid } from '../api/options.ts'

/** Global, as a user's module may import another copy of this library than its thread has loaded. */
const MARKS = Symbol.for('actorlog.transfers')

/** The marks of one thread. */
export interface TransferMarks {
  /** What is to be moved with each marked value. */
  readonly lists: WeakMap<object, readonly object[]>
  /** While it is 0, no object of a message needs to be looked up. */
  count: number
}

let marks: TransferMarks | undefined

/**
 * Marks an argument or a result, so that it is moved to the other thread instead of being copied. The sender cannot use
 * it afterwards. Without `list`, the value itself is moved: a typed array, or whatever Node can transfer, such as an
 * ArrayBuffer, a MessagePort, a FileHandle or a socket.
 *
 * @example
 * ```ts
 * const pixels = new Uint8Array(1 << 20)
 * const image = transfer({ width: 1024, pixels }, [pixels])
 * ```
 */
export function transfer<Value extends object>(
  value: Value,
  list: readonly object[] = [value],
): Value {
  if (!isObject(value) || !Array.isArray(list) || !list.every(isObject))
    throw invalid('transfer() takes an object, and optionally an array of its buffers and ports.')
  const all = transferMarks()
  if (!all.lists.has(value)) all.count++
  all.lists.set(value, list.flatMap(movedFor))
  return value
}

/** A mark counts for one message that is sent. */
export function removeMark(value: object): void {
  const all = transferMarks()
  if (all.lists.delete(value)) all.count--
}

export function transferMarks(): TransferMarks {
  if (marks !== undefined) return marks
  const shared: TransferMarks = Reflect.get(globalThis, MARKS) ?? { lists: new WeakMap(), count: 0 }
  Reflect.set(globalThis, MARKS, shared)
  marks = shared
  return shared
}

function movedFor(item: object): object[] {
  if (!ArrayBuffer.isView(item)) return [item]
  // Node cuts small Buffers from one ArrayBuffer, which the others still need.
  const isPart = Buffer.isBuffer(item) && item.length < item.buffer.byteLength
  return isPart ? [] : [item.buffer]
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}
