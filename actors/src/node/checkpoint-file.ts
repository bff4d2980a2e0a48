// One checkpoint file of a data directory, with an offset per replica. While the broker runs it is replaced in the
// background, since a sync can take as long as all pending writes; when something depends on it, synchronously.
import { type FileError, tryFiles } from '@actorlog/io-interfaces'
import { type Log, logFolderName } from '@actorlog/storage'
import { areSame, type CheckpointStore, type Entries, type Entry } from './checkpoint-store.ts'

/** One replica's log, as the checkpoints name it. */
export interface HostedLog {
  readonly topic: string
  readonly partition: number
  readonly log: Log
}

/** One checkpoint file, and what it says of a log. */
export class CheckpointFile {
  readonly #store: CheckpointStore
  readonly #offsetOf: (log: Log) => number
  /** Entries of the previous run for replicas that are not open yet, by folder name. */
  readonly #earlier: Map<string, Entry>
  /** Folder names that the file may contain. */
  #named: ReadonlySet<string>
  /** Entries known to be on disk; undefined if they are not known, as while a write is in flight. */
  #written: Entries | undefined
  /** Cancels the replacement in flight. */
  #giveUp: (() => void) | undefined
  /** Starts the replacement that was requested meanwhile. */
  #writeAgain: (() => void) | undefined

  /** Reads what is there; after a kill, that may not be durable. */
  constructor(
    store: CheckpointStore,
    offsetOf: (log: Log) => number,
    { isDurable }: { readonly isDurable: boolean },
  ) {
    this.#store = store
    this.#offsetOf = offsetOf
    const entries = store.read()
    this.#earlier = new Map(
      entries.map((entry) => [logFolderName(entry.topic, entry.partition), entry]),
    )
    this.#named = new Set(this.#earlier.keys())
    // A missing or damaged file reads as empty too, and is replaced.
    if (isDurable && entries.length > 0) this.#written = entries
  }

  /** Whether the next start may find an offset under that folder name. */
  names(folderName: string): boolean {
    return this.#named.has(folderName)
  }

  /** Takes the previous run's offset for a replica that is being opened, by folder name. */
  takeEarlier(folderName: string): number | undefined {
    const entry = this.#earlier.get(folderName)
    this.#earlier.delete(folderName)
    return entry?.offset
  }

  /** Keeps the offset of a closed log until it is opened again. */
  expect({ topic, partition, log }: HostedLog): void {
    const offset = this.#offsetOf(log)
    this.#earlier.set(logFolderName(topic, partition), { topic, partition, offset })
  }

  /** Replicas that are not open by now will not be opened. */
  forgetEarlier(): void {
    this.#earlier.clear()
  }

  /**
   * Replaces the file in the background, unless its content is unchanged: an idle broker's disks may sleep. One
   * replacement at a time; of the requests made meanwhile, only the last one follows.
   */
  writeSoon(logs: Iterable<HostedLog>, failed: (error: FileError) => void): void {
    if (this.#giveUp !== undefined) {
      this.#writeAgain = () =>
        tryFiles(
          () => this.writeSoon(logs, failed),
          (error) => error && failed(error),
        )
      return
    }
    let isDone = false
    const entries = this.#entries(logs)
    if (this.#written !== undefined && areSame(entries, this.#written)) return
    this.#written = undefined
    const named = namesIn(entries)
    this.#named = new Set([...this.#named, ...named])
    const giveUp = this.#store.writeInBackground(entries, (error) => {
      isDone = true
      this.#giveUp = undefined
      const writeAgain = this.#writeAgain
      this.#writeAgain = undefined
      if (error !== undefined) return failed(error)
      this.#named = named
      this.#written = entries
      writeAgain?.()
    })
    if (!isDone) this.#giveUp = giveUp
  }

  /** Replaces it, unless its content is unchanged; durable when it returns. */
  write(logs: Iterable<HostedLog>): void {
    const entries = this.#entries(logs)
    if (this.#written !== undefined && areSame(entries, this.#written)) return
    this.#giveUp?.()
    this.#giveUp = this.#writeAgain = undefined
    this.#written = undefined
    this.#store.write(entries)
    this.#named = namesIn(entries)
    this.#written = entries
  }

  #entries(logs: Iterable<HostedLog>): Entries {
    const open = Array.from(logs, ({ topic, partition, log }) => {
      return { topic, partition, offset: this.#offsetOf(log) }
    })
    return this.#earlier.size === 0 ? open : [...open, ...this.#earlier.values()]
  }
}

function namesIn(entries: Entries): ReadonlySet<string> {
  return new Set(entries.map(({ topic, partition }) => logFolderName(topic, partition)))
}
