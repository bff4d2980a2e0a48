// Where the entries of a checkpoint are read and written: a whole file, unless several threads share it.
import type { FileError, Files } from '@actorlog/io-interfaces'
import {
  readOffsetCheckpoint,
  StorageError,
  writeOffsetCheckpoint,
  writeOffsetCheckpointInBackground,
} from '@actorlog/storage'

/** The entries of one thread's replicas. */
export interface CheckpointStore {
  read(): Entries
  /** Durable when it returns. */
  write(entries: Entries): void
  /** `done` is called when they are durable. Returns a function that cancels the write. */
  writeInBackground(entries: Entries, done: (error: FileError | undefined) => void): () => void
}

/** A file with one writer. */
export function wholeCheckpoint(files: Files, path: string): CheckpointStore {
  return {
    read: () => readEntries(files, path),
    write: (entries) => writeOffsetCheckpoint(files, path, entries),
    writeInBackground: (entries, done) =>
      writeOffsetCheckpointInBackground(files, path, entries, done),
  }
}

/** A missing checkpoint only slows the next start down, so a damaged one counts as missing. */
export function readEntries(files: Files, path: string): Entries {
  try {
    return readOffsetCheckpoint(files, path)
  } catch (error) {
    if (error instanceof StorageError && error.code === 'CORRUPT') return []
    throw error
  }
}

/** The offset of one replica. */
export interface Entry {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

export type Entries = readonly Entry[]

export function areSame(some: Entries, others: Entries): boolean {
  return (
    some.length === others.length &&
    some.every(({ topic, partition, offset }, i) => {
      const other = others[i]
      return other?.offset === offset && other.partition === partition && other.topic === topic
    })
  )
}
