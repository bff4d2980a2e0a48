// The states of one partition of a processor, by key and window. The store has them serialized; those in use are
// objects until the next `flush`.

import { bytesOf, latin1 } from '@actorlog/io-node/byte-strings'
import { holdError } from '@actorlog/stateful-engine/handlers'
import type { Store, Stored } from '@actorlog/stateful-engine/program'
import {
  type CurrentShape,
  currentShape,
  deserializeValue,
  type GuardedShape,
  ownState,
  serializeState,
  serializeValue,
  shapeHeaders,
  storedShape,
  upgraded,
} from '@actorlog/stateful-engine/state'
import { OWN, parseSlot, type Slot, type Windowing } from '../records/windows.ts'
import type { ProcessorSettings } from '../settings.ts'
import { OpenWindows } from './open-windows.ts'

/** A state that the store does not have yet; undefined if it is deleted. */
interface Change {
  readonly slot: Slot
  state: unknown
  /** What it counts for among the kept states. */
  keptBytes?: number
}

const SCAN_ENTRIES = 10_000
const MEAN_OF = 16
const GUESSED_BYTES = 1024
/** What the states may take that are kept beside those of the previous `flush`. */
const KEPT_BYTES_MAX = 4 * 1024 * 1024
/** What a small state takes as an object, with its slot. */
const STATE_OVERHEAD_BYTES = 256

/** What today's code expects of a state. */
export function shapeOf({ steps, owner, versioning }: ProcessorSettings): GuardedShape {
  return currentShape(
    () => (steps.state === undefined ? {} : steps.state()),
    versioning,
    owner,
    'processor',
  )
}

/** A stored state in today's shape. */
export function stateOf({ value, headers }: Stored, shape: CurrentShape): unknown {
  return upgraded(deserializeValue(bytesOf(value)), storedShape(headers), shape)
}

/** Keyed state with event-time windows. */
export class KeyedState {
  /** Of every entry. */
  readonly headers: Readonly<Record<string, string>>
  /** Undefined without windows. */
  readonly windows: OpenWindows | undefined
  readonly #store: Store
  readonly shape: GuardedShape
  readonly #hasSessions: boolean
  readonly #checkSize: (sizeBytes: number) => void
  /** Its states hold only records, and nothing of the user's. */
  readonly #isJoin: boolean
  /** By id. */
  #changed = new Map<string, Change>()
  /**
   * Those of the previous `flush`, of earlier ones in a backlog, and those that a join has read since. They are likely
   * to be used again.
   */
  #recent = new Map<string, Change>()
  #keptBytes = 0
  #meanBytes = 0

  /** `checkSize` throws if the changelog would refuse so large a key and value. */
  constructor(
    store: Store,
    windowing: Windowing | undefined,
    shape: GuardedShape,
    checkSize: (sizeBytes: number) => void,
  ) {
    this.headers = shapeHeaders(shape)
    this.windows = windowing && new OpenWindows(windowing)
    this.#store = store
    this.shape = shape
    this.#hasSessions = windowing !== undefined && 'gapMs' in windowing
    this.#isJoin = windowing !== undefined && 'isJoin' in windowing
    const headerBytes = Buffer.byteLength(JSON.stringify(this.headers))
    this.#checkSize = (sizeBytes) => checkSize(sizeBytes + headerBytes)
    if (windowing === undefined) return
    for (const [id] of entriesOf(store, ''))
      if (!id.startsWith(OWN)) this.windows?.add(parseSlot(windowing, id))
  }

  get changedCount(): number {
    return this.#changed.size
  }

  /** A guess, from the states that were last read or stored. */
  get changedBytes(): number {
    return this.#changed.size * (this.#meanBytes || GUESSED_BYTES)
  }

  /** The owner of a slot's state, for the guard. A session keeps its state when its window grows. */
  holderOf({ id, key }: Slot): unknown {
    return this.#hasSessions ? key : id
  }

  /** Whether the next `flush` stores the slot in any case. */
  isChanged({ id }: Slot): boolean {
    return this.#changed.has(id)
  }

  /** The state of a slot, created if need be. It counts as changed. */
  touch(slot: Slot): unknown {
    const changed = this.#changed.get(slot.id)?.state
    if (changed !== undefined) return changed
    const state = this.find(slot) ?? ownState(this.shape.initial(), this.shape.constants)
    this.put(slot, state)
    return state
  }

  /** Call `put` if you change it. The type is the caller's claim. */
  find<State>(slot: Slot): State | undefined
  find(slot: Slot): unknown {
    const { id } = slot
    // A state in memory may share an object that a failed call has changed. The store has it without that change.
    const known =
      this.#changed.get(id) ?? (this.shape.guard.hasFailed ? undefined : this.#recent.get(id))
    if (known !== undefined) return known.state
    const stored = this.#store.get(id)
    if (stored === undefined) return undefined
    this.#noteSize(stored.value)
    if (id.startsWith(OWN)) return deserializeValue(bytesOf(stored.value))
    try {
      const state = stateOf(stored, this.shape)
      // A join reads a state for each partner of its records, and changes it seldom.
      if (this.#isJoin && this.#keptBytes <= KEPT_BYTES_MAX)
        this.#keep({ slot, state }, stored.value.length)
      return state
    } catch (cause) {
      if (stored.headers?.['version'] === this.headers['version']) throw cause
      throw holdError('version', cause)
    }
  }

  put(slot: Slot, state: unknown): void {
    this.#changed.set(slot.id, { slot, state })
    this.windows?.add(slot)
  }

  /** Deletes a state, and returns it. */
  take<State>(slot: Slot): State | undefined {
    const state = this.find<State>(slot)
    this.shape.guard.release(state)
    this.delete(slot)
    return state
  }

  delete(slot: Slot): void {
    if (this.#store.get(slot.id) === undefined) this.#changed.delete(slot.id)
    else this.#changed.set(slot.id, { slot, state: undefined })
    this.windows?.remove(slot)
  }

  /** Gives these keys the states that the store has. */
  rollBack(keys: ReadonlySet<string | null>): void {
    for (const [id, { slot }] of this.#changed) {
      if (!keys.has(slot.key)) continue
      this.#changed.delete(id)
      this.#recent.delete(id)
      if (this.#store.get(id) === undefined) this.windows?.remove(slot)
      else this.windows?.add(slot)
    }
  }

  /**
   * Passes the changes to the store. A key with a state that cannot be stored is rolled back, and returned. In a
   * backlog, a transaction may hold fewer states than are in use.
   */
  flush(hasBacklog: boolean): Map<string | null, unknown> {
    const errors = new Map<string | null, unknown>()
    if (this.#changed.size === 0) return errors
    const values = new Map<string, string>()
    for (const [id, { slot, state }] of this.#changed) {
      if (state === undefined) continue
      try {
        const value = latin1(
          this.#isJoin ? serializeValue(state) : serializeState(state, this.shape.owner),
        )
        if (!this.#isJoin && !id.startsWith(OWN))
          this.shape.guard.stored(state, this.holderOf(slot))
        this.#checkSize(id.length + value.length)
        values.set(id, value)
        this.#noteSize(value)
      } catch (error) {
        errors.set(slot.key, error)
      }
    }
    if (errors.size > 0) this.rollBack(new Set(errors.keys()))
    for (const id of this.#changed.keys()) {
      const value = values.get(id)
      if (value === undefined) this.#store.delete(id)
      else this.#store.put(id, { value, headers: this.headers })
    }
    if (hasBacklog && this.#keptBytes <= KEPT_BYTES_MAX) {
      for (const [id, change] of this.#changed)
        this.#keep(change, STATE_OVERHEAD_BYTES + (values.get(id)?.length ?? 0))
    } else {
      this.#recent = this.#changed
      this.#keptBytes = 0
    }
    this.#changed = new Map()
    return errors
  }

  #keep(change: Change, sizeBytes: number): void {
    const { id } = change.slot
    this.#keptBytes += sizeBytes - (this.#recent.get(id)?.keptBytes ?? 0)
    change.keptBytes = sizeBytes
    this.#recent.set(id, change)
  }

  #noteSize({ length }: string): void {
    this.#meanBytes += this.#meanBytes === 0 ? length : (length - this.#meanBytes) / MEAN_OF
  }
}

/** The store may change between two entries. */
export function* entriesOf(store: Store, prefix: string): Generator<[string, Stored]> {
  for (let from: string | undefined; ;) {
    const entries = store.range(prefix, SCAN_ENTRIES, from)
    yield* entries
    const [last] = entries.at(SCAN_ENTRIES - 1) ?? []
    if (last === undefined) return
    from = `${last}\0`
  }
}
