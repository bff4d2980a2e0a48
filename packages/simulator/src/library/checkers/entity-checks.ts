// Asks all checkers of entities about a bank.
import type { LibraryChecker, Violation } from '../library-workload.ts'
import { checkMoney } from './c88-entity-money.ts'
import { entityCalls, wrongCall } from './c89-entity-calls.ts'
import { entityEffects, wrongEffect } from './c90-entity-effects.ts'
import { entityTimers, wrongTimer } from './c91-entity-timers.ts'
import { entityReplies, wrongReply } from './c92-entity-replies.ts'
import { entityRollback, wrongRollback } from './c93-entity-rollback.ts'
import { deadLetters, wrongDeadLetter } from './c94-dead-letters.ts'
import { downtime, wrongOrderInTime } from './c95-downtime.ts'
import { carrying, type EntityEvidence, historiesOf, type OrderHistory } from './entity-evidence.ts'

type Check = (history: OrderHistory, evidence: EntityEvidence) => string | undefined

const CHECKS: readonly (readonly [LibraryChecker, Check])[] = [
  [entityCalls, wrongCall],
  [entityEffects, wrongEffect],
  [entityTimers, wrongTimer],
  [entityReplies, wrongReply],
  [entityRollback, wrongRollback],
  [deadLetters, wrongDeadLetter],
  [downtime, wrongOrderInTime],
]

/** The first violation of each promise; one without an excuse, if there is any. */
export function checkEntities(evidence: EntityEvidence): readonly Violation[] {
  const histories = historiesOf(evidence)
  const found = CHECKS.flatMap(([checker, check]) => {
    const all = histories.flatMap((history): Violation[] => {
      const what = check(history, evidence)
      if (what === undefined) return []
      const excuse = isExplainedByCopies(checker, history, evidence)
        ? expiredProducer(history, evidence)
        : undefined
      return [{ checker, sentence: `${history.name} ${what}`, atUs: history.atUs, excuse }]
    })
    return all.find(({ excuse }) => excuse === undefined) ?? all[0] ?? []
  })
  return [...found, ...checkMoney(evidence.audit)]
}

/** Whether the violation can follow from handling each copy of the call in the inbox once. */
function isExplainedByCopies(
  checker: LibraryChecker,
  { order, calls, count }: OrderHistory,
  { inbox }: EntityEvidence,
): boolean {
  if (checker === deadLetters) return true
  // A key covers a second copy too, unless its handler fails.
  if (calls[0]?.hasKey === true) return false
  if (checker === entityEffects) return order.kind === 'ask'
  const applied = count('call')
  return checker === entityCalls && applied > 0 && applied <= carrying(order, inbox).length
}

/** The excuse, if the inbox has a call twice after its producer was forgotten, as a clock's jump can cause. */
function expiredProducer(
  { order, calls }: OrderHistory,
  { inbox, expiryMs, faultSpans }: EntityEvidence,
): string | undefined {
  const extra = carrying(order, inbox).slice(calls.length).at(-1)
  if (extra === undefined) return undefined
  const isExpired =
    extra.atUs - (calls[0]?.calledAtUs ?? 0) >= expiryMs * 1000 ||
    faultSpans.some(({ kind, fromUs }) => kind.startsWith('T') && fromUs <= extra.atUs)
  return isExpired ? 'a producer that expired before its retry' : undefined
}
