// The latest truncations, renames and removals of several threads, in memory that they share. A thread that reads
// another's file learns here whether its bytes and its name are still the same.

import { folderOf } from './paths.ts'

/** A reader that has missed more than these must assume the worst. */
const CHANGES_MAX = 16_384
/** In place of the size after a truncation. */
const NAME_CHANGED = -1

/** The number of changes so far, then a ring with the hash of a path and a size for each. Used only under a lock. */
export type FileChanges = Float64Array

export function newFileChanges(): FileChanges {
  return new Float64Array(new SharedArrayBuffer((1 + 2 * CHANGES_MAX) * 8))
}

export function changeCount(changes: FileChanges): number {
  return changes[0] as number
}

/** Precedes a truncation of the file to `sizeBytes`. Left out: the file or folder is renamed, replaced or removed. */
export function announceChange(
  changes: FileChanges,
  path: string,
  sizeBytes: number = NAME_CHANGED,
): void {
  const count = changeCount(changes)
  changes.set([hashOf(path), sizeBytes], placeOf(count))
  changes[0] = count + 1
}

/** Makes every watch miss too many changes. */
export function announceChangeOfAll(changes: FileChanges): void {
  changes[0] = changeCount(changes) + CHANGES_MAX + 1
}

/** What has happened to one file. Where it cannot tell, as when two paths have one hash, it assumes a change. */
export class FileWatch {
  /** The bytes below this position are the same. */
  intactBytes: number = Number.POSITIVE_INFINITY
  /** The path may name another file now, or none. */
  isMoved = false
  readonly #changes: FileChanges
  readonly #file: number
  readonly #folder: number
  #seen: number

  /** Watches from the time when there had been `count` changes. */
  constructor(changes: FileChanges, path: string, count: number) {
    this.#changes = changes
    this.#file = hashOf(path)
    this.#folder = hashOf(folderOf(path))
    this.#seen = count
  }

  catchUp(): void {
    const changes = this.#changes
    const count = changeCount(changes)
    if (count - this.#seen > CHANGES_MAX) {
      this.intactBytes = 0
      this.#seen = count
    }
    for (; this.#seen < count; this.#seen++) {
      const at = placeOf(this.#seen)
      const hash = changes[at]
      const sizeBytes = changes[at + 1] as number
      if (sizeBytes === NAME_CHANGED) this.isMoved ||= hash === this.#file || hash === this.#folder
      // The new name of a moved file is not known, so any truncation may be its own.
      else if (this.isMoved || hash === this.#file)
        this.intactBytes = Math.min(this.intactBytes, sizeBytes)
    }
  }
}

function placeOf(count: number): number {
  return 1 + 2 * (count % CHANGES_MAX)
}

/** FNV-1a. */
function hashOf(path: string): number {
  let hash = 0x811c_9dc5
  for (let at = 0; at < path.length; at++) hash = Math.imul(hash ^ path.charCodeAt(at), 0x0100_0193)
  return hash
}
