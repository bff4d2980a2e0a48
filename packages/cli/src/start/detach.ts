// `start -d`: runs the same start in a background process. That process receives the finished options over a channel
// and decides nothing again, so both ways give the same cluster, and no setting appears in the list of processes.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs'
import { markProcess } from '@actorlog/io-node'
import { logFile, makeRunFolder } from '@actorlog/user-io/state-folder'
import { CommandError } from '../command-error.ts'
import { readRunFile } from '../control/run-file.ts'
import { withCutoff } from '../cutoff.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'
import type { Claim, OwnClaim } from '../life/claim.ts'
import { programIn } from '../life/program-copy.ts'
import { emptyLog } from '../logs/log-copy.ts'
import { failureError } from './failure.ts'
import type { Failure, FromCluster, Ready } from './messages.ts'
import { ProgressWatch } from './progress.ts'
import type { StartOptions } from './start-options.ts'

/** The hidden flag of the background process. */
export const DETACHED_FLAG = '--detached-process'
const LOG_LINES_SHOWN = 5

/** What the background process gets from the command that started it. */
interface Handover {
  readonly options: StartOptions
  readonly claim: Claim
}

/** Starts `program` in the background, and hands it the claim; resolves when its cluster is ready. */
export async function detach(
  io: Io,
  globals: Globals,
  options: StartOptions,
  own: OwnClaim,
  program: string,
): Promise<Ready> {
  makeRunFolder(io.env)
  const path = logFile(io.env, options.name)
  // A run file is left only by a crash. The log then says why, and a cluster that is starting again still writes to it.
  if (readRunFile(io.env, options.name) === undefined) emptyLog(io.env, options.name)
  const log = openSync(path, 'a', 0o600)
  const begun = performance.now()
  const flags = (['json', 'quiet', 'verbose'] as const).filter((flag) => globals[flag])
  const words = ['start', DETACHED_FLAG, '--name', options.name, ...flags.map((it) => `--${it}`)]
  // The supervisor makes no TLS connections, and Node would read these certificates at its start.
  const { NODE_EXTRA_CA_CERTS: _, ...env } = io.env
  const child = spawn(process.execPath, [programIn(own.claim.files, program), ...words], {
    detached: true,
    stdio: ['ignore', log, log, 'ipc'],
    env,
    windowsHide: true,
  })
  closeSync(log)
  if (child.pid !== undefined) own.update({ owner: markProcess(child.pid) })
  // If it cannot be sent, the process has ended, which is reported below.
  child.send({ options, claim: own.claim } satisfies Handover, () => {})
  try {
    return await withCutoff(io, globals.timeoutMs, (cutoff) => {
      const progress = new ProgressWatch(io, globals, cutoff)
      let failure: Failure | undefined
      return new Promise<Ready>((resolve, reject) => {
        child.on('message', (message: FromCluster) => {
          if (message.type === 'progress') progress.heard(message.text)
          if (message.type === 'failed') failure = message.failure
          if (message.type !== 'ready') return
          resolve({ ...message.ready, ms: Math.round(performance.now() - begun) })
        })
        child.once('error', reject)
        // A failure is reported only now, so that the name is free for the next command of a script.
        child.once('close', (code) => {
          if (failure !== undefined) reject(failureError(failure))
          else if (code === 0) reject(stoppedEarly(options.name))
          else reject(startedBadly(path, code ?? exitCodes.clusterError))
        })
        cutoff.onReached(() => {
          child.kill('SIGTERM')
          const state = `the cluster was not ready${progress.standing}, and is being stopped (pid ${child.pid})`
          reject(cutoff.error(`${state}; log: ${path}`))
        })
      }).finally(() => progress.end())
    })
  } finally {
    if (child.connected) child.disconnect()
    child.unref()
  }
}

/** In the background process: what the command that started it has sent. */
export async function receivedHandover(): Promise<Handover> {
  const [handover] = await once(process, 'message')
  return handover
}

/** In the background process: tells that command, if it still waits, how the start goes. */
export function reportStart(message: FromCluster): void {
  const isOfStart = ['progress', 'ready', 'failed'].includes(message.type)
  if (isOfStart && process.connected) process.send?.(message, () => {})
}

function stoppedEarly(name: string): CommandError {
  return new CommandError(`cluster "${name}" was stopped before it was ready`, {
    code: 'START_FAILED',
    exitCode: exitCodes.clusterError,
  })
}

/** The error for a supervisor that has ended without a ready cluster, with the end of the log at `path`. */
export function startedBadly(path: string, exitCode: number): CommandError {
  const log = existsSync(path) ? readFileSync(path, 'utf8') : ''
  const lines = log.trim().split('\n').slice(-LOG_LINES_SHOWN)
  return new CommandError('the cluster did not start', {
    code: 'START_FAILED',
    exitCode,
    why: [...lines.map((line) => line.trim()).filter((line) => line !== ''), `log: ${path}`],
  })
}
