// The syncs of one thread's logs. Those that an answer waits for happen in place while the disk is quick. In the
// background several run side by side, so that a file system can serve them with one commit of its journal. The others
// wait here: each takes a descriptor, and the quorum's sync must not queue behind thousands.
import { type Clock, type FileError, type Files, tryFiles } from '@actorlog/io-interfaces'
import type { Log } from '@actorlog/storage'
import { SyncPlace } from './sync-place.ts'

/** As many as the thread pool of `actorlog start` has threads. */
export const SYNCS_MAX = 16

type Done = (error: FileError | undefined) => void

interface Entry {
  readonly paths: readonly string[]
  readonly done: Done
  /** Given if its duration says how long a sync in place would take. */
  readonly place: SyncPlace | undefined
}

/** A log has one flush at a time, so no more entries wait than there are logs. */
export class SyncQueue {
  readonly #files: Pick<Files, 'syncInBackground'>
  readonly #clock: Pick<Clock, 'now'>
  /** By data directory: the quick syncs of one disk say nothing of another. */
  readonly #places = new Map<string, SyncPlace>()
  /** Oldest first. */
  readonly #waiting = new Set<Entry>()
  #running = 0
  /** A sync may end before its call returns; the loop that began it then begins the next one. */
  #isStarting = false

  constructor(files: Pick<Files, 'syncInBackground'>, clock: Pick<Clock, 'now'>) {
    this.#files = files
    this.#clock = clock
  }

  /** As `Files.syncInBackground`. */
  sync(paths: readonly string[], done: Done): void {
    this.#waiting.add({ paths, done, place: undefined })
    this.#start()
  }

  /** The same for a few new records that an answer waits for. It may block the thread, and call `done` at once. */
  syncSoon(log: Pick<Log, 'syncNow' | 'folder'>, paths: readonly string[], done: Done): void {
    const begunAt = this.#clock.now()
    const place = this.#placeOf(log.folder)
    if (!place.isInPlace(log, begunAt)) {
      this.#waiting.add({ paths, done, place })
      return this.#start()
    }
    tryFiles(() => {
      for (const path of paths) log.syncNow(path)
      const endedAt = this.#clock.now()
      place.ended({ isInPlace: true, paths: paths.length, begunAt, endedAt })
    }, done)
  }

  #placeOf(folder: string): SyncPlace {
    const directory = folder.slice(0, folder.lastIndexOf('/'))
    let place = this.#places.get(directory)
    if (place === undefined) {
      place = new SyncPlace()
      this.#places.set(directory, place)
    }
    return place
  }

  #start(): void {
    if (this.#isStarting) return
    this.#isStarting = true
    try {
      for (const entry of this.#waiting) {
        if (this.#running >= SYNCS_MAX) break
        this.#waiting.delete(entry)
        this.#run(entry)
      }
    } finally {
      this.#isStarting = false
    }
  }

  #run({ paths, done, place }: Entry): void {
    const begunAt = this.#clock.now()
    this.#running++
    this.#files.syncInBackground(paths, (error) => {
      const endedAt = this.#clock.now()
      place?.ended({ isInPlace: false, paths: paths.length, begunAt, endedAt })
      this.#running--
      this.#start()
      done(error)
    })
  }
}
