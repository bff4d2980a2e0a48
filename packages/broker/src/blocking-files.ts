// Tolerates a slow disk: a thread that waits for the disk says so, and is not taken for dead. Restarting it would not
// help, as it would face the same disk with logs to recover.
import type { File, Files } from '@actorlog/io-interfaces'
import type { GivenDoors } from '@actorlog/runtime'

type Block = GivenDoors['block']

/** Wraps `files`; every call that may wait for the disk goes through `block`. `wasRead` hears of each read. */
export function blockingFiles(
  files: Files,
  block: Block,
  wasRead: (sizeBytes: number) => void = () => {},
): Files {
  return {
    open: (path, mode) =>
      new BlockingFile(
        block(() => files.open(path, mode)),
        block,
        wasRead,
      ),
    exists: (path) => block(() => files.exists(path)),
    list: (path) => block(() => files.list(path)),
    makeFolder: (path) => block(() => files.makeFolder(path)),
    rename: (from, to) => block(() => files.rename(from, to)),
    remove: (path) => block(() => files.remove(path)),
    removeFolder: (path) => block(() => files.removeFolder(path)),
    removeFoldersInBackground: (paths, done) => files.removeFoldersInBackground(paths, done),
    syncFolder: (path) => block(() => files.syncFolder(path)),
    // On Windows it syncs before it returns.
    syncInBackground: (paths, done) => block(() => files.syncInBackground(paths, done)),
    modifiedAt: (path) => block(() => files.modifiedAt(path)),
    space: (path) => block(() => files.space(path)),
    lock: (path) => block(() => files.lock(path)),
  }
}

class BlockingFile implements File {
  readonly #file: File
  readonly #block: Block
  readonly #wasRead: (sizeBytes: number) => void

  constructor(file: File, block: Block, wasRead: (sizeBytes: number) => void) {
    this.#wasRead = wasRead
    this.#file = file
    this.#block = block
  }

  get path(): string {
    return this.#file.path
  }

  read(target: Uint8Array, position: number): number {
    const sizeBytes = this.#block(() => this.#file.read(target, position))
    this.#wasRead(sizeBytes)
    return sizeBytes
  }

  write(source: Uint8Array, position: number): void {
    this.#block(() => this.#file.write(source, position))
  }

  writeAll(sources: readonly Uint8Array[], position: number): void {
    this.#block(() => this.#file.writeAll(sources, position))
  }

  prefetch(position: number, length: number): boolean {
    return this.#block(() => this.#file.prefetch?.(position, length) ?? false)
  }

  transferTo(socket: number, position: number, length: number): number {
    return this.#block(() => this.#file.transferTo?.(socket, position, length) ?? 0)
  }

  truncate(sizeBytes: number): void {
    this.#block(() => this.#file.truncate(sizeBytes))
  }

  sync(): void {
    this.#block(() => this.#file.sync())
  }

  size(): number {
    return this.#block(() => this.#file.size())
  }

  close(): void {
    this.#block(() => this.#file.close())
  }
}
