// Small text files that are read and replaced whole.

import { readUtf8, utf8Length, writeUtf8 } from '@actorlog/bytes'
import {
  type FileError,
  type Files,
  readWhole,
  replaceInBackground,
  replaceWhole,
  writeDraft,
} from '@actorlog/io-interfaces'

/** The text of a file, or undefined when there is none. */
export function readText(files: Files, path: string): string | undefined {
  const bytes = readWhole(files, path)
  return bytes === undefined ? undefined : readUtf8(bytes, 0, bytes.length)
}

/** Writes a new file. Not synced: a power failure may truncate or lose it. */
export function writeNewText(files: Files, path: string, text: string): void {
  const file = files.open(path, 'create')
  try {
    file.write(bytesOf(text), 0)
  } finally {
    file.close()
  }
}

/** Replaces a file atomically: a crash leaves the old or the new one. Durable when it returns. */
export function replaceText(files: Files, path: string, text: string): void {
  replaceWhole(files, path, bytesOf(text))
}

/** The same without blocking the thread: see `replaceInBackground`. */
export function replaceTextInBackground(
  files: Files,
  path: string,
  text: string,
  done: (error: FileError | undefined) => void,
): () => void {
  return replaceInBackground(files, path, bytesOf(text), done)
}

/** Writes the unsynced draft that is to replace a file; returns its path. */
export function draftText(files: Files, path: string, text: string): string {
  return writeDraft(files, path, bytesOf(text))
}

function bytesOf(text: string): Uint8Array {
  const bytes = new Uint8Array(utf8Length(text))
  writeUtf8(bytes, 0, text)
  return bytes
}
