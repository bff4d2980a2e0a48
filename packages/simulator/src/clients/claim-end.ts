// Records a coordinator's answer to a member's request in the history.

import type { CallEnd, Coordinator } from '@actorlog/chaos/clients'
import { errorCodes, errorOf } from '@actorlog/protocol'
import type { ClaimOperation, History } from '@actorlog/simulator-checkers/history'

/** Ends the claim; true when it was accepted. The answer may have a different generation than the claim. */
export function endClaim(
  { history, coordinator }: { readonly history: History; readonly coordinator: Coordinator },
  claim: ClaimOperation,
  end: CallEnd<{ readonly errorCode: number; readonly generationId?: number }>,
): boolean {
  if ('failure' in end) {
    history.end(claim, 'info', { error: end.failure })
    return false
  }
  const { errorCode, generationId: generation = claim.generation } = end.response
  coordinator.heard(errorCode)
  const isWelcome = errorCode === errorCodes.NONE
  if (isWelcome) history.end(claim, 'ok', { generation })
  else history.end(claim, 'fail', { error: errorOf(errorCode).name })
  return isWelcome
}
