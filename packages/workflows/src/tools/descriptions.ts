// Runs and their steps as callers and tools see them. Pure.

import type { Hold } from '@actorlog/entities/extension'
import { codeOf, unpackThrown } from '@actorlog/runtime/actors'
import { summaryWithCauses } from '@actorlog/stateful-engine/messages'
import { waitingSignalText } from '../decisions/failed-runs.ts'
import type { Entry, RunState, WorkflowAttemptError, WorkflowStepType } from '../store/records.ts'

/**
 * A run is 'running' while it has a step to finish, and 'waiting' while it only sleeps, or waits for a signal or a
 * child. It is 'held' while the code does not fit it. An id that was never started, or was deleted, is 'notStarted'.
 */
export type WorkflowStatus =
  'notStarted' | 'running' | 'waiting' | 'held' | 'completed' | 'failed' | 'cancelled'

/** One run of a workflow. Times are in ms since 1970. */
export interface WorkflowRun {
  /** The name of the workflow. */
  readonly workflow: string
  /** The id that the run was started with. */
  readonly id: string
  /** How far it has come. */
  readonly status: WorkflowStatus
  /** The workflow's `version` when the run started. */
  readonly version: number
  /** When a process took its start. */
  readonly startedAt: number | undefined
  /** When it completed, failed or was cancelled. */
  readonly endedAt: number | undefined
  /** Why it has failed, or is held. */
  readonly error: string | undefined
  /** It was told to cancel, and has not ended yet. */
  readonly isCancelling: boolean
  /** The number of entries in its journal: steps, sleeps, receives, children and so on. */
  readonly stepCount: number
  /** The first ten of those that have not ended. */
  readonly waitingFor: readonly {
    /** 'step', 'sleep', 'receive', 'child', 'condition' or 'handler'. */
    readonly type: WorkflowStepType
    /** The name that the function has given it. */
    readonly name: string
    /** Of a step: the error of its last attempt, if one has failed. */
    readonly error?: string
  }[]
  /** What the function has last given to `this.setProgress`. */
  readonly progress: unknown
  /** The last ten things that the function has probably not meant, such as a step that it has not awaited. */
  readonly warnings: readonly string[]
  /** The signals that it has not received, oldest first. */
  readonly signals: readonly {
    /** The name of the signal. */
    readonly name: string
    /** When the run took it. */
    readonly at: number
  }[]
}

/** A step, sleep, receive or child of a run. Times are in ms since 1970. */
export interface WorkflowStep {
  readonly type: WorkflowStepType
  readonly name: string
  /** Counts the calls with this type and name from 1. */
  readonly count: number
  /** 'retrying': in a pause between attempts. 'abandoned': the run has ended without it, as with a race's loser. */
  readonly status:
    | 'running'
    | 'retrying'
    | 'waiting'
    | 'completed'
    | 'timedOut'
    | 'failed'
    | 'cancelled'
    | 'abandoned'
  readonly startedAt: number
  readonly endedAt: number | undefined
  /** When its sleep, timeout or pause ends. */
  readonly dueAt: number | undefined
  /** The attempts at a step that have ended; one that a crash has interrupted is not among them. */
  readonly attempts: number
  /** The last five that have failed. */
  readonly errors: readonly WorkflowAttemptError[]
  /** What the function has got: a value, or an error. */
  readonly result: unknown
  readonly error: string | undefined
  /** What a step that has not succeeded has saved last. */
  readonly checkpoint: unknown
  readonly child: { readonly workflow: string; readonly id: string } | undefined
}

export function describeRun(
  workflow: string,
  id: string,
  state: RunState,
  hold: Hold | undefined,
): WorkflowRun {
  return {
    workflow,
    id,
    status: hold === undefined ? state.status : 'held',
    version: state.version,
    startedAt: state.startedAt ?? undefined,
    endedAt: state.endedAt ?? undefined,
    error: hold?.error ?? state.error ?? undefined,
    isCancelling: state.cancellation !== 'none' && state.endedAt === null,
    stepCount: state.entries,
    waitingFor: state.open,
    progress: state.progress,
    warnings: [
      ...(state.warnings ?? []),
      ...leftSignalWarnings(workflow, id, state),
      ...(state.isFinishing ? [finishingText(state)] : []),
    ],
    signals: state.signals.map(({ name, at }) => ({ name, at })),
  }
}

function finishingText({ open }: RunState): string {
  const child = open.find(({ type }) => type === 'child')
  const what = child ? `the child '${child.name}' and any other work` : 'steps or handlers'
  return `The function has ended, and the run waits for ${what} that the function has not awaited.`
}

/** They last for as long as the signal waits, since the function may yet ask for it again. */
function leftSignalWarnings(workflow: string, id: string, state: RunState): string[] {
  const { signals, endedAt, status, awaitsRetry } = state
  if (status === 'failed' && awaitsRetry && signals[0] !== undefined)
    return [waitingSignalText(workflow, id, signals[0].name)]
  const names = new Set(signals.flatMap(({ name, isLeft }) => (isLeft && !endedAt ? name : [])))
  return [...names].map(
    (name) =>
      `The signal '${name}' waits: its receive has lost a race, so the code behind that receive does not run. To act on the signal whenever it comes, use this.on('${name}', …).`,
  )
}

export function describeStep(entry: Entry, run: RunState, checkpoint: unknown): WorkflowStep {
  const { type, name, count, startedAt, dueAt, attempts = 0, errors = [], child, end } = entry
  const outcome = end?.outcome ?? {}
  return {
    type,
    name,
    count,
    status: statusOf(entry, run),
    startedAt,
    endedAt: end?.at ?? run.endedAt ?? undefined,
    dueAt,
    attempts,
    errors,
    result: 'error' in outcome ? undefined : outcome.value,
    error: 'error' in outcome ? summaryWithCauses(unpackThrown(outcome.error)) : undefined,
    checkpoint,
    child: child && { workflow: child.workflow, id: child.id },
  }
}

function statusOf({ type, dueAt, end }: Entry, run: RunState): WorkflowStep['status'] {
  if (end === undefined) {
    if (run.endedAt !== null) return 'abandoned'
    if (type !== 'step') return 'waiting'
    return dueAt === undefined ? 'running' : 'retrying'
  }
  if ('error' in end.outcome)
    return codeOf(unpackThrown(end.outcome.error)) === 'ACTOR_CANCELLED' ? 'cancelled' : 'failed'
  // A receive that gets its signal loses its `dueAt`.
  const hasTimeout = type === 'receive' || type === 'condition'
  return hasTimeout && dueAt !== undefined ? 'timedOut' : 'completed'
}
