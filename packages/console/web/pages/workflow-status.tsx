// The statuses of runs and steps, as words and colors.

import type { WorkflowRunStatus, WorkflowStepView } from '@actorlog/console'
import type { VNode } from 'preact'
import { Badge, type Tone } from '../parts.tsx'

type Status = WorkflowRunStatus | WorkflowStepView['status']

export const STATUSES: Readonly<Record<Status, readonly [label: string, tone: Tone]>> = {
  running: ['Running', 'info'],
  waiting: ['Waiting', 'info'],
  held: ['Held', 'warn'],
  completed: ['Completed', 'good'],
  failed: ['Failed', 'bad'],
  cancelled: ['Cancelled', 'muted'],
  notStarted: ['Not started', 'muted'],
  retrying: ['Retrying', 'warn'],
  timedOut: ['Timed out', 'warn'],
  abandoned: ['Abandoned', 'muted'],
}

export function StatusBadge({ of }: { of: { status: Status; isCancelling?: boolean } }): VNode {
  const [label, tone] = STATUSES[of.status]
  return <Badge tone={tone}>{of.isCancelling ? `${label}, cancelling` : label}</Badge>
}
