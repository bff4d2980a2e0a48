// The unsynced changes of a file in memory, stored as the bytes they replaced: an append costs no memory, and a power
// failure undoes all changes and reapplies some. Like an operating system, it writes back the oldest changes on its
// own when there are too many. Like Linux, it never writes the bytes whose sync has failed, though they stay readable.
import type { MemoryBytes } from './memory-bytes.ts'
import { MemoryOverlay } from './memory-overlay.ts'
import type { Random } from './random.ts'

/**
 * Which unsynced changes survive a power failure. `prefix`: the first ones. `subset`: a random subset. `torn`: each
 * completely, in some of its sectors, or not at all.
 */
export type SurvivingChanges = 'nothing' | 'prefix' | 'subset' | 'torn'

/** A disk writes whole sectors atomically. */
const SECTOR_BYTES = 512
/** The most unsynced changes of one file or folder. */
export const UNSYNCED_CHANGES_MAX = 4096
/** The most replaced bytes kept for the changes of one file. */
const REPLACED_BYTES_MAX: number = 1024 * 1024

const NOTHING = new Uint8Array(0)

/** `failed`: a write whose sync has failed. Only the size that it gave the file can still become durable. */
type ChangeType = 'write' | 'failed' | 'truncate'

interface Change {
  readonly type: ChangeType
  readonly position: number
  /** Bytes written; 0 for a truncate. */
  readonly length: number
  readonly sizeBefore: number
  /** The previous bytes from `position` on. */
  readonly replaced: Uint8Array
}

interface Redo {
  readonly type: ChangeType
  readonly position: number
  readonly bytes: Uint8Array
}

/** The changes of one file since its last sync, oldest first. */
export class UnsyncedBytes {
  #changes: Change[] = []
  #replacedBytes = 0
  /** What the disk holds in the place of failed writes that are no longer among the changes. */
  readonly #holes = new MemoryOverlay()

  /** Whether the disk holds what the cache does. */
  get isEmpty(): boolean {
    return this.#changes.length === 0 && this.#holes.isEmpty
  }

  get count(): number {
    return this.#changes.length
  }

  /** The size of the replaced bytes kept for these changes. */
  get replacedBytes(): number {
    return this.#replacedBytes
  }

  /** Must be called before `length` bytes are written. */
  write(bytes: MemoryBytes, position: number, length: number): void {
    if (length === 0) return
    const replaced = bytesFrom(bytes, position, length)
    this.#add({ type: 'write', position, length, sizeBefore: bytes.size, replaced })
  }

  /** Must be called before the file is truncated or extended. */
  truncate(bytes: MemoryBytes, sizeBytes: number): void {
    const replaced = bytesFrom(bytes, sizeBytes, Math.max(0, bytes.size - sizeBytes))
    const [type, position] = ['truncate' as const, sizeBytes]
    this.#add({ type, position, length: 0, sizeBefore: bytes.size, replaced })
  }

  /** A sync has succeeded. */
  sync(): void {
    for (const change of this.#changes) this.#settle(change)
    this.clear()
  }

  /** A sync has failed: the pages count as clean, so only writing them again gets them to the disk. */
  failSync(): void {
    const changes: Change[] = []
    for (const change of this.#changes) {
      const last = changes.at(-1)
      const isAppend = change.type !== 'truncate' && change.position === change.sizeBefore
      // Thousands of appends leave one hole.
      if (isAppend && last?.type === 'failed' && last.position + last.length === change.position)
        changes[changes.length - 1] = { ...last, length: last.length + change.length }
      else changes.push(change.type === 'write' ? { ...change, type: 'failed' } : change)
    }
    this.#changes = changes
  }

  /** Forgets the changes, for a caller that has undone them. */
  clear(): void {
    this.#changes = []
    this.#replacedBytes = 0
  }

  /** Undoes the latest `count` changes, by default all of them; the list itself is unchanged. */
  undo(bytes: MemoryBytes, count: number = this.#changes.length): void {
    const first = Math.max(0, this.#changes.length - count)
    let sizeBytes = bytes.size
    for (let at = this.#changes.length - 1; at >= first; at--) {
      const change = this.#changes[at] as Change
      sizeBytes = change.sizeBefore
      // Most changes are appends: a single truncation undoes many of them.
      if (change.replaced.length > 0) takeBack(bytes, change)
    }
    if (bytes.size !== sizeBytes) bytes.truncate(sizeBytes)
  }

  /** Turns the cached bytes into those that survive a power failure. */
  survive(bytes: MemoryBytes, keeps: SurvivingChanges, random: Random): void {
    if (keeps === 'nothing') {
      this.undo(bytes)
      return this.#holes.writeTo(bytes)
    }
    const redo = this.#changes.map((): Redo => ({ type: 'write', position: 0, bytes: NOTHING }))
    for (let at = this.#changes.length - 1; at >= 0; at--) {
      const change = this.#changes[at] as Change
      const { type, position, length } = change
      redo[at] = { type, position, bytes: bytesFrom(bytes, position, length) }
      takeBack(bytes, change)
    }
    this.#holes.writeTo(bytes)
    const kept = keeps === 'prefix' ? random.below(redo.length + 1) : redo.length
    for (const change of redo.slice(0, kept)) {
      if (keeps === 'torn') tear(bytes, change, random)
      else if (keeps === 'prefix' || random.below(2) === 0) apply(bytes, change)
    }
  }

  #add(change: Change): void {
    this.#changes.push(change)
    this.#replacedBytes += change.replaced.length
    const isTooMuch = this.#replacedBytes > REPLACED_BYTES_MAX
    if (this.#changes.length > UNSYNCED_CHANGES_MAX || isTooMuch) this.#writeBack()
  }

  /** Writes back at least half of the changes, so that this happens rarely. */
  #writeBack(): void {
    let count = 0
    const half = Math.ceil(this.#changes.length / 2)
    while (count < half || this.#replacedBytes > REPLACED_BYTES_MAX) {
      const change = this.#changes[count++] as Change
      this.#replacedBytes -= change.replaced.length
      this.#settle(change)
    }
    this.#changes = this.#changes.slice(count)
  }

  /** The oldest change can no longer be undone. */
  #settle({ type, position, length, replaced }: Change): void {
    if (type === 'truncate') return this.#holes.erase(position, Number.POSITIVE_INFINITY)
    if (type === 'write') return this.#holes.erase(position, position + length)
    const onDisk = new Uint8Array(length)
    onDisk.set(replaced)
    this.#holes.cover(onDisk, position)
    this.#holes.patch(position, onDisk)
  }
}

function bytesFrom(bytes: MemoryBytes, position: number, length: number): Uint8Array {
  const there = Math.max(0, Math.min(length, bytes.size - position))
  if (there === 0) return NOTHING
  const found = new Uint8Array(there)
  bytes.read(found, position)
  return found
}

function takeBack(bytes: MemoryBytes, { position, sizeBefore, replaced }: Change): void {
  if (bytes.size !== sizeBefore) bytes.truncate(sizeBefore)
  bytes.write(replaced, position)
}

function apply(bytes: MemoryBytes, { type, position, bytes: content }: Redo): void {
  if (type === 'write') bytes.write(content, position)
  else if (type === 'truncate') bytes.truncate(position)
  else bytes.truncate(Math.max(bytes.size, position + content.length))
}

/** Applies a change completely, up to some sector, in some of its sectors, or not at all. */
function tear(bytes: MemoryBytes, change: Redo, random: Random): void {
  const draw = random.below(4)
  if (draw === 0) return
  if (change.type !== 'write' || draw === 3) {
    apply(bytes, change)
    return
  }
  const { position, bytes: content } = change
  const first = Math.floor(position / SECTOR_BYTES)
  const count = Math.ceil((position + content.length) / SECTOR_BYTES) - first
  const kept = draw === 1 ? random.below(count + 1) : count
  for (let sector = first; sector < first + kept; sector++) {
    if (draw === 2 && random.below(2) === 0) continue
    const start = Math.max(position, sector * SECTOR_BYTES)
    const end = Math.min(position + content.length, (sector + 1) * SECTOR_BYTES)
    bytes.write(content.subarray(start - position, end - position), start)
  }
}
