// The stores of a live run: runs the user's commands, starts receivers, and connects to databases.

import { randomInt } from 'node:crypto'
import {
  type DatabaseDoors,
  type StoreDoors,
  storedIds,
  storedTotal,
} from '@actorlog/chaos-run/stores'
import { shellWord } from '@actorlog/io-node/shell-word'
import { Database } from './database/database.ts'
import { execute } from './expect-command.ts'
import type { CommandLine } from './process-system.ts'
import { startReceiver } from './receiver.ts'
import { messageOf, type RunContext, slept } from './run-context.ts'

/** A query of a local database takes a fraction of this, also on a busy machine. */
const COMMAND_MS = 15_000
/** A million ids. */
const OUTPUT_CHARACTERS_MAX = 40_000_000
/** A database such as SQLite refuses a reader while it is written. */
const RETRY = { tries: 3, gapMs: 200 }
/** In a pipeline or a script, a failed query need not change the exit code. */
const FAILURE = /^(\S+: )*(error|fatal|parse error|runtime error)\b|could not connect/im

type Context = Pick<RunContext, 'env' | 'signal' | 'now'>

/** Whatever they start ends when the signal aborts. */
export function storeDoors(context: Context): StoreDoors & DatabaseDoors {
  const { env, signal, now } = context
  return {
    now,
    shellWord,
    open: ({ name, address }) => new Database(name, address, signal),
    startReceiver: (variable) => startReceiver(env[variable], now, signal),
    printedIds: (name, command) => printedBy(name, command, context, storedIds),
    printedTotal: (command) => printedBy('the total', command, context, storedTotal),
    randomBelow: (count) => randomInt(count),
  }
}

/** What `read` makes of the output of a command, or why that is unknown. */
async function printedBy<Result>(
  name: string,
  command: CommandLine,
  context: Context,
  read: (output: string, command: string) => Result,
): Promise<Result | string> {
  try {
    for (let tries = 1; ; tries++) {
      const limits = { ms: COMMAND_MS, characters: OUTPUT_CHARACTERS_MAX }
      const { exit, output, stdout, stderr } = await execute(command, context, limits)
      if (exit.code === 0 && !FAILURE.test(stderr)) return read(stdout, [command].flat().join(' '))
      const said = stderr.split(/\r?\n/).filter((line) => line.trim() !== '')
      const cause =
        said.findLast((line) => /error|fatal/i.test(line)) ?? said.at(-1) ?? output.at(-1)
      if (tries === RETRY.tries || !(await slept(RETRY.gapMs, context.signal)))
        throw new Error(
          [exit.code === 0 ? 'it failed' : `it ${exit.text}`, cause ?? []].flat().join(': '),
        )
    }
  } catch (error) {
    return `the command of ${name} gave no result: ${messageOf(error)}`
  }
}
