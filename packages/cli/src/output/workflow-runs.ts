// Workflows and their runs as text. No line is cut to the terminal's width, as errors come last.

import {
  RUN_STATUSES,
  stepName,
  timeText,
  valueText,
  waitingText,
} from '@actorlog/operations/programs'
import type { WorkflowRun, WorkflowRunDescription, WorkflowStep } from '@actorlog/stateful-system'
import { printable } from '@actorlog/user-io/text'
import { table } from './table.ts'

const RESULT_LENGTH_MAX = 80

export function workflowsTable(
  workflows: readonly {
    readonly name: string
    readonly counts: Readonly<Record<string, number | null>>
  }[],
): string {
  const statuses = RUN_STATUSES.filter((it) => it !== 'notStarted')
  const rows = workflows.map(({ name, counts }) => [
    name,
    ...statuses.map((it) => counts[it] ?? '-'),
  ])
  return table(['WORKFLOW', ...statuses.map((it) => it.toUpperCase())], rows)
}

export function runsTable(runs: readonly WorkflowRun[]): string {
  const rows = runs.map((it) => [
    it.id,
    statusText(it),
    timeCell(it.startedAt),
    timeCell(it.endedAt),
    it.stepCount,
    it.error ?? (runDetail(it) || '-'),
  ])
  return table(['ID', 'STATUS', 'STARTED', 'ENDED', 'STEPS', 'DETAIL'], rows)
}

export function runText(run: WorkflowRunDescription): string {
  const { workflow, id, version, startedAt, endedAt, input, result, error, signals, steps } = run
  const facts: [string, string | false][] = [
    ['started', startedAt !== undefined && timeText(startedAt)],
    ['ended', endedAt !== undefined && timeText(endedAt)],
    ['input', startedAt !== undefined && lineOf(input)],
    ['progress', run.progress !== undefined && lineOf(run.progress)],
    ['result', run.status === 'completed' && lineOf(result)],
    ['error', error ?? false],
    ...run.warnings.map((text): [string, string] => ['warning', text]),
    [
      'signals',
      signals.length > 0 && `${signals.map(({ name }) => name).join(', ')} (not received)`,
    ],
  ]
  const lines = [
    `${workflow}/${id}  ${statusText(run)}  version ${version}`,
    ...facts.flatMap(([name, text]) => (text === false ? [] : `${name.padEnd(9)}${text}`)),
  ]
  const stepRows = steps.map((it) => [
    stepName(it),
    it.type,
    it.status,
    timeText(it.startedAt),
    it.endedAt === undefined ? '-' : `${Math.round(it.endedAt - it.startedAt)} ms`,
    it.type === 'step' ? it.attempts : '-',
    detailOf(it),
  ])
  const errorRows = steps.flatMap((step) =>
    step.errors.map((it) => [stepName(step), it.attempt, timeText(it.endedAt), it.error]),
  )
  const tableOf = (heads: string[], rows: (string | number)[][]): string[] =>
    rows.length === 0 ? [] : [table(heads, rows)]
  return [
    lines.map((line) => `${printable(line)}\n`).join(''),
    ...tableOf(['STEP', 'TYPE', 'STATUS', 'STARTED', 'TOOK', 'ATTEMPTS', 'DETAIL'], stepRows),
    ...tableOf(['STEP', 'ATTEMPT', 'FAILED', 'ERROR'], errorRows),
  ].join('\n')
}

function runDetail(run: WorkflowRun): string {
  const { progress, warnings } = run
  const parts = [
    waitingText(run),
    progress !== undefined && `progress ${shortLineOf(progress)}`,
    warnings.length > 0 && `warning: ${warnings.at(-1)}`,
  ]
  return parts.filter(Boolean).join('; ')
}

function detailOf({ endedAt, dueAt, child, error, result, checkpoint }: WorkflowStep): string {
  const parts = [
    child && `${child.workflow}/${child.id}`,
    endedAt === undefined && dueAt !== undefined && `until ${timeText(dueAt)}`,
    error,
    checkpoint !== undefined && `checkpoint ${shortLineOf(checkpoint)}`,
    result !== undefined && shortLineOf(result),
  ]
  return parts.filter(Boolean).join(': ') || '-'
}

function statusText({ status, isCancelling }: WorkflowRun): string {
  return isCancelling ? `${status}, cancelling` : status
}

function lineOf(value: unknown): string {
  return valueText(value, { isOneLine: true })
}

function shortLineOf(value: unknown): string {
  const line = lineOf(value)
  return line.length > RESULT_LENGTH_MAX ? `${line.slice(0, RESULT_LENGTH_MAX)}…` : line
}

function timeCell(time: number | undefined): string {
  return time === undefined ? '-' : timeText(time)
}
