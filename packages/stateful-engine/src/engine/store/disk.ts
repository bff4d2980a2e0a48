// The embedded store of a partition in the state directory: an LMDB environment of its own. It is a copy of the
// changelog, so it may be behind, or be deleted.
//
// A thread that is terminated while it loads LMDB or writes to it never ends, so those calls are protected.
import { closeSync, openSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { endianness } from 'node:os'
import { join } from 'node:path'
import type { Client, ClientDoors } from '@actorlog/client'
import { bytesOf, hashOf } from '@actorlog/io-node/byte-strings'
import { invalid, messageOf, type Thread, withoutTermination } from '@actorlog/runtime/actors'
import type * as Lmdb from 'lmdb'
import { randomId, sleep, stateDirOf, warn } from '../../cluster/thread-client.ts'
import type { Stored } from '../program/program.ts'
import {
  checkDataFile,
  diskKeyOf,
  diskValueOf,
  ENTRY,
  emptyMeta,
  HEAD_BYTES,
  keyIn,
  META,
  type Meta,
  numberPlaceOf,
  OWNER,
} from './disk-format.ts'
import { DamageError } from './lmdb-file.ts'
import type { Checkpoint, Disk } from './partition-store.ts'
import {
  checkRoom,
  DATA_FILE,
  FileWatch,
  prepareDirectory,
  removeFiles,
  reserveLock,
} from './state-files.ts'

const AFTER_ENTRIES = Buffer.from('f')
const TOKEN_LENGTH = 16
const IS_64_BIT = process.arch.includes('64')
/** Only address space, except on Windows. LMDB maps the file again when it outgrows this. */
const MAP_BYTES = process.platform === 'win32' || !IS_64_BIT ? 2 ** 24 : 2 ** 32
/** The event loop runs after so much of a check. */
const CHECK_SLICE_MS = 10
/** Reads look at the files' sizes and times at most this often. In real time, as other processes change them. */
const WATCH_MS = 1

/** Undefined without a state directory. Files that are damaged are replaced by empty ones. */
export async function openDisk(
  { doors }: Client,
  thread: Thread,
  name: string,
  signal: AbortSignal,
): Promise<Disk | undefined> {
  const directory = stateDirOf(thread)
  if (directory === undefined) return undefined
  const path = join(directory, name)
  withoutTermination(loadLmdb)
  const pause = async (): Promise<void> => {
    await sleep(doors, 0)
    signal.throwIfAborted()
  }
  try {
    const damage = await damageIn(path, doors.clock, pause)
    if (damage !== undefined) {
      warn(`The state in ${path} is damaged (${damage}), so it is read again from the changelog.`)
      removeFiles(path)
    }
    return withoutTermination(() => new LmdbDisk(path, randomId(doors.random, TOKEN_LENGTH)))
  } catch (cause) {
    throw unusable(path, cause)
  }
}

/** What is wrong with the files in a directory, if anything. */
export async function damageIn(
  path: string,
  clock: ClientDoors['clock'],
  pause: () => Promise<void>,
): Promise<string | undefined> {
  if (!prepareDirectory(path)) return 'it holds a directory in place of a file'
  const file = join(path, DATA_FILE)
  if (!statSync(file, { throwIfNoEntry: false })?.size) return undefined
  if (!IS_64_BIT || endianness() !== 'LE') return 'or may be: it cannot be checked on this machine'
  const fd = openSync(file, 'r')
  try {
    let pausedAt = clock.now()
    for (const _ of checkDataFile(fd)) {
      if (clock.now() - pausedAt < CHECK_SLICE_MS) continue
      await pause()
      pausedAt = clock.now()
    }
    return undefined
  } catch (error) {
    if (error instanceof DamageError) return error.message
    throw error
  } finally {
    closeSync(fd)
  }
}

function unusable(path: string, cause: unknown): Error {
  const remedy = /too many open files/i.test(messageOf(cause))
    ? "Each partition keeps five files open: raise the hard limit on open files (ulimit -Hn), or do without 'stateDir'."
    : "It is only a copy: make room, allow writing, or give 'stateDir' another directory."
  const text = `The state in ${path} cannot be used: ${messageOf(cause)}. ${remedy}`
  return new Error(text, { cause })
}

/** A disk in the directory `path`. */
export class LmdbDisk implements Disk {
  readonly #path: string
  readonly #token: string
  readonly #database: Lmdb.RootDatabase<Buffer, Buffer>
  readonly #watch: FileWatch
  #meta: Meta
  #watchedAt = 0
  /** After a failure LMDB is not used again. A handler may have caught the error, so each commit gets it too. */
  #failure: Error | undefined

  constructor(path: string, token: string) {
    const { open } = loadLmdb()
    this.#path = path
    this.#token = token
    reserveLock(path)
    this.#database = open<Buffer, Buffer>({
      path,
      noSubdir: false,
      encoding: 'binary',
      keyEncoding: 'binary',
      mapSize: MAP_BYTES,
      // One sync for each write, after which a loss of power may undo the last write, but damages nothing.
      overlappingSync: false,
      noMetaSync: true,
    })
    let watch: FileWatch | undefined
    try {
      this.#meta = this.#database.transactionSync((): Meta => {
        this.#database.putSync(OWNER, Buffer.from(token))
        const stored = this.#database.getBinary(META)
        return stored === undefined ? emptyMeta() : JSON.parse(stored.toString())
      })
      watch = new FileWatch(path)
      watch.written()
      this.#watch = watch
    } catch (error) {
      watch?.close()
      this.#database.close().catch(() => {})
      throw error
    }
  }

  get checkpoint(): Checkpoint | undefined {
    return this.#meta.checkpoint
  }

  get(key: string): Stored | undefined {
    try {
      this.#checkFiles(WATCH_MS)
      const bytes = this.#database.getBinaryFast(diskKeyOf(key))
      return bytes && this.#storedIn(bytes, numberPlaceOf(key))
    } catch (error) {
      throw this.#failed(error)
    }
  }

  range(prefix: string, limit: number, from: string = prefix): [string, Stored][] {
    try {
      this.#checkFiles(WATCH_MS)
      return this.#range(prefix, limit, from)
    } catch (error) {
      throw this.#failed(error)
    }
  }

  #range(prefix: string, limit: number, from: string): [string, Stored][] {
    const found: [string, Stored][] = []
    const prefixHead = prefix.slice(0, HEAD_BYTES)
    const start = bytesOf(ENTRY + from.slice(0, HEAD_BYTES))
    let lastHead: string | undefined
    let hasLongKeys = false
    for (const { key: diskKey, value } of this.#database.getRange({ start, end: AFTER_ENTRIES })) {
      const head = diskKey.toString('latin1', 1, 1 + HEAD_BYTES)
      // Long keys with the same head lie in the order of their hashes, so all of them are needed.
      if (!head.startsWith(prefixHead) || (found.length >= limit && head !== lastHead)) break
      lastHead = head
      const isLong = head.length === HEAD_BYTES
      const key = isLong ? keyIn(diskKey, value) : head
      hasLongKeys ||= isLong
      if (key >= from && key.startsWith(prefix))
        found.push([key, this.#storedIn(value, numberPlaceOf(key))])
    }
    return hasLongKeys ? found.sort(([a], [b]) => (a < b ? -1 : 1)).slice(0, limit) : found
  }

  save(changes: ReadonlyMap<string, Stored | null>, checkpoint: Checkpoint): void {
    const { headers: known } = this.#meta
    let { numbersSum } = this.#meta
    let sizeBytes = 0
    for (const [key, stored] of changes) sizeBytes += key.length + (stored?.value.length ?? 0)
    const numbers = new Map<Stored['headers'], number>()
    const numberOf = (headers: Stored['headers']): number => {
      const text = JSON.stringify(headers ?? null)
      const index = known.findIndex((each) => JSON.stringify(each ?? null) === text)
      const number = index < 0 ? known.push(headers) - 1 : index
      numbers.set(headers, number)
      return number
    }
    this.#write(sizeBytes, () => {
      for (const [key, stored] of changes) {
        const diskKey = diskKeyOf(key)
        const number =
          stored === null ? 0 : (numbers.get(stored.headers) ?? numberOf(stored.headers))
        if (numbersSum !== undefined && known.length > 1) {
          const before = this.#database.getBinaryFast(diskKey)?.readUInt16BE(numberPlaceOf(key))
          numbersSum += number - (before ?? 0)
        }
        if (stored === null) this.#database.removeSync(diskKey)
        else this.#database.putSync(diskKey, diskValueOf(key, number, stored.value))
      }
      const headersHash = hashOf(JSON.stringify(known))
      this.#meta = { checkpoint, headers: known, headersHash, numbersSum }
      this.#database.putSync(META, Buffer.from(JSON.stringify(this.#meta)))
    })
  }

  clear(): void {
    this.#write(0, () => {
      this.#database.clearSync()
      this.#database.putSync(OWNER, Buffer.from(this.#token))
    })
    this.#meta = emptyMeta()
  }

  checkOwner(): void {
    try {
      this.#checkFiles(0)
      if (this.#database.getBinary(OWNER)?.toString() !== this.#token) throw this.#changed()
    } catch (error) {
      throw this.#failed(error)
    }
  }

  close(): void {
    // Handlers of the task may still be running.
    this.#failure ??= new Error(`The state in ${this.#path} is closed.`)
    this.#watch.close()
    // All writes are complete, so a failure loses nothing.
    withoutTermination(() => this.#database.close()).catch(() => {})
  }

  #write(sizeBytes: number, write: () => void): void {
    try {
      this.#checkFiles(0)
      checkRoom(this.#path, sizeBytes)
      withoutTermination(() =>
        this.#database.transactionSync(() => {
          this.checkOwner()
          write()
        }),
      )
      this.#watch.written()
    } catch (error) {
      throw this.#failed(error)
    }
  }

  #checkFiles(everyMs: number): void {
    if (this.#failure !== undefined) throw this.#failure
    const now = performance.now()
    if (now - this.#watchedAt < everyMs) return
    this.#watchedAt = now
    if (!this.#watch.isUnchanged) throw this.#changed()
  }

  #changed(): Error {
    const text = `Another owner of the partition has opened ${this.#path}, or its files were changed.`
    this.#failure ??= new Error(text)
    return this.#failure
  }

  #failed(cause: unknown): Error {
    this.#failure ??= unusable(this.#path, cause)
    return this.#failure
  }

  #storedIn(bytes: Buffer, at: number): Stored {
    const headers = this.#meta.headers[bytes.readUInt16BE(at)] ?? undefined
    return { value: bytes.toString('latin1', at + 2, bytes.length), headers }
  }
}

/** Throws if the package is not installed, or has no binary for this platform. */
export function loadLmdb(): typeof Lmdb {
  try {
    return createRequire(import.meta.url)('lmdb')
  } catch (error) {
    const binary = `@lmdb/lmdb-${process.platform}-${process.arch}`
    throw invalid(`'stateDir' needs the optional package ${binary}: ${messageOf(error)}`)
  }
}
