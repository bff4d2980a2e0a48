// Describes what can go wrong when a cluster starts, such as a taken port or a locked folder.

import { ExplainedError, ownCommand } from '@actorlog/user-io'
import { systemErrorText } from '@actorlog/user-io/text'
import { CommandError } from '../command-error.ts'
import { exitCodeOf } from '../exit-code-of.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Failure } from './messages.ts'

/** The CommandError for a failure. */
export function failureError(failure: Failure): CommandError {
  const { what, ...detail } = failure
  return new CommandError(what, detail)
}

/** The failure for any error that `startCluster` threw. */
export function failureOf(error: unknown, folder: string | undefined): Failure {
  if (error instanceof ExplainedError) {
    const { message: what, code, why, tries } = error
    return { what, code, exitCode: exitCodeOf(error), why, tries }
  }
  const { code, port, hint } = error as { code?: unknown; port?: unknown; hint?: unknown }
  if (code === 'EADDRINUSE' && typeof port === 'number') return portTaken(port, undefined)
  if (code === 'EBUSY') return folderLocked(folder ?? 'the data directory')
  const refusal = systemErrorText(error)
  return {
    what: refusal ?? (error instanceof Error ? error.message : String(error)),
    code: typeof code === 'string' ? code : 'START_FAILED',
    exitCode: code === 'UNPROTECTED_DATA' ? exitCodes.usage : exitCodes.clusterError,
    why: typeof hint === 'string' ? [hint] : [],
    tries: [],
  }
}

/** A cluster has ended, but `what` kept it from shutting down cleanly. */
export function uncleanShutdown(what: string): Failure {
  return {
    what,
    code: 'UNCLEAN_SHUTDOWN',
    exitCode: exitCodes.clusterError,
    why: ['the cluster has ended; its next start checks the logs'],
    tries: [],
  }
}

/** The Kafka port is never changed automatically: a client that reaches the wrong cluster is worse than an error. */
export function portTaken(
  port: number,
  owner: string | undefined,
  command: 'start' | 'exec' | 'chaos run' = 'start',
): Failure {
  const rest = command === 'start' ? '' : ' -- …'
  return {
    what: `port ${port} is in use${owner === undefined ? '' : ` by ${owner}`}`,
    code: 'PORT_TAKEN',
    exitCode: exitCodes.taken,
    why: owner === undefined ? ownerHint(port) : [],
    tries: [
      `${ownCommand()} ${command} --port ${port < 19_092 ? 19_092 : port + 1000}${rest}`,
      `${ownCommand()} ${command} --port auto${rest}`,
    ],
  }
}

/** Only on Linux is the owner of a port looked up. */
export function ownerHint(port: number): string[] {
  if (process.platform === 'win32') return [`netstat -ano | findstr :${port} shows its process`]
  return process.platform === 'darwin' ? [`lsof -nP -iTCP:${port} shows its process`] : []
}

function folderLocked(folder: string): Failure {
  return {
    what: `${folder} is in use by another cluster`,
    code: 'FOLDER_LOCKED',
    exitCode: exitCodes.taken,
    why: ['a cluster whose process has crashed starts again by itself, and keeps its directory'],
    tries: ['actorlog status', `${ownCommand()} start --name other`],
  }
}
