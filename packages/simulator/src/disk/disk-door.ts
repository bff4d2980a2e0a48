// A broker's file system until its next restart: every call is counted, and may fail, lie, be slow or go astray by a
// rule.
import type { DiskCall, DiskFate } from '@actorlog/chaos/world'
import { filePlace } from '@actorlog/chaos/world'
import {
  type File,
  FileError,
  type FileOperation,
  type Files,
  type MemoryFiles,
  type MemoryHandle,
  removeFoldersNow,
  syncNow,
} from '@actorlog/io-interfaces'
import type { BackgroundIo } from './background-io.ts'

/** What the file system needs from its disk. */
export interface DoorSide {
  readonly broker: number
  readonly files: MemoryFiles
  /** False once the broker is down: then every call fails. */
  isOpen(): boolean
  /** Undefined when there is no rule, or none applies. */
  fateOf(call: () => DiskCall): DiskFate | undefined
  occupy(ms: number): void
  readonly background: BackgroundIo
  /** Called before a file or folder gets another name. */
  renaming(path: string): void
  /** Wraps an operation that loses bytes, to record what was held before and not after. */
  losing(path: string, lose: () => void): void
}

/** Creates the file system. */
export function diskDoor(side: DoorSide): Files {
  const door = new DoorCalls(side)
  const { files } = side
  const own: Files = {
    open(path, mode) {
      door.pass('open', path)
      return doorFile(door, files.open(path, mode))
    },
    exists(path) {
      door.pass('exists', path)
      return files.exists(path)
    },
    list(path) {
      door.pass('list', path)
      return files.list(path)
    },
    makeFolder(path) {
      door.pass('makeFolder', path)
      files.makeFolder(path)
    },
    rename(from, to) {
      door.pass('rename', from)
      side.renaming(from)
      // A log that its broker takes for an earlier topic's is lost as a whole.
      const path = to.endsWith('-stray') ? `${from}/` : from
      door.change(path, () => files.rename(from, to))
    },
    remove(path) {
      door.pass('remove', path)
      door.change(path, () => files.remove(path))
    },
    removeFolder(path) {
      door.pass('removeFolder', path)
      files.removeFolder(path)
    },
    syncFolder(path) {
      if (door.pass('syncFolder', path)?.type !== 'lie') files.syncFolder(path)
    },
    // Each part is a call of its own, which may fail or be slow.
    syncInBackground: (paths, done) =>
      side.background.start(paths, (path, ended) => syncNow(own, [path], ended), done),
    removeFoldersInBackground: (paths, done) =>
      side.background.start(paths, (path, ended) => removeFoldersNow(own, [path], ended), done),
    modifiedAt(path) {
      door.pass('modifiedAt', path)
      return files.modifiedAt(path)
    },
    space(path) {
      door.pass('space', path)
      return files.space(path)
    },
    lock(path) {
      door.pass('lock', path)
      return files.lock(path)
    },
  }
  return own
}

/** Counts calls and applies their fates. */
class DoorCalls {
  readonly side: DoorSide
  /** A read has returned wrong bytes. */
  hasMisread = false
  #index = 0

  constructor(side: DoorSide) {
    this.side = side
  }

  /**
   * Throws if the call fails, and blocks if it is slow; any other fate is returned, and so is the failure of a write
   * or a sync, which changes the file. `sizeOf` is only called if there are faults.
   */
  pass(operation: FileOperation, path: string, sizeOf = noBytes): DiskFate | undefined {
    const { side } = this
    if (!side.isOpen()) throw new FileError('EIO', operation, path)
    const index = this.#index++
    const { broker } = side
    const fate = side.fateOf(() => {
      return { broker, index, operation, path, sizeBytes: sizeOf(), ...filePlace(path) }
    })
    if (fate?.type === 'slow' && !side.background.delay(fate.ms)) side.occupy(fate.ms)
    const changesFile = operation === 'write' || operation === 'sync'
    if (fate?.type === 'fail' && !changesFile) fail(fate.code, operation, path)
    if (fate?.type === 'forget' && operation === 'syncFolder') fail('EIO', operation, path)
    return fate
  }

  /** After a wrong read, a broker may truncate intact data: that is the fault's doing too. */
  change(path: string, make: () => void): void {
    if (this.hasMisread) this.side.losing(path, make)
    else make()
  }
}

function noBytes(): number {
  return 0
}

function doorFile(door: DoorCalls, file: MemoryHandle): File {
  const { path } = file
  return {
    path,
    read(target, position) {
      // Buffers are often larger than their files, which no device reads beyond.
      const sizeOf = () => Math.max(0, Math.min(target.length, file.size() - position))
      const fate = door.pass('read', path, sizeOf)
      if (fate?.type !== 'stale' && fate?.type !== 'misplace') return file.read(target, position)
      door.hasMisread = true
      if (fate.type === 'stale') return file.readBefore(target, position, fate.ago)
      return file.read(target, elsewhere(file, position, target.length, fate))
    },
    prefetch(_position, length) {
      const fate = door.pass('read', path, () => length)
      // A read that goes astray is left to the copy, which checks what it gets.
      return fate === undefined || fate.type === 'slow'
    },
    write(source, position) {
      const fate = door.pass('write', path, () => source.length)
      if (fate === undefined || fate.type === 'slow') file.write(source, position)
      else fatedWrite(door.side, file, fate, { bytes: source, position })
    },
    writeAll(sources, position) {
      let sizeBytes = 0
      for (const source of sources) sizeBytes += source.length
      const fate = door.pass('write', path, () => sizeBytes)
      if (fate === undefined || fate.type === 'slow') file.writeAll(sources, position)
      else fatedWrite(door.side, file, fate, { bytes: joined(sources, sizeBytes), position })
    },
    truncate(sizeBytes) {
      if (door.pass('truncate', path)?.type === 'lie') return
      door.change(path, () => file.truncate(sizeBytes))
    },
    sync() {
      const fate = door.pass('sync', path)
      if (fate?.type === 'lie') return
      if (fate?.type === 'fail') {
        file.failSync()
        fail(fate.code, 'sync', path)
      }
      if (fate?.type !== 'forget') file.sync()
      else {
        door.side.losing(path, () => file.forget())
        fail('EIO', 'sync', path)
      }
    },
    size() {
      door.pass('size', path)
      return file.size()
    },
    close() {
      // Files of a dying process are closed too, so this neither fails nor counts as a call.
      file.close()
    },
  }
}

interface Write {
  readonly bytes: Uint8Array
  readonly position: number
}

function fatedWrite(side: DoorSide, file: MemoryHandle, fate: DiskFate, write: Write): void {
  const { bytes, position } = write
  if (fate.type === 'fail') {
    file.write(bytes.subarray(0, fate.writtenBytes ?? 0), position)
    fail(fate.code, 'write', file.path)
  }
  const before = new Uint8Array(bytes.length)
  file.read(before, position)
  file.write(bytes, position)
  // The write never reaches the disk, but is readable from the page cache until the power fails.
  if (fate.type === 'lie') file.patch(position, before, 'powerLoss')
  if (fate.type !== 'misplace') return
  const wrong = elsewhere(file, position, bytes.length, fate)
  if (wrong === position) return
  side.losing(file.path, () => {
    file.patch(position, before)
    file.patch(wrong, bytes)
  })
}

/** A different position in the same file, within its bounds. */
function elsewhere(
  file: File,
  position: number,
  length: number,
  { byBytes }: { readonly byBytes: number },
): number {
  return Math.max(0, Math.min(position + byBytes, file.size() - length))
}

function joined(sources: readonly Uint8Array[], sizeBytes: number): Uint8Array {
  const whole = new Uint8Array(sizeBytes)
  let at = 0
  for (const source of sources) {
    whole.set(source, at)
    at += source.length
  }
  return whole
}

function fail(code: string, operation: string, path: string): never {
  throw new FileError(code, operation, path)
}
