// Counts the runs of a workflow by their status.

import type { Client } from '@actorlog/client'
import { listWorkflowRuns, type WorkflowStatus } from '@actorlog/stateful-system'
import type { PartialCall } from '../unavailable.ts'
import { RUN_STATUSES } from './workflow-values.ts'

/** As `listWorkflowRuns`, but each count is null if a partition was unavailable. */
export async function runsWithCounts(
  client: Client,
  workflow: string,
  options: Parameters<typeof listWorkflowRuns>[2] & PartialCall,
): Promise<
  Omit<Awaited<ReturnType<typeof listWorkflowRuns>>, 'counts'> & {
    readonly counts: Partial<Record<WorkflowStatus, number | null>>
  }
> {
  let isKnown = true
  const found = await listWorkflowRuns(client, workflow, {
    ...options,
    onUnavailable(error) {
      isKnown = false
      options.onUnavailable(error)
    },
  })
  if (isKnown) return found
  return { ...found, counts: Object.fromEntries(RUN_STATUSES.map((it) => [it, null])) }
}
