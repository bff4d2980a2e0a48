// The `strategy` of a parent with children on other threads. The siblings end one after the other, the latest spawn
// first, and then start in the order of their spawns.
import type { Cell, Child } from '../cell.ts'
import { endForSibling, siblingsOf } from '../supervision.ts'
import { packReason } from './child-order.ts'

/** Resolves when all siblings have ended, and have been told to start. Undefined if the child restarts alone. */
export function restartSiblings(
  parent: Cell,
  failed: Child,
  error: unknown,
): Promise<void> | undefined {
  const siblings = siblingsOf(parent, failed)
  return siblings.length === 0 ? undefined : restartInTurn(siblings, error)
}

async function restartInTurn(siblings: readonly Child[], error: unknown): Promise<void> {
  const starts: (() => void)[] = []
  for (const sibling of siblings.toReversed()) {
    if (sibling.isRemote) {
      const reason = packReason({ type: 'sibling-failed', error }, sibling.parent.endpoint.refs)
      if (await sibling.call<boolean>('endChild', reason))
        starts.unshift(() => sibling.notify('resumeChild', sibling.order.key))
    } else {
      const ended = endForSibling(sibling, error)
      if (ended !== undefined) starts.unshift(() => sibling.start(ended.definition))
    }
  }
  for (const start of starts) start()
}
