// The states of one partition's entities. Each handler gets a copy that is decoded for it, so a throw leaves nothing
// to undo, and an idle entity is nothing but its entry in the store.
import { type Contents, invalid, messageOf, type StateGuard } from '@actorlog/runtime/actors'
import { holdError, holdReasonOf } from '@actorlog/stateful-engine/handlers'
import { checkSize, labelOf } from '@actorlog/stateful-engine/messages'
import type { Store, Stored } from '@actorlog/stateful-engine/program'
import {
  type CurrentShape,
  checkUpgradable,
  currentShape,
  decodeValue,
  encodeState,
  encodeValue,
  isJsonEncoded,
  Outline,
  shapeHeaders,
  storedShape,
  upgraded,
  type Versioning,
} from '@actorlog/stateful-engine/state'
import { type EntityProgress, stateKey } from './records.ts'
import { WriteWatch } from './write-watch.ts'

/** A copy of a state, and the entry that it was made of. */
export interface LoadedState {
  readonly id: string
  readonly key: string
  readonly stored: Stored | undefined
  state: unknown
  /** For a state that is not stored yet, while its handler runs. */
  watch: WriteWatch | undefined
  /** Of the state that the handler got, if that is read-only. */
  given: Outline | undefined
  /** The state before its handler, if the guard compares this call. */
  before?: Contents | undefined
}

/** States by id. */
export class States {
  count: number
  /** Of all states that were ever stored. */
  highestVersion: number
  readonly guard: StateGuard
  readonly #store: Store
  readonly #kind: string
  readonly #shape: CurrentShape
  readonly #headers: Record<string, string>
  /** An entity needs no entry while its state is this one, and nothing has been assigned to it. */
  readonly #initial: string

  constructor(
    store: Store,
    kind: string,
    create: () => unknown,
    versioning: Versioning,
    progress: Partial<EntityProgress>,
  ) {
    const owner = `the entity '${kind}'`
    const shape = currentShape(create, versioning, owner, 'entity')
    this.guard = shape.guard
    this.count = progress.entities ?? 0
    this.highestVersion = (this.count > 0 ? progress.version : undefined) ?? versioning.version
    this.#store = store
    this.#kind = kind
    // Also what `migrate` returns is a copy: each call of an entity gets a state of its own.
    this.#shape = { ...shape, constants: 'copy' }
    this.#headers = shapeHeaders(shape)
    this.#initial = encodeValue(shape.first)
  }

  /** Throws if the state is damaged, or only other code can use it. */
  find(id: string): LoadedState {
    const key = stateKey(id)
    const stored = this.#store.get(key)
    if (stored !== undefined) this.#checkVersion(id, stored)
    try {
      const state = stored && decodeValue(stored.value)
      return { id, key, stored, state, watch: undefined, given: undefined }
    } catch (cause) {
      if (holdReasonOf(cause) !== undefined) throw cause
      throw invalid(`The state of ${labelOf(this.#kind, id)} cannot be read: ${messageOf(cause)}`)
    }
  }

  /** For a deletion. The state is neither decoded nor, as it counts as current, migrated. */
  findUnread(id: string): LoadedState {
    const key = stateKey(id)
    const found = this.#store.get(key)
    const stored = found && { value: found.value, headers: this.#headers }
    return { id, key, stored, state: undefined, watch: undefined, given: undefined }
  }

  /** False if the entity would have to wait for other code. */
  isUsable(id: string): boolean {
    try {
      const stored = this.#store.get(stateKey(id))
      if (stored === undefined) return true
      this.#checkVersion(id, stored)
      if (!isJsonEncoded(stored.value)) decodeValue(stored.value)
      return true
    } catch (error) {
      // With any other error its handler fails.
      return holdReasonOf(error) === undefined
    }
  }

  /** Whether the store still has the entry that this copy was made of. */
  isUnchanged({ key, stored }: Pick<LoadedState, 'key' | 'stored'>): boolean {
    return this.#store.get(key)?.value === stored?.value
  }

  /** Makes the state what a handler expects. This runs the user's `state` or `migrate`. */
  prepare(loaded: LoadedState, isReadOnly: boolean, isGuarded = false): void {
    const { stored } = loaded
    if (stored === undefined) loaded.state = decodeValue(encodeValue(this.#shape.initial()))
    else if (!this.#isCurrent(stored))
      loaded.state = upgraded(loaded.state, storedShape(stored.headers), this.#shape)
    if (isGuarded) loaded.before = this.guard.before(loaded.state)
    if (isReadOnly) loaded.given = new Outline(loaded.state)
    else if (stored === undefined) loaded.watch = new WriteWatch(loaded.state)
  }

  /** After a read-only handler. */
  checkUnchanged({ id, state, given }: LoadedState, handler: string): void {
    if (given?.fits(state) === true) return
    const label = labelOf(this.#kind, id)
    throw invalid(`The handler '${handler}' is read-only, but has changed the state of ${label}.`)
  }

  /** What to store after a handler; undefined if nothing has changed. Throws if the state cannot be stored. */
  encode({ id, stored, state, watch }: LoadedState): string | undefined {
    const label = labelOf(this.#kind, id)
    const value = encodeState(state, label)
    checkSize(value.length, `The state of ${label}`)
    const isSame =
      stored === undefined
        ? value === this.#initial && watch?.mayBeWritten === false
        : value === stored.value && this.#isCurrent(stored)
    return isSame ? undefined : value
  }

  /** At least those of its record in the changelog. */
  bytesOf({ key }: LoadedState, value: string): number {
    return key.length + value.length + Buffer.byteLength(JSON.stringify(this.#headers))
  }

  /** Null deletes the state. */
  save({ key, stored }: LoadedState, value: string | null): void {
    if (value === null) this.#store.delete(key)
    else this.#store.put(key, { value, headers: this.#headers })
    this.count += Number(value !== null) - Number(stored !== undefined)
    if (value !== null) this.highestVersion = Math.max(this.highestVersion, this.#shape.version)
  }

  #checkVersion(id: string, { headers }: Stored): void {
    if (headers?.['version'] === this.#headers['version']) return
    try {
      checkUpgradable(storedShape(headers).version, this.#shape, labelOf(this.#kind, id))
    } catch (error) {
      throw holdError('version', error)
    }
  }

  #isCurrent({ headers }: Stored): boolean {
    const current = this.#headers
    return headers?.['fields'] === current['fields'] && headers?.['version'] === current['version']
  }
}
