// The differences between code and the runs of a workflow, as `workflow check` and `workflow accept` print them.

import type { WorkflowDifference } from '@actorlog/streams'

/** The lines below a difference's cause: its id, and its examples with both values. */
export function differenceLines({ id, count, examples }: WorkflowDifference): string[] {
  const head = id === undefined ? 'cannot be accepted' : `difference ${id}`
  const lines = examples.flatMap(({ run, detail }) => (detail ? `    ${run}: ${detail}` : []))
  return [`  ${head}, in ${runsText(count)}`, ...lines]
}

export function runsText(count: number, kind = ''): string {
  return `${count} ${kind}${count === 1 ? 'run' : 'runs'}`
}
