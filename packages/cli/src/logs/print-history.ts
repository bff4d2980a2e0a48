// `logs --history`: prints the history of a running cluster, or the changes that a stopped cluster has left.

import { existsSync } from 'node:fs'
import type { HistoryLine } from '@actorlog/cluster-history/history'
import { type HistoryFilter, matches } from '@actorlog/cluster-history/history'
import { changesFile, checkedName, logFile } from '@actorlog/user-io/state-folder'
import { jsonLine } from '@actorlog/user-io/text'
import { CommandError } from '../command-error.ts'
import type { ControlTarget } from '../control/control-client.ts'
import { findControl } from '../control/find-control.ts'
import { follow } from '../control/operations-client.ts'
import { withCutoff } from '../cutoff.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Globals } from '../globals.ts'
import { type Io, written } from '../io.ts'
import { lifeOf, notRunning } from '../life/find-life.ts'
import { otherVersionError } from '../life/other-version.ts'
import { warner } from '../output/warning.ts'
import { readChanges } from './change-reader.ts'
import { historyLineText } from './line-text.ts'
import { LogReader } from './log-reader.ts'

type Choice = HistoryFilter & { readonly tail: number | undefined; readonly follow: boolean }

/** The last line of a stream that has failed. */
interface Failure {
  readonly error: string
  readonly code: string
}

export async function printHistory(io: Io, globals: Globals, choice: Choice): Promise<void> {
  const { found, life } = await findControl(io, globals)
  if (found !== undefined) return await printStream(io, globals, found, choice)
  const name = checkedName(life?.name ?? 'default')
  if (!existsSync(logFile(io.env, name))) throw notRunning(io.env, life)
  warner(
    io,
    globals,
  )(`cluster "${name}" is not running, so only the changes of topics and groups are known`)
  const lines = readChanges(new LogReader(changesFile(io.env, name)))
    .map(({ line }) => line)
    .filter((line) => line.kind === 'omitted' || matches(line, choice))
  const { tail = lines.length } = choice
  for (const line of lines.slice(Math.max(0, lines.length - tail))) await print(io, globals, line)
}

function printStream(
  io: Io,
  globals: Globals,
  cluster: ControlTarget,
  choice: Choice,
): Promise<void> {
  return withCutoff(io, globals.limitMs, async (cutoff) => {
    const request = { method: 'GET', path: '/v1/history/stream', query: { ...choice } } as const
    let isFollowing = false
    try {
      const lines = await follow<HistoryLine | Failure>(cluster, {
        ...request,
        signal: cutoff.signal,
      })
      isFollowing = choice.follow
      for await (const line of lines) {
        if (!('kind' in line))
          throw new CommandError(line.error, { code: line.code, exitCode: exitCodes.clusterError })
        await print(io, globals, line)
      }
    } catch (error) {
      const code = error instanceof CommandError ? error.code : undefined
      // A cluster that stops closes its connections.
      if (isFollowing && (cutoff.isReached || code === 'UNREACHABLE')) return
      if (cutoff.isReached) throw cutoff.error('the history was not printed to its end')
      throw code === 'UNKNOWN_ROUTE' ? otherVersionError(await lifeOf(io.env, cluster.name)) : error
    }
  })
}

function print(io: Io, { json }: Globals, line: HistoryLine): Promise<void> {
  return written(
    io.stdout,
    json ? jsonLine({ event: 'history', ...line }) : `${historyLineText(line)}\n`,
  )
}
