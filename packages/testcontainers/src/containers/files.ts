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
import { LimitError } from '../decisions/errors.ts'
import { FILE_BYTES_MAX, FILES_MAX } from '../decisions/limits.ts'
import type { Mount } from '../decisions/requests.ts'

/** Takes paths as the container sees them. */
export class ContainerFiles {
  /** The mounts, and the files of copies and start scripts, that nothing has asked for. */
  readonly unread: Set<string>
  /** The file that was looked for in vain most recently. A start command may be waiting for it. */
  lastMissed: string | undefined
  readonly #folder: string
  readonly #mounts: readonly Mount[]
  readonly #sizes = new Map<string, number>()
  #bytes = 0

  constructor(folder: string, mounts: readonly Mount[]) {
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
    const mount = this.#mounts.find(({ target }) => `${path}/`.startsWith(`${target}/`))
    if (mount === undefined || this.#sizes.has(path)) return this.#ownPath(path)
    const mounted = join(mount.source, ...segmentsOf(path.slice(mount.target.length)))
    if (!existsSync(mounted)) return mounted
    // Docker follows a link within the container, where the host's other files do not exist.
    if (!join(realpathSync(mounted), sep).startsWith(join(realpathSync(mount.source), sep)))
      return this.#ownPath(path)
    this.unread.delete(mount.target)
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

  write(written: string, data: string | Uint8Array, mode: 'replace' | 'append'): void {
    const path = posix.resolve('/', written)
    const mounted = mode === 'append' && !this.#sizes.has(path) ? this.read(path) : undefined
    if (mounted !== undefined) this.write(path, mounted, 'replace')
    const before = this.#sizes.get(path) ?? 0
    const growth = Buffer.byteLength(data) - (mode === 'append' ? 0 : before)
    if (this.#bytes + growth > FILE_BYTES_MAX)
      throw new LimitError(FILE_BYTES_MAX, 'bytes of files in a container')
    if (!this.#sizes.has(path) && this.#sizes.size >= FILES_MAX)
      throw new LimitError(FILES_MAX, 'files in a container')
    const file = this.#ownPath(path)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, data, { flag: mode === 'append' ? 'a' : 'w', mode: 0o600 })
    this.#sizes.set(path, before + growth)
    this.#bytes += growth
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true })
  }

  #ownPath(path: string): string {
    return join(this.#folder, ...segmentsOf(path))
  }
}

/** Windows would take a backslash or a colon in a name for a way out of the folder. */
function segmentsOf(path: string): string[] {
  return path.split('/').map((name) => name.replace(/[\\:\0]/g, encodeURIComponent))
}
