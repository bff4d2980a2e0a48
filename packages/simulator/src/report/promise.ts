// The promises of all checkers and invariants, in words.

import { CHECKS } from '@actorlog/chaos-run'
import { checkers } from '@actorlog/simulator-checkers/checkers'
import { invariants } from '@actorlog/simulator-checkers/invariants'
import { libraryCheckers } from '../library/checkers/index.ts'
import { SAME_RUN_CHECKER } from '../pool/pooled-run.ts'
import { RUN_CHECKER } from '../run/error-finding.ts'

/** The promise that was broken when this checker finds something. */
export function promiseOf(id: string): string {
  if (id === RUN_CHECKER) return 'every run completes'
  if (id === SAME_RUN_CHECKER) return 'every run of a plan has the same events'
  return (
    [...checkers, ...libraryCheckers, ...invariants].find((each) => each.id === id)?.promise ??
    CHECKS.find(({ name }) => name === id)?.promise ??
    id
  )
}
