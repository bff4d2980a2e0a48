// `actorlog workflow accept`: lets runs go on with code that differs from them, whether they are held yet or not.

import type { WorkflowAcceptance, WorkflowDefinition } from '@actorlog/stateful-system'
import { jsonLine, printable } from '@actorlog/user-io/text'
import { CommandError, usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'
import { warner } from '../output/warning.ts'
import { differenceLines, runsText } from '../output/workflow-differences.ts'
import { workflowsIn } from './workflow-check.ts'

/** The arguments of the command. */
export interface AcceptArguments {
  readonly workflow: string
  readonly id: string | undefined
  readonly all?: true
  readonly difference?: readonly string[]
  readonly module?: string
}

const code = 'WRONG_RUN_STATUS'
const RUNS_LISTED_MAX = 20

/** Checks the arguments, and resolves with the workflow of `--module`. */
export async function releaseToAccept(
  io: Io,
  { workflow, id, all, difference, module }: AcceptArguments,
): Promise<WorkflowDefinition<unknown, unknown, unknown> | undefined> {
  if (id === undefined ? !all && !difference : all)
    throw usageError(
      'give either the id of a run, or --all, or a --difference that the check has shown',
      `actorlog workflow list ${workflow} --status held`,
    )
  if (module === undefined) return undefined
  const definition = (await workflowsIn(io, [module])).find((it) => it.workflow === workflow)
  if (definition === undefined) throw usageError(`${module} exports no workflow '${workflow}'`)
  return definition
}

/** Prints what was accepted. Throws if that is not all that was asked for. */
export function reportAcceptance(
  io: Io,
  globals: Globals,
  given: AcceptArguments,
  acceptance: WorkflowAcceptance,
): void {
  const { workflow } = given
  const { accepted, differences, unlisted, unanswered, deferred, isTaken } = acceptance
  const warn = warner(io, globals)
  for (const it of differences) {
    const lines = [`Accepted: ${it.cause}`, ...differenceLines(it)]
    // Scripts take each line of stdout for a run.
    if (globals.json) warn(lines.map((line) => line.trim()).join('; '))
    else if (!globals.quiet) io.stdout.write(lines.map((line) => `${printable(line)}\n`).join(''))
  }
  if (globals.json)
    for (const id of accepted) io.stdout.write(jsonLine({ workflow, id, action: 'accept' }))
  else if (!globals.quiet)
    for (const line of runLines(workflow, accepted)) io.stdout.write(`${printable(line)}\n`)
  if (unlisted > 0) warn(`${unlisted} further differences were accepted, and are not listed`)
  if (unanswered > 0)
    warn(
      `no process has replayed ${runsText(unanswered, 'open ')}; to accept their differences, name the code with --module`,
    )
  if (deferred > 0)
    warn(
      `the process of ${runsText(deferred, 'open ')} has not answered yet; it will accept what its code finds, and put that into the warnings of each run; see the outcome with 'workflow check'`,
    )
  if (!isTaken)
    warn(`no process has taken the acceptance yet; the next one that runs ${workflow} will`)
  const error = errorOf(given, acceptance)
  if (error !== undefined) throw error
}

function runLines(workflow: string, ids: readonly string[]): string[] {
  if (ids.length <= RUNS_LISTED_MAX)
    return ids.map((id) => `${workflow}/${id} will go on; follow it with 'workflow get'`)
  const some = `${ids.slice(0, RUNS_LISTED_MAX).join(', ')} and ${ids.length - RUNS_LISTED_MAX} more`
  return [`${runsText(ids.length)} of ${workflow} will go on: ${some}`]
}

function errorOf(
  { workflow, id, module, difference }: AcceptArguments,
  { accepted, refused, unknown, differences, deferred }: WorkflowAcceptance,
): CommandError | undefined {
  const hasAny = accepted.length + differences.length > 0
  const exitCode = hasAny ? exitCodes.partly : exitCodes.foundWanting
  const hint = 'if the new code does not run yet, name its file with --module'
  const why = module === undefined ? [hint] : []
  if (deferred > 0)
    return new CommandError(`it is not known yet what is accepted in ${runsText(deferred)}`, {
      code,
      exitCode,
      why: ["'workflow check' shows the outcome, and --module needs no process to answer"],
    })
  if (unknown.length > 0) {
    const text = `the difference ${unknown.join(', ')} was not found in ${id === undefined ? `a run of ${workflow} that can be accepted` : `${workflow}/${id}`}`
    return new CommandError(text, { code, exitCode, why })
  }
  const [first] = refused
  if (first === undefined) {
    if (hasAny) return undefined
    const text =
      id === undefined
        ? `no run of ${workflow} is held, and no difference was found`
        : `${workflow}/${id} is not held, and no difference was found`
    return new CommandError(text, { code, exitCode, why })
  }
  const runs = `${workflow}/${first}${refused.length > 1 ? ` and ${refused.length - 1} more` : ''}`
  if (difference !== undefined)
    return new CommandError(`${runs} would still be held`, {
      code,
      exitCode,
      why: ["'workflow check' shows the further differences"],
    })
  if (module !== undefined)
    return new CommandError(`the differences of ${runs} cannot be accepted`, {
      code,
      exitCode,
      why: [
        "this code cannot bring the run to where it is, so keep the old way behind 'this.version'",
      ],
      tries: [`actorlog workflow check ${module}`],
    })
  return new CommandError(`the hold of ${runs} cannot be accepted`, {
    code,
    exitCode,
    why: ['this code cannot bring the run to where it was, so deploy code that does'],
    tries: [`actorlog workflow list ${workflow} --status held`],
  })
}
