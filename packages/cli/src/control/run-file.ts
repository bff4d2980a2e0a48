// Lets commands find a running cluster: a file, readable only by its owner, contains the cluster's addresses and the
// secret of its control channel. A file is stale once its process is dead or its control port is closed: after a
// crash or a reboot, the pid may belong to another program.

import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import type { ListenerAddresses } from '@actorlog/broker'
import { isProcessAlive } from '@actorlog/io-node'
import type { RegistryConnection } from '@actorlog/schema-registry/client'
import { makeRunFolder, runFolder } from '@actorlog/user-io/state-folder'
import type { Io } from '../io.ts'
import { namesWith, readClaim } from '../life/claim.ts'

/** A refusal on loopback is immediate; a process that does not even refuse is busy. */
const CONNECT_MS = 3_000

/** The content of the file. */
export interface RunFile {
  readonly name: string
  readonly pid: number
  readonly version: string
  /** Wall-clock milliseconds. */
  readonly startedAt: number
  readonly clusterId: string
  readonly brokers: readonly { readonly id: number; readonly host: string; readonly port: number }[]
  readonly bootstrapServers: string
  /** The listeners for clients, with an address for each of `brokers`; left out if none is configured. */
  readonly listeners?: readonly ListenerAddresses[] | undefined
  /** What a client needs to be let in, as Kafka's client properties; left out if nothing. */
  readonly clientProperties?: Readonly<Record<string, string>> | undefined
  /** Where those properties apply, if not at `bootstrapServers`. */
  readonly clientServers?: string | undefined
  /** The flag, variable or file that each broker setting is from. */
  readonly origins?: Readonly<Record<string, string>> | undefined
  readonly control: { readonly port: number; readonly token: string }
  /** With the token of its owner. */
  readonly schemaRegistry?: RegistryConnection | undefined
  /** Undefined: in memory. */
  readonly folder?: string | undefined
  /** Protection that the settings ask for and do not get. */
  readonly warnings?: readonly string[]
  /** How far its shutdown has come, as a line of text. */
  readonly stopping?: string
}

/** Writes the file atomically. */
export function writeRunFile(env: Io['env'], file: RunFile): void {
  const path = join(makeRunFolder(env), `${file.name}.json`)
  const draft = `${path}.${process.pid}`
  writeFileSync(draft, `${JSON.stringify(file, undefined, 2)}\n`, { mode: 0o600 })
  renameSync(draft, path)
}

/** Removes the file if it still belongs to that process. */
export function removeRunFile(env: Io['env'], name: string, pid: number): void {
  if (readRunFile(env, name)?.pid !== pid) return
  rmSync(join(runFolder(env), `${name}.json`), { force: true })
}

/** The running clusters: all of `start`, or the one with that name, which may be of `exec`. */
export async function runningClusters(env: Io['env'], name?: string): Promise<RunFile[]> {
  const files = namesWith(env, '.json')
    .filter((each) => each === (name ?? each))
    .map((each) => readRunFile(env, each))
    .concat(name === undefined ? [] : readClaim(env, name)?.run)
    .filter((file) => file !== undefined)
    .filter((file) => file.name === (name ?? file.name) && isProcessAlive(file.pid))
  const areOpen = await Promise.all(files.map((file) => isListening(file.control.port)))
  return files.filter((_, at) => areOpen[at])
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port, timeout: CONNECT_MS })
    const end = (isOpen: boolean): void => {
      socket.destroy()
      resolve(isOpen)
    }
    socket.once('connect', () => end(true)).once('timeout', () => end(true))
    socket.on('error', (error: NodeJS.ErrnoException) => end(error.code !== 'ECONNREFUSED'))
  })
}

/** The file of that name, stale or not. */
export function readRunFile(env: Io['env'], name: string): RunFile | undefined {
  try {
    const file = JSON.parse(readFileSync(join(runFolder(env), `${name}.json`), 'utf8')) as RunFile
    const { port } = file.control
    return file.pid > 0 && Number.isInteger(port) && port > 0 && port < 65_536 ? file : undefined
  } catch {
    // Missing, or not a valid run file.
    return undefined
  }
}
