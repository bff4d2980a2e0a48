// C100: a tell outlasts an outage of its handler's service, and a message that a person has skipped is never executed.
import type { LibraryChecker, Violation } from '../library-workload.ts'
import { type Audit, times } from './entity-evidence.ts'

export const failingTells: LibraryChecker = {
  id: 'C100',
  name: 'failing-tells',
  promise:
    'a tell to an entity outlasts an outage of its service, and a skipped one is never executed',
}

/** The only message of an entity. Its handler fails for a while. */
export interface FailingTell {
  readonly id: string
  /** It fails until it is skipped, and not just during an outage. */
  readonly isStuck: boolean
  /** Its sender was told so. */
  isStored: boolean
  /** What the operator was told. */
  skip?: 'done' | 'unknown' | undefined
  wasAttemptedAfterSkip?: boolean
}

/** `audit` has the entities of the tells. */
export function checkFailingTells(
  tells: readonly FailingTell[],
  { accounts, atUs }: Audit,
): readonly Violation[] {
  const sentences = tells.flatMap((tell) => {
    const flaw = flawOf(tell, accounts.get(tell.id)?.traces.length ?? 0)
    return flaw === undefined ? [] : `the tell to ${tell.id} ${flaw}`
  })
  return sentences.slice(0, 1).map((sentence) => ({ checker: failingTells, sentence, atUs }))
}

function flawOf(tell: FailingTell, applied: number): string | undefined {
  if (tell.skip === 'done' && (applied > 0 || tell.wasAttemptedAfterSkip))
    return 'was skipped while no process ran, and was executed afterwards'
  const isOwed = tell.isStored && tell.skip === undefined
  if (applied > 1 || (isOwed && applied === 0))
    return `has met an outage, and is applied ${times(applied)}`
  return undefined
}
