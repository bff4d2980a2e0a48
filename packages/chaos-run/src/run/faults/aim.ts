// The moments of a crash or pause. The windows in which applications lose or repeat work last milliseconds, so a fault
// at a fixed time would hardly ever meet one.

import type { Aim, PlannedFault } from '@actorlog/chaos/plan'
import type { ApplicationHistory } from '../../tap/application-history.ts'

/** How long a fault without `after` waits for its request: longer than the usual interval of automatic commits. */
export const AIM_WAIT_MS = 6_000
/** A fault that meets no call or no process, or shows nothing, so often is not going to. */
export const TRIES = 3
/** The requests that `on` can count. */
export const OPERATIONS: readonly Aim[] = ['commit', 'send', 'fetch', 'transaction']

const CLAUSES: Readonly<Record<Aim, string>> = {
  commit: 'just after its commit',
  processing: 'just before its commit',
  send: 'just after its send',
  fetch: 'just after its fetch',
  transaction: 'just after it committed a transaction',
  work: 'in the middle of its work',
  'held-send': 'while its sends were held back',
  'held-call': 'while its calls to a service were held back',
  call: 'just after its call to a service',
  'first-commit': 'before the first records of a partition',
  backlog: 'before a backlog',
}

/** The requests that the application makes, in the order in which faults without `after` wait for them. */
export function requestAims(history: ApplicationHistory): Aim[] {
  const aims: Aim[] = []
  if (history.counts.commits > 0 || history.groups.size > 0) aims.push('commit')
  if (history.transactionalIds.size > 0) aims.push('transaction')
  if (history.sends.counts.sent > 0) aims.push('send')
  // Work that shows in no request, such as a write to a database, is repeated only after this.
  if (aims.includes('commit') && !aims.includes('transaction')) aims.push('processing')
  if (aims.length < 2 && history.counts.fetched > 0) aims.push('fetch')
  return aims
}

/** The request of the application that a fault's `on` counts. */
export function aimOf({ when }: Pick<PlannedFault, 'when'>): Aim | undefined {
  if (!('operation' in when) || when.outcome !== 'ok') return undefined
  return OPERATIONS.find((aim) => aim === when.operation)
}

/** `just after its commit`; empty without an aim. */
export function aimClause(aim: Aim | undefined): string {
  return aim === undefined ? '' : CLAUSES[aim]
}
