// Asks the brokers what the clients of `exec` have done, and prints the last lines.

import { once } from 'node:events'
import type { Cluster } from '@actorlog/cluster-api'
import {
  avoidableWaitMs,
  failureLines,
  idleBrokerWaitMs,
  notesOf,
  type Outcome,
  outcomeJson,
  outcomeOf,
  stoppedLine,
  sumOfOutcomes,
  UNUSED_WARNING,
} from '@actorlog/cluster-history/facts'
import {
  END_LINES,
  historyJson,
  historyLines,
  type ShownHistory,
  sumOfHistories,
} from '@actorlog/cluster-history/history'
import type { OwnClient } from '@actorlog/listeners/clients'
import type { RunnerLines, RunTest } from '@actorlog/test-traces/spans'
import { ownCommand } from '@actorlog/user-io'
import { jsonLine, printable } from '@actorlog/user-io/text'
import type { Io } from '../io.ts'
import { warner } from '../output/warning.ts'
import {
  BOTH_USED_WARNING,
  containerFields,
  imagesLine,
  NO_CONTAINER_WARNING,
  NONE_REPLACED_WARNING,
  ONLY_CLUSTER_LINE,
} from './container-lines.ts'
import type { ContainersResult } from './container-outcomes.ts'
import type { ExecOutput } from './exec-output.ts'
import type { FailureReport } from './failure-report.ts'

/** Less is not worth a line. */
const WAIT_MS_TOLD = 3_000
/** For the trace. The messages themselves may quote a container's command, with its passwords. */
const CONTAINER_FAILURE_NOTE =
  'a container was refused or did not start; the output of exec says why'

interface Output extends ExecOutput {
  /** The user has chosen a timing, and needs no hint at one. */
  readonly hasTiming: boolean
  /** Given: after a failure, the cluster stays until it is stopped. */
  readonly keep: Kept | undefined
  readonly lines: RunnerLines | undefined
  /** For the records of the trace. */
  readonly ownClient?: OwnClient | undefined
}

interface Kept {
  /** Undefined: other terminals do not find the cluster. */
  readonly name: string | undefined
  readonly consoleUrl: string | undefined
}

/** Call it before the command begins, and its result at the end: with the exit code, or for a fixture without. */
export function outcomeTeller(
  io: Io,
  cluster: Cluster | undefined,
  output: Output,
): (exitCode?: number, containers?: ContainersResult) => Promise<void> {
  const { json, quiet, showsAllFacts, showsHistory, hasTiming, print, warn, keep } = output
  const notes = cluster && notesOf(cluster.ownBrokers)
  const commandStartedAt = Date.now()
  return async (exitCode, containers) => {
    // Many suites turn such a failure into a skip, so even -q shows it.
    for (const message of containers?.failures ?? []) warner(io, { json, quiet: false })(message)
    // Whoever has interrupted the command wants everything to end.
    const kept = exitCode && !io.interrupted.aborted ? keep : undefined
    if (quiet && !json && !exitCode && showsHistory !== true) return
    const noted = await notes?.read('run')
    const own = noted ? outcomeOf(noted, exitCode ? 'all' : 'none') : sumOfOutcomes([], 'none')
    const whole = containers ? sumOfOutcomes([own, containers.outcome], 'all') : own
    const outcome = sumOfOutcomes([whole], exitCode ? (showsAllFacts ? 'all' : 'first') : 'none')
    const ofCommand = { startedAt: commandStartedAt, events: [], dropped: 0 }
    const history = sumOfHistories([noted?.history ?? ofCommand, containers?.history ?? ofCommand])
    const misuse = misuseWarning(own, containers)
    if (misuse !== undefined) warn(misuse)
    let failure: FailureReport | undefined
    if (exitCode) {
      const { reportFailure } = await import('./failure-report.ts')
      const warnings = [misuse ?? [], containers?.failures[0] ? CONTAINER_FAILURE_NOTE : []].flat()
      const run = {
        exitCode,
        commandStartedAt,
        endedAt: Date.now(),
        outcome: whole,
        history,
        warnings,
      }
      const source = cluster && {
        brokers: cluster.ownBrokers,
        ownClient: output.ownClient,
        registry: cluster.ownRegistry?.connection,
        // The trace of a command that hung until it was interrupted gets its records too.
        signal: io.interrupted.aborted ? undefined : io.interrupted,
      }
      // Whoever has named a file must learn that it is missing, also with -q.
      const warnOfTrace = warner(io, { json, quiet: quiet && output.trace?.path === undefined })
      const context = { source, ofContainers: containers?.records, env: io.env, warn: warnOfTrace }
      failure = await reportFailure(run, output, context)
    }
    const [brokers, waits] = [cluster?.ownBrokers.brokers.length ?? 1, noted?.waits ?? []]
    const idleMs = idleBrokerWaitMs(waits, brokers)
    const waitMs = hasTiming ? 0 : avoidableWaitMs(waits, brokers) + (containers?.waitMs ?? 0)
    const isSlow = waitMs >= WAIT_MS_TOLD
    const fields = {
      exitCode: exitCode ?? null,
      ...outcomeJson(outcome),
      ...(containers && containerFields(containers)),
      ...(isSlow && { avoidableWaitMs: waitMs }),
      ...(idleMs >= WAIT_MS_TOLD && { idleBrokerWaitMs: idleMs }),
      ...(showsHistory === true && json && { history: historyJson(history) }),
      ...(failure?.tracePath && { trace: failure.tracePath }),
      ...(failure?.failedTests && { failedTests: failure.failedTests.map(testJson) }),
    }
    if (containers !== undefined && containers.images.size > 0) output.say(imagesLine(containers))
    else if (containers !== undefined && !own.isUnused) output.say(ONLY_CLUSTER_LINE)
    if (isSlow && !json && !quiet)
      print(
        `clients waited up to ${Math.round(waitMs / 1_000)} s for timers that --timing fast shortens`,
      )
    if (idleMs >= WAIT_MS_TOLD && !json && !quiet)
      print(
        `consumers took ${Math.round(idleMs / 1_000)} s to close, waiting for brokers that have none of their partitions; --brokers 1 ends that`,
      )
    if (failure !== undefined && !json && !quiet)
      for (const line of await linesOfFailure(failure, { whole, chosen: outcome }, history, output))
        print(line)
    if (showsHistory === true && !json)
      for (const line of historyLines(history, 'the history')) print(line)
    if (failure?.tracePath !== undefined) output.say(`trace at ${printable(failure.tracePath)}`)
    if (kept !== undefined && cluster !== undefined) {
      const { name = null, consoleUrl = null } = kept
      const historyUrl = consoleUrl && `${consoleUrl}&page=history`
      const stopCommand = name && `${ownCommand()} stop --name ${name}`
      // Stdout belongs to the command.
      if (json)
        io.stderr.write(
          jsonLine({ event: 'kept', name, consoleUrl, historyUrl, stopCommand, ...fields }),
        )
      else {
        print(`the cluster is kept, KAFKA_BROKERS=${cluster.bootstrapServers}`)
        if (consoleUrl !== null) print(`console at ${consoleUrl}`)
        if (historyUrl !== null) print(`history at ${historyUrl}`)
        print(`end it with Ctrl-C${stopCommand ? `, or with: ${stopCommand}` : ''}`)
      }
      if (!io.interrupted.aborted) await once(io.interrupted, 'abort')
    }
    if (json) io.stderr.write(jsonLine({ event: 'stopped', ...fields }))
    else if (!quiet) print(stoppedLine(outcome, exitCode))
  }
}

/** Says that the command has not used the brokers that `exec` has meant for it. */
function misuseWarning(own: Outcome, containers: ContainersResult | undefined): string | undefined {
  if (containers === undefined) return own.isUnused ? UNUSED_WARNING : undefined
  if (containers.images.size > 0) return own.isUnused ? undefined : BOTH_USED_WARNING
  if (!own.isUnused || containers.failures.length > 0 || containers.hasKept) return undefined
  return containers.hasKept === undefined ? NO_CONTAINER_WARNING : NONE_REPLACED_WARNING
}

/** The facts and events of the failed tests. If no test is known, those of the run's end. `whole` has all facts. */
async function linesOfFailure(
  { failedTests = [] }: FailureReport,
  { whole, chosen }: { readonly whole: Outcome; readonly chosen: Outcome },
  history: ShownHistory,
  { showsAllFacts, showsHistory }: Output,
): Promise<string[]> {
  const showsEvents = showsHistory === undefined && !whole.isUnused
  if (failedTests.length > 0) {
    const { failedTestLines } = await import('@actorlog/test-traces/spans')
    const outcome = showsAllFacts ? undefined : whole
    return [
      ...(showsAllFacts ? failureLines(whole) : []),
      ...failedTestLines(failedTests, { outcome, history, showsEvents }),
    ]
  }
  const end = { lines: END_LINES, howToSeeAll: '; --history shows all' }
  return [
    ...failureLines(chosen),
    ...(showsEvents ? historyLines(history, 'the history', end) : []),
  ]
}

function testJson(test: RunTest): object {
  const { name, span, caveat = null, overlapping, overlappingCount, isUnfinished } = test
  const isOnlyInXml = test.isOnlyInXml || undefined
  return { name, ...span, caveat, overlapping, overlappingCount, isUnfinished, isOnlyInXml }
}
