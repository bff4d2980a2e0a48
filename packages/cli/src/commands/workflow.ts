// `actorlog workflow`: the workflows on any cluster, their runs, and a person's decisions about one.

import { parseJsonExactly } from '@actorlog/bytes'
import type { Client } from '@actorlog/client'
import {
  plainOf,
  RUN_STATUSES,
  type RunAction,
  runRefusal,
  runsWithCounts,
} from '@actorlog/operations/programs'
import {
  acceptDifferences,
  cancelWorkflowRun,
  listWorkflowRuns,
  listWorkflows,
  readWorkflowRun,
  retryWorkflowRun,
  signalWorkflowRun,
  type WorkflowRunDescription,
  type WorkflowStatus,
} from '@actorlog/stateful-system'
import { jsonLine, printable } from '@actorlog/user-io/text'
import { type Command, Option } from 'commander'
import { CommandError, usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, type Globals, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import { declareHarm } from '../harm.ts'
import type { Io } from '../io.ts'
import { warner } from '../output/warning.ts'
import { runsTable, runText, workflowsTable } from '../output/workflow-runs.ts'
import { withPartialAnswer } from '../partial-answer.ts'
import { withClient } from '../session.ts'
import { type AcceptArguments, releaseToAccept, reportAcceptance } from './workflow-accept.ts'
import { checkRelease } from './workflow-check.ts'

interface ListOptions {
  readonly status?: WorkflowStatus
  readonly limit?: string
}

interface Decision {
  readonly action: RunAction
  readonly workflow: string
  readonly id: string
  /** What happens, for the line that is printed. */
  readonly effect: string
  send(client: Client, call: { readonly timeout: number }): Promise<void>
}

const LIMIT = 100
const IDS_LIMIT = 20
const PROCESS_WAIT_MS = 3000

export function workflowCommand(io: Io): Command {
  const root = withGlobals(
    command(
      'workflow',
      "the workflows of 'actorlog/actors': list, get, signal, cancel, retry, check, accept",
    ),
  )
  root.action((options: Record<string, unknown>) => listAll(io, globalsOf(options)))
  const globals = (its: Command): Globals => globalsOf(its.optsWithGlobals())
  const ofRun = (name: string, summary: string): Command =>
    withGlobals(command(name, summary)).argument('<workflow>').argument('<id>')
  const listing = withGlobals(command('list', 'list the workflows, or the runs of one'))
    .argument('[workflow]')
    .addOption(
      new Option('--status <status>', 'only the runs with this status').choices(RUN_STATUSES),
    )
    .option('--limit <count>', `the most runs that are shown, the latest first; default: ${LIMIT}`)
    .action((workflow: string | undefined, own: ListOptions, its: Command) => {
      if (workflow !== undefined) return listRuns(io, globals(its), workflow, own)
      if (own.status === undefined && own.limit === undefined) return listAll(io, globals(its))
      throw usageError('--status and --limit need the name of a workflow', 'actorlog workflow list')
    })
  const getting = ofRun('get', 'show a run with its steps, attempts and errors').action(
    async (workflow: string, id: string, _own: object, its: Command) => {
      const all = globals(its)
      const run = await withClient(io, all, (client) => knownRun(client, all, workflow, id))
      io.stdout.write(all.json ? jsonLine(plainOf(run)) : runText(run))
    },
  )
  const signalling = ofRun('signal', 'send a signal to a run')
    .argument('<signal>')
    .argument('[json]')
    .action(
      (
        workflow: string,
        id: string,
        name: string,
        json: string | undefined,
        _own: object,
        its: Command,
      ) => {
        const value = signalValue(json)
        return decide(io, globals(its), {
          action: 'signal',
          workflow,
          id,
          effect: `get the signal '${name}'`,
          send: (client, call) => signalWorkflowRun(client, workflow, id, { name, value }, call),
        })
      },
    )
  const cancelling = declareHarm(
    ofRun('cancel', 'cancel a run, which may then compensate'),
    'deletes',
  ).action((workflow: string, id: string, _own: object, its: Command) =>
    decide(io, globals(its), {
      action: 'cancel',
      workflow,
      id,
      effect: 'be cancelled',
      send: (client, call) => cancelWorkflowRun(client, workflow, id, call),
    }),
  )
  const retrying = ofRun(
    'retry',
    'try a failed or held run, or a step in its pause, again now',
  ).action((workflow: string, id: string, _own: object, its: Command) =>
    decide(io, globals(its), {
      action: 'retry',
      workflow,
      id,
      effect: 'be tried again',
      send: (client, call) => retryWorkflowRun(client, workflow, id, call),
    }),
  )
  const checking = withGlobals(
    command('check', 'list the open runs that the code of a release would hold'),
  )
    .argument('<module...>')
    .option('--limit <count>', `the most ids that are shown for each cause; default: ${IDS_LIMIT}`)
    .action((files: string[], own: ListOptions, its: Command) => {
      const limit = wholeNumber(own.limit, '--limit', { min: 1 }) ?? IDS_LIMIT
      return checkRelease(io, globals(its), files, limit)
    })
  const accepting = withGlobals(
    command('accept', 'let runs go on with code that differs, before or after they are held'),
  )
    .argument('<workflow>')
    .argument('[id]')
    .option('--all', 'all runs of the workflow that have a difference')
    .option(
      '--difference <id>',
      "only this difference, as 'workflow check' has named it (repeatable)",
      (id: string, before: readonly string[] = []) => [...before, id],
    )
    .option('--module <file>', 'the code of a release that does not run yet')
    .action((workflow: string, id: string | undefined, own: object, its: Command) =>
      accept(io, globals(its), { ...own, workflow, id }),
    )
  const all = [listing, getting, signalling, cancelling, retrying, checking, accepting]
  for (const each of all) root.addCommand(each)
  return root
}

async function listAll(io: Io, globals: Globals): Promise<void> {
  await withPartialAnswer(io, globals, async (client, partial) => {
    const workflows = []
    for (const name of await listWorkflows(client, partial.values())) {
      const { counts } = await runsWithCounts(client, name, { ...partial.values(), limit: 0 })
      const zeros = Object.fromEntries(RUN_STATUSES.map((it) => [it, 0]))
      workflows.push({ name, counts: { ...zeros, ...counts } })
    }
    io.stdout.write(globals.json ? workflows.map(jsonLine).join('') : workflowsTable(workflows))
  })
}

async function listRuns(
  io: Io,
  globals: Globals,
  workflow: string,
  own: ListOptions,
): Promise<void> {
  const limit = wholeNumber(own.limit, '--limit', { min: 1 }) ?? LIMIT
  await withPartialAnswer(io, globals, async (client, partial) => {
    const read = listWorkflowRuns(client, workflow, {
      status: own.status,
      limit,
      ...partial.items(),
    })
    const { runs, total } = await ofKnownWorkflow(client, workflow, read)
    io.stdout.write(
      globals.json ? runs.map((it) => jsonLine(plainOf(it))).join('') : runsTable(runs),
    )
    if (total > runs.length)
      warner(io, globals)(`${total - runs.length} more are not shown: raise --limit`)
  })
}

async function decide(io: Io, globals: Globals, decision: Decision): Promise<void> {
  const { action, workflow, id, effect } = decision
  await withClient(io, globals, async (client) => {
    await knownRun(client, globals, workflow, id, action)
    await decision.send(client, { timeout: globals.timeoutMs })
  })
  const text = `${workflow}/${id} will ${effect}; follow it with 'workflow get'`
  if (globals.json) io.stdout.write(jsonLine({ workflow, id, action }))
  else if (!globals.quiet) io.stdout.write(`${printable(text)}\n`)
}

async function accept(io: Io, globals: Globals, given: AcceptArguments): Promise<void> {
  const { workflow, id, difference: differences } = given
  const definition = await releaseToAccept(io, given)
  const acceptance = await withClient(io, globals, async (client) => {
    if (id !== undefined) await knownRun(client, globals, workflow, id)
    // Holds are accepted after the wait for a process, so that wait must leave time for them.
    const options = { waitMs: Math.min(PROCESS_WAIT_MS, globals.timeoutMs / 3) }
    const told = acceptDifferences(client, workflow, { definition, id, differences }, options)
    return await ofKnownWorkflow(client, workflow, told)
  })
  reportAcceptance(io, globals, given, acceptance)
}

/** Throws if there is no such run, or the action would do nothing to it. */
async function knownRun(
  client: Client,
  { timeoutMs }: Globals,
  workflow: string,
  id: string,
  action?: RunAction,
): Promise<WorkflowRunDescription> {
  const read = readWorkflowRun(client, workflow, id, { timeout: timeoutMs })
  const run = await ofKnownWorkflow(client, workflow, read)
  const refusal = runRefusal(run, action)
  if (refusal === undefined) return run
  const { code, message } = refusal
  if (code === 'WRONG_RUN_STATUS')
    throw new CommandError(message, { code, exitCode: exitCodes.foundWanting })
  throw new CommandError(message, {
    code,
    exitCode: exitCodes.notFound,
    why: [
      "no process has taken its start yet, or it has ended longer ago than the workflow's 'keep'",
    ],
    tries: [`actorlog workflow list ${workflow}`],
  })
}

/** Names the workflow, and not one of its topics, if that does not exist. */
async function ofKnownWorkflow<Result>(
  client: Client,
  workflow: string,
  read: Promise<Result>,
): Promise<Result> {
  try {
    return await read
  } catch (cause) {
    // If the cluster cannot list the workflows either, the first error says why.
    if ((await listWorkflows(client).catch(() => [workflow])).includes(workflow)) throw cause
    throw new CommandError(`there is no workflow '${workflow}'`, {
      code: 'UNKNOWN_WORKFLOW',
      exitCode: exitCodes.notFound,
      tries: ['actorlog workflow list'],
      cause,
    })
  }
}

function signalValue(json: string | undefined): unknown {
  try {
    return json === undefined ? undefined : parseJsonExactly(json)
  } catch {
    throw usageError(`the value of a signal must be JSON, such as true, 17 or '"some text"'`)
  }
}
