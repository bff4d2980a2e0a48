// A broker's files with a hook before each call: it may fail or be slow, and a sync may do nothing.
import type { DiskFate, PowerLoss } from '@actorlog/fault-effects'
import {
  type BorrowedFile,
  type DiskSpace,
  type File,
  FileError,
  type FileLoan,
  type FileOperation,
  type Files,
  type FolderLock,
  type Listing,
  type OpenMode,
  type Random,
} from '@actorlog/io-interfaces'
import { FLAGS, type HookContext } from './protocol.ts'
import { type Unsynced, UnsyncedLogs } from './unsynced-logs.ts'

type Done = Parameters<Files['syncInBackground']>[1]

/** Wraps the files of one life of a broker. */
export class HookedFiles implements Files {
  readonly flags: Int32Array
  readonly #files: Files
  readonly #context: HookContext
  readonly #unsynced = new UnsyncedLogs()
  #index = 0

  constructor(files: Files, context: HookContext) {
    this.#files = files
    this.#context = context
    this.flags = context.flags
  }

  /** Unsynced records are lost as `keeps` says; the broker must not run afterwards. */
  losePower(keeps: PowerLoss, random: Random): void {
    // Another thread of the broker may still be sending them.
    this.#files.revokeLoans?.()
    this.#unsynced.lose(this.#files, keeps, random)
  }

  /** Blocks if the call is slow, and throws if it fails; a failing write is left to the caller, as part of it lands. */
  pass(operation: FileOperation, path: string, sizeBytes = 0): DiskFate | undefined {
    const fate = this.#fateOf(operation, path, sizeBytes)
    if (fate?.type === 'slow') this.#context.block(fate.ms, fate.fault)
    if (fate?.type === 'fail' && operation !== 'write')
      throw new FileError(fate.code, operation, path)
    return fate
  }

  open(path: string, mode: OpenMode): File {
    this.pass('open', path)
    return new HookedFile(this.#files.open(path, mode), this, this.#unsynced.of(path))
  }

  /** No fault acts here: while one is armed, `prefetch` lets nothing be lent. */
  borrow(loan: FileLoan): BorrowedFile | undefined {
    return this.#files.borrow?.(loan)
  }

  exists(path: string): boolean {
    return this.#files.exists(path)
  }

  list(path: string): Listing {
    this.pass('list', path)
    return this.#files.list(path)
  }

  makeFolder(path: string): void {
    this.pass('makeFolder', path)
    this.#files.makeFolder(path)
  }

  rename(from: string, to: string): void {
    this.pass('rename', from)
    this.#files.rename(from, to)
    this.#unsynced.forget(from)
    this.#unsynced.forget(to)
  }

  remove(path: string): void {
    this.pass('remove', path)
    this.#files.remove(path)
    this.#unsynced.forget(path)
  }

  removeFolder(path: string): void {
    this.pass('removeFolder', path)
    this.#files.removeFolder(path)
    this.#unsynced.forget(path)
  }

  removeFoldersInBackground(paths: readonly string[], done: Done): void {
    for (const path of paths) this.#unsynced.forget(path)
    this.#inBackground('removeFolder', paths, done, (passed) =>
      this.#files.removeFoldersInBackground(passed, done),
    )
  }

  syncFolder(path: string): void {
    if (this.pass('syncFolder', path)?.type !== 'lie') this.#files.syncFolder(path)
  }

  syncInBackground(paths: readonly string[], done: Done): void {
    this.#inBackground('sync', paths, done, (passed) => {
      for (const path of passed) this.#unsynced.synced(path)
      this.#files.syncInBackground(passed, done)
    })
  }

  modifiedAt(path: string): number {
    return this.#files.modifiedAt(path)
  }

  space(path: string): DiskSpace | undefined {
    return this.#files.space(path)
  }

  lock(path: string): FolderLock {
    return this.#files.lock(path)
  }

  #fateOf(operation: FileOperation, path: string, sizeBytes: number): DiskFate | undefined {
    if (this.flags[FLAGS.disk] === 0) return undefined
    return this.#context.ask('disk', { index: this.#index++, operation, path, sizeBytes })
  }

  /** Slow work in the background ends later, but does not block the broker. */
  #inBackground(
    operation: FileOperation,
    paths: readonly string[],
    done: Done,
    begin: (passed: readonly string[]) => void,
  ): void {
    const passed: string[] = []
    const waits: Extract<DiskFate, { type: 'slow' }>[] = []
    for (const path of paths) {
      const fate = this.#fateOf(operation, path, 0)
      if (fate?.type === 'fail') {
        done(new FileError(fate.code, operation, path))
        return
      }
      if (fate?.type === 'slow') waits.push(fate)
      if (fate?.type !== 'lie') passed.push(path)
    }
    const next = (): void => {
      const wait = waits.pop()
      if (wait === undefined) begin(passed)
      else this.#context.later(wait.ms, next, wait.fault)
    }
    next()
  }
}

class HookedFile implements File {
  readonly #file: File
  readonly #disk: HookedFiles
  readonly #unsynced: Unsynced
  /** The size before this handle's first write, or after its last truncation. */
  #foundBytes: number | undefined

  constructor(file: File, disk: HookedFiles, unsynced: Unsynced) {
    this.#file = file
    this.#disk = disk
    this.#unsynced = unsynced
  }

  get path(): string {
    return this.#file.path
  }

  read(target: Uint8Array, position: number): number {
    if (this.#disk.flags[FLAGS.disk] !== 0) {
      // Buffers are often larger than their files, which no device reads beyond.
      const sizeBytes = Math.max(0, Math.min(target.length, this.#file.size() - position))
      this.#disk.pass('read', this.path, sizeBytes)
    }
    return this.#file.read(target, position)
  }

  write(source: Uint8Array, position: number): void {
    this.#noteWrite(position)
    if (this.#disk.flags[FLAGS.disk] !== 0) this.#passWrite([source], position)
    this.#file.write(source, position)
  }

  writeAll(sources: readonly Uint8Array[], position: number): void {
    this.#noteWrite(position)
    if (this.#disk.flags[FLAGS.disk] !== 0) this.#passWrite(sources, position)
    this.#file.writeAll(sources, position)
  }

  /** While a fault is armed, bytes go through `read`, where it can act. */
  prefetch(position: number, length: number): boolean {
    if (this.#disk.flags[FLAGS.disk] !== 0) return false
    return this.#file.prefetch?.(position, length) ?? false
  }

  transferTo(socket: number, position: number, length: number): number {
    if (this.#disk.flags[FLAGS.disk] !== 0) return 0
    return this.#file.transferTo?.(socket, position, length) ?? 0
  }

  lend(): FileLoan | undefined {
    return this.#file.lend?.()
  }

  truncate(sizeBytes: number): void {
    this.#disk.pass('truncate', this.path)
    this.#file.truncate(sizeBytes)
    this.#foundBytes = sizeBytes
  }

  sync(): void {
    if (this.#disk.pass('sync', this.path)?.type === 'lie') return
    this.#file.sync()
    this.#unsynced.from = Number.POSITIVE_INFINITY
  }

  size(): number {
    return this.#file.size()
  }

  close(): void {
    this.#file.close()
  }

  /** Batches that are written again after a restart replace the same bytes, so a power failure does not take them. */
  #noteWrite(position: number): void {
    if (position >= this.#unsynced.from) return
    this.#foundBytes ??= this.path.endsWith('.log') ? this.#file.size() : 0
    if (position >= this.#foundBytes) this.#unsynced.from = position
  }

  #passWrite(sources: readonly Uint8Array[], position: number): void {
    const sizeBytes = sources.reduce((sum, { length }) => sum + length, 0)
    const fate = this.#disk.pass('write', this.path, sizeBytes)
    if (fate?.type !== 'fail') return
    const written = Buffer.concat(sources, Math.min(sizeBytes, fate.writtenBytes ?? 0))
    if (written.length > 0) this.#file.write(written, position)
    throw new FileError(fate.code, 'write', this.path)
  }
}
