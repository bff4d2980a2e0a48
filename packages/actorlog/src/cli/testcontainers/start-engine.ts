// `exec --testcontainers`: serves the Engine API on a private socket, with this process's brokers behind it.

import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, lstatSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { connect } from 'node:net'
import { homedir, tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { parseProperties } from '@actorlog/config'
import { isProcessAlive, makePrivateFolder } from '@actorlog/node-ports'
import {
  declaredImages,
  Engine,
  EngineError,
  engineVariables,
  OTHER_ENGINE_VARIABLES,
  serveEngine,
} from '@actorlog/testcontainers'
import { readTextFile } from '../../library/input/text-file.ts'
import { makeRunFolder } from '../../library/state-folder.ts'
import type { Warn } from '../../library/warn.ts'
import { usageError } from '../command-error.ts'
import type { Io } from '../io.ts'
import { scriptTable } from '../kafka-scripts/script-table.ts'
import { type BrokerContext, ContainerBroker } from './container-broker.ts'
import { ContainerOutcomes, type ContainersResult } from './container-outcomes.ts'

/** macOS takes no longer path for a socket, and Node would cut it short in silence. */
const SOCKET_PATH_BYTES_MAX = 103
const SOCKET = 'docker.sock'

interface EngineOptions extends Omit<BrokerContext, 'outcomes'> {
  /** The values of `--testcontainers-image`. */
  readonly images: readonly string[]
  /** The value of `--name`, which this process has claimed. It makes the address the same in each run. */
  readonly name: string | undefined
  readonly warn: Warn
}

/** Disposing it removes all containers and the socket. */
export interface RunningEngine extends AsyncDisposable {
  /** The variables for the tests. Those with undefined must not be inherited. */
  readonly env: Io['env']
  /** Removes the containers that are left, and tells of all that there were. */
  finish(): Promise<ContainersResult>
}

export async function startEngine({
  images,
  name,
  warn,
  ...context
}: EngineOptions): Promise<RunningEngine> {
  const declared = checkedImages(images)
  warnOfOtherEngine(warn)
  const folder = await privateFolder(context.io, name, warn)
  const remove = (): void => rmSync(folder, { recursive: true, force: true })
  process.on('exit', remove)
  const outcomes = new ContainerOutcomes()
  const engine = new Engine({
    folder,
    declared,
    warn,
    services: {
      scriptNames: [...scriptTable.keys()],
      startBroker: (request) => ContainerBroker.start(request, { ...context, outcomes }),
      async runScript(call) {
        const { runInContainer } = await import('./container-script.ts')
        const { kafkaVersion } = context.shared
        return await runInContainer(
          kafkaVersion ? { ...call, isBeforeKafka4: kafkaVersion === '3.9' } : call,
        )
      },
    },
  })
  const { path, address } = socketOf(folder, name)
  const closeSocket = await serveEngine(engine, path)
  const close = async (): Promise<void> => {
    closeSocket()
    await engine.close()
  }
  return {
    env: {
      ...Object.fromEntries(OTHER_ENGINE_VARIABLES.map((it) => [it, undefined])),
      ...engineVariables(address),
    },
    async finish() {
      await close()
      return {
        images: engine.report.images,
        failures: [...engine.report.failures],
        outcome: outcomes.total,
        waitMs: outcomes.waitMs,
        history: outcomes.history,
      }
    },
    async [Symbol.asyncDispose]() {
      await close()
      process.off('exit', remove)
      remove()
    },
  }
}

function checkedImages(words: readonly string[]): ReturnType<typeof declaredImages> {
  try {
    return declaredImages(words)
  } catch (error) {
    throw error instanceof EngineError
      ? usageError(`--testcontainers-image: ${error.message}`)
      : error
  }
}

/** Testcontainers Desktop writes `tc.host`, which no variable overrides. */
function warnOfOtherEngine(warn: Warn): void {
  const file = join(homedir(), '.testcontainers.properties')
  if (existsSync(file) && parseProperties(readTextFile(file, warn)).get('tc.host'))
    warn(
      `${file} has tc.host, which Testcontainers prefers to actorlog's DOCKER_HOST: remove that line`,
    )
}

async function privateFolder({ env }: Io, name: string | undefined, warn: Warn): Promise<string> {
  const fits = (folder: string): boolean =>
    process.platform === 'win32' || Buffer.byteLength(join(folder, SOCKET)) <= SOCKET_PATH_BYTES_MAX
  if (name === undefined) {
    const prefix = `actorlog-engine-${process.pid}-`
    const parent = fits(join(tmpdir(), `${prefix}XXXXXX`)) ? tmpdir() : '/tmp'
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
