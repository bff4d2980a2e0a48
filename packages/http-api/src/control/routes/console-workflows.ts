// The console's routes for workflows. Like those for entities, they load their package at the first request.

import type { CallOptions, Client } from '@actorlog/client'
import type {
  Page,
  WorkflowRunSummary,
  WorkflowRunsView,
  WorkflowRunView,
  WorkflowStepView,
  WorkflowSummary,
} from '@actorlog/console'
import { pageOf } from '@actorlog/console/paging'
import {
  cutOff,
  RUN_STATUSES,
  type RunAction,
  runRefusal,
  stepName,
  valueText,
  waitingText,
} from '@actorlog/operations/programs'
import type { WorkflowRun, WorkflowRunDescription, WorkflowStep } from '@actorlog/stateful-system'
import * as v from 'valibot'
import { HttpError } from '../http-error.ts'
import { type ClientContext, type Route, route } from '../route.ts'
import { pageNumber, withConsoleClient } from './console-route.ts'

const WORKFLOWS_PER_PAGE = 25
const RUNS_PER_PAGE = 50
const STEPS_PER_PAGE = 100
const VALUE_LENGTH_MAX = 100_000
const STEP_RESULT_LENGTH_MAX = 200
const ACTIONS: readonly RunAction[] = ['signal', 'cancel', 'retry']

const ofRun = { workflow: v.string(), id: v.string() }

export const consoleWorkflowRoutes: readonly Route<ClientContext>[] = [
  route({
    method: 'GET',
    path: '/v1/console/workflows',
    summary: 'Console: a page of the workflows, with the numbers of their runs',
    query: v.object({ page: pageNumber }),
    handle: (request) =>
      withConsoleClient(request, async (client, _call, partial): Promise<Page<WorkflowSummary>> => {
        const { listWorkflows } = await import('@actorlog/stateful-system')
        const { runsWithCounts } = await import('@actorlog/operations/programs')
        const shown = pageOf(
          await listWorkflows(client, partial.values()),
          request.query.page,
          WORKFLOWS_PER_PAGE,
        )
        const items: WorkflowSummary[] = []
        for (const name of shown.items) {
          const { counts } = await runsWithCounts(client, name, { ...partial.values(), limit: 0 })
          items.push({ name, counts })
        }
        return { ...shown, items }
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/workflow-runs',
    summary: 'Console: a page of the runs of a workflow',
    query: v.object({
      workflow: v.string(),
      status: v.optional(v.picklist(RUN_STATUSES)),
      page: pageNumber,
    }),
    handle: (request) =>
      withConsoleClient(request, async (client, _call, partial): Promise<WorkflowRunsView> => {
        const { runsWithCounts } = await import('@actorlog/operations/programs')
        const { workflow, status, page } = request.query
        const limit = RUNS_PER_PAGE
        const read = (at: number) =>
          runsWithCounts(client, workflow, { ...partial.items(), status, from: at * limit, limit })
        let found = await read(page)
        // The runs of the last page may have another status by now.
        if (found.total > 0 && found.runs.length === 0)
          found = await read(Math.ceil(found.total / limit) - 1)
        const { runs, total, counts } = found
        return { counts, runs: { items: runs.map(summaryOf), total, pageSize: limit } }
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/workflow-run',
    summary: 'Console: a run of a workflow, and a page of its steps',
    query: v.object({ ...ofRun, page: pageNumber }),
    handle: (request) =>
      withConsoleClient(request, async (client, call): Promise<WorkflowRunView> => {
        const run = await knownRun(client, call, request.query)
        const steps = pageOf(run.steps, request.query.page, STEPS_PER_PAGE)
        return {
          ...summaryOf(run),
          version: run.version,
          input: cutOff(valueText(run.input), VALUE_LENGTH_MAX),
          result:
            run.status === 'completed'
              ? cutOff(valueText(run.result), VALUE_LENGTH_MAX)
              : undefined,
          progress:
            run.progress === undefined
              ? undefined
              : cutOff(valueText(run.progress), VALUE_LENGTH_MAX),
          failedStep: failedStepOf(run),
          warnings: run.warnings,
          signals: run.signals.map(({ name }) => name),
          awaitedSignals: run.waitingFor.flatMap(({ type, name }) =>
            type === 'receive' || type === 'handler' ? name : [],
          ),
          actions: ACTIONS.filter((action) => runRefusal(run, action) === undefined),
          steps: { ...steps, items: steps.items.map(stepOf) },
          now: client.doors.clock.timestamp(),
        }
      }),
  }),
  route({
    method: 'POST',
    path: '/v1/console/workflow-run/signal',
    summary: 'Console: send a signal to a run',
    body: v.strictObject({ ...ofRun, name: v.string(), value: v.optional(v.unknown()) }),
    hasBigints: true,
    handle: (request) =>
      withConsoleClient(request, async (client, call) => {
        const { signalWorkflowRun } = await import('@actorlog/stateful-system')
        const { workflow, id, name, value } = request.body
        await knownRun(client, call, request.body, 'signal')
        await signalWorkflowRun(client, workflow, id, { name, value }, call)
        return { workflow, id, action: 'signal' }
      }),
  }),
  decisionRoute('cancel'),
  decisionRoute('retry'),
]

function decisionRoute(action: 'cancel' | 'retry'): Route<ClientContext> {
  return route({
    method: 'POST',
    path: `/v1/console/workflow-run/${action}`,
    summary: `Console: ${action} a run`,
    body: v.strictObject(ofRun),
    handle: (request) =>
      withConsoleClient(request, async (client, call) => {
        const { cancelWorkflowRun, retryWorkflowRun } = await import('@actorlog/stateful-system')
        const { workflow, id } = request.body
        await knownRun(client, call, request.body, action)
        await (action === 'cancel' ? cancelWorkflowRun : retryWorkflowRun)(
          client,
          workflow,
          id,
          call,
        )
        return { workflow, id, action }
      }),
  })
}

/** Throws if there is no such run, or the action would do nothing to it. */
async function knownRun(
  client: Client,
  call: CallOptions,
  { workflow, id }: { readonly workflow: string; readonly id: string },
  action?: RunAction,
): Promise<WorkflowRunDescription> {
  const { readWorkflowRun } = await import('@actorlog/stateful-system')
  const run = await readWorkflowRun(client, workflow, id, call)
  const refusal = runRefusal(run, action)
  if (refusal === undefined) return run
  throw new HttpError(
    refusal.code === 'WRONG_RUN_STATUS' ? 409 : 404,
    refusal.code,
    refusal.message,
  )
}

function summaryOf(run: WorkflowRun): WorkflowRunSummary {
  const { id, status, isCancelling, startedAt, endedAt, stepCount, error } = run
  return {
    id,
    status,
    isCancelling,
    startedAt,
    endedAt,
    stepCount,
    error,
    waitingFor: waitingText(run),
  }
}

/** Of a failed run, the step with its error, or else the last failed step. Of an open run, the last retried step. */
function failedStepOf({
  status,
  error,
  steps,
}: WorkflowRunDescription): WorkflowRunView['failedStep'] {
  const wanted = status === 'failed' ? 'failed' : 'retrying'
  const failed = steps.filter((it) => it.status === wanted)
  const step = failed.findLast((it) => error !== undefined && it.error === error) ?? failed.at(-1)
  return (
    step && {
      number: steps.indexOf(step) + 1,
      name: stepName(step),
      error: step.error ?? step.errors.at(-1)?.error ?? '',
    }
  )
}

function stepOf(step: WorkflowStep): WorkflowStepView {
  const lineOf = (value: unknown): string | undefined =>
    value === undefined
      ? undefined
      : cutOff(valueText(value, { isOneLine: true }), STEP_RESULT_LENGTH_MAX)
  return {
    ...step,
    name: stepName(step),
    result: lineOf(step.result),
    checkpoint: lineOf(step.checkpoint),
  }
}
