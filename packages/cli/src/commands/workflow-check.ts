// `actorlog workflow check`: replays the open runs against the code of a release, before that goes out.

import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import {
  checkWorkflow,
  type WorkflowCheck,
  type WorkflowDefinition,
} from '@actorlog/stateful-system'
import { jsonLine, printable } from '@actorlog/user-io/text'
import { CommandError, usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'
import { warner } from '../output/warning.ts'
import { differenceLines, runsText } from '../output/workflow-differences.ts'
import { withClient } from '../session.ts'

type Definition = WorkflowDefinition<unknown, unknown, unknown>

/** How often progress is shown: in place on a terminal, and as a new line in a log. */
const PROGRESS_MS = { terminal: 100, log: 2000 }
const CLEAR_LINE = '\r\u001b[K'

export async function checkRelease(
  io: Io,
  globals: Globals,
  files: readonly string[],
  limit: number,
): Promise<void> {
  const definitions = await workflowsIn(io, files)
  let held = 0
  await withClient(io, globals, async (client) => {
    for (const definition of definitions) {
      const progress = progressOf(io, globals)
      const options = { limit, onProgress: progress.show }
      const check = await checkWorkflow(client, definition, options).finally(progress.clear)
      held += check.held
      if (check.partitions === 0)
        warner(io, globals)(`the workflow '${check.workflow}' has never run on this cluster`)
      if (check.unchecked > 0)
        warner(
          io,
          globals,
        )(
          `${runsText(check.unchecked)} of '${check.workflow}' could not be checked in full: an answer, a value or a target differs in each replay, as Date.now() does`,
        )
      if (check.partlyChecked > 0)
        warner(
          io,
          globals,
        )(
          `${runsText(check.partlyChecked)} of '${check.workflow}' could not be checked in full: an earlier release of actorlog has not stored their draws, values and most answers`,
        )
      if (globals.json) io.stdout.write(jsonLine(check))
      else if (!globals.quiet || check.held > 0) io.stdout.write(checkText(check))
    }
  })
  if (held === 0) return
  throw new CommandError(`this code does not fit ${runsText(held)}`, {
    code: 'RUNS_DO_NOT_FIT',
    exitCode: exitCodes.foundWanting,
    why: [
      "raise the workflow's 'version', and keep the old way for the runs of lower versions",
      "if a difference is harmless, 'workflow accept NAME --difference ID --module FILE' lets its runs go on",
    ],
  })
}

/** Those that the modules export: by a name, as the default, or in an exported list or object. */
export async function workflowsIn(io: Io, files: readonly string[]): Promise<Definition[]> {
  const found = new Map<string, Definition>()
  for (const file of files) {
    const exported = Object.values(await moduleOf(io, file))
    const members = exported.flatMap((it) => (isWorkflow(it) ? [it] : Object.values(Object(it))))
    const own = members.filter(isWorkflow)
    if (own.length === 0)
      throw usageError(`${file} exports no workflow: write export const order = workflow(…)`)
    for (const definition of own) {
      if ((found.get(definition.workflow) ?? definition) !== definition)
        throw usageError(
          `two workflows have the name '${definition.workflow}': check one at a time`,
        )
      found.set(definition.workflow, definition)
    }
  }
  return [...found.values()]
}

async function moduleOf(io: Io, file: string): Promise<object> {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true)
    throw usageError(`there is no file ${file}: name the module that exports the workflow`)
  io.exitWhenDone?.()
  try {
    return await import(pathToFileURL(resolve(file)).href)
  } catch (cause) {
    const isSource = /\.[cm]?tsx?$/.test(file)
    throw new CommandError(`${file} cannot be loaded: ${cause}`, {
      code: 'USAGE',
      exitCode: exitCodes.usage,
      why: isSource ? ['if Node cannot run this TypeScript, name the compiled file'] : [],
      cause,
    })
  }
}

function isWorkflow(value: unknown): value is Definition {
  const { workflow, program } = Object(value)
  return typeof workflow === 'string' && program !== undefined
}

function progressOf(io: Io, { quiet, json }: Globals) {
  const isTerminal = io.stderr.isTTY === true
  let shownAt = performance.now()
  return {
    show({ workflow, checked, held, partitions, partitionsDone }: WorkflowCheck): void {
      if (quiet || json) return
      if (performance.now() - shownAt < PROGRESS_MS[isTerminal ? 'terminal' : 'log']) return
      shownAt = performance.now()
      const text = `${workflow}: ${checked} replayed, ${held} would be held, ${partitionsDone} of ${partitions} partitions done`
      io.stderr.write(isTerminal ? CLEAR_LINE + text : `${text}\n`)
    },
    clear(): void {
      if (isTerminal) io.stderr.write(CLEAR_LINE)
    },
  }
}

function checkText(check: WorkflowCheck): string {
  const { workflow, checked, held, accepted, causes, differences } = check
  const verdict = held === 0 ? 'none would be held' : `${held} would be held`
  const linesOf = (cause: string): string[] =>
    differences.filter((it) => it.cause === cause).flatMap(differenceLines)
  const lines = causes.flatMap(({ cause, count, ids }) => [
    '',
    `${runsText(count)}: ${cause}`,
    `  ${ids.join(', ')}${count > ids.length ? ` and ${count - ids.length} more` : ''}`,
    ...linesOf(cause),
  ])
  const further = new Set(differences.map(({ cause }) => cause))
  for (const { cause } of causes) further.delete(cause)
  for (const cause of further) lines.push('', `Also: ${cause}`, ...linesOf(cause))
  const goOn = accepted === 0 ? '' : `, ${accepted} with accepted differences`
  const head = `${workflow}: ${runsText(checked, 'open ')} replayed, ${verdict}${goOn}`
  return [head, ...lines].map((line) => `${printable(line)}\n`).join('')
}
