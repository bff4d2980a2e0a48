// The messages between a run and its children, its parents, and the other runs that it calls. Pure.
import { ActorError, codeOf, unpackThrown } from '@actorlog/runtime/actors'
import { decodeValue } from '@actorlog/stateful-engine/state'
import { type Call, describeCall, keyOf, targetOf } from '../function/calls.ts'
import type { End } from '../function/execution.ts'
import { recordOf, sentValueOf } from '../replay/differences.ts'
import { PARENTS_MAX } from '../store/limits.ts'
import {
  type ChildOutcome,
  type Entry,
  type Outcome,
  type Parent,
  thrownOutcome,
  unfinishedOutcome,
} from '../store/records.ts'
import type { Changes } from './changes.ts'
import { awaitsRetry, isUnfinished } from './failed-runs.ts'

/** Starts a child, or makes a send. */
export function callRun(
  changes: Changes,
  entry: Entry,
  call: Extract<Call, { args: string }>,
): void {
  const { workflow, entity: kind } = call.definition
  const { token } = changes.run.state
  const id = targetOf({ id: changes.run.id, token }, call, entry)
  entry.child ??= { workflow, id, partitions: kind.partitions }
  if (entry.sent === undefined) {
    const { digest, texts } = recordOf(sentValueOf(call), changes.run.state)
    Object.assign(entry, { sent: digest }, texts && { texts })
  }
  if (call.type === 'send') {
    const args = decodeValue<unknown[]>(call.args)
    // A journal never has a number twice, whereas other code may count its starts otherwise.
    if (call.message === 'start') args[0] = keyOf(token, `start ${entry.number}`)
    changes.tells.push({ kind, id, message: call.message, args })
  } else {
    const args = [keyOf(token, entry), decodeValue(call.args), asParent(changes, entry)]
    changes.tells.push({ kind, id: entry.child.id, message: 'start', args })
  }
}

export function cancelChild(changes: Changes, entry: Entry): void {
  if (entry.type !== 'child' || entry.child === undefined || entry.cancellation !== undefined)
    return
  changes.tell(entry.child, 'cancel', [asParent(changes, entry)])
  changes.save(Object.assign(entry, { cancellation: 'sent' }))
}

/** The child is retried with its parent. One that was told to cancel may have ended before that, so it is asked too. */
export function retryChild(changes: Changes, entry: Entry): void {
  if (entry.child === undefined) return
  changes.tell(entry.child, 'retry', [asParent(changes, entry)])
  if (entry.cancellation !== undefined) entry.retriedAfter = 'cancellation'
  entry.retriedAfter ??= 'failure'
  delete entry.cancellation
  changes.save(entry)
}

/** A retried child goes on if the run awaits a retry again, or each retry could cancel more of the work. */
export function outlivesFailure({ retriedAfter }: Entry, end: End): boolean {
  return retriedAfter !== undefined && isUnfinished(end)
}

/** What the function gets for the outcome of a child. */
export function childOutcome(
  changes: Changes,
  entry: Entry,
  { wasCancelled, ...outcome }: ChildOutcome,
): Outcome {
  if (entry.retriedAfter !== 'cancellation') return outcome
  const isCancelled =
    wasCancelled ||
    ('error' in outcome && codeOf(unpackThrown(outcome.error)) === 'ACTOR_CANCELLED')
  if (!isCancelled) return outcome
  // The function may catch the error, and the run would then complete without the child.
  changes.warn(givenUpText(changes, entry), 'warning')
  return givenUpOutcome(changes, entry)
}

/** Of a child that the run's failure has cancelled. To start it again could repeat its finished steps. */
export function givenUpOutcome(changes: Changes, entry: Entry): Outcome {
  const error = new ActorError('ACTOR_CANCELLED', givenUpText(changes, entry))
  return unfinishedOutcome(thrownOutcome(error))
}

function givenUpText({ label }: Changes, entry: Entry): string {
  return `When ${label} failed, it gave up ${describeCall(entry)}, which a retry cannot bring back. Start a new id instead.`
}

export function addParent(changes: Changes, parent: Parent, isStarter: boolean): void {
  const { parents, endedAt } = changes.run.state
  if (endedAt !== null) return answerParent(changes, parent, changes.read(changes.keys.result))
  if (parents.length < PARENTS_MAX) return void parents.push({ ...parent, isStarter })
  const text = `${changes.label} is the child of ${PARENTS_MAX} runs already.`
  answerParent(changes, parent, thrownOutcome(new ActorError('ACTOR_OVERLOADED', text)))
}

/** A parent may cancel a run that it has started, and awaits alone. Any other only stops waiting. */
export function mayCancel(changes: Changes, parent: Parent): boolean {
  const { state } = changes.run
  const others = state.parents.filter(
    ({ token, number }) => token !== parent.token || number !== parent.number,
  )
  if (others.length === 0 && state.parents[0]?.isStarter === true) return true
  state.parents = others
  answerParent(changes, parent, cancelledOutcome(changes))
  return false
}

export function answerParent(changes: Changes, parent: Parent, result: Outcome): void {
  let outcome: ChildOutcome = awaitsRetry(changes) ? unfinishedOutcome(result) : result
  if (changes.run.state.cancellation === 'thrown') outcome = { ...outcome, wasCancelled: true }
  changes.tell(parent, 'childEnded', [parent.token, parent.number, outcome])
}

export function cancelledOutcome({ label }: Changes): Outcome {
  return thrownOutcome(new ActorError('ACTOR_CANCELLED', `${label} was cancelled.`))
}

function asParent({ run }: Changes, { number }: Entry): Parent {
  const { settings, id, partition, state } = run
  const { name: workflow, partitions } = settings
  return { workflow, id, partitions, partition, token: state.token, number }
}
