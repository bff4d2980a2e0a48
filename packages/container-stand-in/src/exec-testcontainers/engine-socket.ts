// What `exec --testcontainers` and `exec --docker` share: a socket for DOCKER_HOST that only the user can reach.

import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import {
  accessSync,
  constants,
  existsSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  rmSync,
} from 'node:fs'
import { connect } from 'node:net'
import { homedir, tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { usageError } from '@actorlog/cli/command-parts'
import type { Io } from '@actorlog/cli/io'
import { parseProperties } from '@actorlog/config'
import { isProcessAlive, makePrivateFolder } from '@actorlog/io-node'
import type { Warn } from '@actorlog/user-io'
import { faultIn, readTextFile, withoutHashComments } from '@actorlog/user-io/input'
import { makeRunFolder } from '@actorlog/user-io/state-folder'
import { declaredImages, EngineError, OTHER_ENGINE_VARIABLES } from '../index.ts'

/** macOS takes no longer path for a socket, and Node would cut it short in silence. */
const SOCKET_PATH_BYTES_MAX = 103
const SOCKET = 'docker.sock'
/** DOCKER_HOST is a URL. Java refuses a space in it, and not all libraries decode an escape. */
const PLAIN_PATH = /^[\w/.+@~=,-]*$/

interface SocketFolder {
  readonly folder: string
  readonly path: string
  readonly address: string
  /** Leads clients to the socket, and away from any other engine. */
  readonly env: Io['env']
  /** Those of ~/.testcontainers.properties. */
  readonly properties: ReadonlyMap<string, string>
  remove(): void
}

/** With a name that this process has claimed, the address is the same in each run. */
export async function openSocketFolder(
  io: Io,
  name: string | undefined,
  warn: Warn,
): Promise<SocketFolder> {
  const properties = libraryProperties(warn)
  const folder = await privateFolder(io, name, warn)
  const remove = (): void => {
    process.off('exit', remove)
    rmSync(folder, { recursive: true, force: true })
  }
  process.on('exit', remove)
  const { path, address } = socketOf(folder, name)
  if (!isPlain(folder))
    warn(
      `some libraries cannot read the path in DOCKER_HOST=${address}; if yours cannot, set ${name === undefined ? 'TMPDIR' : 'ACTORLOG_HOME'} to a folder without spaces or special characters`,
    )
  const unset = Object.fromEntries(OTHER_ENGINE_VARIABLES.map((it) => [it, undefined]))
  // By the second variable, the jar tells this socket from another engine's.
  const env = { ...unset, DOCKER_HOST: address, ACTORLOG_DOCKER_HOST: address }
  return { folder, path, address, env, properties, remove }
}

export function checkedImages(words: readonly string[]): ReturnType<typeof declaredImages> {
  try {
    return declaredImages(words)
  } catch (error) {
    throw error instanceof EngineError
      ? usageError(`--testcontainers-image: ${error.message}`)
      : error
  }
}

function libraryProperties(warn: Warn): ReadonlyMap<string, string> {
  const file = join(homedir(), '.testcontainers.properties')
  const properties = parseProperties(
    existsSync(file) ? readTextFile(file, withoutHashComments) : '',
    faultIn(file),
  )
  // Testcontainers Desktop writes `tc.host`, which no variable overrides.
  if (properties.get('tc.host'))
    warn(
      `${file} has tc.host, which Testcontainers prefers to actorlog's DOCKER_HOST: remove that line`,
    )
  return properties
}

async function privateFolder({ env }: Io, name: string | undefined, warn: Warn): Promise<string> {
  const fits = (folder: string): boolean =>
    process.platform === 'win32' || Buffer.byteLength(join(folder, SOCKET)) <= SOCKET_PATH_BYTES_MAX
  if (name === undefined) {
    const prefix = `actorlog-engine-${process.pid}-`
    const parents = process.platform === 'win32' ? [tmpdir()] : [resolve(tmpdir()), '/tmp']
    const usable = parents.filter((it) => fits(join(it, `${prefix}XXXXXX`)) && isWritable(it))
    const parent = usable.find(isPlain) ?? usable[0]
    if (parent === undefined)
      throw usageError(
        `a socket needs a writable folder with a short path, unlike ${[...new Set(parents)].join(' and ')}: set TMPDIR, or java.io.tmpdir for the jar`,
      )
    await removeDeadFolders(parent).catch((error: unknown) =>
      warn(`the folder of an earlier exec was not removed: ${error}`),
    )
    return mkdtempSync(join(parent, prefix))
  }
  const folder = join(dirname(makeRunFolder(env)), 'testcontainers', name)
  if (!fits(folder))
    throw usageError(`${folder} is too long a path for a socket: shorten --name or ACTORLOG_HOME`)
  // An `exec` that was killed has left its socket.
  rmSync(folder, { recursive: true, force: true })
  makePrivateFolder(folder)
  return folder
}

/** On Windows, the address names a pipe, and no folder. */
function isPlain(folder: string): boolean {
  return process.platform === 'win32' || PLAIN_PATH.test(folder)
}

function isWritable(folder: string): boolean {
  try {
    accessSync(`${folder}/.`, constants.W_OK)
    return true
  } catch {
    return false
  }
}

/** Removes what this user's runs have left after a kill -9. */
async function removeDeadFolders(parent: string): Promise<void> {
  for (const name of readdirSync(parent)) {
    const pid = /^actorlog-engine-(\d+)-\w{6}$/.exec(name)?.[1]
    if (pid === undefined || isProcessAlive(Number(pid))) continue
    const folder = join(parent, name)
    const stats = lstatSync(folder, { throwIfNoEntry: false })
    if (!stats?.isDirectory() || stats.uid !== (process.getuid?.() ?? stats.uid)) continue
    // The pid may be that of another namespace with the same temporary folder.
    if (process.platform === 'win32' || (await isAbandoned(join(folder, SOCKET))))
      rmSync(folder, { recursive: true, force: true })
  }
}

function isAbandoned(socketPath: string): Promise<boolean> {
  const socket = connect(socketPath)
  return once(socket, 'connect')
    .then(
      () => false,
      (error: NodeJS.ErrnoException) => error.code === 'ECONNREFUSED',
    )
    .finally(() => socket.destroy())
}

/** By default, Windows lets only the creator of a pipe and the administrators write to it. */
function socketOf(folder: string, name: string | undefined): { path: string; address: string } {
  if (process.platform !== 'win32')
    return { path: join(folder, SOCKET), address: `unix://${join(folder, SOCKET)}` }
  const pipe = `actorlog-${name ?? randomBytes(16).toString('hex')}`
  return { path: `\\\\.\\pipe\\${pipe}`, address: `npipe:////./pipe/${pipe}` }
}
