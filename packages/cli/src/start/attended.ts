// Runs a cluster under a supervisor in this process, and prints what it says.

import { CommandError } from '../command-error.ts'
import { Cutoff } from '../cutoff.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Globals } from '../globals.ts'
import { type Io, signsFor, stylesFor } from '../io.ts'
import { OwnClaim } from '../life/claim.ts'
import { nameTaken } from '../life/claim-name.ts'
import { lifeOf } from '../life/find-life.ts'
import { recordUse } from '../life/last-use.ts'
import { logCopy } from '../logs/log-copy.ts'
import { errorText, reportable } from '../output/error-report.ts'
import { logText } from '../output/log-text.ts'
import { warner, warnLoudly } from '../output/warning.ts'
import { rememberProject } from '../project/data-owner.ts'
import { takeRestartRequest } from '../restart/restart-request.ts'
import {
  banner,
  changedBrokersText,
  disabledFeaturesText,
  eventJson,
  eventLine,
  readyJson,
} from './banner.ts'
import { failureError, uncleanShutdown } from './failure.ts'
import { InternalEvents } from './internal-events.ts'
import { hasKeys, type KeyActions, readKeys } from './keys.ts'
import type { Failure, FromCluster, Ready } from './messages.ts'
import { ProgressWatch } from './progress.ts'
import type { StartOptions } from './start-options.ts'
import { Supervisor } from './supervisor.ts'

/** Who else follows the cluster. */
export interface Attendance {
  readonly heard?: (message: FromCluster) => void
  /** The output of this process is the cluster's log file. */
  readonly isDetached?: boolean
}

/** Runs until it is asked to stop, and through each `restart`; resolves to the exit code. */
export async function attended(
  io: Io,
  globals: Globals,
  firstOptions: StartOptions,
  firstClaim: OwnClaim,
  { heard, isDetached = false }: Attendance = {},
): Promise<number> {
  const copy = isDetached ? undefined : logCopy(io, firstOptions.name, warner(io, globals))
  let [options, own] = [firstOptions, firstClaim]
  own.update({ isRestartable: true })
  try {
    for (;;) {
      options = await untilStopped(io, globals, options, own, { heard, copy })
      if (!takeRestartRequest(io.env, own.claim) || io.interrupted.aborted) return exitCodes.done
      const { brokers: _, ready: __, ...kept } = own.claim
      const next = OwnClaim.take(io.env, kept)
      if (next === undefined) throw nameTaken(await lifeOf(io.env, options.name))
      own = next
    }
  } catch (error) {
    copy?.stderr.write(errorText(reportable(error), stylesFor(copy.stderr, copy.env), false, io))
    throw error
  }
}

/** Resolves to the options that start the same cluster again. `copy` gets the cluster's lines too. */
function untilStopped(
  io: Io,
  globals: Globals,
  options: StartOptions,
  own: OwnClaim,
  { heard, copy }: { readonly heard: Attendance['heard']; readonly copy: Io | undefined },
): Promise<StartOptions> {
  const outputs = copy === undefined ? [io] : [copy, io]
  const print = (message: FromCluster): void => {
    for (const output of outputs) show(output, globals, message)
  }
  const say = (text: string): void => {
    for (const output of outputs) output.stderr.write(`${text}\n`)
  }
  return new Promise((resolve, reject) => {
    // --timeout limits the start, not the life of the cluster.
    const starting = new Cutoff(io, globals.limitMs)
    let failure: Failure | undefined
    let closeKeys: (() => void) | undefined
    let isStopping = false
    const events = new InternalEvents((event) => print({ type: 'event', event }))
    const progress = new ProgressWatch(io, globals)
    const supervisor = new Supervisor(options, own, {
      heard: (message) => {
        if (message.type === 'ready') rememberData(io, globals, own)
        heard?.(message)
        if (message.type === 'progress') return progress.heard(message.text)
        progress.end()
        if (message.type === 'ready') starting.end()
        if (message.type === 'failed') failure = message.failure
        if (message.type === 'stopFailed') failure = uncleanShutdown(message.what)
        if (message.type === 'ready' && hasKeys(io) && !globals.json) {
          closeKeys ??= readKeys(io, actionsOf(supervisor))
        }
        if (message.type === 'stopping') {
          isStopping = true
          events.flush()
        }
        // Leader elections caused by the shutdown are not news, and would garble its last line.
        const isNoise = isStopping && message.type === 'event' && !globals.json
        if (isNoise) return
        if (message.type === 'event' && !globals.json && !globals.verbose) events.add(message.event)
        else print(message)
      },
      restarting: (how) => {
        say(`the cluster process died (${how}); restarting it`)
      },
      displaced: () => {
        io.stderr.write(
          `the run folder was removed, and another cluster has taken the name "${options.name}"; stopping\n`,
        )
      },
      ended: (isClean, how) => {
        progress.end()
        events.flush()
        closeKeys?.()
        starting.end()
        io.interrupted.removeEventListener('abort', stop)
        if (failure !== undefined) reject(failureError(failure))
        else if (starting.isTimedOut)
          reject(starting.error('the cluster was not ready, and was stopped'))
        else if (isClean) resolve(supervisor.options)
        else reject(died(how))
      },
    })
    const stop = (): void => supervisor.stop(false)
    io.interrupted.addEventListener('abort', stop, { once: true })
    supervisor.start()
    if (io.interrupted.aborted) stop()
    starting.onReached(() => {
      if (starting.isTimedOut) supervisor.stop(true)
    })
  })
}

/** Only a cluster that is ready has its data directory for sure, and for itself alone. */
function rememberData(io: Io, globals: Globals, { claim }: OwnClaim): void {
  const { name, folder, project, startedIn } = claim
  if (folder === undefined) return
  try {
    rememberProject(io.env, folder, project, startedIn)
    recordUse(io.env, name, { folder, project })
  } catch (error) {
    warner(io, globals)(`the project of the data directory was not recorded: ${error}`)
  }
}

function actionsOf(supervisor: Supervisor): KeyActions {
  return {
    status: () => supervisor.status(),
    perform: (verb, brokers) => supervisor.perform(verb, brokers),
    quit: () => supervisor.stop(supervisor.isStopping),
  }
}

function show(io: Io, globals: Globals, message: FromCluster): void {
  const styles = stylesFor(io.stdout, io.env)
  if (message.type === 'ready') showReady(io, globals, message.ready, { keys: hasKeys(io) })
  else if (message.type === 'log') io.stderr.write(logText(message.line, io, globals))
  else if (message.type === 'event') {
    const { event } = message
    io.stdout.write(globals.json ? eventJson(event) : eventLine(event, styles))
  } else if (message.type === 'stopping' && !globals.json) {
    io.stdout.write('\n  stopping: moving leaders, flushing, saving offsets ... ')
  } else if (message.type === 'stopFailed' && !globals.json) io.stdout.write('failed\n')
  else if (message.type === 'stopped') {
    io.stdout.write(
      globals.json
        ? `${JSON.stringify({ event: 'stopped', ms: message.ms })}\n`
        : `done in ${message.ms} ms\n`,
    )
  }
}

export function showReady(
  io: Io,
  globals: Globals,
  ready: Ready,
  { keys, pid = process.pid }: { readonly keys: boolean; readonly pid?: number | undefined },
): void {
  const styles = stylesFor(io.stdout, io.env)
  // Scripts go on at the ready line, so the warnings are written before it.
  warnLoudly(io, globals, ready.warnings)
  if (ready.brokersAsked !== undefined && !globals.quiet)
    io.stderr.write(`${changedBrokersText(ready.brokersAsked, ready.brokers)}\n`)
  for (const message of ready.topicWarnings ?? []) warner(io, globals)(message)
  const { disabledFeatures = [] } = ready
  const upgrade = `actorlog feature upgrade --name ${ready.name}`
  if (disabledFeatures.length > 0)
    warner(io, globals)(disabledFeaturesText(disabledFeatures, upgrade))
  io.stdout.write(
    globals.json ? readyJson(ready, pid) : banner(ready, styles, signsFor(io.env), keys),
  )
}

function died(how: string): CommandError {
  return new CommandError(`the cluster process died (${how})`, {
    code: 'CRASHED',
    exitCode: exitCodes.clusterError,
    why: ['not restarted: it never became ready, or it died too often'],
  })
}
