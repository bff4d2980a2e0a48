// Runs the commands of `expect`, which check stores outside the cluster.

import type { CommandExpectation, Plan } from '@actorlog/chaos/plan'
import { ScenarioError } from '@actorlog/chaos/scenario'
import {
  type ApplicationFinding,
  type CommandFailure,
  explainCommand,
  feedsOf,
  type InputStory,
  mayAwaitShutdown,
  printedId,
} from '@actorlog/chaos-run'
import { shellWord } from '@actorlog/io-node/shell-word'
import { outputTail, readLines } from './output-tail.ts'
import { type Exit, ProcessGroup } from './process-group.ts'
import { processSystem } from './process-system.ts'
import { messageOf, type RunContext, slept } from './run-context.ts'

/** Enough to start a JVM and query a database; a check that hangs must not hold up the verdict. */
const COMMAND_MS = 60_000
const IDS_MAX = 100_000
const STDERR_MAX = 2_000

type Command = CommandExpectation['command']
type CommandContext = Pick<RunContext, 'env' | 'signal'>

/** The commands of a plan's `expect`. */
export function commandsOf({ expect = [] }: Pick<Plan, 'expect'>): readonly CommandExpectation[] {
  return expect.filter((each) => 'command' in each)
}

/** Empties the stores before a run; throws a ScenarioError if a command fails. */
export async function resetStores(context: CommandContext, plan: Plan): Promise<void> {
  for (const [at, each] of (plan.expect ?? []).entries()) {
    if (!('command' in each) || each.reset === undefined) continue
    try {
      const { exit, output } = await execute(each.reset, context)
      if (exit.code !== 0) throw new Error([`it ${exit.text}`, ...output.slice(-1)].join(': '))
    } catch (error) {
      context.signal.throwIfAborted()
      const why = `\`${lineOf(each.reset)}\` failed: ${messageOf(error)}`
      throw new ScenarioError(`expect[${at}].reset`, why)
    }
  }
}

/**
 * The findings of the commands that fail, with the stories of their ids; and why others could not say. Of an
 * application that has not finished, only the ids that they have twice count. `killed`: why it had no chance to
 * shut down.
 */
export async function runExpectCommands(
  { env, signal }: CommandContext,
  plan: Plan,
  fed: number,
  storiesOf: (by: string, ids: ReadonlySet<string>) => readonly InputStory[],
  isFinished = true,
  killed?: string,
): Promise<{ readonly findings: ApplicationFinding[]; readonly inconclusive: string[] }> {
  const findings: ApplicationFinding[] = []
  const inconclusive: string[] = []
  const context = { env: { ...env, ACTORLOG_FED: String(fed) }, signal }
  for (const { command, by = 'key' } of commandsOf(plan)) {
    try {
      const { exit, output, ids: printed } = await execute(command, context)
      const ids = isFinished ? printed : { ...printed, missing: [] }
      if (exit.code === 0 || (!isFinished && ids.twice.length === 0)) continue
      const stories = storiesOf(by, new Set([...ids.missing, ...ids.twice]))
      const line = lineOf(command)
      if (killed !== undefined && mayAwaitShutdown({ ids }, stories)) {
        const failure = [`the check \`${line}\` ${exit.text}`, ...output.slice(-1)].join(': ')
        inconclusive.push(
          failure,
          `not checked: whether it passes after a shutdown, since ${killed}`,
        )
      } else
        findings.push(
          ...explainCommand(
            { line, exit: exit.text, output, ids },
            stories,
            feedsOf(plan).length > 0,
          ),
        )
    } catch (error) {
      inconclusive.push(`the check \`${lineOf(command)}\` gave no result: ${messageOf(error)}`)
    }
  }
  return { findings, inconclusive }
}

/** What a command has done. `stdout` is kept only where its length is limited, and of `stderr` only the end. */
interface Execution extends Pick<CommandFailure, 'output' | 'ids'> {
  readonly exit: Exit
  readonly stdout: string
  readonly stderr: string
}

/** Throws if the command cannot be run, or goes beyond a limit. */
export async function execute(
  command: Command,
  { env, signal }: CommandContext,
  { ms, characters }: { readonly ms: number; readonly characters?: number } = { ms: COMMAND_MS },
): Promise<Execution> {
  const running = await ProcessGroup.start(command, { env, stdio: ['ignore', 'pipe', 'pipe'] })
  const tail = outputTail(running.child, undefined)
  const ids: Record<'missing' | 'twice', string[]> = { missing: [], twice: [] }
  const ended = new AbortController()
  let [stdout, stderr] = ['', '']
  const isTooLong = (): boolean => stdout.length > (characters ?? 0)
  if (characters === undefined)
    readLines(running.child, (line) => {
      const printed = printedId(line)
      if (printed && ids[printed.kind].length < IDS_MAX) ids[printed.kind].push(printed.id)
    })
  else
    running.child.stdout?.on('data', (text: string) => {
      if (isTooLong()) ended.abort()
      else stdout += text
    })
  running.child.stderr?.on('data', (text: string) => {
    stderr = (stderr + text).slice(-STDERR_MAX)
  })
  const late = slept(ms, AbortSignal.any([signal, ended.signal]))
  const exit = await Promise.race([running.exited, late])
  ended.abort()
  await running.stop(0)
  const output = await tail()
  if (isTooLong()) throw new Error(`it printed more than ${characters} characters`)
  if (typeof exit === 'boolean') throw new Error(`it did not end within ${ms / 1000} s`)
  const why = (await processSystem()).whyNotRun(command, { code: exit.code, output }, env)
  if (why !== undefined) throw new Error(why)
  return { exit, output, ids, stdout, stderr }
}

function lineOf(command: Command): string {
  return typeof command === 'string' ? command : command.map(shellWord).join(' ')
}
