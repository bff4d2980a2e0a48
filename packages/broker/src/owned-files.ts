// The disk of one broker that shares its thread with others: when the broker dies, its locks and open files are
// released, as the operating system does for a dead process.
import {
  type File,
  FileError,
  type Files,
  type FolderLock,
  type OpenMode,
} from '@actorlog/io-interfaces'

/** A Files door that tracks what was opened through it. */
export interface OwnedFiles extends Files {
  /** The broker has died: releases its files and locks. */
  cut(): void
}

/** Wraps `files` for one life of a broker. */
export function ownedFiles(files: Files): OwnedFiles {
  const open = new Set<File>()
  const locks = new Set<FolderLock>()
  return {
    open: (path, mode) => opened(files, path, mode, open),
    exists: (path) => files.exists(path),
    list: (path) => files.list(path),
    makeFolder: (path) => files.makeFolder(path),
    rename: (from, to) => files.rename(from, to),
    remove: (path) => files.remove(path),
    removeFolder: (path) => files.removeFolder(path),
    removeFoldersInBackground: (paths, done) => files.removeFoldersInBackground(paths, done),
    syncFolder: (path) => files.syncFolder(path),
    syncInBackground: (paths, done) => files.syncInBackground(paths, done),
    modifiedAt: (path) => files.modifiedAt(path),
    space: (path) => files.space(path),
    lock(path) {
      const lock = files.lock(path)
      locks.add(lock)
      return lock
    },
    cut() {
      for (const file of [...open]) letGo(file)
      for (const lock of locks) lock.release()
      open.clear()
      locks.clear()
    },
  }
}

/** Errors on closing are ignored, as they are when a process dies. */
function letGo(file: File): void {
  try {
    file.close()
  } catch (error) {
    if (!(error instanceof FileError)) throw error
  }
}

function opened(files: Files, path: string, mode: OpenMode, open: Set<File>): File {
  const file = files.open(path, mode)
  open.add(file)
  return {
    get path() {
      return file.path
    },
    read: (target, position) => file.read(target, position),
    write: (source, position) => file.write(source, position),
    writeAll: (sources, position) => file.writeAll(sources, position),
    prefetch: (position, length) => file.prefetch?.(position, length) ?? false,
    transferTo: (socket, position, length) => file.transferTo?.(socket, position, length) ?? 0,
    truncate: (sizeBytes) => file.truncate(sizeBytes),
    sync: () => file.sync(),
    size: () => file.size(),
    close() {
      open.delete(file)
      file.close()
    },
  }
}
