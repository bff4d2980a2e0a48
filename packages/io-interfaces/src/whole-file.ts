// Reads and atomically replaces small files: checkpoints, votes, identities.

import { type File, FileError, type Files } from './files.ts'
import { folderOf } from './paths.ts'

/** The content of a file; undefined if it does not exist. */
export function readWhole(files: Files, path: string): Uint8Array | undefined {
  if (!files.exists(path)) return undefined
  const file = files.open(path, 'read')
  try {
    const bytes = new Uint8Array(file.size())
    return bytes.subarray(0, file.read(bytes, 0))
  } finally {
    file.close()
  }
}

/**
 * Replaces a file atomically: after a crash it has either the old or the new content. Writes and syncs `<path>.tmp`,
 * renames it and syncs the folder. Durable when it returns.
 */
export function replaceWhole(files: Files, path: string, bytes: Uint8Array): void {
  const draft = writeDraft(files, path, bytes, true)
  files.rename(draft, path)
  files.syncFolder(folderOf(path))
}

/**
 * Does the same without blocking the thread: `done` is called when the new content is durable, or with the error. The
 * returned function cancels the replacement, as before replacing the file again; only a failed sync is still reported.
 */
export function replaceInBackground(
  files: Files,
  path: string,
  bytes: Uint8Array,
  done: (error: FileError | undefined) => void,
): () => void {
  const draft = writeDraft(files, path, bytes)
  let isWanted = true
  files.syncInBackground([draft], (error) => {
    // The next replacement has a draft of the same name, whose own sync would not hear of this failure.
    if (error !== undefined && (isWanted || error.code !== 'ENOENT')) return done(error)
    if (!isWanted) return
    tryFiles(
      () => files.rename(draft, path),
      (failure) => {
        if (failure !== undefined) return done(failure)
        // Until then, a power loss would restore the old content.
        files.syncInBackground([folderOf(path)], (late) => isWanted && done(late))
      },
    )
  })
  return () => {
    isWanted = false
  }
}

/** Creates a folder and makes its name durable: otherwise a power loss takes everything synced below it. */
export function makeDurableFolder(files: Files, path: string): void {
  const missing: string[] = []
  for (let at = path; !files.exists(at) && folderOf(at) !== at; at = folderOf(at)) missing.push(at)
  files.makeFolder(path)
  for (const made of missing) files.syncFolder(folderOf(made))
}

/** Writes `<path>.tmp`, which is to replace `path`, and returns that name. */
export function writeDraft(
  files: Files,
  path: string,
  bytes: Uint8Array,
  isSynced = false,
): string {
  const draft = `${path}.tmp`
  const file = files.open(draft, 'create')
  try {
    file.truncate(0)
    file.write(bytes, 0)
    if (isSynced) file.sync()
  } finally {
    file.close()
  }
  return draft
}

/** `syncInBackground` for a door without background work: everything is durable, or has failed, when it returns. */
export function syncNow(
  files: Files,
  paths: readonly string[],
  done: (error: FileError | undefined) => void,
): void {
  tryFiles(() => {
    for (const path of paths) syncPath(files, path)
  }, done)
}

/** `removeFoldersInBackground` for such a door. */
export function removeFoldersNow(
  files: Files,
  paths: readonly string[],
  done: (error: FileError | undefined) => void,
): void {
  tryFiles(() => {
    for (const path of paths) files.removeFolder(path)
  }, done)
}

/** Passes the FileError of `work` to `done`: in the callback of background work, nobody would catch it. */
export function tryFiles(work: () => void, done: (error: FileError | undefined) => void): void {
  let failure: FileError | undefined
  try {
    work()
  } catch (error) {
    if (!(error instanceof FileError)) throw error
    failure = error
  }
  done(failure)
}

/** Makes a file or a folder durable. */
export function syncPath(files: Files, path: string): void {
  let file: File
  try {
    file = files.open(path, 'update')
  } catch (error) {
    if (error instanceof FileError && error.code === 'EISDIR') return files.syncFolder(path)
    throw error
  }
  try {
    file.sync()
  } finally {
    file.close()
  }
}
