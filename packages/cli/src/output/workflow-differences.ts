// The differences between code and the runs of a workflow, as `workflow check` and `workflow accept` print them.

import type { WorkflowDifference } from '@actorlog/stateful-system'

/** `WorkflowDifference.pairs` goes no higher. */
const PAIRS_COUNTED = 100

/** The lines below a difference's cause: its id, and its examples with both values. */
export function differenceLines({ id, count, pairs, examples }: WorkflowDifference): string[] {
  const head = id === undefined ? 'cannot be accepted' : `difference ${id}`
  const lines = examples.flatMap(({ run, detail }) => (detail ? `    ${run}: ${detail}` : []))
  const more = pairs < PAIRS_COUNTED ? '' : ' or more'
  const values = pairs === 1 ? '1 pair' : `${pairs}${more} distinct pairs`
  return [
    `  ${head}, in ${runsText(count)}${pairs === 0 ? '' : `, with ${values} of values`}`,
    ...lines,
  ]
}

export function runsText(count: number, kind = ''): string {
  return `${count} ${kind}${count === 1 ? 'run' : 'runs'}`
}
