// The state and the timers of an entity, or of a processor's key, as text.

import { callText, scheduleText, timeText, valueText } from '@actorlog/operations/programs'
import type { TimerDescription } from '@actorlog/stateful-system'
import { printable, printableLines } from '@actorlog/user-io/text'
import { table } from './table.ts'

/** Of `heads`, those that are undefined are left out. */
export function storedText(
  heads: readonly (string | undefined)[],
  { state, timers }: { readonly state: unknown; readonly timers: readonly TimerDescription[] },
  columns: number | undefined,
): string {
  const rows = timers.map((timer) => [
    timer.name,
    timeText(timer.dueAt),
    scheduleText(timer) ?? '-',
    callText(timer),
  ])
  return [
    ...heads.flatMap((head) => (head === undefined ? [] : `${printable(head)}\n`)),
    `${state === undefined ? 'no state' : printableLines(valueText(state))}\n`,
    ...(rows.length === 0 ? [] : [table(['TIMER', 'DUE', 'EVERY', 'MESSAGE'], rows, columns)]),
  ].join('\n')
}
