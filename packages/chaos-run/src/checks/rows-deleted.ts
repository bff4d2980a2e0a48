// The rows that a store has had, and has lost again.

import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf, isEnd } from '../facts/exposure.ts'
import { firstOf, ITEMS_MAX, storyOf } from '../facts/story.ts'
import type { TableResults } from '../facts/tables.ts'
import { stepsOf } from './explain-output.ts'
import type { Found } from './finding.ts'
import { allowanceOf } from './ledger/silence.ts'

const KEEP = 'keep the table and its rows across restarts'
const REMEDY = `the application deletes these rows when it starts, stops or joins its group, and nothing writes them again; ${KEEP}`

/** For a loss in a store of the user's that has had the missing rows. The commits of their inputs explain nothing. */
export function asDeleted(loss: Found): Found {
  const remedy = `${loss.to?.[0]} has had rows that it no longer has; ${KEEP}; if it is cleaned up on purpose, check its output instead`
  return { ...loss, cause: 'deleted', remedy }
}

/** One finding for each found table. An application may fill a table again, so the rows get `heal.within`. */
export function rowsDeleted(evidence: ApplicationEvidence, tables?: TableResults): Found[] {
  return (tables?.isOverdue ? tables.lost : []).flatMap(({ store, rows }): Found[] => {
    const [first] = rows
    if (first === undefined) return []
    const labels = rows.map(({ id }) => `id ${JSON.stringify(id)}`)
    const ends = disturbancesOf(evidence.history).filter(
      (it) => isEnd(it) && first.absentMs <= it.fromMs && it.fromMs <= first.goneMs,
    )
    const steps = [{ atMs: first.seenMs, text: `${store} had ${labels[0]}` }, ...stepsOf(ends)]
    return [
      {
        ...{ severity: 'violation', blame: 'application', cause: 'deleted', remedy: REMEDY },
        summary: (some) =>
          `the rows of ${some('input')} were deleted from ${store} at a restart (${firstOf(labels)})`,
        ...{ count: rows.length, inputs: labels.slice(0, ITEMS_MAX), to: [store] },
        waited: allowanceOf(evidence),
        story: storyOf(steps, `${store} no longer has it`, first.goneMs),
      },
    ]
  })
}
