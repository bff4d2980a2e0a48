// A checkpoint file that several threads write: each replaces the entries of its own partitions and keeps the others.
// So the directory is Kafka's at every moment, and opens with any number of threads.
import { FileError, type Files, folderOf } from '@actorlog/io-interfaces'
import { writeOffsetCheckpoint, writeOffsetCheckpointInBackground } from '@actorlog/storage'
import { type BrokerThread, isPlacedOn } from '../view/placement.ts'
import { areSame, type CheckpointStore, type Entries, readEntries } from './checkpoint-store.ts'

/** How the threads of a broker share its directories. */
export interface Sharing {
  readonly thread: BrokerThread
  /** Runs a section while no other thread of the broker runs one. */
  readonly exclusive: <Result>(section: () => Result) => Result
}

/** One thread's part of the file. */
export class SharedCheckpoint implements CheckpointStore {
  readonly #files: Files
  readonly #path: string
  readonly #sharing: Sharing

  constructor(files: Files, path: string, sharing: Sharing) {
    this.#files = files
    this.#path = path
    this.#sharing = sharing
  }

  read(): Entries {
    return this.#sharing.exclusive(() => this.#read(true))
  }

  write(entries: Entries): void {
    this.#sharing.exclusive(() => {
      writeOffsetCheckpoint(this.#files, this.#path, [...this.#read(false), ...entries])
    })
  }

  /**
   * The other threads do not wait for this one's sync: its draft replaces the file only if their entries are still the
   * same, and is written again otherwise.
   */
  writeInBackground(entries: Entries, done: (error: FileError | undefined) => void): () => void {
    const { thread, exclusive } = this.#sharing
    const files = this.#files
    const draft = `${this.#path}.thread${thread.index}`
    let isWanted = true
    let cancelDraft = (): void => {}
    const attempt = (): void => {
      const others = exclusive(() => this.#read(false))
      cancelDraft = writeOffsetCheckpointInBackground(
        files,
        draft,
        [...others, ...entries],
        (error) => {
          if (error !== undefined) return done(error)
          if (!isWanted) return
          try {
            if (!exclusive(() => this.#replace(draft, others))) return attempt()
          } catch (failure) {
            if (!(failure instanceof FileError)) throw failure
            return done(failure)
          }
          files.syncInBackground([folderOf(this.#path)], (late) => isWanted && done(late))
        },
      )
    }
    attempt()
    return () => {
      isWanted = false
      cancelDraft()
    }
  }

  #replace(draft: string, others: Entries): boolean {
    if (!areSame(others, this.#read(false))) return false
    this.#files.rename(draft, this.#path)
    return true
  }

  /** The entries of this thread, or those of all others. */
  #read(areOwn: boolean): Entries {
    const { thread } = this.#sharing
    return readEntries(this.#files, this.#path).filter(
      ({ topic, partition }) => isPlacedOn(thread, topic, partition) === areOwn,
    )
  }
}
