// Writes a value in the format of format.ts, by the rules of structured clone. V8's serializer cannot do this job: it
// has no way for shared memory, drops a WebAssembly.Module without an error, and copies each buffer into its output.
//
// Unlike structured clone, a message may read a getter twice, and a field that a getter deletes arrives as undefined. A
// Proxy of a plain object or an array is read through its traps. An `arguments` object arrives as a plain object. An
// error keeps its name and fields, and each kind of `value-kinds.ts` keeps its class.

import { types } from 'node:util'
import { pairsOf, type RecordHeaders } from '@actorlog/io-node/record-headers'
import { partsOfTemporal } from '@actorlog/io-node/temporal-values'
import { kindByContentsOf, kindOf } from '@actorlog/io-node/value-kinds'
import { cloneKindOf, instanceName, warnOfEmpty } from './classes.ts'
import { copiedOrDescribed, partsOfError } from './error-parts.ts'
import * as format from './format.ts'
import { Refusal } from './refusal.ts'
import { type RefTable, ThreadRef } from './thread-ref.ts'
import { removeMark, transferMarks } from './transfer.ts'

const FIRST_BYTES = 64 * 1024
/** A buffer that has grown beyond this is not kept for the next value. */
const KEPT_BYTES_MAX = 1024 * 1024
/** Up to this length a loop is faster than a call into Node. */
const SHORT_CHARACTERS = 32
/** Up to this many objects, a search is faster than a Map. */
const FEW_OBJECTS = 16
const RECENT_KEY_LISTS = 16
const NONE: readonly never[] = []

const double = new Float64Array(1)
const doubleBytes = new Uint8Array(double.buffer)

/** Undefined while a writer has it: a getter may send a message of its own. */
let spareBytes: Buffer | undefined

/** A written value that still refers to its sender's memory. It is valid until the next one is written. */
export class Draft implements format.Parcel {
  blocks: readonly (string | Uint8Array)[] = NONE
  handles: readonly unknown[] = NONE
  transferred: readonly object[] = NONE
  /** The values whose marks have filled `transferred`. */
  marked: readonly object[] = NONE
  /** The value is in its first `length` bytes. */
  buffer: Buffer
  length = 0

  constructor(buffer: Buffer) {
    this.buffer = buffer
  }

  get bytes(): Uint8Array {
    return this.buffer.subarray(0, this.length)
  }
}

/**
 * Throws a Refusal for what cannot be sent, or what a getter throws. `skipsErrors` is for a trial of a field of an
 * error: another error refuses nothing, and may lead back to that field.
 */
export function writeValue(
  value: unknown,
  refs: RefTable | undefined,
  isArguments: boolean,
  skipsErrors = false,
): Draft {
  const draft = new Draft(spareBytes ?? Buffer.allocUnsafeSlow(FIRST_BYTES))
  spareBytes = undefined
  try {
    new Writer(draft, refs, skipsErrors).write(value, isArguments)
    return draft
  } finally {
    if (draft.buffer.length <= KEPT_BYTES_MAX) spareBytes = draft.buffer
  }
}

/** What later parts of a value have shown about earlier ones. The value is then written a second time. */
interface Lookahead {
  /** It cannot be copied and is not transferred; the second time, its refusal gets the place. */
  readonly unmarked: object | undefined
  /** The buffers that are sent anyway, so that their views stay on them. */
  readonly whole: ReadonlySet<object>
  readonly transferred: Set<object> | undefined
}

class Writer {
  readonly #draft: Draft
  readonly #refs: RefTable | undefined
  readonly #skipsErrors: boolean
  readonly #marks = transferMarks()
  #bytes: Buffer
  #at = 0
  #arguments: unknown
  /** Undefined at first: a `push` to an empty array reserves 17 items, and most values have one object at most. */
  #objects: object[] | undefined
  #numbers: Map<object, number> | undefined
  #keyLists: (readonly string[])[] | undefined
  #blocks: (string | Uint8Array)[] | undefined
  #handles: unknown[] | undefined
  #transferred: Set<object> | undefined
  readonly #marked: object[] = []
  /** What can only be transferred, and was met before any mark for it. */
  #early: object[] | undefined
  /** The buffers of which a view's part was written alone. */
  #cutBuffers: object[] | undefined
  readonly #lookahead: Lookahead | undefined

  constructor(
    draft: Draft,
    refs: RefTable | undefined,
    skipsErrors: boolean,
    lookahead?: Lookahead,
  ) {
    this.#skipsErrors = skipsErrors
    this.#lookahead = lookahead
    this.#transferred = lookahead?.transferred
    this.#draft = draft
    this.#bytes = draft.buffer
    this.#refs = refs
  }

  write(value: unknown, isArguments: boolean): void {
    if (isArguments) this.#arguments = value
    this.#value(value)
    const lookahead = this.#lookahead === undefined ? this.#lookAhead() : undefined
    if (lookahead !== undefined)
      return new Writer(this.#draft, this.#refs, this.#skipsErrors, lookahead).write(
        value,
        isArguments,
      )
    const draft = this.#draft
    draft.buffer = this.#bytes
    draft.length = this.#at
    draft.blocks = this.#blocks ?? NONE
    draft.handles = this.#handles ?? NONE
    if (this.#transferred === undefined) return
    draft.transferred = [...this.#transferred]
    draft.marked = this.#marked
  }

  #lookAhead(): Lookahead | undefined {
    if (this.#early === undefined && this.#cutBuffers === undefined) return undefined
    const isMoved = (object: object): boolean => this.#transferred?.has(object) === true
    const unmarked = this.#early?.find((object) => !isMoved(object))
    const whole =
      this.#cutBuffers?.filter((each) => isMoved(each) || this.#numberOf(each) >= 0) ?? []
    if (unmarked === undefined && whole.length === 0) return undefined
    return { unmarked, whole: new Set(whole), transferred: this.#transferred }
  }

  #value(value: unknown): void {
    if (typeof value === 'string') this.#string(value)
    else if (typeof value === 'number') this.#number(value)
    else if (typeof value === 'object') {
      if (value === null) this.#tag(format.NULL)
      else this.#object(value)
    } else if (typeof value === 'boolean') this.#tag(value ? format.TRUE : format.FALSE)
    else if (value === undefined) this.#tag(format.UNDEFINED)
    else if (typeof value === 'bigint') {
      this.#tag(format.BIGINT)
      this.#string(value.toString(16))
    } else throw new Refusal(`a ${typeof value}`)
  }

  #object(object: object): void {
    const number = this.#numberOf(object)
    if (number >= 0) return this.#counted(format.SEEN, number)
    this.#add(object)
    if (this.#marks.count > 0) this.#readMark(object)
    if (this.#transferred?.has(object) === true) return this.#handle(object)
    if (Array.isArray(object)) return this.#array(object)
    if (ArrayBuffer.isView(object)) return this.#view(object)
    const prototype: object | null = Object.getPrototypeOf(object)
    if (prototype !== Object.prototype && this.#ofKind(object, prototype)) return
    this.#tag(prototype === null ? format.DICTIONARY : format.OBJECT)
    this.#fields(object, Object.keys(object))
  }

  /** -1 for an object that has not been written. */
  #numberOf(object: object): number {
    if (this.#numbers === undefined) return this.#objects?.indexOf(object) ?? -1
    return this.#numbers.get(object) ?? -1
  }

  #add(object: object): void {
    if (this.#numbers !== undefined) this.#numbers.set(object, this.#numbers.size)
    else if (this.#objects === undefined) this.#objects = [object]
    else if (this.#objects.push(object) > FEW_OBJECTS)
      this.#numbers = new Map(this.#objects.map((each, number) => [each, number]))
  }

  #readMark(object: object): void {
    const list = this.#marks.lists.get(object)
    if (list === undefined) return
    this.#transferred ??= new Set()
    for (const item of list) this.#transferred.add(item)
    if (list.length === 0) removeMark(object)
    else this.#marked.push(object)
  }

  #array(array: readonly unknown[]): void {
    const { length } = array
    // The arguments of a call are an array of ours.
    if (array !== this.#arguments && !isDense(array)) {
      this.#counted(format.SPARSE_ARRAY, length)
      return this.#fields(array, Object.keys(array))
    }
    this.#counted(format.ARRAY, length)
    let index = 0
    try {
      for (; index < length; index++) this.#value(array[index])
    } catch (error) {
      throw Refusal.at(error, index)
    }
  }

  #fields(object: object, keys: readonly string[]): void {
    this.#keys(keys)
    let index = 0
    try {
      for (; index < keys.length; index++)
        this.#value((object as Record<string, unknown>)[keys[index] as string])
    } catch (error) {
      throw Refusal.at(error, keys[index] as string)
    }
  }

  /** The objects of a list mostly have the same keys, which are then written once. */
  #keys(keys: readonly string[]): void {
    this.#keyLists ??= []
    const lists = this.#keyLists
    const oldest = Math.max(0, lists.length - RECENT_KEY_LISTS)
    for (let number = lists.length - 1; number >= oldest; number--)
      if (areEqual(lists[number] as readonly string[], keys)) return this.#count(number)
    this.#count(lists.push(keys) - 1)
    this.#count(keys.length)
    for (const key of keys) this.#string(key)
  }

  /** False for an object that arrives as a plain one. */
  #ofKind(object: object, prototype: object | null): boolean {
    if (object instanceof ThreadRef) {
      this.#ref(object)
      return true
    }
    switch (prototype === null ? (kindByContentsOf(object) ?? 'object') : kindOf(object)) {
      case 'date':
        this.#tag(format.DATE)
        this.#number(Date.prototype.getTime.call(object))
        return true
      case 'map': {
        const items: unknown[] = []
        Map.prototype.forEach.call(object, (item, key) => items.push(key, item))
        this.#items(format.MAP, items, 2)
        return true
      }
      case 'set':
        this.#items(format.SET, [...Set.prototype.values.call(object)], 1)
        return true
      case 'buffer':
        this.#buffer(object as ArrayBufferLike)
        return true
      case 'error':
        this.#error(object as Error)
        return true
      case 'regexp':
        this.#tag(format.REGEXP)
        this.#string((object as RegExp).source)
        this.#string((object as RegExp).flags)
        return true
      case 'boxed':
        return this.#madeOf(format.BOXED, object.valueOf())
      case 'temporal':
        return this.#madeOf(format.TEMPORAL, partsOfTemporal(object))
      case 'headers':
        return this.#madeOf(format.HEADERS, pairsOf(object as RecordHeaders))
      case 'instance':
        return this.#instance(object)
      // `#object` has written arrays and views.
      case 'array':
      case 'view':
      case 'object':
        return false
    }
  }

  #madeOf(tag: number, parts: unknown): true {
    this.#tag(tag)
    this.#value(parts)
    return true
  }

  /** False for an instance that arrives as a plain object. */
  #instance(object: object): boolean {
    const kind = cloneKindOf(object)
    if (kind === 'transfer') return this.#unmarked(object)
    if (kind === 'empty') warnOfEmpty(object)
    if (kind === 'handle') this.#handle(object)
    return kind === 'handle'
  }

  /** An object that can only be transferred, and whose mark may be on a later part of the value. */
  #unmarked(object: object): true {
    if (this.#marks.count === 0 || this.#lookahead?.unmarked === object)
      throw new Refusal(instanceName(object), 'It cannot be copied; wrap it in transfer().')
    this.#early ??= []
    this.#early.push(object)
    this.#handle(object)
    return true
  }

  #items(tag: number, items: readonly unknown[], itemsPerEntry: number): void {
    this.#counted(tag, items.length / itemsPerEntry)
    let index = 0
    try {
      for (; index < items.length; index++) this.#value(items[index])
    } catch (error) {
      throw Refusal.at(error, Math.floor(index / itemsPerEntry))
    }
  }

  #ref(ref: ThreadRef): void {
    const parts = this.#refs && ThreadRef.partsOf(ref, this.#refs)
    if (parts === undefined)
      throw new Refusal(
        `the ref of ${ref}`,
        'A ref is valid only in its own system. Use its id, and look the actor up.',
      )
    this.#tag(format.REF)
    this.#value(parts.address)
  }

  #error(error: Error): void {
    if (this.#skipsErrors) return
    const [head, fields] = partsOfError(error)
    const checked = (field: unknown): unknown => {
      if (typeof field !== 'string') writeValue(field, this.#refs, false, true)
      return field
    }
    this.#tag(format.ERROR)
    for (const text of head) this.#string(text)
    this.#count(fields.length)
    for (const [key, field, isEnumerable] of fields) {
      this.#string(key)
      this.#value(isEnumerable)
      this.#value(copiedOrDescribed(field, checked))
    }
  }

  #buffer(buffer: ArrayBufferLike): void {
    checkAttached(buffer)
    if (types.isSharedArrayBuffer(buffer) || canGrow(buffer)) this.#handle(buffer)
    else this.#copied(new Uint8Array(buffer))
  }

  #view(view: ArrayBufferView): void {
    const { buffer } = view
    checkAttached(buffer)
    const isBuffer = Buffer.isBuffer(view)
    // Only the platform can tell whether its length follows that of its buffer.
    if (canGrow(buffer) && !isBuffer) return this.#handle(view)
    const { byteOffset, byteLength } = view
    const name = isBuffer ? 'Buffer' : Reflect.get(view, Symbol.toStringTag)
    const needsBuffer =
      byteLength === buffer.byteLength ||
      this.#numberOf(buffer) >= 0 ||
      this.#lookahead?.whole.has(buffer) === true ||
      this.#transferred?.has(buffer) === true ||
      types.isSharedArrayBuffer(buffer)
    this.#counted(format.VIEW, format.VIEW_NAMES.indexOf(name))
    this.#count(needsBuffer ? byteOffset : 0)
    this.#count(byteLength)
    if (needsBuffer) return this.#object(buffer)
    // The rest of its buffer may be large, or hold the bytes of other Buffers.
    const part = new Uint8Array(buffer, byteOffset, byteLength)
    this.#add(part)
    this.#cutBuffers ??= []
    this.#cutBuffers.push(buffer)
    this.#copied(part)
  }

  #copied(bytes: Uint8Array): void {
    if (bytes.length >= format.LARGE_BYTES) return this.#block(format.BYTES_BLOCK, bytes)
    this.#counted(format.BYTES, bytes.length)
    this.#reserve(bytes.length)
    this.#bytes.set(bytes, this.#at)
    this.#at += bytes.length
  }

  #block(tag: number, block: string | Uint8Array): void {
    this.#blocks ??= []
    this.#counted(tag, this.#blocks.push(block) - 1)
  }

  #handle(object: object): void {
    this.#handles ??= []
    this.#counted(format.HANDLE, this.#handles.push(object) - 1)
  }

  #string(text: string): void {
    const { length } = text
    if (length >= format.LARGE_BYTES) return this.#block(format.TEXT_BLOCK, text)
    if (length <= SHORT_CHARACTERS && this.#shortString(text)) return
    const isWide = format.isWide(text)
    this.#counted(isWide ? format.UTF16 : format.LATIN1, length)
    this.#reserve(2 * length)
    this.#at += this.#bytes.write(text, this.#at, isWide ? 'utf16le' : 'latin1')
  }

  /** False, with nothing written, if a character needs two bytes. */
  #shortString(text: string): boolean {
    const { length } = text
    this.#reserve(2 + length)
    const bytes = this.#bytes
    let at = this.#at
    bytes[at++] = format.LATIN1
    bytes[at++] = length
    for (let index = 0; index < length; index++) {
      const code = text.charCodeAt(index)
      if (code > 0xff) return false
      bytes[at++] = code
    }
    this.#at = at
    return true
  }

  #number(value: number): void {
    if (value > 0 ? (value | 0) === value : Object.is(value, 0))
      return this.#counted(format.INTEGER, value)
    this.#reserve(9)
    const bytes = this.#bytes
    let at = this.#at
    bytes[at++] = format.DOUBLE
    double[0] = value
    for (let index = 0; index < 8; index++) bytes[at++] = doubleBytes[index] as number
    this.#at = at
  }

  #counted(tag: number, count: number): void {
    this.#reserve(2)
    this.#bytes[this.#at++] = tag
    if (count < 0x80) this.#bytes[this.#at++] = count
    else this.#count(count)
  }

  #count(count: number): void {
    this.#reserve(8)
    let rest = count
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) this.#bytes[this.#at++] = rest | 0x80
    this.#bytes[this.#at++] = rest
  }

  #tag(tag: number): void {
    this.#reserve(1)
    this.#bytes[this.#at++] = tag
  }

  #reserve(count: number): void {
    if (this.#at + count <= this.#bytes.length) return
    const larger = Buffer.allocUnsafeSlow(2 * (this.#at + count))
    this.#bytes.copy(larger, 0, 0, this.#at)
    this.#bytes = larger
  }
}

/** Whether an array has neither holes nor named fields. */
function isDense(array: readonly unknown[]): boolean {
  const { length } = array
  for (let index = 0; index < length; index++) if (!(index in array)) return false
  // `keys` is faster, but makes a string for each index.
  return (length <= FEW_OBJECTS ? Object.keys(array) : Object.values(array)).length === length
}

function areEqual(some: readonly string[], others: readonly string[]): boolean {
  if (some.length !== others.length) return false
  for (let index = 0; index < some.length; index++) if (some[index] !== others[index]) return false
  return true
}

function canGrow(buffer: ArrayBufferLike & { resizable?: boolean; growable?: boolean }): boolean {
  return buffer.resizable === true || buffer.growable === true
}

function checkAttached(buffer: ArrayBufferLike): void {
  try {
    if (buffer.byteLength === 0) new Uint8Array(buffer)
  } catch {
    throw new Refusal('a detached buffer', 'It has been transferred before.')
  }
}
