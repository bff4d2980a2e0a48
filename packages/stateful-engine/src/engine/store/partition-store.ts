// The state of one partition. Without a disk all of it is in memory; with one, only what is not saved there yet.
//
//   changed ──takeChanges──▶ in a transaction ──committed──▶ unsaved ──save──▶ on disk

import { hashOf } from '@actorlog/io-node/byte-strings'
import sortedBtree from 'sorted-btree'
import type { Store, Stored } from '../program/program.ts'

/** A key, and its entry or null if it was deleted. */
export type Change = readonly [key: string, stored: Stored | null]

/** Tells one content from another, whatever the order of its changes. */
export interface Totals {
  readonly count: number
  readonly checksum: number
}

/** What a disk holds: the changelog's records before `offset`. */
export interface Checkpoint extends Totals {
  readonly changelogId: string
  readonly offset: string
}

/** An embedded store. It holds only what is committed. */
export interface Disk extends Pick<Store, 'get' | 'range'> {
  readonly checkpoint: Checkpoint | undefined
  /** Writes all or nothing. */
  save(changes: ReadonlyMap<string, Stored | null>, checkpoint: Checkpoint): void
  clear(): void
  /** Throws if it has failed, or another task has opened it since, so that what was read may be wrong. */
  checkOwner(): void
  close(): void
}

type SortedKeys = InstanceType<typeof sortedBtree.default<string, undefined>>

const UNSAVED_KEYS_MAX = 10_000
const UNSAVED_BYTES_MAX = 8 * 1024 * 1024

/** A store whose changes are collected for the changelog. */
export class PartitionStore implements Store {
  /** The size of the keys and values that were put since `takeChanges`. */
  changedBytes = 0
  readonly #disk: Disk | undefined
  /** Null hides an entry of the disk. */
  readonly #entries = new Map<string, Stored | null>()
  /** The keys of `#entries` by their first character, for those that `range` was called with. */
  readonly #sorted = new Map<string, SortedKeys>()
  /** With the entries that they had before. */
  #changed = new Map<string, Stored | undefined>()
  readonly #unsaved = new Map<string, Stored | null>()
  #unsavedBytes = 0
  #count: number
  #checksum: number
  #committed: Totals

  constructor(disk: Disk | undefined) {
    this.#disk = disk
    this.#count = disk?.checkpoint?.count ?? 0
    this.#checksum = disk?.checkpoint?.checksum ?? 0
    this.#committed = this.totals
  }

  /** Of the content at the last `takeChanges`. */
  get totals(): Totals {
    return { count: this.#count, checksum: this.#checksum }
  }

  get changedKeys(): number {
    return this.#changed.size
  }

  get hasUnsaved(): boolean {
    return this.#unsaved.size > 0
  }

  get mustSave(): boolean {
    return this.#unsaved.size >= UNSAVED_KEYS_MAX || this.#unsavedBytes >= UNSAVED_BYTES_MAX
  }

  get(key: string): Stored | undefined {
    const stored = this.#entries.get(key)
    return stored === undefined ? this.#disk?.get(key) : (stored ?? undefined)
  }

  put(key: string, stored: Stored): void {
    if (!this.#changed.has(key)) this.#changed.set(key, this.get(key))
    this.changedBytes += key.length + stored.value.length
    this.#set(key, stored)
  }

  delete(key: string): void {
    const before = this.get(key)
    if (before === undefined) return
    if (!this.#changed.has(key)) this.#changed.set(key, before)
    this.#set(key, null)
  }

  range(prefix: string, limit: number, from: string = prefix): [string, Stored][] {
    const found: [string, Stored][] = []
    const sorted = this.#sortedKeys(prefix.charAt(0))
    // Deletions that are not saved yet may hide thousands of the disk's entries in a row.
    for (let next = from < prefix ? prefix : from, chunk = limit; ; chunk *= 8) {
      const wanted = limit - found.length
      const saved = this.#disk?.range(prefix, chunk, next) ?? []
      // Beyond this key the disk may have more.
      const last = saved.length === chunk ? saved.at(-1)?.[0] : undefined
      const merged = saved.filter(([key]) => !this.#entries.has(key))
      let added = 0
      for (const [key] of sorted.entries(next)) {
        if (added === wanted || !key.startsWith(prefix) || (last !== undefined && key > last)) break
        const stored = this.#entries.get(key)
        if (!stored) continue
        merged.push([key, stored])
        added++
      }
      if (saved.length > 0 && added > 0) merged.sort(([a], [b]) => (a < b ? -1 : 1))
      for (const entry of merged) if (found.length < limit) found.push(entry)
      if (last === undefined || found.length === limit) return found
      next = `${last}\0`
    }
  }

  takeChanges(): Change[] {
    const changes: Change[] = []
    for (const [key, before] of this.#changed) {
      const stored = this.#entries.get(key) ?? null
      if (before === undefined && stored === null) {
        // No transaction is under way, so only a deletion that is not saved yet needs the entry.
        if (!this.#unsaved.has(key)) this.#forget(key)
        continue
      }
      this.#replaceInTotals(key, before, stored)
      changes.push([key, stored])
    }
    this.#changed = new Map()
    this.changedBytes = 0
    return changes
  }

  /** The changes that were taken last are in the changelog. */
  committed(changes: readonly Change[]): void {
    if (this.#disk === undefined) return
    this.#committed = this.totals
    for (const [key, stored] of changes) {
      this.#unsaved.set(key, stored)
      this.#unsavedBytes += stored?.value.length ?? 0
    }
  }

  /** Takes a record of the changelog. */
  restore(key: string, stored: Stored | null): void {
    this.#replaceInTotals(key, this.get(key), stored)
    this.#set(key, stored)
    this.committed([[key, stored]])
  }

  /** Moves what is committed from memory to the disk. Not while a transaction is under way. */
  save(changelogId: string, offset: bigint): void {
    this.#disk?.save(this.#unsaved, { ...this.#committed, changelogId, offset: `${offset}` })
    for (const key of this.#unsaved.keys()) if (!this.#changed.has(key)) this.#forget(key)
    this.#unsaved.clear()
    this.#unsavedBytes = 0
  }

  #set(key: string, stored: Stored | null): void {
    if (stored === null && this.#disk === undefined) return this.#forget(key)
    const { size } = this.#entries
    if (this.#entries.set(key, stored).size === size) return
    this.#sorted.get(key.charAt(0))?.set(key, undefined)
    this.#sorted.get('')?.set(key, undefined)
  }

  #forget(key: string): void {
    this.#entries.delete(key)
    this.#sorted.get(key.charAt(0))?.delete(key)
    this.#sorted.get('')?.delete(key)
  }

  #sortedKeys(first: string): SortedKeys {
    let sorted = this.#sorted.get(first)
    if (sorted === undefined) {
      sorted = new sortedBtree.default<string, undefined>(undefined, sortedBtree.simpleComparator)
      for (const key of this.#entries.keys()) if (key.startsWith(first)) sorted.set(key, undefined)
      this.#sorted.set(first, sorted)
    }
    return sorted
  }

  #replaceInTotals(key: string, before: Stored | undefined, after: Stored | null): void {
    const seed = hashOf(key)
    const removed = before === undefined ? 0 : hashOf(before.value, seed)
    const added = after === null ? 0 : hashOf(after.value, seed)
    this.#checksum = (this.#checksum - removed + added) | 0
    this.#count += Number(after !== null) - Number(before !== undefined)
  }
}
