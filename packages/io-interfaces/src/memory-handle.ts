// The open files of a file system in memory, and the state they share: its space, its clock, its life.

import { type File, FileError } from './files.ts'
import type { MemoryFile } from './memory-nodes.ts'
import type { SharedDisk } from './shared-disk.ts'

/** The state shared by all files of one file system. */
export class MemorySpace {
  capacityBytes: number = Number.POSITIVE_INFINITY
  /** The content bytes of all files. */
  usedBytes = 0
  /** Handles and locks of an earlier life are invalid. */
  life = 0
  readonly timestamp: () => number
  readonly #disk: SharedDisk | undefined

  constructor(timestamp: () => number, disk: SharedDisk | undefined) {
    this.timestamp = timestamp
    this.#disk = disk
  }

  /** Reserves space for a file that should grow to `end`; returns the end that is possible. */
  grow(file: MemoryFile, end: number): number {
    const more = end - file.cached.size
    if (more <= 0 || !file.linked) return end
    const granted = Math.min(more, Math.max(0, this.capacityBytes - this.usedBytes))
    this.usedBytes += granted
    return end - more + granted
  }

  closed(file: MemoryFile): void {
    file.handles--
    if (file.handles === 0 && !file.linked) this.#disk?.forget(file)
  }
}

/** An open file, whose content can be damaged as a disk may do. */
export class MemoryHandle implements File {
  readonly path: string
  readonly #space: MemorySpace
  readonly #file: MemoryFile
  readonly #isWritable: boolean
  readonly #life: number
  #isOpen = true

  constructor(space: MemorySpace, path: string, file: MemoryFile, isWritable: boolean) {
    this.path = path
    this.#space = space
    this.#file = file
    this.#isWritable = isWritable
    this.#life = space.life
    file.handles++
  }

  read(target: Uint8Array, position: number): number {
    this.#check('read')
    return this.#file.read(target, position)
  }

  /** Whether a power failure would leave its content as it is. */
  get isSynced(): boolean {
    return this.#file.isSynced
  }

  /** Like `read`, but returns the true bytes without damage. */
  readTrue(target: Uint8Array, position: number): number {
    this.#check('read')
    return this.#file.cached.read(target, position)
  }

  /** Like `read`, but returns the file before its latest `ago` unsynced changes. */
  readBefore(target: Uint8Array, position: number, ago: number): number {
    this.#check('read')
    return this.#file.readBefore(target, position, ago)
  }

  /** Makes readers see `bytes` there until the place is written again; false if there is too much damage already. */
  patch(position: number, bytes: Uint8Array, from: 'now' | 'powerLoss' = 'now'): boolean {
    this.#check('patch')
    const { damage, damageToCome } = this.#file
    return (from === 'now' ? damage : damageToCome).patch(position, bytes)
  }

  /** What a failed sync does on Linux: the unsynced bytes stay readable, but no later sync writes them. */
  failSync(): void {
    this.#check('sync')
    this.#file.failSync()
  }

  /** Drops everything written since the last sync, as if it had never been written. */
  forget(): void {
    this.#check('forget')
    const file = this.#file
    if (file.linked) this.#space.usedBytes -= file.cached.size
    file.forget()
    if (file.linked) this.#space.usedBytes += file.cached.size
  }

  write(source: Uint8Array, position: number): void {
    this.#checkWritable('write')
    this.#write(source, position)
  }

  writeAll(sources: readonly Uint8Array[], position: number): void {
    this.#checkWritable('write')
    let at = position
    for (const source of sources) {
      this.#write(source, at)
      at += source.length
    }
  }

  truncate(sizeBytes: number): void {
    this.#checkWritable('truncate')
    const file = this.#file
    const fits = this.#space.grow(file, sizeBytes) >= sizeBytes
    if (!fits) throw new FileError('ENOSPC', 'truncate', this.path)
    this.#space.usedBytes -= file.linked ? Math.max(0, file.cached.size - sizeBytes) : 0
    file.truncate(sizeBytes, this.#space.timestamp())
  }

  sync(): void {
    this.#check('sync')
    this.#file.sync()
  }

  size(): number {
    this.#check('size')
    return this.#file.cached.size
  }

  close(): void {
    if (this.#isOpen) this.#space.closed(this.#file)
    this.#isOpen = false
  }

  #write(source: Uint8Array, position: number): void {
    const fits = this.#space.grow(this.#file, position + source.length) - position
    const written = fits < source.length ? source.subarray(0, Math.max(0, fits)) : source
    this.#file.write(written, position, this.#space.timestamp())
    if (fits < source.length) throw new FileError('ENOSPC', 'write', this.path)
  }

  #check(operation: string): void {
    if (!this.#isOpen || this.#life !== this.#space.life) {
      throw new FileError('EBADF', operation, this.path)
    }
  }

  #checkWritable(operation: string): void {
    this.#check(operation)
    if (!this.#isWritable) throw new FileError('EBADF', operation, this.path)
  }
}
