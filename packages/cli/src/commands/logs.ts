// `actorlog logs`: prints what a cluster of `start` has printed, also after it has stopped or crashed.

import { existsSync } from 'node:fs'
import { stripVTControlCharacters } from 'node:util'
import type { HistoryFilter } from '@actorlog/cluster-history/history'
import { isProcessAlive } from '@actorlog/io-node'
import { changesFile, checkedName, logFile } from '@actorlog/user-io/state-folder'
import { jsonLine, printable, printableJson } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { CommandError } from '../command-error.ts'
import { startedName } from '../control/find-control.ts'
import { findLife } from '../control/find-running.ts'
import { readRunFile } from '../control/run-file.ts'
import { withCutoff } from '../cutoff.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import { type Io, written } from '../io.ts'
import { isOfOtherNamespace, readClaim } from '../life/claim.ts'
import { type FoundLife, lifeOf, notRunning } from '../life/find-life.ts'
import { hasProcesses } from '../life/life-cycle.ts'
import { otherVersionError } from '../life/other-version.ts'
import { jsonObjectOf } from '../logs/line-text.ts'
import { LogReader } from '../logs/log-reader.ts'
import { printHistory } from '../logs/print-history.ts'
import { TerminalLog } from '../logs/terminal-log.ts'

const LOOK_MS = 100
/** A restart leaves the name without a claim for a moment, and a supervisor prints its last lines after that. */
const ENDED_MS = 1_000

type Flags = Pick<HistoryFilter, 'topic' | 'group' | 'client'> & {
  readonly history?: boolean
  readonly follow?: boolean
  readonly tail?: string
}

export function logsCommand(io: Io): Command {
  return withGlobals(command('logs', "print the cluster's log"), { talks: false, isEndless: true })
    .option('-f, --follow', 'print new lines too, until the cluster stops')
    .option('-n, --tail <count>', 'begin with the last lines; default: all')
    .option('--history', 'print all that clients did, with writes, reads and commits')
    .option('--topic <name>', 'print the history of this topic')
    .option('--group <id>', 'print the history of this group')
    .option('--client <id>', 'print the history of this client')
    .action(async (flags: Flags) => {
      const globals = globalsOf(flags)
      const tail = flags.tail === 'all' ? undefined : wholeNumber(flags.tail, '--tail', { min: 0 })
      const { topic, group, client, follow = false } = flags
      if (flags.history === true || (topic ?? group ?? client) !== undefined)
        return await printHistory(io, globals, { topic, group, client, tail, follow })
      const found = await findLife(io, await startedName(io, globals, 'logs'))
      const life = found ?? (await lifeOf(io.env, 'default'))
      const path = logFile(io.env, checkedName(life.name))
      expectLog(io, path, life, found)
      const reader =
        io.stdout.isTTY === true && !globals.json
          ? new TerminalLog(path, changesFile(io.env, life.name))
          : new LogReader(path)
      if (tail !== undefined) reader.seekTail(tail)
      const print = (lines: readonly string[]): Promise<void> =>
        written(io.stdout, lines.map(globals.json ? asJson : asText).join(''))
      const follows = follow && hasProcesses(life.state)
      await withCutoff(io, globals.limitMs, async (cutoff) => {
        for (let endedMs = 0; !cutoff.isReached;) {
          const lines = reader.read()
          if (lines !== undefined) await print(lines)
          else if (!follows || endedMs >= ENDED_MS) break
          else {
            await cutoff.pause(LOOK_MS)
            endedMs = seemsAlive(io.env, life.name) ? 0 : endedMs + LOOK_MS
          }
        }
      })
      await print(reader.rest())
    })
}

/** Throws unless the file is the log of this cluster. `found` is undefined if nothing has named a cluster. */
function expectLog({ env }: Io, path: string, life: FoundLife, found: FoundLife | undefined): void {
  const { name, state, claim } = life
  if (!hasProcesses(state)) {
    if (!existsSync(path)) throw notRunning(env, found)
    return
  }
  if (claim?.command === 'exec')
    throw new CommandError(`cluster "${name}" logs only to its terminal`, {
      code: 'REFUSED',
      exitCode: exitCodes.usage,
      why: ['it belongs to exec'],
      tries: [`actorlog logs --history --name ${name}`],
    })
  if (claim?.isRestartable !== true && state !== 'starting') throw otherVersionError(life)
}

/** Asks only whether the pids exist, because to identify a process takes another program outside Linux. */
function seemsAlive(env: Io['env'], name: string): boolean {
  const claim = readClaim(env, name)
  if (claim !== undefined && isOfOtherNamespace(claim)) return hasProcesses(claim.life.state)
  const marks = claim === undefined ? [readRunFile(env, name)] : [claim.owner, claim.brokers]
  return marks.some((mark) => mark !== undefined && isProcessAlive(mark.pid))
}

function asText(line: string): string {
  return `${printable(plain(line))}\n`
}

/** The brokers' lines are JSON already, and so are all lines of a start with `--json`. */
function asJson(line: string): string {
  const text = plain(line).trim()
  if (text === '') return ''
  return jsonObjectOf(text) ? `${printableJson(text)}\n` : jsonLine({ event: 'output', text })
}

/** With FORCE_COLOR, a cluster in the background has written colors. */
function plain(line: string): string {
  return stripVTControlCharacters(line).replace(/\r$/, '')
}
