// The files and folders of a file system in memory. Each has its cached state and, if power may fail, its durable
// state and the changes between the two.

import type { Listing } from './files.ts'
import { MemoryBytes } from './memory-bytes.ts'
import { MemoryOverlay } from './memory-overlay.ts'
import { type SurvivingChanges, UNSYNCED_CHANGES_MAX, UnsyncedBytes } from './memory-unsynced.ts'
import type { Random } from './random.ts'

export type MemoryNode = MemoryFile | MemoryFolder

/** A file: the bytes that readers see, and those that survive a power failure. */
export class MemoryFile {
  /** The id on a shared disk; 0 without one. */
  readonly id: number
  /** The bytes as written, without damage. */
  readonly cached: MemoryBytes
  /** The damage that readers see now. */
  readonly damage: MemoryOverlay = new MemoryOverlay()
  /** The damage that readers will see after a power failure. */
  readonly damageToCome: MemoryOverlay = new MemoryOverlay()
  readonly #unsynced: UnsyncedBytes | undefined
  modifiedAt: number
  /** False once its last name has been removed: open handles still work, but it occupies no space. */
  linked = true
  /** The number of open handles. */
  handles = 0

  constructor(powerLoss: boolean, timestamp: number, survived?: MemoryBytes, id = 0) {
    this.id = id
    this.cached = survived ?? new MemoryBytes()
    this.#unsynced = powerLoss ? new UnsyncedBytes() : undefined
    this.modifiedAt = timestamp
  }

  read(target: Uint8Array, position: number): number {
    const count = this.cached.read(target, position)
    if (!this.damage.isEmpty) this.damage.cover(target.subarray(0, count), position)
    return count
  }

  /** Reads the file before its latest `ago` changes, as far back as they are known. */
  readBefore(target: Uint8Array, position: number, ago: number): number {
    const bytes = this.cached.copy()
    this.#unsynced?.undo(bytes, ago)
    return bytes.read(target, position)
  }

  write(source: Uint8Array, position: number, timestamp: number): void {
    this.#unsynced?.write(this.cached, position, source.length)
    this.cached.write(source, position)
    this.modifiedAt = timestamp
    this.#heal(position, position + source.length)
  }

  truncate(sizeBytes: number, timestamp: number): void {
    this.#unsynced?.truncate(this.cached, sizeBytes)
    this.cached.truncate(sizeBytes)
    this.modifiedAt = timestamp
    this.#heal(sizeBytes, Number.POSITIVE_INFINITY)
  }

  get isSynced(): boolean {
    return this.#unsynced?.isEmpty ?? true
  }

  sync(): void {
    this.#unsynced?.sync()
  }

  failSync(): void {
    this.#unsynced?.failSync()
  }

  /** Drops everything written since the last sync, as if it had never been written. */
  forget(): void {
    this.#unsynced?.undo(this.cached)
    this.#unsynced?.clear()
  }

  /** The file after a power failure. */
  survive(keeps: SurvivingChanges, random: Random): MemoryFile {
    const bytes = this.cached.copy()
    this.#unsynced?.survive(bytes, keeps, random)
    const survived = new MemoryFile(true, this.modifiedAt, bytes)
    survived.damage.join(this.damage)
    survived.damage.join(this.damageToCome)
    survived.#heal(bytes.size, Number.POSITIVE_INFINITY)
    return survived
  }

  /** A copy for another disk, where all of it is durable. */
  copy(powerLoss: boolean): MemoryFile {
    const copy = new MemoryFile(powerLoss, this.modifiedAt, this.cached.copy())
    copy.damage.join(this.damage)
    copy.damageToCome.join(this.damageToCome)
    return copy
  }

  get sizeBytes(): number {
    return this.cached.size
  }

  #heal(start: number, end: number): void {
    this.damage.erase(start, end)
    this.damageToCome.erase(start, end)
  }
}

/** A name that is added (with a node) or removed (undefined). */
export interface NodeChange {
  readonly folder: MemoryFolder
  readonly name: string
  readonly node: MemoryNode | undefined
}

/** Name changes that happen atomically. */
type NameChange = readonly (readonly [name: string, node: MemoryNode | undefined])[]

/** A folder: the names that are visible, and those that survive a power failure. */
export class MemoryFolder {
  /** The id on a shared disk; 0 without one. */
  readonly id: number
  readonly entries: Map<string, MemoryNode>
  readonly #durable: Map<string, MemoryNode> | undefined
  readonly #unsynced: NameChange[] = []
  #listing: Listing | undefined

  constructor(powerLoss: boolean, survived?: Map<string, MemoryNode>, id = 0) {
    this.id = id
    this.entries = survived ?? new Map()
    this.#durable = powerLoss ? new Map(this.entries) : undefined
  }

  /** The sorted names; the same object until they change. */
  get listing(): Listing {
    this.#listing ??= listed(this.entries)
    return this.#listing
  }

  change(names: NameChange): void {
    this.#listing = undefined
    rename(this.entries, names)
    if (this.#durable === undefined) return
    this.#unsynced.push(names)
    // Like an operating system, it writes back on its own when too much is unsynced.
    if (this.#unsynced.length > UNSYNCED_CHANGES_MAX) this.sync()
  }

  sync(): void {
    if (this.#durable === undefined) return
    for (const change of this.#unsynced) rename(this.#durable, change)
    this.#unsynced.length = 0
  }

  /** The folder and its contents after a power failure: a journal preserves a prefix of each folder's changes. */
  survive(
    keeps: SurvivingChanges,
    random: Random,
    isWanted: (name: string) => boolean = () => true,
  ): MemoryFolder {
    const names = new Map(this.#durable ?? this.entries)
    const kept = keeps === 'nothing' ? 0 : random.below(this.#unsynced.length + 1)
    for (const change of this.#unsynced.slice(0, kept)) rename(names, change)
    const survived = new Map<string, MemoryNode>()
    for (const [name, node] of names)
      if (isWanted(name)) survived.set(name, node.survive(keeps, random, isWanted))
    return new MemoryFolder(true, survived)
  }

  /** A copy for another disk, where all names are durable. */
  copy(powerLoss: boolean): MemoryFolder {
    const names = new Map<string, MemoryNode>()
    for (const [name, node] of this.entries) names.set(name, node.copy(powerLoss))
    return new MemoryFolder(powerLoss, names)
  }

  get sizeBytes(): number {
    let sum = 0
    for (const node of this.entries.values()) sum += node.sizeBytes
    return sum
  }
}

function listed(entries: ReadonlyMap<string, MemoryNode>): Listing {
  const files: string[] = []
  const folders: string[] = []
  for (const [name, node] of entries) {
    if (node instanceof MemoryFolder) folders.push(name)
    else files.push(name)
  }
  return { files: files.sort(), folders: folders.sort() }
}

function rename(entries: Map<string, MemoryNode>, names: NameChange): void {
  for (const [name, node] of names) {
    if (node === undefined) entries.delete(name)
    else entries.set(name, node)
  }
}
