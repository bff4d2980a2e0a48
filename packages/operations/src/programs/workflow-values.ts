// Runs of workflows as the command line and the console show them, and what a person can do to one.

import type { WorkflowRunDescription, WorkflowStep } from '@actorlog/stateful-system'

export type RunAction = 'signal' | 'cancel' | 'retry'

/** In the order in which they are shown. */
export const RUN_STATUSES = [
  'running',
  'waiting',
  'held',
  'completed',
  'failed',
  'cancelled',
  'notStarted',
] as const

/** Why an action would do nothing. */
export interface RunRefusal {
  readonly code: 'UNKNOWN_WORKFLOW_RUN' | 'WRONG_RUN_STATUS'
  readonly message: string
}

/** Undefined if the action applies to the run. Without an action, if anything is stored of it. */
export function runRefusal(
  run: WorkflowRunDescription,
  action?: RunAction,
): RunRefusal | undefined {
  const { workflow, id, status, endedAt, signals, steps } = run
  const label = `${workflow}/${id}`
  if (status === 'notStarted' && signals.length === 0)
    return { code: 'UNKNOWN_WORKFLOW_RUN', message: `there is no run ${label}` }
  if (action === 'retry') {
    const isPausing = steps.some((step) => step.status === 'retrying')
    if (status === 'held' || status === 'failed' || isPausing) return undefined
    const message = `${label} has nothing to retry: its status is ${status}, and no step waits for its next attempt`
    return { code: 'WRONG_RUN_STATUS', message }
  }
  if (action === 'cancel' && run.isCancelling)
    return { code: 'WRONG_RUN_STATUS', message: `${label} has been told to cancel already` }
  if (action === undefined || endedAt === undefined) return undefined
  return { code: 'WRONG_RUN_STATUS', message: `${label} has ended: its status is ${status}` }
}

/** What a run that has not ended waits for. */
export function waitingText({
  waitingFor,
  endedAt,
}: Pick<WorkflowRunDescription, 'waitingFor' | 'endedAt'>): string {
  return endedAt === undefined
    ? waitingFor
        .map(({ type, name, error }) => `${type} ${name}${error ? ` (${error})` : ''}`)
        .join(', ')
    : ''
}

/** Its name, numbered from the second call on. */
export function stepName({ name, count }: WorkflowStep): string {
  return count === 1 ? name : `${name} #${count}`
}
