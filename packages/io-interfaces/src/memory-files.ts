// Files in memory: the storage of a cluster without a disk, and the disk of a simulation. With `powerLoss` it
// distinguishes synced from merely written data, so that `losePower` can lose, reorder and tear the latter as a real
// disk may.

import { assert } from '@actorlog/assert'
import {
  type DiskSpace,
  type Done,
  FileError,
  type Files,
  type FolderLock,
  type Listing,
  type OpenMode,
} from './files.ts'
import { MemoryHandle, MemorySpace } from './memory-handle.ts'
import { MemoryFile, MemoryFolder, type MemoryNode, type NodeChange } from './memory-nodes.ts'
import type { SurvivingChanges } from './memory-unsynced.ts'
import type { Random } from './random.ts'
import { type DiskMemory, SharedDisk } from './shared-disk.ts'
import { removeFoldersNow, syncNow } from './whole-file.ts'

/** The most folders cached by path. */
const FOLDERS_MAX = 10_000

/** Options of a file system in memory. */
export interface MemoryFilesOptions {
  /** Tracks unsynced bytes and names, at the cost of keeping the bytes that they replace. */
  readonly powerLoss?: boolean
  /** Writes fail with ENOSPC beyond this many bytes of file content. */
  readonly capacityBytes?: number
  /** The size that `space` reports without a capacity, such as that of the machine's memory. It limits nothing. */
  readonly reportedBytes?: number
  /** Stores the files in this memory, or mounts those already there; it outlives this object and its thread. */
  readonly disk?: DiskMemory
  /** The wall clock for `modifiedAt`; without it every file dates from 1970. */
  readonly timestamp?: () => number
}

/** Files that live as long as this object or its `disk`. Not to be shared between threads. */
export class MemoryFiles implements Files {
  readonly #powerLoss: boolean
  readonly #space: MemorySpace
  readonly #reportedBytes: number
  readonly #locked = new Set<string>()
  readonly #disk: SharedDisk | undefined
  #root: MemoryFolder
  /** A cache by requested path, cleared when a folder moves. */
  readonly #folders = new Map<string, MemoryFolder>()

  constructor(options: MemoryFilesOptions = {}) {
    this.#powerLoss = options.powerLoss ?? false
    assert(!(this.#powerLoss && options.disk), 'a disk in shared memory keeps what is not synced')
    const { disk, timestamp = () => 0 } = options
    this.#disk = disk && new SharedDisk(disk, timestamp())
    this.#space = new MemorySpace(timestamp, this.#disk)
    this.#space.capacityBytes = options.capacityBytes ?? Number.POSITIVE_INFINITY
    this.#reportedBytes = options.reportedBytes ?? Number.POSITIVE_INFINITY
    this.#root = this.#disk?.root ?? new MemoryFolder(this.#powerLoss)
    this.#space.usedBytes = this.#root.sizeBytes
  }

  /** The content bytes of all files. */
  get usedBytes(): number {
    return this.#space.usedBytes
  }

  /** Writes fail with ENOSPC beyond this; existing content stays. */
  set capacityBytes(bytes: number) {
    this.#space.capacityBytes = bytes
  }

  open(path: string, mode: OpenMode): MemoryHandle {
    const { folder, name } = this.#parent('open', path)
    let node = folder.entries.get(name)
    if (node === undefined) {
      if (mode !== 'create') throw new FileError('ENOENT', 'open', path)
      const timestamp = this.#space.timestamp()
      node = this.#disk?.newFile(timestamp) ?? new MemoryFile(this.#powerLoss, timestamp)
      this.#change([{ folder, name, node }])
    }
    if (node instanceof MemoryFolder) throw new FileError('EISDIR', 'open', path)
    return new MemoryHandle(this.#space, path, node, mode === 'update' || mode === 'create')
  }

  exists(path: string): boolean {
    const { inner, name } = parted(path)
    const folder = this.#folders.get(inner)
    if (folder !== undefined && isName(name)) return folder.entries.has(name)
    return this.#find(split(path)) !== undefined
  }

  list(path: string): Listing {
    return this.#folder('list', path).listing
  }

  makeFolder(path: string): void {
    let folder = this.#root
    for (const name of split(path)) {
      let next = folder.entries.get(name)
      if (next === undefined) {
        next = this.#disk?.newFolder() ?? new MemoryFolder(this.#powerLoss)
        this.#change([{ folder, name, node: next }])
      }
      if (!(next instanceof MemoryFolder)) throw new FileError('ENOTDIR', 'makeFolder', path)
      folder = next
    }
  }

  rename(from: string, to: string): void {
    const source = this.#parent('rename', from)
    const target = this.#parent('rename', to)
    const node = source.folder.entries.get(source.name)
    if (node === undefined) throw new FileError('ENOENT', 'rename', from)
    const replaced = target.folder.entries.get(target.name)
    if (replaced === node) return
    if (isBelow(to, from)) throw new FileError('EINVAL', 'rename', from)
    if (replaced !== undefined) this.#checkReplaced(node, replaced, to)
    this.#change([
      { ...source, node: undefined },
      { ...target, node },
    ])
    if (replaced !== undefined) this.#forget(replaced)
  }

  remove(path: string): void {
    const { folder, name } = this.#parent('remove', path)
    const node = folder.entries.get(name)
    if (node === undefined) throw new FileError('ENOENT', 'remove', path)
    if (node instanceof MemoryFolder) throw new FileError('EISDIR', 'remove', path)
    this.#change([{ folder, name, node: undefined }])
    this.#forget(node)
  }

  removeFolder(path: string): void {
    const removed = this.#folder('removeFolder', path)
    const { folder, name } = this.#parent('removeFolder', path)
    this.#change([{ folder, name, node: undefined }])
    this.#forget(removed)
  }

  removeFoldersInBackground(paths: readonly string[], done: Done): void {
    removeFoldersNow(this, paths, done)
  }

  syncFolder(path: string): void {
    this.#folder('syncFolder', path).sync()
  }

  syncInBackground(paths: readonly string[], done: Done): void {
    syncNow(this, paths, done)
  }

  modifiedAt(path: string): number {
    const node = this.#find(split(path))
    if (node === undefined) throw new FileError('ENOENT', 'modifiedAt', path)
    return node instanceof MemoryFile ? node.modifiedAt : 0
  }

  space(_path: string): DiskSpace | undefined {
    const totalBytes = Math.min(this.#space.capacityBytes, this.#reportedBytes)
    if (totalBytes === Number.POSITIVE_INFINITY) return undefined
    return { totalBytes, freeBytes: Math.max(0, totalBytes - this.#space.usedBytes) }
  }

  lock(path: string): FolderLock {
    this.#folder('lock', path)
    const key = split(path).join('/')
    if (this.#locked.has(key)) throw new FileError('EBUSY', 'lock', path)
    this.#locked.add(key)
    const life = this.#space.life
    let held = true
    return {
      release: () => {
        if (held && life === this.#space.life) this.#locked.delete(key)
        held = false
      },
    }
  }

  /** Ends the process: open handles and locks become invalid, while written data stays. */
  endLife(): void {
    this.#space.life++
    this.#locked.clear()
  }

  /**
   * Stops the machine: open handles and locks become invalid, and unsynced changes are lost. With `random`, some of
   * them survive as `keeps` says; each folder keeps a prefix of its name changes.
   */
  losePower(random?: Random, keeps: SurvivingChanges = 'torn'): void {
    assert(this.#powerLoss, 'losePower needs the option powerLoss')
    this.endLife()
    this.#folders.clear()
    this.#root = this.#root.survive(random ? keeps : 'nothing', random ?? NO_CHANCE)
    this.#space.usedBytes = this.#root.sizeBytes
  }

  /**
   * Another disk with the same content, all of it durable. With 'durable', only what a power loss would leave; files
   * and folders whose names fail `isWanted` are left out.
   */
  copy(content: 'all' | 'durable' = 'all', isWanted?: (name: string) => boolean): MemoryFiles {
    assert(!this.#disk, 'a disk in shared memory has one owner')
    assert(content === 'all' || this.#powerLoss, 'what is durable needs the option powerLoss')
    const copy = new MemoryFiles({ powerLoss: this.#powerLoss, timestamp: this.#space.timestamp })
    copy.#space.capacityBytes = this.#space.capacityBytes
    copy.#root =
      content === 'all'
        ? this.#root.copy(this.#powerLoss)
        : this.#root.survive('nothing', NO_CHANCE, isWanted)
    copy.#space.usedBytes = copy.#root.sizeBytes
    return copy
  }

  #change(changes: readonly [NodeChange] | readonly [NodeChange, NodeChange]): void {
    this.#disk?.changed(changes)
    for (const { folder, name } of changes)
      if (folder.entries.get(name) instanceof MemoryFolder) this.#folders.clear()
    const [{ folder, name, node }, second] = changes
    if (second?.folder === folder)
      folder.change([
        [name, node],
        [second.name, second.node],
      ])
    else {
      folder.change([[name, node]])
      second?.folder.change([[second.name, second.node]])
    }
  }

  /** Removes a node, and all nodes below it, from the accounts. */
  #forget(node: MemoryNode): void {
    if (node instanceof MemoryFolder) {
      for (const child of node.entries.values()) this.#forget(child)
      this.#disk?.forget(node)
      return
    }
    this.#space.usedBytes -= node.cached.size
    node.linked = false
    if (node.handles === 0) this.#disk?.forget(node)
  }

  #checkReplaced(node: MemoryNode, replaced: MemoryNode, path: string): void {
    const moved = node instanceof MemoryFolder
    if (replaced instanceof MemoryFolder) {
      if (!moved) throw new FileError('EISDIR', 'rename', path)
      if (replaced.entries.size > 0) throw new FileError('ENOTEMPTY', 'rename', path)
    } else if (moved) {
      throw new FileError('ENOTDIR', 'rename', path)
    }
  }

  #find(names: readonly string[]): MemoryNode | undefined {
    let node: MemoryNode | undefined = this.#root
    for (const name of names) {
      if (!(node instanceof MemoryFolder)) return undefined
      node = node.entries.get(name)
    }
    return node
  }

  /** `asked` is the path to report if the folder does not exist. */
  #folder(operation: string, path: string, asked = path): MemoryFolder {
    const known = this.#folders.get(path)
    if (known !== undefined) return known
    const node = this.#find(split(path))
    if (node === undefined) throw new FileError('ENOENT', operation, asked)
    if (!(node instanceof MemoryFolder)) throw new FileError('ENOTDIR', operation, asked)
    if (this.#folders.size === FOLDERS_MAX) this.#folders.clear()
    this.#folders.set(path, node)
    return node
  }

  #parent(operation: string, path: string): { folder: MemoryFolder; name: string } {
    const { inner, name } = parted(path)
    if (isName(name)) return { folder: this.#folder(operation, inner, path), name }
    const names = split(path)
    const last = names.pop()
    // The root has no parent. To `open` it is a folder like any other.
    if (last === undefined)
      throw new FileError(operation === 'open' ? 'EISDIR' : 'EINVAL', operation, path)
    return { folder: this.#folder(operation, names.join('/'), path), name: last }
  }
}

/** Splits a path into its folder and its last name. */
function parted(path: string): { readonly inner: string; readonly name: string } {
  const at = path.lastIndexOf('/')
  return { inner: path.slice(0, Math.max(0, at)), name: path.slice(at + 1) }
}

function isName(name: string): boolean {
  return name !== '' && name !== '.'
}

/** Whether `path` is inside `above`; a folder cannot be moved into itself. */
function isBelow(path: string, above: string): boolean {
  const [names, first] = [split(path), split(above)]
  return names.length > first.length && first.every((name, at) => names[at] === name)
}

function split(path: string): string[] {
  const names = path.split('/')
  // The common case is an absolute path that needs no cleaning.
  if (names[0] === '') names.shift()
  const isPlain = names.every((name) => name !== '' && name !== '.')
  return isPlain ? names : names.filter((name) => name !== '' && name !== '.')
}

/** For losses without random choices. */
const NO_CHANCE: Random = {
  next: () => 0,
  below: () => 0,
  bytes: (length) => new Uint8Array(length),
}
