// The files of a container. All writes go into its own folder, which never holds a link. Mounts are only read.

import {
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, posix, sep } from 'node:path'
import { LimitError, Refusal } from '../decisions/errors.ts'
import { FILE_BYTES_MAX, FILES_MAX } from '../decisions/limits.ts'
import type { Mount } from '../decisions/requests.ts'
import type { FileStatus } from '../shell/process.ts'
import type { ByteQuota } from './byte-quota.ts'

const LINUX_FOLDERS = ['/tmp', '/bin', '/usr/bin', '/var/lib', '/opt']
const FOLDER: FileStatus = { isFolder: true, mode: 0o755 }

/** Takes paths as the container sees them. */
export class ContainerFiles {
  /** The mounts, and the files of copies and start scripts, that nothing has asked for. */
  readonly unread: Set<string>
  /** The file that was looked for in vain most recently. A start command may be waiting for it. */
  lastMissed: string | undefined
  /** The start command has got the file that it was waiting for. */
  hasStartCopy = false
  /** The launch needs a further copy, so the response to the first copy must not wait for the launch. */
  isNextCopyAwaited = false
  readonly #folder: string
  readonly #mounts: readonly Mount[]
  readonly #sizes = new Map<string, number>()
  readonly #statuses: Map<string, FileStatus>
  readonly #quota: ByteQuota
  #bytes = 0

  constructor(
    folder: string,
    mounts: readonly Mount[],
    imageFolders: readonly string[],
    quota: ByteQuota,
  ) {
    this.#quota = quota
    this.#statuses = new Map([...LINUX_FOLDERS, ...imageFolders].map((it) => [it, FOLDER]))
    this.#folder = folder
    this.#mounts = mounts
      .map(({ source, target }) => ({ source, target: posix.resolve('/', target) }))
      .sort((a, b) => b.target.length - a.target.length)
    this.unread = new Set(this.#mounts.map(({ target }) => target))
  }

  /** Where to read the file on this machine. It need not exist. */
  hostPath(written: string): string {
    const path = posix.resolve('/', written)
    this.unread.delete(path)
    const file = this.#locate(path)
    const mount = this.#mountOf(path)
    if (mount !== undefined && existsSync(file)) this.unread.delete(mount.target)
    return file
  }

  /** Takes the files and mounts in this folder for read. */
  markFolderUsed(written: string): void {
    const folder = posix.resolve('/', written)
    for (const path of this.unread)
      if (`${path}/`.startsWith(`${folder}/`)) this.unread.delete(path)
  }

  #locate(path: string): string {
    const mount = this.#mountOf(path)
    if (mount === undefined) return this.#ownPath(path)
    const mounted = join(mount.source, ...segmentsOf(path.slice(mount.target.length)))
    if (!existsSync(mounted)) return mounted
    // Docker follows a link within the container, where the host's other files do not exist.
    if (!join(realpathSync(mounted), sep).startsWith(join(realpathSync(mount.source), sep)))
      return this.#ownPath(path)
    return mounted
  }

  /** Rewrites the paths in a message to those that the container knows. */
  withOwnPaths(message: string): string {
    return message.replaceAll(this.#folder, '')
  }

  read(path: string): Buffer | undefined {
    const file = this.hostPath(path)
    const stats = existsSync(file) ? statSync(file) : undefined
    if (!stats?.isFile()) {
      this.lastMissed = path
      return undefined
    }
    if (stats.size > FILE_BYTES_MAX) throw new LimitError(FILE_BYTES_MAX, `bytes in ${path}`)
    return readFileSync(file)
  }

  stat(written: string): FileStatus | undefined {
    const path = posix.resolve('/', written)
    if (this.#statuses.has(path)) return this.#statuses.get(path)
    const paths = [...this.#statuses.keys(), ...this.#mounts.map(({ target }) => target)]
    if (paths.some((it) => it.startsWith(posix.join(path, '/')))) return FOLDER
    const file = this.#locate(path)
    if (!existsSync(file)) {
      this.lastMissed = path
      return undefined
    }
    const stats = statSync(file)
    // Windows has no bit for running a file.
    return { isFolder: stats.isDirectory(), mode: sep === '/' ? stats.mode & 0o777 : 0o777 }
  }

  setStatus(written: string, status: FileStatus): void {
    const path = posix.resolve('/', written)
    if (this.#mountOf(path) && !this.stat(path)) this.#expectUnmounted(path)
    if (!this.#statuses.has(path) && this.#statuses.size >= FILES_MAX)
      throw new LimitError(FILES_MAX, 'files in a container')
    this.#statuses.set(path, status)
  }

  write(written: string, data: string | Uint8Array, mode: 'replace' | 'append'): void {
    const path = posix.resolve('/', written)
    this.#expectUnmounted(path)
    const status = this.#statuses.get(path) ?? { isFolder: false, mode: 0o644 }
    if (status.isFolder) throw new Refusal(`a write to the folder ${path}`, 'name a file')
    const before = this.#sizes.get(path) ?? 0
    const growth = Buffer.byteLength(data) - (mode === 'append' ? 0 : before)
    if (this.#bytes + growth > FILE_BYTES_MAX)
      throw new LimitError(FILE_BYTES_MAX, 'bytes of files in a container')
    this.setStatus(path, status)
    this.#quota.add(growth)
    this.#sizes.set(path, before + growth)
    this.#bytes += growth
    const file = this.#ownPath(path)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, data, { flag: mode === 'append' ? 'a' : 'w', mode: 0o600 })
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true })
    this.#quota.add(-this.#bytes)
    this.#bytes = 0
  }

  #mountOf(path: string): Mount | undefined {
    return this.#mounts.find(({ target }) => `${path}/`.startsWith(`${target}/`))
  }

  #expectUnmounted(path: string): void {
    if (this.#mountOf(path) !== undefined)
      throw new Refusal(
        `a write to the mounted path ${path}`,
        'write to another folder, and copy the file out of the container',
      )
  }

  #ownPath(path: string): string {
    return join(this.#folder, ...segmentsOf(path))
  }
}

/** Windows would take a backslash or a colon in a name for a way out of the folder. */
function segmentsOf(path: string): string[] {
  return path.split('/').map((name) => name.replace(/[\\:\0]/g, encodeURIComponent))
}
